/**
 * Compares porcupine-ts with the textbook search that Porcupine uses (Wing, Gong and Lowe). `node
 * bench/checker/linearizability.ts` takes about 15 minutes. `--quick` skips long histories and gives the textbook
 * search 10 s per history instead of 60. `--cpu` measures CPU time, which is less sensitive to other load. Each
 * generated row and each cold call runs in a fresh process, so they share no compiled code or memory. Warm times are
 * the best of several runs. Treat the "Go" column with care: it shows Porcupine's own times, measured on a different
 * but similar machine.
 */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { fileURLToPath } from 'node:url';
import { gunzipSync } from 'node:zlib';
import {
  type Container,
  generateAppendHistory,
  generateContainerHistory,
  generateRegisterHistory,
  swapTwoOutputs,
} from '../../checker/porcupine-ts/bench/histories.ts';
import { check } from '../../checker/porcupine-ts/src/check.ts';
import type { Model } from '../../checker/porcupine-ts/src/model.ts';
import { kv } from '../../checker/porcupine-ts/src/models/kv.ts';
import { priorityQueue, queue, stack } from '../../checker/porcupine-ts/src/models/queues.ts';
import { casRegister } from '../../checker/porcupine-ts/src/models/register.ts';
import type { CheckOperation } from '../../checker/porcupine-ts/src/operation.ts';
import { textbookSearch } from '../../checker/porcupine-ts/src/textbook-search.ts';

type AnyModel = Model<unknown, unknown, unknown>;
type AnyHistory = readonly CheckOperation<unknown, unknown>[];

const flags = process.argv.slice(2);
const quick = flags.includes('--quick');
const TEXTBOOK_MS = quick ? 10_000 : 60_000;
const PORCUPINE_TS_MS = 60_000;
const FRESH_PROCESSES = 5;

const measureMs = (run: () => void): number => {
  const started = performance.now();
  const before = process.cpuUsage();
  run();
  if (!flags.includes('--cpu')) return performance.now() - started;
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
};

/** Short runs are timed in batches of this duration, so that the cost of reading the clock is negligible. */
const BATCH_MS = 1;
const BATCH_MAX = 300;

/** Returns the best time of at least three runs. Short runs are repeated more often. */
const measureBestMs = (run: () => void): number => {
  let bestMs = measureMs(run);
  const until = performance.now() + Math.min(2000, 5 * bestMs + 200);
  const times = Math.ceil(Math.min(BATCH_MAX, Math.max(1, BATCH_MS / bestMs)));
  const batch = (): void => {
    for (let time = 0; time < times; time++) run();
  };
  for (let runs = 1; runs < 3 || (performance.now() < until && runs < 500); runs++)
    bestMs = Math.min(bestMs, measureMs(batch) / times);
  return bestMs;
};

const checkWithPorcupineTs = (model: AnyModel, history: AnyHistory, explainMax = 0): string =>
  check(model, history, { explainMax, timeMs: PORCUPINE_TS_MS }).outcome;

const checkWithTextbook = (model: AnyModel, history: AnyHistory): string => {
  const parts = model.partition?.(history) ?? [{ operations: history }];
  const outcomes = parts.map(({ operations }) => textbookSearch(model, operations, { timeMs: TEXTBOOK_MS }).outcome);
  return outcomes.find((outcome) => outcome !== 'pass') ?? 'pass';
};

const formatNumber = (value: number): string =>
  value >= 100 ? value.toFixed(0) : value >= 1 ? value.toFixed(1) : value.toFixed(3);
const printRow = (...cells: readonly (string | number)[]): void =>
  console.log(`| ${cells.map((cell) => (typeof cell === 'number' ? formatNumber(cell) : cell)).join(' | ')} |`);
const printHeading = (...cells: readonly string[]): void => {
  console.log();
  printRow(...cells);
  printRow(...cells.map(() => '---'));
};

interface RecordedHistory {
  readonly name: string;
  readonly model: 'cas-register' | 'kv';
  readonly valid: boolean;
  readonly operations: AnyHistory;
}

const RECORDED_FILE = new URL('../../checker/porcupine-ts/test/data/recorded.json.gz', import.meta.url);
const loadRecorded = (): readonly RecordedHistory[] => JSON.parse(gunzipSync(readFileSync(RECORDED_FILE)).toString());
const keyValue = kv({ initial: '' }) as AnyModel;
const models = { 'cas-register': casRegister() as AnyModel, kv: keyValue };
const { partition: _, ...kvUnpartitioned } = keyValue;

const ETCD = '50 Jepsen logs of etcd';
const RECORDED: readonly {
  readonly name: string;
  readonly goTime: string;
  readonly has: (history: RecordedHistory) => boolean;
}[] = [
  { name: ETCD, goTime: '482 for all 102', has: ({ model }) => model === 'cas-register' },
  { name: 'key-value c10-ok, by key', goTime: '0.86', has: ({ name }) => name === 'c10-ok.txt' },
  { name: 'key-value c10-bad, by key', goTime: '0.55', has: ({ name }) => name === 'c10-bad.txt' },
  { name: 'key-value c01-ok, by key', goTime: '–', has: ({ name }) => name === 'c01-ok.txt' },
  { name: 'key-value c01-bad, by key', goTime: '–', has: ({ name }) => name === 'c01-bad.txt' },
];

