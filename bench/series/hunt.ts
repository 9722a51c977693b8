/**
 * Measures `ordeal hunt` (trials of many seeds) and `ordeal shrink` on real processes, with the small stores in
 * bench/series/stores and with Redis.
 *
 *   node bench/series/hunt.ts runs [--rounds 6]      how often a default `run` finds each bug
 *   node bench/series/hunt.ts bugs [--rounds 1]      how soon `hunt` finds each; every round begins at another seed
 *   node bench/series/hunt.ts correct                ten minutes of hunting, shared among the correct stores
 *   node bench/series/hunt.ts redis                  shrinks Redis's lost writes from a trial with many faults
 *
 * `--only TEXT` chooses stores by a regular expression.
 */

import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { describeLoadAverage, runOrdeal } from '../command.ts';

/**
 * Fields of `ordeal hunt --json`. `finds` are violations, with the anomaly in `shape`; `spoiled` trials reached no
 * verdict.
 */
interface HuntOutput {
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
const systemFile = fileURLToPath(new URL('stores/system.mjs', import.meta.url));
const stores = ((await import(systemFile)).default.options.store as string[]).filter((name) => name.match(values.only));
const buggyStores = stores.filter((name) => name.includes(':'));
const systemFlags = (store: string): string[] => ['--system', systemFile, '--set', `store=${store}`];
const listRounds = (defaultCount: number): number[] =>
  Array.from({ length: Number(values.rounds ?? defaultCount) }, (_, at) => at);
const RUNS_AT_ONCE = 3;

async function hunt(store: string, budget: string, from: number): Promise<void> {
  const output = await runOrdeal<HuntOutput>(
    'hunt',
    '--world=processes',
    ...systemFlags(store),
    '--budget',
    budget,
    '--seed',
    from,
    '--no-shrink',
  );
  const { outcome, seconds, seeds, ops, finds, spoiled, outcomes } = output;
  const found = finds.map(({ seed, shape }) => `seed ${seed}: ${shape}`).join(', ') || JSON.stringify(outcomes);
  console.log(
    `${store.padEnd(32)} ${outcome} after ${seconds} s, ${seeds} trials, ${ops} operations; ${found}; ${describeLoadAverage()}`,
  );
  for (const { seed, summary } of spoiled) console.log(`  seed ${seed}: ${summary}`);
}

const benchmarks: Record<string, () => Promise<void>> = {
  async runs() {
    for (const store of buggyStores) {
      const outcomes: string[] = [];
      const run = async (round: number) =>
        outcomes.push((await runOrdeal<HuntOutput>('run', ...systemFlags(store), '--seed', round + 1)).outcome);
      for (const remaining = listRounds(6); remaining.length > 0;)
        await Promise.all(remaining.splice(0, RUNS_AT_ONCE).map(run));
      const [found, passed] = ['violation', 'pass'].map(
        (kind) => outcomes.filter((outcome) => outcome === kind).length,
      );
      console.log(
        `${store.padEnd(32)} found in ${found} of ${outcomes.length} runs, ${passed} passed; ${describeLoadAverage()}`,
      );
    }
  },
  async bugs() {
    for (const round of listRounds(1)) for (const store of buggyStores) await hunt(store, '2m', 1 + 1000 * round);
  },
  async correct() {
    for (const store of stores.filter((name) => !buggyStores.includes(name))) await hunt(store, '200s', 1);
  },
  async redis() {
    const { outcome } = await runOrdeal<HuntOutput>(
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
    const { processes, seconds } = await runOrdeal<{ processes: object }>('shrink', 'latest', '--world', 'processes');
    console.log(processes, `${seconds} s; ${describeLoadAverage()}`);
  },
};

for (const name of positionals.length > 0 ? positionals : Object.keys(benchmarks)) await benchmarks[name]?.();
