/**
 * Judges a seeded sample of mechanical mutants of the built-in cluster by a short hunt alone.
 *
 *   npx tsx bench/cluster/blind-spots/mutants.ts [--sample 1] [--count 100] [--seeds 150] [--jobs N] [--only ID,ID]
 *
 * A survivor calls for a new input or check, or for its reason in survivors.yaml. Reasons do not change the score.
 */

import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { editedHunt } from './edited-hunt.ts';
import { type Mutant, shuffledMutants } from './list-mutants.ts';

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

const all = await shuffledMutants(Number(values.sample));
const only = values.only?.split(',');
const sample = only === undefined ? all.slice(0, Number(values.count)) : all.filter(({ id }) => only.includes(id));

const correct = await editedHunt(seeds, (_file, source) => source);
if (correct.end !== 'survived') throw new Error(`the hunt fails without a mutant: ${correct.detail}`);
const correctTraces = correct.traces;

const counts = { violation: 0, broken: 0, hung: 0, survived: 0 };
let sameTraces = 0;
const brief = (code: string): string => code.replace(/\s+/g, ' ').slice(0, 100);

async function judge({ id, file, line, original, replacement, source }: Mutant): Promise<void> {
  const hunt = await editedHunt(seeds, (name, unchanged) => (name === file ? source : unchanged));
  counts[hunt.end]++;
  console.log(`${hunt.end.padEnd(9)} ${id} ${file}:${line}  ${brief(original)}  →  ${brief(replacement)}`);
  if (hunt.end !== 'survived') return console.log(`          ${brief(hunt.detail)}`);
  const isSame = hunt.traces === correctTraces;
  if (isSame) sameTraces++;
  console.log(`          ${isSame ? 'same' : 'other'} traces; ${reasons[id] ?? 'no reason is recorded'}`);
}

const queue = sample.values();
await Promise.all(
  Array.from({ length: Number(values.jobs) }, async () => {
    for (const mutant of queue) await judge(mutant);
  }),
);
console.log(`\nSample ${values.sample}: ${sample.length} of ${all.length} mutants, ${seeds} seeds each`);
console.table({ ...counts, 'survived with the same traces': sameTraces });
