/**
 * The EDN of real trials with faults, as the checkers that the manual names for it would read it. The rules are those of
 * their sources: `elle.list-append`, `elle.txn`, `knossos.model`, `knossos.history`, `jepsen.checker`, and the
 * validation of elle-cli. Ordeal's own reader takes more than they do, so this file parses EDN by itself.
 */

import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { check } from '../../../../checker/porcupine-ts/src/check.ts';
import { readHistory } from '../../../../history/files/read-history.ts';
import { writeJepsenEdn } from '../../../../history/formats/writers/jepsen-edn.ts';
import { groupByKey } from '../../../../history/lists.ts';
import { simulateTrial } from '../../../../trial/simulate.ts';
import { parseSpec } from '../../../../trial/spec/spec.ts';

/** A keyword keeps its colon and a string its quotes, so that they differ. */
type Edn = null | number | string | Edn[] | Set<Edn> | Map<Edn, Edn>;

function parseEdn(text: string): Edn {
  const tokens = text.matchAll(/"(?:\\.|[^"\\])*"|#\{|[[\]{}]|[^\s,[\]{}]+/g);
  const parseItems = (): Edn[] => {
    const items: Edn[] = [];
    for (let token = tokens.next().value?.[0]; token && !/^[\]}]/.test(token); token = tokens.next().value?.[0]) {
      const inner = /^#?[[{]/.test(token) ? parseItems() : [];
      if (token === '[') items.push(inner);
      else if (token === '#{') items.push(new Set(inner));
      else if (token === '{')
        items.push(new Map(inner.flatMap((key, at) => (at % 2 ? [] : [[key, inner[at + 1] as Edn]]))));
      else items.push(token === 'nil' ? null : /^-?\d+$/.test(token) ? Number(token) : token);
    }
    return items;
  };
  return parseItems();
}

/** An invocation with its completion. `call` and `end` are positions, because these checkers ignore times. */
interface Call {
  readonly f: Edn;
  readonly type: Edn;
  readonly argument: Edn;
  readonly value: Edn;
  readonly call: number;
  readonly end: number;
}

/** Requires what all the checkers do: dense indices, and processes that make one call at a time until it is :info. */
function pairEvents(text: string): Call[] {
  const open = new Map<Edn, Map<Edn, Edn>>();
  const calls: Call[] = [];
  for (const [index, event] of (parseEdn(text) as Map<Edn, Edn>[]).entries()) {
    const [process, type, f, value] = [':process', ':type', ':f', ':value'].map((name) => event.get(name)) as Edn[];
    const invocation = open.get(process as Edn);
    expect(event.get(':index')).toBe(index);
    expect([process, event.get(':time')].every(Number.isInteger)).toBe(true);
    expect(invocation?.get(':type')).toBe(type === ':invoke' ? undefined : ':invoke');
    if (type === ':invoke' || type === ':info') open.set(process as Edn, event);
    else open.delete(process as Edn);
    if (invocation === undefined) continue;
    const argument = invocation.get(':value') as Edn;
    expect(f).toBe(invocation.get(':f'));
    if (type !== ':ok') expect(value).toEqual(argument);
    calls.push({ f, type, argument, value, call: invocation.get(':index'), end: index } as Call);
  }
  return calls;
}

type Checker = (calls: readonly Call[]) => void;

const valuesOf = (calls: readonly Call[], name: string, ...types: Edn[]): Edn[] =>
  calls.filter(({ f, type }) => f === name && (types.length === 0 || types.includes(type))).map(({ value }) => value);

const elle =
  (write: ':append' | ':w'): Checker =>
  (calls) => {
    expect(new Set(calls.map(({ f }) => f))).toEqual(new Set([':txn']));
    const steps = calls.flatMap(({ argument, value }) => [argument, value]).flat() as Edn[][];
    const shapes = steps.map((step) => step.map((part, at) => (at === 0 ? part : part?.constructor.name)).join(' '));
    const found = write === ':append' ? 'Array' : 'Number';
    expect(new Set(shapes)).toEqual(new Set([`${write} String Number`, ':r String ', `:r String ${found}`]));
    const writes = (calls.flatMap(({ argument }) => argument) as Edn[][]).filter(([f]) => f === write).map(String);
    expect(new Set(writes).size).toBe(writes.length);
  };

