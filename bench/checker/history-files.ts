/**
 * Generates valid histories of any length for the checker's benchmarks, and writes them in the formats that users
 * bring.
 */

import { closeSync, openSync, writeSync } from 'node:fs';
import { type LoadStep, runLoad } from '../../checker/isolation/bench/list-append-load.ts';
import {
  generateAppendHistory,
  generateBusyHistory,
  generateContainerHistory,
  generateRegisterHistory,
} from '../../checker/porcupine-ts/bench/histories.ts';
import type { CheckOperation } from '../../checker/porcupine-ts/src/operation.ts';
import type { Json, Operation } from '../../history/operation.ts';

const CLIENTS = 10;
const KEYS = 1000;
const STEPS_PER_TRANSACTION = 8;

interface Request {
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
}

const toOperations = (history: readonly CheckOperation<Request, unknown>[]): Operation[] =>
  history.map(({ process, input, output, call, return: end }, index) => ({
    index,
    process: Number(process),
    f: input.f,
    key: input.key ?? null,
    value: (input.value ?? null) as Json,
    outcome: 'ok',
    result: (output ?? null) as Json,
    error: null,
    invokedAt: call * 1000,
    completedAt: Number(end) * 1000,
    node: null,
  }));

const historyShape = (operations: number) => ({ operations, clients: CLIENTS, values: 5 });

export const generateRegisters = (count: number): Operation[] =>
  toOperations(generateRegisterHistory(historyShape(count)));

/** An unwritten key reads as "" in the generator but as null in a history file, so such outputs are converted. */
export const generateKeyValues = (count: number): Operation[] =>
  toOperations(
    generateAppendHistory(historyShape(count), KEYS).map((operation) => ({
      ...operation,
      output: operation.output || null,
    })),
  );

export const generateQueue = (count: number): Operation[] =>
  toOperations(generateContainerHistory(historyShape(count), 'queue')).map((operation) => ({
    ...operation,
    f: operation.f === 'put' ? 'enqueue' : 'dequeue',
  }));

export function generateSet(count: number): Operation[] {
  const members = new Set<number>();
  let next = 0;
  const history = generateBusyHistory(
    historyShape(count),
    (random) =>
      random.nextInt(2) === 0 ? { f: 'add', value: next++ } : { f: 'contains', value: random.nextInt(next + CLIENTS) },
    ({ f, value }) => {
      if (f === 'contains') return members.has(value);
      members.add(value);
      return null;
    },
  );
  return toOperations(history);
}

/** As in the benchmarks of linearizability monitors, each element is added once and removed at most once. */
export function generateSetWithRemovals(count: number): Operation[] {
  const members = new Set<number>();
  let added = 0;
  let removed = 0;
  const history = generateBusyHistory(
    historyShape(count),
    (random) => {
      const choice = random.nextInt(3);
      if (choice === 0) return { f: 'contains', value: removed + random.nextInt(added - removed + CLIENTS) };
      return choice === 1 && removed < added ? { f: 'remove', value: removed++ } : { f: 'add', value: added++ };
    },
    ({ f, value }) => {
      if (f === 'contains') return members.has(value);
      if (f === 'remove') return members.delete(value);
      members.add(value);
      return true;
    },
  );
  return toOperations(history);
}

export function generateRegisterTransactions(count: number): Operation[] {
  const state = new Map<number, number>();
  let next = 1;
  const step = (isRead: boolean, key: number) => [isRead ? 'r' : 'w', key, isRead ? null : next++] as const;
  const history = generateBusyHistory(
    historyShape(count),
    (random) => ({
      f: 'txn',
      value: Array.from({ length: STEPS_PER_TRANSACTION }, () => step(random.nextInt(2) === 0, random.nextInt(KEYS))),
    }),
    ({ value: steps }) =>
      steps.map(([f, key, value]) => {
        if (value !== null) state.set(key, value);
        return [f, key, state.get(key) ?? null];
      }),
  );
  return toOperations(history);
}

/** Like the published histories of databases: session by session, without times or invocations. */
export function* formatSessions(operations: readonly Operation[]): Generator<string> {
  for (const { process, f, result } of operations.toSorted((a, b) => a.process - b.process))
    yield `${JSON.stringify({ process, type: 'ok', f, value: result })}\n`;
}

/** Like a Go test harness: other names, nested fields, and a field that means nothing to Ordeal. */
export function* formatForeignJson(operations: readonly Operation[]): Generator<string> {
  for (const { index, process, f, key, value, result, invokedAt, completedAt } of operations) {
    const exchange = { input: { op: f, key, value }, output: { value: result } };
    yield `${JSON.stringify({ client_id: process, ...exchange, call: invokedAt, return: completedAt, trace: `t${index}` })}\n`;
  }
}

export function* formatCsv(operations: readonly Operation[]): Generator<string> {
  yield 'client,op,value,result,start,end\n';
  for (const { process, f, value, result, invokedAt, completedAt } of operations)
    yield `${[process, f, value, result, invokedAt, completedAt].join()}\n`;
}

/** Writes Jepsen's format as it goes, because the lists of a million transactions take gigabytes. */
export function writeListAppend(path: string, transactions: number, clients: number): void {
  const file = openSync(path, 'w');
  let text = '';
  let index = 0;
  const writeEvent = (type: string, client: number, steps: readonly string[]): void => {
    text += `{:type :${type}, :f :txn, :value [${steps.join(' ')}], :process ${client}, :time ${index * 1000}, :index ${index}}\n`;
    index++;
    if (text.length < 1 << 20) return;
    writeSync(file, text);
    text = '';
  };
  const formatList = ({ list, length }: LoadStep): string => `[${list.slice(0, length).join(' ')}]`;
  const formatStep = (step: LoadStep, answer: string): string =>
    step.isRead ? `[:r ${step.key} ${answer}]` : `[:append ${step.key} ${step.element}]`;
  runLoad(
    { transactions, clients },
    {
      invoke: (client, steps) =>
        writeEvent(
          'invoke',
          client,
          steps.map((step) => formatStep(step, 'nil')),
        ),
      complete: (client, steps) =>
        writeEvent(
          'ok',
          client,
          (steps ?? []).map((step) => formatStep(step, formatList(step))),
        ),
    },
  );
  writeSync(file, text);
  closeSync(file);
}
