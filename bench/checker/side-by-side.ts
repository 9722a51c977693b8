/**
 * Runs the whole command `ordeal check` of this checkout and of others in turn, on generated histories and on the given
 * files. Prints the medians of the rounds. A ratio is this checkout's figure over the other's. It needs GNU time.
 *
 * Usage: `npx tsx bench/checker/side-by-side.ts [CHECKOUT…] [FILE…] [--only kv,csv] [--rounds 1] [--size 1] [--keep
 * FOLDER]` `--size` multiplies the lengths, `--only files` generates nothing, and `--keep` saves the histories for a
 * profiler.
 */

import { createWriteStream, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { writeJepsenEdn } from '../../history/formats/writers/jepsen-edn.ts';
import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { Operation } from '../../history/operation.ts';
import { COMMAND, directory, load, type Measured, measureCheck } from '../command.ts';
import {
  asCsv,
  asForeignJson,
  asSessions,
  keyValues,
  queue,
  registers,
  registerTransactions,
  set,
  writeListAppend,
} from './history-files.ts';

interface Generated {
  readonly count: number;
  readonly expect?: string;
  write(path: string, count: number): void | Promise<void>;
}

const written =
  (
    generate: (count: number) => Operation[],
    format: (operations: Operation[]) => Iterable<string>,
  ): Generated['write'] =>
  (path, count) =>
    pipeline(format(generate(count)), createWriteStream(path));

const GENERATED: Readonly<Record<string, Generated>> = {
  'start-up': { count: 100, write: written(registers, writeNdjson) },
  'list-append': { count: 1_000_000, write: (path, count) => writeListAppend(path, count, 20) },
  'read-committed': { count: 100_000, expect: 'read-committed', write: written(registerTransactions, asSessions) },
  causal: { count: 100_000, expect: 'causal', write: written(registerTransactions, asSessions) },
  'rw-register': { count: 30_000, write: written(registerTransactions, writeNdjson) },
  registers: { count: 300_000, write: written(registers, writeJepsenEdn) },
  kv: { count: 200_000, write: written(keyValues, writeNdjson) },
  queue: { count: 200_000, write: written(queue, writeNdjson) },
  set: { count: 200_000, write: written(set, writeNdjson) },
  'foreign-json': { count: 100_000, write: written(keyValues, asForeignJson) },
  csv: { count: 200_000, write: written(registers, asCsv) },
};
/** By exit code. */
const VERDICTS = ['pass', 'violation', 'unknown', 'vacuous', 'broken'];

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    only: { type: 'string', default: Object.keys(GENERATED).join() },
    rounds: { type: 'string', default: '1' },
    size: { type: 'string', default: '1' },
    keep: { type: 'string', default: directory },
  },
});
const chosen = values.only.split(',');
const unknown = chosen.find((name) => name !== 'files' && !(name in GENERATED));
if (unknown !== undefined)
  throw new Error(`unknown history "${unknown}"; available: ${Object.keys(GENERATED).join(', ')}`);

const commandOf = (checkout: string): string => join(checkout, 'bin/ordeal.mjs');
const given = positionals.map((path) => realpathSync(path));
const others = given.filter((path) => existsSync(commandOf(path)));
const checkouts = [
  { name: 'this', command: COMMAND },
  ...others.map((path) => ({ name: basename(path), command: commandOf(path) })),
];

const warmUp = join(directory, 'warm-up');
await written(registers, writeNdjson)(warmUp, 100);
mkdirSync(values.keep, { recursive: true });
console.log('| history | checkout | verdict | processor time | peak memory | time ratio | memory ratio |');
console.log('|---|---|---|---|---|---|---|');
for (const [name, { count, expect, write }] of Object.entries(GENERATED)) {
  if (!chosen.includes(name)) continue;
  const file = join(values.keep, name);
  const length = Math.ceil(count * Number(values.size));
  await write(file, length);
  compare(`${name}, ${length.toLocaleString('en')}`, [file, ...(expect === undefined ? [] : ['--expect', expect])]);
}
for (const file of given) if (!others.includes(file)) compare(basename(file), [file]);
console.log(`\n${load()}`);

function compare(history: string, words: readonly string[]): void {
  const runs = checkouts.map((): Measured[] => []);
  for (let round = 0; round < Number(values.rounds); round++)
    for (const [at, { command }] of checkouts.entries()) {
      // Compiles the checkout. Checkouts that share their node_modules compile again at every turn.
      measureCheck(command, [warmUp]);
      runs[at]?.push(measureCheck(command, words));
    }
  const own = summary(runs[0] ?? []);
  for (const [at, { verdict, seconds, megabytes }] of runs.map(summary).entries()) {
    const figures = [`${seconds.toFixed(2)} s`, `${megabytes.toFixed(0)} MB`];
    const ratios = [own.seconds / seconds, own.megabytes / megabytes].map((ratio) =>
      at === 0 ? '' : ratio.toFixed(2),
    );
    console.log(`| ${[history, checkouts[at]?.name, verdict, ...figures, ...ratios].join(' | ')} |`);
  }
}

function summary(runs: readonly Measured[]) {
  const median = (figures: number[]): number => figures.sort((a, b) => a - b)[figures.length >> 1] ?? Number.NaN;
  const verdicts = new Set(runs.map(({ exitCode }) => VERDICTS[exitCode ?? -1] ?? `exit code ${exitCode}`));
  return {
    verdict: [...verdicts].join(' or '),
    seconds: median(runs.map((run) => run.processorSeconds)),
    megabytes: median(runs.map((run) => run.megabytes)),
  };
}