/** Knossos drops what failed, and steps its model with each completion's value. Undefined is an inconsistent state. */
const knossos =
  <State>(
    initial: State,
    steps: { readonly [f: string]: (state: State, value: never) => State | undefined },
  ): Checker =>
  (calls) => {
    expect(calls.filter(({ f }) => !(String(f) in steps))).toEqual([]);
    const operations = calls
      .filter(({ type }) => type !== ':fail')
      .map(({ type, call, end }, id) => ({
        id,
        process: id,
        input: call,
        output: null,
        call,
        return: type === ':ok' ? end : null,
      }));
    const byCall = new Map(calls.map((one) => [one.call, one]));
    const step = (state: { value: State }, call: number) => {
      const { f, value } = byCall.get(call) as Call;
      const next = steps[String(f)]?.(state.value, value as never);
      return next === undefined ? undefined : { value: next };
    };
    const model = {
      name: 'knossos',
      init: () => ({ value: initial }),
      step,
      key: (state: object) => JSON.stringify(state),
    };
    expect(check(model, operations).outcome).toBe('pass');
  };

const casRegister = knossos<Edn>(null, {
  ':write': (_, value: Edn) => value,
  ':cas': (held, [expected, value]: Edn[]) => (held === expected ? value : undefined),
  ':read': (held, value: Edn) => (value === null || value === held ? held : undefined),
});
const mutex = knossos(false, {
  ':acquire': (isHeld) => (isHeld ? undefined : true),
  ':release': (isHeld) => (isHeld ? false : undefined),
});
const set = knossos<number[]>([], {
  ':add': (held, value: number) => [...held, value].sort(),
  ':read': (held, value: Edn) =>
    value instanceof Set && String([...value].sort()) === String(held) ? held : undefined,
});
const fifoQueue = knossos<Edn[]>([], {
  ':enqueue': (held, value: Edn) => [...held, value],
  ':dequeue': (held, value: Edn) => (held.length > 0 && held[0] === value ? held.slice(1) : undefined),
});

const counter: Checker = (calls) => {
  const sumOf = (some: readonly Call[], ...types: Edn[]) =>
    (valuesOf(some, ':add', ...types) as number[]).reduce((sum, amount) => sum + amount, 0);
  expect(calls.filter(({ f, value }) => f !== ':read' && !(f === ':add' && Number(value) >= 0))).toEqual([]);
  for (const read of calls.filter(({ f, type }) => f === ':read' && type === ':ok')) {
    expect(read.value).toBeGreaterThanOrEqual(
      sumOf(
        calls.filter(({ end }) => end < read.call),
        ':ok',
      ),
    );
    expect(read.value).toBeLessThanOrEqual(
      sumOf(
        calls.filter(({ call }) => call < read.end),
        ':ok',
        ':info',
      ),
    );
  }
};

const finalSet: Checker = (calls) => {
  const last = valuesOf(calls, ':read', ':ok').at(-1) as Set<Edn>;
  expect(last.isSupersetOf(new Set(valuesOf(calls, ':add', ':ok')))).toBe(true);
  expect(last.isSubsetOf(new Set(valuesOf(calls, ':add')))).toBe(true);
};

const bank: Checker = (calls) => {
  const reads = valuesOf(calls, ':read', ':ok') as Map<Edn, number>[];
  const summaries = reads.map((balances) => `${[...balances.keys()]}: ${balances.values().reduce((a, b) => a + b)}`);
  expect(new Set(summaries)).toEqual(new Set(['0,1,2,3,4,5,6,7: 80']));
};

const uniqueIds: Checker = (calls) => {
  const ids = valuesOf(calls, ':generate', ':ok');
  expect(new Set(ids.filter(Number.isInteger)).size).toBe(calls.filter(({ type }) => type === ':ok').length);
};

const CHECKERS: { readonly [workload: string]: Checker } = {
  'list-append': elle(':append'),
  'txn-list-append': elle(':append'),
  'rw-register': elle(':w'),
  'txn-rw-register': elle(':w'),
  'long-fork': elle(':w'),
  register: casRegister,
  'lin-kv': casRegister,
  lock: mutex,
  set,
  queue: fifoQueue,
  counter,
  'g-set': finalSet,
  bank,
  'unique-ids': uniqueIds,
};

const SPEC = { world: 'simulator', nodes: 3, clients: 4, ratePerSecond: 60, timeMs: 2500, seed: 1 };

it.each(Object.entries(CHECKERS))(
  'another checker accepts the export of a correct %s trial',
  async (workload, accept) => {
    const { verdict, recording } = await simulateTrial(parseSpec({ ...SPEC, faults: ['partition', 'kill'], workload }));
    expect(verdict.valid).toBe(true);
    expect(verdict.statistics.info).toBeGreaterThan(0);
    const whole = recording.operations;
    for (const [key, part] of groupByKey(whole)) {
      const operations = part.map((operation, index) => ({ ...operation, index }));
      const text = [...writeJepsenEdn(operations, null, key === null ? undefined : whole)].join('');
      accept(pairEvents(text));
      expect((await readHistory(Readable.from([text]))).operations).toEqual(operations);
    }
  },
);
