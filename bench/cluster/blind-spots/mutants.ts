/**
 * Mutation testing of Ordeal's checks: for a seeded sample of mutants of the built-in cluster, counts those that a
 * short hunt (simulated trials of many seeds) detects. No unit test runs.
 *
 *   node bench/cluster/blind-spots/mutants.ts [--sample 1] [--count 100] [--seeds 150] [--jobs N] [--only ID,ID]
 *
 * A surviving mutant needs a new input or check, or its reason in survivors.yaml. Reasons do not change the score.
 */

import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { runEditedHunt } from './edited-hunt.ts';
import { listShuffledMutants, type Mutant } from './list-mutants.ts';

const { values } = parseArgs({
  options: {
    sample: { type: 'string', default: '1' },
    count: { type: 'string', default: '100' },
    seeds: { type: 'string', default: '150' },
    jobs: { type: 'string', default: `${availableParallelism()}` },
    only: { type: 'string' },
  },
});
const seeds = Number(values.seeds);
const survivors = readFileSync(new URL('survivors.yaml', import.meta.url), 'utf8');
const reasons: { readonly [id: string]: string } = parse(survivors, { schema: 'failsafe' });

const allMutants = await listShuffledMutants(Number(values.sample));
const only = values.only?.split(',');
const sample =
  only === undefined ? allMutants.slice(0, Number(values.count)) : allMutants.filter(({ id }) => only.includes(id));

const baseline = await runEditedHunt(seeds, (_file, source) => source);
if (baseline.end !== 'survived') throw new Error(`the hunt fails without a mutant: ${baseline.detail}`);
const baselineTraces = baseline.traces;

const counts = { violation: 0, broken: 0, hung: 0, survived: 0 };
let sameTraces = 0;
const abbreviate = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 100);

async function testMutant({ id, file, line, original, replacement, source }: Mutant): Promise<void> {
  const hunt = await runEditedHunt(seeds, (name, unchanged) => (name === file ? source : unchanged));
  counts[hunt.end]++;
  console.log(`${hunt.end.padEnd(9)} ${id} ${file}:${line}  ${abbreviate(original)}  →  ${abbreviate(replacement)}`);
  if (hunt.end !== 'survived') return console.log(`          ${abbreviate(hunt.detail)}`);
  const isSame = hunt.traces === baselineTraces;
  if (isSame) sameTraces++;
  console.log(`          ${isSame ? 'same' : 'other'} traces; ${reasons[id] ?? 'no reason is recorded'}`);
}

const queue = sample.values();
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (const mutant of queue) await testMutant(mutant);
  }),
);
console.log(`\nSample ${values.sample}: ${sample.length} of ${allMutants.length} mutants, ${seeds} seeds each`);
console.table({ ...counts, 'survived with the same traces': sameTraces });
