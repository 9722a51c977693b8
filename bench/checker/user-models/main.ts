/**
 * Times the check alone on users' models without hints, side by side with another checker. Each cell has the processor
 * milliseconds of the first check in a fresh process, and in brackets those of the fastest repeat. The column
 * "by contents" has neither `key` nor `equal`, and is judged as `ordeal check` does: certified, and explained.
 *
 *   node bench/checker/user-models/main.ts [PEER] [--seed 1] [--limit-ms 10000] [--only jobs]
 *
 * PEER is a program that behaves like `peer.go`.
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildSync } from 'esbuild';
import { describeLoadAverage, scratchDirectory } from '../../command.ts';
import { SUBJECTS } from './models.ts';
import { type Load, simulateHistory } from './simulate.ts';

const ROWS: readonly (Load & { readonly model: keyof typeof SUBJECTS })[] = [
  { model: 'stream', operations: 20_000, clients: 5, timeouts: 0, isStale: false },
  { model: 'stream', operations: 2000, clients: 20, timeouts: 0, isStale: false },
  { model: 'stream', operations: 2000, clients: 5, timeouts: 0, isStale: true },
  { model: 'stream', operations: 1000, clients: 5, timeouts: 20, isStale: true },
  { model: 'accounts', operations: 20_000, clients: 5, timeouts: 0, isStale: false },
  { model: 'accounts', operations: 2000, clients: 20, timeouts: 0, isStale: false },
  { model: 'accounts', operations: 1000, clients: 5, timeouts: 20, isStale: true },
  { model: 'jobs', operations: 5000, clients: 5, timeouts: 0, isStale: false },
  { model: 'jobs', operations: 200, clients: 5, timeouts: 0, isStale: true },
  { model: 'jobs-in-map', operations: 5000, clients: 5, timeouts: 0, isStale: false },
  { model: 'jobs-in-map', operations: 200, clients: 5, timeouts: 0, isStale: true },
  { model: 'shelves', operations: 5000, clients: 5, timeouts: 0, isStale: false },
  { model: 'shelves', operations: 200, clients: 5, timeouts: 0, isStale: true },
];

const { values, positionals: peers } = parseArgs({
  allowPositionals: true,
  options: {
    seed: { type: 'string', default: '1' },
    'limit-ms': { type: 'string', default: '10000' },
    only: { type: 'string' },
  },
});
const historyFile = join(scratchDirectory, 'history.json');
const outfile = join(scratchDirectory, 'time-check.mjs');
const entryPoints = [fileURLToPath(new URL('time-check.ts', import.meta.url))];
buildSync({ entryPoints, outfile, bundle: true, platform: 'node', format: 'esm' });
const checkers = [
  { name: 'with `key`', program: process.execPath, args: [outfile, 'key'] },
  { name: 'with `equal`', program: process.execPath, args: [outfile, 'equal'] },
  { name: 'by contents', program: process.execPath, args: [outfile, 'contents'] },
  ...peers.map((program) => ({ name: 'peer', program, args: [] })),
];

const printRow = (cells: readonly (string | number)[]): void => console.log(`| ${cells.join(' | ')} |`);
const headings = ['model', 'operations', 'clients', 'timeouts', 'verdict', ...checkers.map(({ name }) => name)];
printRow(headings);
printRow(headings.map(() => '---'));
for (const { model, ...load } of ROWS.filter((row) => row.model === (values.only ?? row.model))) {
  writeFileSync(historyFile, JSON.stringify(simulateHistory(SUBJECTS[model], load, Number(values.seed))));
  const verdicts = new Set<string>();
  const cells = checkers.map(({ program, args }) => {
    const output = execFileSync(program, [...args, model, historyFile, values['limit-ms']], { encoding: 'utf8' });
    const [verdict = '', ...times] = output.split(' ');
    const [first, fastest] = times.map((ms) => Number(ms).toFixed(0));
    if (verdict === 'unknown') return `unknown after ${first}`;
    verdicts.add(verdict);
    return `${first} (${fastest})`;
  });
  printRow([model, load.operations, load.clients, load.timeouts, [...verdicts].join(' or '), ...cells]);
  if (verdicts.size > 1) throw new Error('the checkers contradict each other');
}
console.log(`\n${describeLoadAverage()}`);
