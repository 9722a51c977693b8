/**
 * Measures which branches of cluster/ are taken, as Istanbul counts them, by a hunt (simulated trials of many seeds) of
 * the built-in cluster without planted bugs.
 *
 *   node bench/cluster/blind-spots/coverage.ts [--seeds 1000] [--missed]
 *
 * `--missed` lists the lines with a branch that was never taken.
 */

import { dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { createInstrumenter } from 'istanbul-lib-instrument';
import { runEditedHunt } from './edited-hunt.ts';

const { values } = parseArgs({ options: { seeds: { type: 'string', default: '1000' }, missed: { type: 'boolean' } } });

const options = { esModules: true, compact: false, parserPlugins: ['typescript'] };
const instrumenter = createInstrumenter(options);
const hunt = await runEditedHunt(Number(values.seeds), (file, source) => instrumenter.instrumentSync(source, file));
if (hunt.end !== 'survived') throw new Error(`the hunt failed: ${hunt.detail}`);

const branches = Object.entries(hunt.coverage).flatMap(([file, { b: counts, branchMap }]) =>
  Object.entries(branchMap).flatMap(([id, { line }]) => (counts[id] ?? []).map((count) => ({ file, line, count }))),
);

if (values.missed) {
  const missed = branches.filter(({ count }) => count === 0).map(({ file, line }) => `${file}:${line}`);
  console.log([...new Set(missed)].join('\n'));
}

function printRow(name: string, rowBranches: typeof branches): void {
  const taken = rowBranches.filter(({ count }) => count > 0).length;
  console.log(`| ${name} | ${taken} of ${rowBranches.length} | ${((100 * taken) / rowBranches.length).toFixed(1)} % |`);
}

console.log(`| files | branches taken in ${values.seeds} seeds | share |\n|---|---|---|`);
for (const folder of new Set(branches.map(({ file }) => dirname(file)).sort())) {
  const inFolder = branches.filter(({ file }) => dirname(file) === folder);
  printRow(`\`${folder}/*.ts\``, inFolder);
}
printRow('all', branches);
