/**
 * Times each model through the command, the library, an upload and `import`, on passing and failing histories from a
 * fresh seed. A cell has the processor time of all processes from their start, and the peak memory of the largest. It
 * needs GNU time, and exits with 1 if a verdict is not the expected one.
 *
 *   node bench/checker/main.ts [MODEL…] [--operations 20000,200000] [--verdicts pass,violation]
 *     [--ways command,library,upload,import] [--rounds 1] [--seed N] [--beside CHECKOUT] [--keep FOLDER]
 *
 * `--beside` adds a row for another checkout, which runs in turn. `--keep` saves the histories for a profiler.
 */

import { randomInt } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { ordealDirectory } from '../../runtime/compiled.ts';
import { describeLoadAverage, scratchDirectory } from '../command.ts';
import { generateHistory } from './history.ts';
import { PERMITS, STORES } from './stores.ts';
import { findCompiledFolder, type Measurement, type Task, WAYS } from './ways.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    operations: { type: 'string', default: '20000,200000' },
    verdicts: { type: 'string', default: 'pass,violation' },
    ways: { type: 'string', default: Object.keys(WAYS).join() },
    rounds: { type: 'string', default: '1' },
    seed: { type: 'string', default: String(randomInt(2 ** 31)) },
    beside: { type: 'string', multiple: true, default: [] },
    keep: { type: 'string' },
  },
});
const stores = select(STORES, positionals.length > 0 ? positionals : Object.keys(STORES));
const ways = select(WAYS, values.ways.split(','));
const verdicts = select({ pass: false, violation: true }, values.verdicts.split(','));
const checkouts = [ordealDirectory(), ...values.beside.map((folder) => resolve(folder))];
const printRow = (cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);

for (const checkout of checkouts) await findCompiledFolder(checkout);
if (values.keep !== undefined) mkdirSync(values.keep, { recursive: true });
const headings = ['model', 'operations', 'verdict', ...ways.map(([name]) => name)];
printRow(headings);
printRow(headings.map(() => '---'));
for (const [name, store] of stores)
  for (const count of values.operations.split(',').map(Number))
    for (const [verdict, isFailing] of verdicts) {
      const file =
        values.keep === undefined
          ? join(scratchDirectory, 'history.ndjson')
          : resolve(values.keep, `${name}-${count}-${verdict}.ndjson`);
      const operations = generateHistory(store, count, Number(values.seed), isFailing);
      writeFileSync(file, operations.map((operation) => JSON.stringify(operation)).join('\n'));
      const model = name.endsWith('.mjs') ? join(import.meta.dirname, 'models', name) : name;
      for (const [at, checkout] of checkouts.entries()) {
        const cells = await measureWays(
          { checkout, file, model, ...(name === 'semaphore' && { initial: PERMITS }) },
          verdict,
        );
        printRow([at === 0 ? name : `${name} in ${basename(checkout)}`, count.toLocaleString('en'), verdict, ...cells]);
      }
    }
console.log(`\nseed ${values.seed}; ${describeLoadAverage()}`);

function select<Entry>(table: Readonly<Record<string, Entry>>, names: readonly string[]): [string, Entry][] {
  return names.map((name) => {
    const entry = table[name];
    if (entry === undefined) throw new Error(`unknown name "${name}"; available: ${Object.keys(table).join(', ')}`);
    return [name, entry];
  });
}

async function measureWays(task: Task, verdict: string): Promise<string[]> {
  const cells: string[] = [];
  for (const [way, run] of ways) {
    // These take no initial value.
    if (task.initial !== undefined && (way === 'library' || way === 'import')) {
      cells.push('');
      continue;
    }
    const rounds: Measurement[] = [];
    while (rounds.length < Number(values.rounds)) rounds.push(await run(task));
    rounds.sort((a, b) => a.processorSeconds - b.processorSeconds);
    const { outcome, processorSeconds, megabytes } = rounds[rounds.length >> 1] as Measurement;
    if (outcome !== verdict) process.exitCode = 1;
    cells.push(
      `${outcome === verdict ? '' : `**${outcome}** after `}${processorSeconds.toFixed(2)} s, ${megabytes.toFixed(0)} MB`,
    );
  }
  return cells;
}
