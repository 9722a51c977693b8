/**
 * Hunting and shrinking on real processes, with the small stores in bench/series/stores and with Redis.
 *
 *   npx tsx bench/series/hunt.ts runs [--rounds 6]      how often a default `run` finds each bug
 *   npx tsx bench/series/hunt.ts bugs [--rounds 1]      how soon `hunt` finds each; every round begins at another seed
 *   npx tsx bench/series/hunt.ts correct                ten minutes of hunting, shared among the correct stores
 *   npx tsx bench/series/hunt.ts redis                  shrinks Redis's lost writes from a trial with many faults
 *
 * `--only TEXT` chooses stores by a regular expression.
 */

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { load, ordeal } from '../command.ts';

interface Hunted {
  readonly outcome: string;
  readonly seeds: number;
  readonly ops: number;
  readonly outcomes: object;
  readonly finds: readonly { readonly seed: number; readonly shape: string }[];
  readonly spoiled: readonly { readonly seed: number; readonly summary: string }[];
}

const { values, positionals } = parseArgs({
  options: { rounds: { type: 'string' }, only: { type: 'string', default: '' } },
  allowPositionals: true,
});
const file = fileURLToPath(new URL('stores/system.mjs', import.meta.url));
const stores = ((await import(file)).default.options.store as string[]).filter((name) => name.match(values.only));
const flawed = stores.filter((name) => name.includes(':'));
const of = (store: string): string[] => ['--system', file, '--set', `store=${store}`];
const rounds = (usual: number): number[] => Array.from({ length: Number(values.rounds ?? usual) }, (_, at) => at);
const RUNS_AT_ONCE = 3;

async function hunt(store: string, budget: string, from: number): Promise<void> {
  const hunted = await ordeal<Hunted>('hunt', ...of(store), '--budget', budget, '--from', from, '--no-shrink');
  const { outcome, seconds, seeds, ops, finds, spoiled, outcomes } = hunted;
  const found = finds.map(({ seed, shape }) => `seed ${seed}: ${shape}`).join(', ') || JSON.stringify(outcomes);
  console.log(
    `${store.padEnd(32)} ${outcome} after ${seconds} s, ${seeds} trials, ${ops} operations; ${found}; ${load()}`,
  );
  for (const { seed, summary } of spoiled) console.log(`  seed ${seed}: ${summary}`);
}

const parts: Record<string, () => Promise<void>> = {
  async runs() {
    for (const store of flawed) {
      const outcomes: string[] = [];
      const run = async (round: number) =>
        outcomes.push((await ordeal<Hunted>('run', ...of(store), '--seed', round + 1)).outcome);
      for (const left = rounds(6); left.length > 0; ) await Promise.all(left.splice(0, RUNS_AT_ONCE).map(run));
      const [found, passed] = ['violation', 'pass'].map((kind) => outcomes.filter((one) => one === kind).length);
      console.log(`${store.padEnd(32)} found in ${found} of ${outcomes.length} runs, ${passed} passed; ${load()}`);
    }
  },
  async bugs() {
    for (const round of rounds(1)) for (const store of flawed) await hunt(store, '2m', 1 + 1000 * round);
  },
  async correct() {
    for (const store of stores.filter((name) => !flawed.includes(name))) await hunt(store, '200s', 1);
  },
  async redis() {
    const { outcome } = await ordeal<Hunted>(
      'run',
      '--system',
      'redis',
      '--workload',
      'set',
      '--time',
      '40s',
      '--seed',
      1,
    );
    if (outcome !== 'violation') throw new Error(`the trial ended ${outcome}: run this again`);
    const { processes, seconds } = await ordeal<{ processes: object }>('shrink', 'latest', '--world', 'processes');
    console.log(processes, `${seconds} s; ${load()}`);
  },
};

for (const name of positionals.length > 0 ? positionals : Object.keys(parts)) await parts[name]?.();
