/**
 * Compares the whole of `ordeal check`, with its sentences and levels, against judges that try all possibilities: for
 * registers, transactions, and the models of whole histories.
 */

import { expect, it } from 'vitest';
import { WEAK_CONSISTENCY_MODELS, type WeakConsistency } from '../../checker/expectations.ts';
import { propagateToStronger, summariseLevels } from '../../checker/isolation/src/levels/levels.ts';
import { judgeByBruteForce } from '../../checker/isolation/test/brute-force.ts';
import { createRandom, drawHistory } from '../../checker/isolation/test/random-histories.ts';
import { judge } from '../../checker/judge.ts';
import type { JudgeOptions } from '../../checker/judge-options.ts';
import type { Verdict } from '../../checker/verdict.ts';
import { groupByKey } from '../../history/lists.ts';
import { isAfter, type Json, type Operation } from '../../history/operation.ts';
import { seriesLength } from '../series-length.ts';
import { checkAsFile, describeVerdict } from './check-as-file.ts';
import { hasOrder } from './random-histories.ts';

type Draw = (limit: number) => number;
type History = readonly Operation[];
const SEEDS = Number(process.env.BRUTE_FORCE_SEEDS ?? seriesLength({ suite: 150, nightly: 1000 }));

const buildSequentialHistory = (parts: readonly Partial<Operation>[]): History =>
  parts.map((part, index) => ({
    index,
    process: index,
    f: 'read',
    key: null,
    value: null,
    outcome: 'ok',
    result: null,
    error: null,
    invokedAt: 2 * index,
    completedAt: 2 * index + 1,
    node: null,
    ...part,
  }));
const some = <T>(length: number, make: (at: number) => T): T[] => Array.from({ length }, (_, at) => make(at));
const outcomeOf = (draw: Draw): Operation['outcome'] => (['info', 'fail'] as const)[draw(7)] ?? 'ok';
const filterByFunction = (history: History, f: string): History => history.filter((one) => one.f === f);

/** Every set of operations that may have taken effect. */
const choices = (history: History): History[] =>
  history.reduce<History[]>(
    (all, one) => [
      ...(one.outcome === 'ok' ? [] : all),
      ...(one.outcome === 'fail' ? [] : all.map((others) => [...others, one])),
    ],
    [[]],
  );
const orders = (items: History): History[] =>
  items.length === 0
    ? [[]]
    : items.flatMap((item, at) => orders(items.toSpliced(at, 1)).map((rest) => [item, ...rest]));

/** Checks a history as a file. A violation must be told as the search found it, whatever was guessed afterwards. */
async function checkWhole(history: History, options: JudgeOptions, seed: number): Promise<Verdict> {
  const { verdict, error } = await checkAsFile(history, options);
  if (verdict === null) throw new Error(`seed ${seed}: ${error}`);
  const text = describeVerdict(history, verdict);
  expect(text, `seed ${seed}`).not.toMatch(/undefined|NaN|\[object/);
  if (verdict.outcome === 'violation')
    expect(text, `seed ${seed}`).toBe(describeVerdict(history, await judge(history, options)));
  return verdict;
}

async function agree(
  options: JudgeOptions,
  drawn: (draw: Draw) => History,
  isValid: (history: History) => boolean,
  checkDetails?: (verdict: Verdict, history: History) => void,
) {
  let valid = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const history = drawn(createRandom(seed));
    const truth = isValid(history);
    const verdict = await checkWhole(history, options, seed);
    expect({ seed, valid: verdict.valid }).toEqual({ seed, valid: truth });
    checkDetails?.(verdict, history);
    valid += Number(truth);
  }
  expect(Math.min(valid, SEEDS - valid)).toBeGreaterThan(SEEDS / 20);
}

/** Written values are unique, or come from a few that include the initial one. */
function registerHistory(draw: Draw, keys: number): History {
  const isUnique = draw(3) === 0;
  const parts = some(6, (at) => ({
    f: ['write', 'write', 'cas'][draw(6)] ?? 'read',
    key: String(draw(keys)),
    written: isUnique ? at : ([null, 0, 0, 1, 1, 2][draw(6)] ?? null),
  }));
  const clients = 2 + draw(2);
  return buildSequentialHistory(
    parts.map(({ f, key, written }) => {
      const values = [null, ...parts.flatMap((one) => (one.f === 'read' || one.key !== key ? [] : [one.written]))];
      const process = draw(clients);
      const seen = values[draw(values.length)] ?? null;
      return f === 'read'
        ? { process, key, result: seen }
        : { process, key, f, value: f === 'cas' ? [seen, written] : written, outcome: outcomeOf(draw) };
    }),
  );
}

const seenBy = ({ f, value, result }: Operation) => (f === 'cas' ? (value as Json[])[0] : result);
const writtenBy = ({ f, value }: Operation) => (f === 'cas' ? (value as Json[])[1] : value) ?? null;
const precedes = (a: Operation, b: Operation): boolean =>
  a.process === b.process && a.index < b.index && a.outcome === 'ok';

