/**
 * For each built-in model, checks a correct concurrent history from its file at two sizes, and prints the ratio of the
 * processor times. Each check runs in its own process, and start-up is not counted. Reads of a whole set come 20 times
 * in a history of any size. Usage: `npx tsx bench/checker/scaling.ts [--operations 20000] [--rounds 3] [MODEL…]`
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
import { directory, load } from '../command.ts';

const CLIENTS = 5;
const PERMITS = 2;

/** A correct object: `call` draws the n-th request, and `answer` carries one out. `last` follows all other requests. */
interface Subject {
  call(n: number, roll: (below: number) => number): ObjectCall;
  answer(call: ObjectCall): Json;
  last?(): readonly ObjectCall[];
}

const ask = (f: string, value: Json = null): ObjectCall => ({ f, value });

/** One of the objects that the tests use, with its usual requests or with others. */
function tested(model: string, call?: Subject['call']): Subject {
  const kind = OBJECT_KINDS.find((one) => one.model === model);
  if (kind === undefined) throw new Error(`the tests have no ${model}`);
  const carryOut = kind.object();
  return { call: call ?? ((n, roll) => kind.call(roll(10), roll(100), n, 0)), answer: (one) => carryOut(one, 0, null) };
}

/** Empty now and then at first, and later ever longer. */
const container = (model: string, put: string, take: string): Subject =>
  tested(model, (n, roll) => (roll(100) < (n < 100 ? 30 : 55) ? ask(put, roll(1000) * 1e7 + n) : ask(take)));

const drained = (size: number): Subject => ({
  ...container('queue', 'enqueue', 'dequeue'),
  last: () => Array(size / 5).fill(ask('dequeue')),
});

function register(functions: readonly string[]): Subject {
  let held: Json = null;
  return {
    call(_, roll) {
      const f = functions[roll(functions.length)] ?? '';
      return ask(f, f === 'read' ? null : f === 'write' ? roll(5) : [roll(5), roll(5)]);
    },
    answer({ f, value }) {
      if (f === 'read') return held;
      const [expected, next = null] = Array.isArray(value) ? value : [held, value];
      if (held !== expected) return false;
      held = next;
      return f === 'cas' || null;
    },
  };
}

function growing(add: string, size: number): Subject {
  const held: Json[] = [];
  return {
    call: (n) => (n % (size / 20) === 0 ? ask('read') : ask(add, n)),
    answer({ f, value }) {
      if (f === 'read') return [...held];
      held.push(value);
      return null;
    },
    last: () => [ask('read')],
  };
}

function lock(hasTokens: boolean): Subject {
  const { answer } = tested('mutex');
  let token = 0;
  return {
    call: (_, roll) => ask(roll(2) === 0 ? 'acquire' : 'release', `owner ${roll(3)}`),
    answer: (call) => answer(call) && (call.f === 'acquire' && hasTokens ? ++token : true),
  };
}

/**
 * Keys are replaced as the history grows, as in Jepsen's tests. With `isOnce`, each is written once and read with its
 * neighbour.
 */
function transactions(write: 'w' | 'append', isOnce = false): Subject {
  const held = new Map<Json, Json>();
  return {
    call(n, roll) {
      const pair = 2 * Math.max(0, (n >> 2) - roll(3));
      if (isOnce)
        return ask('txn', n % 2 === 0 ? [[write, n / 2, 1]] : [pair, pair + 1].map((key) => ['r', key, null]));
      return ask(
        'txn',
        [0, 1, 2]
          .map((at) => [3 * ((n >> 5) + roll(3)) + at, roll(2)] as const)
          .map(([key, reads]) => (reads ? ['r', key, null] : [write, key, n])),
      );
    },
    answer: ({ value }) =>
      (value as readonly (readonly [string, Json, Json])[]).map(([f, key, given]) => {
        if (f !== 'r') held.set(key, f === 'w' ? given : [...((held.get(key) ?? []) as Json[]), given]);
        return [f, key, f === 'r' ? (held.get(key) ?? null) : given];
      }),
  };
}

