/**
 * Runs the whole command `ordeal check` of this checkout and of others in turn, on generated histories and on the given
 * files. Prints the medians of the rounds. A ratio is this checkout's figure over the other's. It needs GNU time.
 *
 *   node bench/checker/side-by-side.ts [CHECKOUT…] [FILE…] [--only kv,csv] [--rounds 1] [--size 1] [--keep FOLDER]
 *
 * `--size` multiplies the lengths, `--only files` generates nothing, and `--keep` saves the histories for a profiler.
 */

import { createWriteStream, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { writeJepsenEdn } from '../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { Operation } from '../../history/operation.ts';
import { type CheckMeasurement, COMMAND, describeLoadAverage, measureCheck, scratchDirectory } from '../command.ts';
import {
  formatCsv,
  formatForeignJson,
  formatSessions,
  generateKeyValues,
  generateQueue,
  generateRegisters,
  generateRegisterTransactions,
  generateSet,
  generateSetWithRemovals,
  writeListAppend,
} from './history-files.ts';

interface GeneratedHistory {
  readonly count: number;
  readonly expect?: string;
  write(path: string, count: number): void | Promise<void>;
}

const createWriter =
  (
    generate: (count: number) => Operation[],
    format: (operations: Operation[]) => Iterable<string>,
  ): GeneratedHistory['write'] =>
  (path, count) =>
    pipeline(format(generate(count)), createWriteStream(path));

const GENERATED: Readonly<Record<string, GeneratedHistory>> = {
  'start-up': { count: 100, write: createWriter(generateRegisters, writeNdjson) },
  'list-append': { count: 1_000_000, write: (path, count) => writeListAppend(path, count, 20) },
  'read-committed': {
    count: 100_000,
    expect: 'read-committed',
    write: createWriter(generateRegisterTransactions, formatSessions),
  },
  causal: { count: 100_000, expect: 'causal', write: createWriter(generateRegisterTransactions, formatSessions) },
  'rw-register': { count: 30_000, write: createWriter(generateRegisterTransactions, writeNdjson) },
  registers: { count: 300_000, write: createWriter(generateRegisters, writeJepsenEdn) },
  kv: { count: 200_000, write: createWriter(generateKeyValues, writeNdjson) },
  queue: { count: 200_000, write: createWriter(generateQueue, writeNdjson) },
  set: { count: 200_000, write: createWriter(generateSet, writeNdjson) },
  'set-removals': { count: 500_000, write: createWriter(generateSetWithRemovals, writeNdjson) },
  'foreign-json': { count: 100_000, write: createWriter(generateKeyValues, formatForeignJson) },
  csv: { count: 200_000, write: createWriter(generateRegisters, formatCsv) },
};
const VERDICTS_BY_EXIT_CODE = ['pass', 'violation', 'unknown', 'vacuous', 'broken'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: Object.keys(GENERATED).join() },
    rounds: { type: 'string', default: '1' },
    size: { type: 'string', default: '1' },
    keep: { type: 'string', default: scratchDirectory },
  },
});
const selectedNames = values.only.split(',');
const unknown = selectedNames.find((name) => name !== 'files' && !(name in GENERATED));
if (unknown !== undefined)
  throw new Error(`unknown history "${unknown}"; available: ${Object.keys(GENERATED).join(', ')}`);

const commandOf = (checkout: string): string => join(checkout, 'bin/ordeal.mjs');
const paths = positionals.map((path) => realpathSync(path));
const otherCheckouts = paths.filter((path) => existsSync(commandOf(path)));
const checkouts = [
  { name: 'this', command: COMMAND },
  ...otherCheckouts.map((path) => ({ name: basename(path), command: commandOf(path) })),
];

const warmUp = join(scratchDirectory, 'warm-up');
await createWriter(generateRegisters, writeNdjson)(warmUp, 100);
mkdirSync(values.keep, { recursive: true });
console.log('| history | checkout | verdict | processor time | peak memory | time ratio | memory ratio |');
console.log('|---|---|---|---|---|---|---|');
for (const [name, { count, expect, write }] of Object.entries(GENERATED)) {
  if (!selectedNames.includes(name)) continue;
  const file = join(values.keep, name);
  const length = Math.ceil(count * Number(values.size));
  await write(file, length);
  compare(`${name}, ${length.toLocaleString('en')}`, [file, ...(expect === undefined ? [] : ['--expect', expect])]);
}
for (const file of paths) if (!otherCheckouts.includes(file)) compare(basename(file), [file]);
console.log(`\n${describeLoadAverage()}`);

function compare(history: string, args: readonly string[]): void {
  const runs = checkouts.map((): CheckMeasurement[] => []);
  for (let round = 0; round < Number(values.rounds); round++)
    for (const [at, { command }] of checkouts.entries()) {
      // Compiles the checkout. Checkouts that share their node_modules compile again at every turn.
      measureCheck(command, [warmUp]);
      runs[at]?.push(measureCheck(command, args));
    }
  const baseline = summarizeRuns(runs[0] ?? []);
  for (const [at, { verdict, seconds, megabytes }] of runs.map(summarizeRuns).entries()) {
    const figures = [`${seconds.toFixed(2)} s`, `${megabytes.toFixed(0)} MB`];
    const ratios = [baseline.seconds / seconds, baseline.megabytes / megabytes].map((ratio) =>
      at === 0 ? '' : ratio.toFixed(2),
    );
    console.log(`| ${[history, checkouts[at]?.name, verdict, ...figures, ...ratios].join(' | ')} |`);
  }
}

function summarizeRuns(runs: readonly CheckMeasurement[]) {
  const median = (figures: number[]): number => figures.sort((a, b) => a - b)[figures.length >> 1] ?? Number.NaN;
  const verdicts = new Set(
    runs.map(({ exitCode }) => VERDICTS_BY_EXIT_CODE[exitCode ?? -1] ?? `exit code ${exitCode}`),
  );
  return {
    verdict: [...verdicts].join(' or '),
    seconds: median(runs.map((run) => run.processorSeconds)),
    megabytes: median(runs.map((run) => run.megabytes)),
  };
}