/**
 * Times one pass over a row's histories with one of the two searches. In a fresh process, this measures a cold start.
 */
const measureRecordedRow = (name: string): number => {
  const judge = flags.includes('--textbook') ? checkWithTextbook : checkWithPorcupineTs;
  const row = RECORDED.find((candidate) => candidate.name === name)!;
  const histories = loadRecorded().filter(row.has);
  return measureMs(() => {
    for (const { model, operations } of histories) judge(models[model], operations);
  });
};

const runInFreshProcess = (...args: readonly string[]): string => {
  const shared = flags.filter((flag) => flag === '--cpu' || flag === '--quick');
  const command = [...process.execArgv, fileURLToPath(import.meta.url), ...args, ...shared];
  return spawnSync(process.execPath, command, { encoding: 'utf8' }).stdout;
};

const measureFirstCall = (name: string, ...args: readonly string[]): number =>
  Math.min(...Array.from({ length: FRESH_PROCESSES }, () => Number(runInFreshProcess('--first-call', name, ...args))));

const printRecordedRows = (): void => {
  printHeading(
    'recorded, warm, ms',
    'Go, elsewhere',
    'textbook',
    'porcupine-ts',
    'ratio of sums',
    'geometric mean',
    'slowest',
  );
  const histories = loadRecorded();
  for (let round = 0; round < 50; round++)
    for (const { model, operations } of histories) checkWithPorcupineTs(models[model], operations);
  for (const { name, goTime, has } of RECORDED) {
    let sumTextbook = 0;
    let sumPorcupineTs = 0;
    let sumOfLogRatios = 0;
    let lowestRatio = Number.POSITIVE_INFINITY;
    const group = histories.filter(has);
    for (const { model: modelName, valid, operations, name: file } of group) {
      const model = models[modelName];
      if ((checkWithPorcupineTs(model, operations) === 'pass') !== valid) throw new Error(`${file}: wrong verdict`);
      const textbookMs = measureBestMs(() => checkWithTextbook(model, operations));
      const porcupineTsMs = measureBestMs(() => checkWithPorcupineTs(model, operations));
      sumTextbook += textbookMs;
      sumPorcupineTs += porcupineTsMs;
      sumOfLogRatios += Math.log(textbookMs / porcupineTsMs);
      lowestRatio = Math.min(lowestRatio, textbookMs / porcupineTsMs);
    }
    const mean = Math.exp(sumOfLogRatios / group.length);
    printRow(
      name,
      goTime,
      sumTextbook,
      sumPorcupineTs,
      ...[sumTextbook / sumPorcupineTs, mean, lowestRatio].map((ratio) => `${formatNumber(ratio)} ×`),
    );
  }
  printHeading('recorded, first call of a fresh process, ms', 'textbook', 'porcupine-ts', 'ratio');
  for (const { name } of RECORDED) {
    const textbookMs = measureFirstCall(name, '--textbook');
    const porcupineTsMs = measureFirstCall(name);
    printRow(name, textbookMs, porcupineTsMs, `${formatNumber(textbookMs / porcupineTsMs)} ×`);
  }
};

interface GeneratedRow {
  readonly name: string;
  readonly goTime: string;
  readonly model: AnyModel;
  readonly history: () => AnyHistory;
  /** False if the history is too long for the textbook search, which copies one bit per operation at every step. */
  readonly forTextbook: boolean;
  /** Whether the measurement includes finding the core of a violation. */
  readonly isExplained?: boolean;
}

const formatCount = (count: number): string => (count >= 1_000_000 ? `${count / 1_000_000}M` : `${count / 1000}k`);

const registerRow = (
  goTime: string,
  operations: number,
  clients: number,
  values: number,
  { cas = false, openPercent = 0 } = {},
): GeneratedRow => ({
  name:
    `${cas ? 'cas-register' : 'register'}, ${values} values, ${clients} clients, ${formatCount(operations)}` +
    (openPercent > 0 ? `, ${openPercent}% open` : ''),
  goTime,
  model: models['cas-register'],
  history: () => generateRegisterHistory({ operations, clients, values, cas, openPercent }),
  forTextbook: operations < 100_000,
});

const unpartitionedRow = (name: string, goTime: string): GeneratedRow => ({
  name: `key-value ${name}, not split by key`,
  goTime,
  model: kvUnpartitioned,
  history: () => loadRecorded().find((history) => history.name === `${name}.txt`)!.operations,
  forTextbook: true,
});

