/**
 * For each built-in model, checks a correct concurrent history from its file at two sizes, and prints the ratio of the
 * processor times. Each check runs in its own process, and start-up is not counted. Reads of a whole set come 20 times
 * in a history of any size.
 *
 *   node bench/checker/scaling.ts [--operations 20000] [--rounds 3] [MODEL…]
 */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { checkFiles } from '../../checker/files/check-files.ts';
import { OFFERED_MODELS } from '../../checker/models/registry.ts';
import { generateBusyHistory } from '../../checker/porcupine-ts/bench/histories.ts';
import type { Json } from '../../history/operation.ts';
import { buildEtcdReport } from '../../test/checker/models/etcd-histories.ts';
import { OBJECT_KINDS, type ObjectCall } from '../../test/checker/object-histories.ts';
import { describeLoadAverage, scratchDirectory } from '../command.ts';

const CLIENTS = 5;
const PERMITS = 2;

/**
 * A correct sequential implementation of a model. `call` draws the n-th request, using `nextInt` for random integers,
 * and `answer` executes a request. `finalRequests` run after all others, such as final reads.
 */
interface ReferenceObject {
  call(n: number, nextInt: (below: number) => number): ObjectCall;
  answer(call: ObjectCall): Json;
  finalRequests?(): readonly ObjectCall[];
}

const request = (f: string, value: Json = null): ObjectCall => ({ f, value });

/** One of the objects that the tests use, with its usual requests or with others. */
function createTestObject(model: string, call?: ReferenceObject['call']): ReferenceObject {
  const kind = OBJECT_KINDS.find((item) => item.model === model);
  if (kind === undefined) throw new Error(`the tests have no ${model}`);
  const execute = kind.object();
  return {
    call: call ?? ((n, nextInt) => kind.call(nextInt(10), nextInt(100), n, 0)),
    answer: (item) => execute(item, 0, null),
  };
}

/** Takes outnumber puts in the first 100 requests, so that the container is sometimes empty. After that it grows. */
const createContainer = (model: string, put: string, take: string): ReferenceObject =>
  createTestObject(model, (n, nextInt) =>
    nextInt(100) < (n < 100 ? 30 : 55) ? request(put, nextInt(1000) * 1e7 + n) : request(take),
  );

const createDrainedQueue = (size: number): ReferenceObject => ({
  ...createContainer('queue', 'enqueue', 'dequeue'),
  finalRequests: () => Array(size / 5).fill(request('dequeue')),
});

function createRegister(functions: readonly string[]): ReferenceObject {
  let state: Json = null;
  return {
    call(_, nextInt) {
      const f = functions[nextInt(functions.length)] ?? '';
      return request(f, f === 'read' ? null : f === 'write' ? nextInt(5) : [nextInt(5), nextInt(5)]);
    },
    answer({ f, value }) {
      if (f === 'read') return state;
      const [expected, next = null] = Array.isArray(value) ? value : [state, value];
      if (state !== expected) return false;
      state = next;
      return f === 'cas' || null;
    },
  };
}

function createGrowOnlySet(add: string, size: number): ReferenceObject {
  const state: Json[] = [];
  return {
    call: (n) => (n % (size / 20) === 0 ? request('read') : request(add, n)),
    answer({ f, value }) {
      if (f === 'read') return [...state];
      state.push(value);
      return null;
    },
    finalRequests: () => [request('read')],
  };
}

function createLock(hasTokens: boolean): ReferenceObject {
  const { answer } = createTestObject('mutex');
  let token = 0;
  return {
    call: (_, nextInt) => request(nextInt(2) === 0 ? 'acquire' : 'release', `owner ${nextInt(3)}`),
    answer: (call) => answer(call) && (call.f === 'acquire' && hasTokens ? ++token : true),
  };
}

/**
 * Keys are replaced as the history grows, as in Jepsen's tests. With `isWriteOnce`, each key is written once and read
 * together with its neighbour, as in the long-fork workload.
 */
function createTransactionStore(write: 'w' | 'append', isWriteOnce = false): ReferenceObject {
  const state = new Map<Json, Json>();
  return {
    call(n, nextInt) {
      const pair = 2 * Math.max(0, (n >> 2) - nextInt(3));
      if (isWriteOnce)
        return request('txn', n % 2 === 0 ? [[write, n / 2, 1]] : [pair, pair + 1].map((key) => ['r', key, null]));
      return request(
        'txn',
        [0, 1, 2]
          .map((at) => [3 * ((n >> 5) + nextInt(3)) + at, nextInt(2)] as const)
          .map(([key, reads]) => (reads ? ['r', key, null] : [write, key, n])),
      );
    },
    answer: ({ value }) =>
      (value as readonly (readonly [string, Json, Json])[]).map(([f, key, argument]) => {
        if (f !== 'r') state.set(key, f === 'w' ? argument : [...((state.get(key) ?? []) as Json[]), argument]);
        return [f, key, f === 'r' ? (state.get(key) ?? null) : argument];
      }),
  };
}

function createBank(): ReferenceObject {
  const balances = [1e6, 1e6, 1e6, 1e6, 1e6];
  return {
    call: (_, nextInt) =>
      nextInt(2) === 0 ? request('read') : request('transfer', { from: nextInt(5), to: nextInt(5), amount: 1 }),
    answer({ f, value }) {
      if (f === 'read') return [...balances];
      const { from, to } = value as { from: number; to: number };
      for (const [at, balance] of balances.entries()) balances[at] = balance - Number(at === from) + Number(at === to);
      return null;
    },
  };
}