function bank(): Subject {
  const balances = [1e6, 1e6, 1e6, 1e6, 1e6];
  return {
    call: (_, roll) => (roll(2) === 0 ? ask('read') : ask('transfer', { from: roll(5), to: roll(5), amount: 1 })),
    answer({ f, value }) {
      if (f === 'read') return [...balances];
      const { from, to } = value as { from: number; to: number };
      for (const [at, balance] of balances.entries()) balances[at] = balance - Number(at === from) + Number(at === to);
      return null;
    },
  };
}

function log(): Subject {
  const held: Json[] = [];
  const poll = (): ObjectCall => ask('poll', Math.max(0, held.length - 10));
  return {
    call: (n, roll) => (roll(2) === 0 ? ask('append', n) : poll()),
    answer: ({ f, value }) =>
      f === 'append' ? held.push(value) - 1 : held.slice(Number(value)).map((one, at) => [Number(value) + at, one]),
    last: () => [ask('poll', 0)],
  };
}

function numbered(f: string): Subject {
  let next = 0;
  return { call: (n) => ask(f, f === 'echo' ? n : null), answer: ({ value }) => value ?? next++ };
}

const SUBJECTS: { readonly [model: string]: (size: number) => Subject } = {
  'cas-register': () => register(['read', 'write', 'cas']),
  register: () => register(['read', 'write']),
  kv: () => tested('kv'),
  set: () => tested('set'),
  counter: () => tested('counter'),
  queue: () => container('queue', 'enqueue', 'dequeue'),
  stack: () => container('stack', 'push', 'pop'),
  'priority-queue': () => container('priority-queue', 'insert', 'delete-min'),
  'unordered-queue': drained,
  'fenced-lock': () => lock(true),
  'lock-or-lease': () => lock(true),
  mutex: () => lock(false),
  semaphore: () => tested('semaphore'),
  'unique-ids': () => numbered('generate'),
  'list-append': () => transactions('append'),
  'rw-register': () => transactions('w'),
  'multi-register': () => tested('multi-register'),
  'long-fork': () => transactions('w', true),
  bank,
  'g-set': (size) => growing('add', size),
  broadcast: (size) => growing('broadcast', size),
  'pn-counter': () => ({ ...tested('counter', (_, roll) => ask('add', roll(9) - 4)), last: () => [ask('read')] }),
  'set-full': (size) => growing('add', size),
  'total-queue': drained,
  log,
  echo: () => numbered('echo'),
  jobs: (size) => growing('submit', size),
  lease: () => lock(true),
};

function recordsOf(model: string, operations: number): readonly object[] {
  if (model === 'etcd') return buildEtcdReport({ operations, clients: CLIENTS });
  const subject = SUBJECTS[model]?.(operations);
  if (subject === undefined) throw new Error(`no history for the model ${model}`);
  let n = 0;
  const busy = generateBusyHistory(
    { operations, clients: CLIENTS },
    ({ roll }) => subject.call(n++, roll),
    subject.answer,
  );
  const last = (subject.last?.() ?? []).flatMap((input) =>
    Array.from({ length: input.f === 'read' ? CLIENTS : 1 }, (_, process) => ({ process, input })),
  );
  const after = last.map((one, at) => ({
    ...one,
    output: subject.answer(one.input),
    call: 4 * operations + 2 * at,
    return: 4 * operations + 2 * at + 1,
  }));
  return [...busy, ...after].map(({ process, input, output, call, return: end }) => ({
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
      const file = join(directory, 'history.ndjson');
      writeFileSync(
        file,
        recordsOf(model, times * Number(values.operations))
          .map((record) => `${JSON.stringify(record)}\n`)
          .join(''),
      );
      const words = [...process.execArgv, fileURLToPath(import.meta.url), '--file', file, model];
      const rounds = Array.from({ length: Number(values.rounds) }, () =>
        JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' })),
      );
      return rounds.sort((a, b) => a.ms - b.ms)[rounds.length >> 1];
    });
    const told = [small, large].map((one) => `${one?.outcome} in ${one?.ms.toFixed(0)} ms`).join(', ');
    console.log(`${model}: ${told}: ${(Number(large?.ms) / Number(small?.ms)).toFixed(1)} times; ${load()}`);
  }