/** `write` is undefined for the initial value. */
const canSee = (read: Operation, write: Operation | undefined): boolean =>
  write === undefined
    ? seenBy(read) === null
    : seenBy(read) === writtenBy(write) && (read.outcome !== 'ok' || !isAfter(write, read));
const changesNothing = (one: Operation): boolean =>
  one.f === 'read' || (one.f === 'cas' && seenBy(one) === writtenBy(one));

const isSequential = (left: History, state: { readonly [key: string]: Operation } = {}): boolean =>
  left.length === 0 ||
  left.some(
    (one, at) =>
      !left.some((other) => precedes(other, one)) &&
      (one.f === 'write' || canSee(one, state[String(one.key)])) &&
      isSequential(left.toSpliced(at, 1), changesNothing(one) ? state : { ...state, [String(one.key)]: one }),
  );

/** Tries every order of the writes, and for each read every version with its value. */
function keepsSessions(promise: WeakConsistency, history: History): boolean {
  const reads = history.filter(({ f }) => f !== 'write');
  const writes = history.filter(({ f }) => f !== 'read');
  return orders(writes).some((order) => {
    if (order.some((a, at) => order.slice(at).some((b) => precedes(b, a)))) return false;
    const age = (write: Operation): number => order.indexOf(write) + 1;
    const canRead = (seen: readonly number[]): boolean => {
      const read = reads[seen.length];
      if (read === undefined) return true;
      const floors =
        promise === 'monotonic-reads'
          ? seen.filter((_, at) => precedes(reads[at] as Operation, read))
          : writes.filter((one) => precedes(one, read)).map(age);
      return [undefined, ...order].some(
        (write, at) =>
          canSee(read, write) &&
          floors.every((floor) => floor <= at) &&
          (read.f === 'read' || at < age(read)) &&
          canRead([...seen, at]),
      );
    };
    return canRead([]);
  });
}

function keeps(promise: WeakConsistency, history: History): boolean {
  const parts = promise === 'sequential-across-keys' ? [history] : [...groupByKey(history).values()];
  return parts.every((part) =>
    choices(part).some((done) =>
      promise.startsWith('sequential') ? isSequential(done) : keepsSessions(promise, done),
    ),
  );
}

/** Few random histories break the promise across keys without breaking that of a key. */
function keptOnEachKey(draw: Draw): History {
  const history = buildSequentialHistory(
    some(7, (at) => {
      const process = at % 2;
      const key = String(draw(2));
      const seen = [null, null, 0, 1][draw(4)] ?? null;
      const f = ['write', 'write', 'write', 'cas'][draw(at < 4 ? 5 : 12)] ?? 'read';
      const written = draw(2);
      return f === 'read'
        ? { process, key, result: seen }
        : { process, key, f, value: f === 'cas' ? [seen, written] : written, outcome: outcomeOf(draw) };
    }),
  );
  return keeps('sequential', history) ? history : keptOnEachKey(draw);
}

const coresOf = ({ anomalies }: Verdict, history: History): History[] =>
  anomalies.map(({ core }) => history.filter(({ index }) => core.includes(index)));

function expectTrueLevels({ promises }: Verdict, history: History): void {
  for (const promise of WEAK_CONSISTENCY_MODELS) {
    if (promises?.holds.includes(promise)) expect(keeps(promise, history), promise).toBe(true);
    if (promises?.broken.includes(promise)) expect(keeps(promise, history), promise).toBe(false);
  }
}

it.each(WEAK_CONSISTENCY_MODELS)('%s holds if some order keeps it, and its core has none', (promise) =>
  agree(
    { model: 'cas-register', expect: [promise] },
    (draw) =>
      promise === 'sequential-across-keys' && draw(2) === 0 ? keptOnEachKey(draw) : registerHistory(draw, 1 + draw(2)),
    (history) => keeps(promise, history),
    (verdict, history) => {
      expect(coresOf(verdict, history).filter((core) => keeps(promise, core))).toEqual([]);
      expectTrueLevels(verdict, history);
    },
  ),
);

it('a register is linearizable if some order explains it, and the weaker levels that it is given are true', () =>
  agree({ model: 'cas-register' }, (draw) => registerHistory(draw, 1), hasOrder, expectTrueLevels));

/** No two steps of these transactions write the same value. */
function readsFromTheFuture(history: History): boolean {
  const valuesOf = (steps: Json, isRead: boolean): Json[] =>
    ((steps ?? []) as Json[][]).flatMap(([f, , value]) => ((f === 'r') === isRead ? (value ?? []) : []));
  return history.some((reader) =>
    history.some(
      (writer) =>
        isAfter(writer, reader) &&
        valuesOf(reader.result, true).some((one) => valuesOf(writer.value, false).includes(one)),
    ),
  );
}