const distinctValuesRow = (name: string, model: AnyModel, hasViolation: boolean): GeneratedRow => ({
  name: `${name}, values all unlike, 20 clients, 1M${hasViolation ? ', two answers exchanged, with its core' : ''}`,
  goTime: '–',
  model,
  history: () => {
    const shape = { operations: 1_000_000, clients: 20, values: Number.POSITIVE_INFINITY };
    const validHistory: AnyHistory =
      name === 'register' ? generateRegisterHistory(shape) : generateContainerHistory(shape, name as Container);
    return hasViolation ? swapTwoOutputs(validHistory) : validHistory;
  },
  forTextbook: false,
  isExplained: true,
});

const DISTINCT_VALUE_MODELS: readonly (readonly [name: string, model: AnyModel])[] = [
  ['register', casRegister() as AnyModel],
  ['queue', queue() as AnyModel],
  ['stack', stack() as AnyModel],
  ['priority queue', priorityQueue() as AnyModel],
];

const GENERATED: readonly GeneratedRow[] = [
  unpartitionedRow('c10-ok', '2700'),
  unpartitionedRow('c10-bad', '2900'),
  registerRow('5', 1000, 10, 5),
  registerRow('–', 10_000, 10, 5),
  registerRow('15000', 100_000, 10, 5),
  registerRow('out of memory', 1_000_000, 10, 5),
  registerRow('2', 1000, 5, 5),
  registerRow('31', 10_000, 5, 5),
  registerRow('8300', 100_000, 5, 5),
  registerRow('out of memory', 1_000_000, 5, 5),
  registerRow('784', 1000, 20, 5),
  registerRow('gives up', 1000, 30, 5),
  registerRow('gives up', 1000, 50, 5),
  registerRow('gives up', 1000, 10, 5, { cas: true, openPercent: 20 }),
  registerRow('–', 1000, 20, 10, { cas: true, openPercent: 10 }),
  registerRow('out of memory', 1_000_000, 30, 5),
  registerRow('out of memory', 1_000_000, 100, 5),
  registerRow('out of memory', 1_000_000, 5, 5, { cas: true }),
  registerRow('out of memory', 1_000_000, 30, 5, { cas: true }),
  registerRow('out of memory', 1_000_000, 100, 5, { cas: true }),
  ...[
    { clients: 10, keys: 1, goTime: '5100' },
    { clients: 20, keys: 1, goTime: 'gives up' },
    { clients: 50, keys: 10, goTime: '–' },
  ].map(
    ({ clients, keys, goTime }): GeneratedRow => ({
      name: `get/put/append, ${keys} ${keys === 1 ? 'key' : 'keys'}, ${clients} clients, 1k`,
      goTime,
      model: keyValue,
      history: () => generateAppendHistory({ operations: 1000, clients, values: 0 }, keys),
      forTextbook: true,
    }),
  ),
  ...DISTINCT_VALUE_MODELS.flatMap(([name, model]) => [
    distinctValuesRow(name, model, false),
    distinctValuesRow(name, model, true),
  ]),
];

/** Measures the cold call, the warm calls and peak memory. Runs in a separate process. */
const measureRow = ({ model, history, isExplained = false }: GeneratedRow): string => {
  const operations = history();
  if (flags.includes('--textbook')) {
    let outcome = '';
    const ms = measureMs(() => {
      outcome = checkWithTextbook(model, operations);
    });
    return outcome === 'unknown' ? `gives up after ${TEXTBOOK_MS / 1000} s` : formatNumber(ms);
  }
  let outcome = '';
  const first = measureMs(() => {
    outcome = checkWithPorcupineTs(model, operations, isExplained ? 1 : 0);
  });
  const warm = first > 5000 ? first : measureBestMs(() => checkWithPorcupineTs(model, operations, isExplained ? 1 : 0));
  return [
    formatNumber(first),
    formatNumber(warm),
    `${Math.round(process.resourceUsage().maxRSS / 1024)} MB`,
    outcome,
  ].join('|');
};

const printGeneratedRows = (): void => {
  printHeading('generated, ms', 'Go, elsewhere', 'textbook', 'first call', 'warm', 'peak memory', 'outcome');
  for (const row of GENERATED) {
    if (quick && !row.forTextbook) continue;
    const textbookCell = row.forTextbook
      ? runInFreshProcess('--row', row.name, '--textbook').trim() || 'out of memory'
      : 'not tried';
    printRow(row.name, row.goTime, textbookCell, ...runInFreshProcess('--row', row.name).trim().split('|'));
  }
};

const argumentOf = (flag: string): string => process.argv[process.argv.indexOf(flag) + 1]!;

if (flags.includes('--first-call')) {
  console.log(measureRecordedRow(argumentOf('--first-call')));
} else if (flags.includes('--row')) {
  console.log(measureRow(GENERATED.find(({ name }) => name === argumentOf('--row'))!));
} else {
  console.log(`Node ${process.version}, ${cpus().length} × ${cpus()[0]?.model}`);
  printRecordedRows();
  printGeneratedRows();
}
