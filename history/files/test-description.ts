/**
 * Finds out which test recorded a history, from the files that Jepsen and Maelstrom keep beside it. The same operations
 * can be a correct eventually consistent counter or a broken linearizable one, so they alone do not tell. The other
 * tool's verdict is never read.
 */

import { closeSync, existsSync, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ValueReader } from '../formats/syntax/value-reader.ts';
import { isRecord, type Json } from '../operation.ts';

export interface TestDescription {
  readonly model: string;
  /** The isolation levels that the test asked for, as the test spells them. */
  readonly expect?: readonly string[];
  /** Where the description was found, such as "results.edn". */
  readonly source: string;
}

type EdnMap = { readonly [name: string]: Json };

/** Workloads whose name determines the consistency model. Tests called "set", "counter" or "queue" use various ones. */
const MODEL_OF_WORKLOAD: ReadonlyMap<string, string> = new Map([
  ...['echo', 'unique-ids', 'broadcast', 'g-set', 'pn-counter', 'bank', 'list-append', 'rw-register'].map(
    (name) => [name, name] as const,
  ),
  ['g-counter', 'pn-counter'],
  ['kafka', 'log'],
  ['lin-kv', 'cas-register'],
  ['txn-list-append', 'list-append'],
  ['append', 'list-append'],
  ['txn-rw-register', 'rw-register'],
  ['wr', 'rw-register'],
]);

/**
 * Recognises Jepsen's checkers by the fields of their results. The first match counts, so `total-queue` must come
 * before `set`, whose fields are a subset of its own.
 */
const MODEL_OF_RESULT: readonly (readonly [model: string, ...fields: string[]])[] = [
  ['pn-counter', ':final-reads', ':acceptable'],
  ['set-full', ':stable-count', ':lost-count'],
  ['total-queue', ':recovered-count', ':unexpected-count', ':duplicated-count'],
  ['set-full', ':recovered-count', ':unexpected-count'],
  ['unique-ids', ':attempted-count', ':duplicated-count'],
  ['bank', ':read-count', ':first-error'],
  ['log', ':bad-error-types'],
];

const LOG_BYTES_MAX = 1 << 18;
const EDN_BYTES_MAX = 1 << 22;
/** How deep composed checkers are searched. */
const DEPTH_MAX = 4;

/**
 * Null if nothing names a known workload. A run's folder has one history, so a file with another name is not the one
 * described.
 */
export function findTestDescription(path: string): TestDescription | null {
  const folder = dirname(path);
  if (!/history|^jepsen\.log/i.test(basename(path)) || !existsSync(folder)) return null;
  const readEdn = (name: string): EdnMap => parseEdnMap(readFileStart(join(folder, name), EDN_BYTES_MAX));
  return (
    inferFromTest(readEdn('test.edn'), 'test.edn') ??
    inferFromTest(parseTestFromLog(readFileStart(join(folder, 'jepsen.log'), LOG_BYTES_MAX)), 'jepsen.log') ??
    inferFromResults(readEdn('results.edn'), 'results.edn') ??
    inferFromTest(
      { ':name': /([^/]+)\/\d{8}T\d{6}[^/]*$/.exec(realpathSync(folder))?.[1] ?? null },
      "the folder's name",
    )
  );
}

const keywordName = (name: Json | undefined): string => (typeof name === 'string' ? name.replace(/^:/, '') : '');

function inferFromTest(test: EdnMap, source: string): TestDescription | null {
  const model = MODEL_OF_WORKLOAD.get(keywordName(test[':workload']) || keywordName(test[':name']));
  if (model === undefined) return null;
  const levels = test[':consistency-models'] ?? test[':expected-consistency-model'] ?? null;
  // Maelstrom lists levels for every workload, but uses them only for transactions.
  const hasLevels = levels !== null && (model === 'list-append' || model === 'rw-register');
  return { model, source, ...(hasLevels && { expect: [levels].flat().map(keywordName) }) };
}

function inferFromResults(results: EdnMap, source: string): TestDescription | null {
  const [model, secondModel] = new Set(findCheckerModels(results, 0));
  return (
    inferFromTest(results, source) ?? (model === undefined || secondModel !== undefined ? null : { model, source })
  );
}

function findCheckerModels(result: Json, depth: number): string[] {
  if (!isRecord(result) || depth > DEPTH_MAX) return [];
  const match = MODEL_OF_RESULT.find(([, ...fields]) => fields.every((field) => field in result));
  return match === undefined
    ? Object.values(result).flatMap((inner) => findCheckerModels(inner, depth + 1))
    : [match[0]];
}

/** Parses the test map that jepsen.log prints. The logged command line supplies what a shortened map leaves out. */
function parseTestFromLog(log: string): EdnMap {
  const command = /Command line:\r?\n(.*)/.exec(log)?.[1] ?? '';
  return {
    ':workload': / (?:-w|--workload)[ =]([\w-]+)/.exec(command)?.[1] ?? null,
    ':consistency-models': / --consistency-models[ =]"?([\w,-]+)/.exec(command)?.[1]?.split(',') ?? null,
    ...parseEdnMap(log.split('Running test:', 2)[1] ?? ''),
  };
}

/** Empty if the text does not begin with a whole map. */
function parseEdnMap(text: string): EdnMap {
  try {
    const value = text === '' ? null : ValueReader.of(text).readLeniently(0);
    return isRecord(value) ? value : {};
  } catch {
    return {};
  }
}

/** Empty if there is no such file, or if it can't be read. */
function readFileStart(path: string, bytesMax: number): string {
  let file: number | undefined;
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats?.isFile() !== true) return '';
    const head = Buffer.allocUnsafe(Math.min(stats.size, bytesMax));
    file = openSync(path, 'r');
    return head.toString('utf8', 0, readSync(file, head));
  } catch {
    return '';
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