it.each(['list-append', 'rw-register'] as const)('%s gets the levels that some order keeps', async (model) => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const transactions = drawHistory(model, createRandom(seed), 4).sort((a, b) => a.invokedAt - b.invokedAt);
    const history = buildSequentialHistory(
      transactions.map((one) => ({ ...one, f: 'txn', result: one.outcome === 'ok' ? (one.result ?? null) : null })),
    );
    if (history.every(({ outcome }) => outcome !== 'ok')) continue;
    const { isolation } = await checkWhole(history, { model }, seed);
    const levels = summariseLevels(propagateToStronger(judgeByBruteForce(model, transactions)));
    expect(isolation, `seed ${seed}`).toMatchObject(levels);
    const { valid } = await judge(history, { model, expect: ['read-uncommitted'] });
    expect({ seed, valid }).toEqual({ seed, valid: levels.strongest !== 'none' && !readsFromTheFuture(history) });
  }
});

const drawAdds = (draw: Draw, f: string) => some(3, (value) => ({ f, value, outcome: outcomeOf(draw) }));
const setHistory = (f: string) => (draw: Draw) =>
  buildSequentialHistory([...drawAdds(draw, f), ...some(2, () => ({ result: [0, 1, 2].filter(() => draw(8) > 0) }))]);
const mayHold = (adds: History, elements: Json): boolean =>
  choices(adds).some((done) => String(done.map(({ value }) => value)) === String(elements));

it.each([
  ['g-set', 'add'],
  ['broadcast', 'broadcast'],
])('%s holds if some choice of adds gives each final read', (model, f) =>
  agree({ model }, setHistory(f), (history) =>
    filterByFunction(history, 'read').every(({ result }) => mayHold(filterByFunction(history, f), result)),
  ),
);

it('set-full holds if some choice of adds gives the last read, and that has all that was seen', () =>
  agree({ model: 'set-full' }, setHistory('add'), (history) => {
    const [first = [], last = []] = filterByFunction(history, 'read').map(({ result }) => result as Json[]);
    return mayHold(filterByFunction(history, 'add'), last) && first.every((element) => last.includes(element));
  }));

it('total-queue holds if some choice of enqueues is what came out', () =>
  agree(
    { model: 'total-queue' },
    (draw) =>
      buildSequentialHistory([
        ...drawAdds(draw, 'enqueue'),
        ...some(4, () => ({ f: 'dequeue', result: draw(3) })),
        { f: 'dequeue' },
      ]),
    (history) =>
      mayHold(
        filterByFunction(history, 'enqueue'),
        [...new Set(filterByFunction(history, 'dequeue').flatMap(({ result }) => result ?? []))].sort(),
      ),
  ));

it('long-fork holds if two reads see prefixes of some order of the writes', () =>
  agree(
    { model: 'long-fork' },
    (draw) =>
      buildSequentialHistory(
        [...some(3, (key) => [['w', key, 1]]), ...some(2, () => some(3, (key) => ['r', key, draw(2) || null]))].map(
          (value) => ({ f: 'txn', value }),
        ),
      ),
    (history) =>
      orders(history.slice(0, 3)).some((order) =>
        history
          .slice(3)
          .every(({ value }) => /^1*0*$/.test(order.map(({ index }) => (value as Json[][])[index]?.[2] ?? 0).join(''))),
      ),
  ));

const tenths = (draw: Draw) => ({ f: 'add', value: (draw(5) - 1) / 10, outcome: draw(3) > 0 ? 'info' : 'ok' }) as const;
const sumOf = (adds: History): number => adds.reduce((sum, { value }) => sum + Math.round(10 * Number(value)), 0) / 10;

it('pn-counter holds if some choice of adds gives the final read', () =>
  agree(
    { model: 'pn-counter' },
    (draw) => buildSequentialHistory([...some(7, () => tenths(draw)), { result: draw(12) / 10 }]),
    (history) => choices(filterByFunction(history, 'add')).some((done) => sumOf(done) === history.at(-1)?.result),
  ));

const counts = (left: History, done: History = []): boolean =>
  left.every(({ outcome }) => outcome === 'info') ||
  left.some(
    (one, at) =>
      !left.some((other) => other.outcome === 'ok' && Number(other.completedAt) < one.invokedAt) &&
      (one.f === 'add' || one.result === sumOf(done)) &&
      counts(left.toSpliced(at, 1), [...done, one]),
  );

it('a counter with timeouts is linearizable if some order explains its reads', () =>
  agree(
    { model: 'counter' },
    (draw) =>
      buildSequentialHistory(
        some(8, (at) => ({
          ...(at % 2 === 1 && at > 1 ? { result: draw(at) / 10 } : tenths(draw)),
          completedAt: 2 * at + draw(6),
        })),
      ),
    (history) => counts(history),
  ));

it('a counter with many timeouts is blamed for the one add that it lost', async () => {
  const rounds = some(200, (at): Partial<Operation>[] => [
    { f: 'add', value: 1 + (at % 5), outcome: 'info' },
    { f: 'add', value: 1 },
    { result: at < 150 ? 2 * at + 2 : 2 * at },
  ]);
  const { anomalies } = await judge(
    buildSequentialHistory([...some(200, () => ({ f: 'add', value: 1, outcome: 'info' }) as const), ...rounds.flat()]),
  );
  expect(anomalies).toMatchObject([{ shape: 'lost-increment', culprit: 652, facts: { least: 301 } }]);
});