function createLog(): ReferenceObject {
  const state: Json[] = [];
  const poll = (): ObjectCall => request('poll', Math.max(0, state.length - 10));
  return {
    call: (n, nextInt) => (nextInt(2) === 0 ? request('append', n) : poll()),
    answer: ({ f, value }) =>
      f === 'append' ? state.push(value) - 1 : state.slice(Number(value)).map((item, at) => [Number(value) + at, item]),
    finalRequests: () => [request('poll', 0)],
  };
}

function createEchoOrIdSource(f: string): ReferenceObject {
  let next = 0;
  return { call: (n) => request(f, f === 'echo' ? n : null), answer: ({ value }) => value ?? next++ };
}

const REFERENCE_OBJECTS: { readonly [model: string]: (size: number) => ReferenceObject } = {
  'cas-register': () => createRegister(['read', 'write', 'cas']),
  register: () => createRegister(['read', 'write']),
  kv: () => createTestObject('kv'),
  set: () => createTestObject('set'),
  counter: () => createTestObject('counter'),
  queue: () => createContainer('queue', 'enqueue', 'dequeue'),
  stack: () => createContainer('stack', 'push', 'pop'),
  'priority-queue': () => createContainer('priority-queue', 'insert', 'delete-min'),
  'unordered-queue': createDrainedQueue,
  'fenced-lock': () => createLock(true),
  'lock-or-lease': () => createLock(true),
  mutex: () => createLock(false),
  semaphore: () => createTestObject('semaphore'),
  'unique-ids': () => createEchoOrIdSource('generate'),
  'list-append': () => createTransactionStore('append'),
  'rw-register': () => createTransactionStore('w'),
  'multi-register': () => createTestObject('multi-register'),
  'long-fork': () => createTransactionStore('w', true),
  bank: createBank,
  'g-set': (size) => createGrowOnlySet('add', size),
  broadcast: (size) => createGrowOnlySet('broadcast', size),
  'pn-counter': () => ({
    ...createTestObject('counter', (_, nextInt) => request('add', nextInt(9) - 4)),
    finalRequests: () => [request('read')],
  }),
  'set-full': (size) => createGrowOnlySet('add', size),
  'total-queue': createDrainedQueue,
  log: createLog,
  echo: () => createEchoOrIdSource('echo'),
  jobs: (size) => createGrowOnlySet('submit', size),
  lease: () => createLock(true),
};

function generateRecords(model: string, operations: number): readonly object[] {
  if (model === 'etcd') return buildEtcdReport({ operations, clients: CLIENTS });
  const object = REFERENCE_OBJECTS[model]?.(operations);
  if (object === undefined) throw new Error(`no history for the model ${model}`);
  let n = 0;
  const concurrent = generateBusyHistory(
    { operations, clients: CLIENTS },
    ({ nextInt }) => object.call(n++, nextInt),
    object.answer,
  );
  const finalRequests = (object.finalRequests?.() ?? []).flatMap((input) =>
    Array.from({ length: input.f === 'read' ? CLIENTS : 1 }, (_, process) => ({ process, input })),
  );
  const finalOperations = finalRequests.map((item, at) => ({
    ...item,
    output: object.answer(item.input),
    call: 4 * operations + 2 * at,
    return: 4 * operations + 2 * at + 1,
  }));
  return [...concurrent, ...finalOperations].map(({ process, input, output, call, return: end }) => ({
    process,
    ...input,
    result: output,
    start: call,
    end,
  }));
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    operations: { type: 'string', default: '20000' },
    rounds: { type: 'string', default: '3' },
    file: { type: 'string' },
  },
});

// With `--file`, this is the child process that measures one check.
if (values.file !== undefined) {
  const [model = ''] = positionals;
  const before = process.cpuUsage();
  for await (const { outcome, error } of checkFiles([values.file], {
    model,
    ...(model === 'semaphore' && { initial: PERMITS }),
  })) {
    const { user, system } = process.cpuUsage(before);
    console.log(JSON.stringify({ ms: (user + system) / 1000, outcome: error ?? outcome }));
  }
} else
  for (const model of positionals.length > 0 ? positionals : OFFERED_MODELS.map(({ name }) => name)) {
    const [small, large] = [1, 10].map((times): { ms: number; outcome: string } => {
      const file = join(scratchDirectory, 'history.ndjson');
      writeFileSync(
        file,
        generateRecords(model, times * Number(values.operations))
          .map((record) => `${JSON.stringify(record)}\n`)
          .join(''),
      );
      const args = [...process.execArgv, fileURLToPath(import.meta.url), '--file', file, model];
      const rounds = Array.from({ length: Number(values.rounds) }, () =>
        JSON.parse(execFileSync(process.execPath, args, { encoding: 'utf8' })),
      );
      return rounds.sort((a, b) => a.ms - b.ms)[rounds.length >> 1];
    });
    const summary = [small, large].map((item) => `${item?.outcome} in ${item?.ms.toFixed(0)} ms`).join(', ');
    console.log(
      `${model}: ${summary}: ${(Number(large?.ms) / Number(small?.ms)).toFixed(1)} times; ${describeLoadAverage()}`,
    );
  }
