/** Compares the model `watch` with a search for a feed that explains every answer. They share no code. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import type { JudgeOptions } from '../../../checker/judge-options.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';

type Item = readonly [revision: number, key?: string, value?: Json];
type Draw = (below: number) => number;

const RUNS = seriesLength({ suite: 3000, nightly: 10_000 });
/** Between two revisions that a history names, there is room for all of its changes. */
const STEP = 100;

const itemsOf = ({ result }: Operation): readonly Item[] => (Array.isArray(result) ? result : []);
const afterOf = ({ value }: Operation): number => Number((value as Json[])[1]);
const endOf = ({ outcome, completedAt }: Operation): number => (outcome === 'ok' ? Number(completedAt) : Infinity);

type Placed = readonly [revision: number, change: Operation];

/** Whether each watch is the feed from its start on, in whole revisions, with progress only up to what it delivered. */
function explainsWatch(feed: readonly Placed[], watch: Operation): boolean {
  const due = feed.filter(([revision, { key }]) => revision > afterOf(watch) && String(key) >= String(watch.key));
  let position = 0;
  const fits = itemsOf(watch).every(([revision, key, value]) => {
    if (key === undefined) return (due[0]?.[0] ?? Infinity) > revision;
    position = revision;
    const at = due.findIndex(([expected, change]) => expected === due[0]?.[0] && change.key === key);
    const [expected, change] = at < 0 ? [] : (due.splice(at, 1)[0] ?? []);
    return expected === revision && change?.value === value && Number(change?.invokedAt) <= endOf(watch);
  });
  return fits && due[0]?.[0] !== position;
}

/** The watch as far as it goes below a revision, as if it had then reported its progress. */
function cutBelow(watch: Operation, limit: number): Operation {
  const end = itemsOf(watch).findIndex(([revision]) => revision >= limit);
  return end < 0 ? watch : { ...watch, result: [...itemsOf(watch).slice(0, end), [limit - 1]] as Json };
}

const stepsOf = (call: Operation): Operation[] =>
  call.f === 'txn'
    ? (call.value as [string, string, Json?][]).map(([f, key, value = null]) => ({ ...call, f, key, value }))
    : [call];

/**
 * Tries every order of the changes, each at a revision that the history names, or just above the previous one.
 * @param lastRevision no event may lie above it
 */
function hasExplainingFeed(history: readonly Operation[], lastRevision = Infinity): boolean {
  const watches = history.filter(({ f, outcome }) => f === 'watch' && outcome === 'ok');
  const changes = history.filter(({ f, outcome }) => f !== 'watch' && outcome !== 'fail').flatMap(stepsOf);
  const returned = ({ outcome, result }: Operation) => (outcome === 'ok' ? Object(result).revision : undefined);
  const shown = watches.flatMap((watch) => itemsOf(watch).map(([revision]) => revision));
  const named = [...new Set<number>([...shown, ...changes.flatMap((change) => returned(change) || [])])];
  const hasEndedBefore = ([revision, change]: Placed, time: number): boolean =>
    endOf(change) < time ||
    watches.some((watch) => endOf(watch) < time && itemsOf(watch).some(([at, key]) => at === revision && key));
  /** `floor` is the store's revision, with the change that set it. */
  const search = (
    feed: Placed[],
    left: readonly Operation[],
    present: readonly Json[],
    floor?: Partial<Placed>,
  ): boolean => {
    const isDue = ({ outcome, index }: Operation) => outcome === 'ok' || feed.some(([, step]) => step.index === index);
    if (!left.some(isDue) && watches.every((watch) => explainsWatch(feed, watch))) return true;
    const [last = 0, latest] = floor ?? [];
    // Later changes cannot mend what the watches say of lower revisions.
    const settled = feed.filter(([revision]) => revision < last);
    if (!watches.every((watch) => explainsWatch(settled, cutBelow(watch, last)))) return false;
    return left.some((change) => {
      const rest = left.filter((other) => other !== change);
      if (rest.some((other) => endOf(other) < change.invokedAt)) return false;
      const lastBegin = Math.max(...changes.filter((other) => !left.includes(other)).map(({ invokedAt }) => invokedAt));
      const others = present.filter((key) => key !== change.key);
      // The delete of a missing key may have no event. It then returns the store's revision.
      const found = returned(change) || last;
      if (change.f === 'delete' && !present.includes(change.key) && found >= last)
        if (
          search(feed, rest, present, found > last ? [found, change] : latest?.index === change.index ? floor : [last])
        )
          return true;
      const revisions = returned(change)
        ? [returned(change)]
        : [last, last + 1, ...named.flatMap((at) => [at, at + 1])];
      return [...new Set<number>(revisions)].some((revision) => {
        const isInOrder = revision > last || (revision === last && latest?.index === change.index);
        if (!isInOrder || revision > lastRevision || hasEndedBefore([revision, change], lastBegin)) return false;
        const placed: Placed = [revision, change];
        return search([...feed, placed], rest, change.f === 'write' ? [...others, change.key] : others, placed);
      });
    });
  };
  return search([], changes, []);
}

function garble(items: readonly Item[], draw: Draw): readonly Item[] {
  const at = draw(items.length);
  const item = items[at] as Item;
  const [, key = 'a', value = null] = item;
  const revision = Math.max(STEP, item[0]);
  const ways: (readonly Item[])[] = [
    items.toSpliced(at, 1),
    items.toSpliced(at, 0, item),
    items.toReversed(),
    items.toSpliced(at, 0, [revision]),
    items.with(at, [revision + STEP / 2, key, value]),
    items.with(at, [revision, key, value === null ? null : 1 + draw(8)]),
  ];
  return ways[draw(ways.length)] as readonly Item[];
}

interface Store {
  readonly hasDeletes: boolean;
  readonly hasTransactions?: boolean;
  /** Some watches leave out the first key. */
  readonly hasTwoRanges?: boolean;
  readonly isFlawed: boolean;
}

/** Overlapping calls on a store that may be late, compact, time out and, if it is flawed, do anything. */
function drawHistory(seed: number, { hasDeletes, hasTransactions, hasTwoRanges, isFlawed }: Store): Operation[] {
  const draw: Draw = createRandom(seed);
  const errs = (): boolean => isFlawed && draw(7) === 0;
  const returningRevisions = [[], [], ['write', 'txn'], ['write', 'delete', 'txn']][draw(4)] as string[];
  const events: Item[] = [];
  const lastRevision = (): number => events.at(-1)?.[0] ?? 0;
  const length = 4 + draw(hasTransactions ? 3 : 4);
  const calls = Array.from({ length }, (_, step) => {
    const outcome: Operation['outcome'] = (['info', 'info', 'fail'] as const)[draw(12)] ?? 'ok';
    const times = { invokedAt: 10 * step - draw(12) + (errs() ? 25 : 0), completedAt: 10 * step + draw(12) };
    const common = { ...times, completedAt: Math.max(...Object.values(times)), outcome, process: step };
    if (step < 2 || (step < length - 1 && draw(5) < 2)) {
      const keys = hasTransactions && draw(3) === 0 ? ['a', 'b'] : [draw(2) === 0 ? 'a' : 'b'];
      const steps = keys.map((key) => [key, hasDeletes && draw(5) < 2 ? null : step + 1] as const);
      const next = lastRevision() + (errs() && events.length > 0 && draw(2) === 0 ? 0 : STEP);
      const exists = (key: string): boolean => (events.findLast((event) => event[1] === key)?.[2] ?? null) !== null;
      const changed = steps.filter(([key, value]) => value !== null || exists(key));
      const revision = changed.length > 0 ? next : lastRevision();
      const takesEffect = outcome === 'info' ? draw(2) === 0 : (outcome === 'ok') !== errs();
      const logged = outcome === 'info' && isFlawed && draw(2) === 0 ? changed.slice(0, 1) : changed;
      if (takesEffect) events.push(...logged.map(([key, value]): Item => [revision, key, value]));
      const named = steps.map(([key, value]) => [value === null ? 'delete' : 'write', key, value] as const);
      const [f, key, value] = keys.length > 1 ? (['txn', null, named] as const) : (named[0] as (typeof named)[number]);
      return { ...common, f, key, value, result: returningRevisions.includes(f) ? { revision } : null };
    }
    const after = draw(2) === 0 ? 0 : STEP * draw(lastRevision() / STEP + 2);
    const arrivedUpTo = Math.max(0, lastRevision() - STEP * draw(3) * draw(2));
    const from = hasTwoRanges && draw(2) === 0 ? 'b' : 'a';
    const arrived = events.filter(([revision, key]) => revision <= arrivedUpTo && String(key) >= from);
    const progress: Item[] = draw(4) === 0 ? [[arrivedUpTo + (errs() ? STEP : 0)]] : [];
    const items = [...arrived.filter(([revision]) => revision > after), ...progress];
    const result =
      draw(12) === 0 ? { compacted: after + STEP } : items.length > 0 && errs() ? garble(items, draw) : items;
    return { ...common, f: 'watch', key: from, value: ['z', after], result: result as Json };
  });
  return calls
    .sort((a, b) => a.invokedAt - b.invokedAt)
    .map((call, index) => ({
      ...call,
      index,
      result: call.outcome === 'ok' ? call.result : null,
      error: null,
      node: null,
    }));
}

async function compare(store: Store) {
  const counts = { violations: 0, passes: 0, kinds: new Set<string>() };
  const property = fc.property(fc.noBias(fc.nat()), async (seed) => {
    const history = drawHistory(seed, store);
    const { outcome, anomalies, reasons } = await judge(history, { model: 'watch' });
    const text = history.map((operation) => JSON.stringify(operation)).join('\n');
    // The checker does not place other changes by the revision of a delete, and a pass says so.
    const changes = history.flatMap(stepsOf).filter(({ f, outcome }) => f !== 'watch' && outcome === 'ok');
    const isMixed =
      changes.some(({ f, result }) => f === 'delete' && Object(result).revision) &&
      changes.some(({ result }) => !Object(result).revision);
    if (isMixed && outcome === 'pass') expect(reasons).toContainEqual(expect.stringContaining('not judged'));
    const rejected = isMixed ? [outcome] : ['violation'];
    const allowed = hasExplainingFeed(history) ? ['pass', 'unknown', 'vacuous'] : rejected;
    expect(allowed, text).toContain(outcome);
    const delivered = history.flatMap(itemsOf).flatMap(([revision, key]) => (key === undefined ? [] : revision));
    // A pass says that no event is still due.
    if (outcome === 'pass' && !isMixed && !store.hasTwoRanges)
      expect(hasExplainingFeed(history, Math.max(0, ...delivered)), text).toBe(true);
    if (outcome === 'pass') counts.passes++;
    if (outcome === 'violation') counts.violations++;
    for (const { shape } of anomalies) counts.kinds.add(shape);
  });
  await fc.assert(property, { numRuns: RUNS, endOnFailure: true });
  return counts;
}

it.each([false, true])(
  'accuses no correct feed, however late, compacted or unanswered (two ranges: %s)',
  async (hasTwoRanges) => {
    const { violations, passes } = await compare({
      hasDeletes: true,
      hasTransactions: true,
      hasTwoRanges,
      isFlawed: false,
    });
    expect(violations).toBe(0);
    expect(passes).toBeGreaterThan(RUNS / 5);
  },
);

it.each([
  { hasDeletes: false, hasTransactions: false },
  { hasDeletes: true, hasTransactions: false },
  { hasDeletes: true, hasTransactions: true },
])('rejects exactly the histories that no feed explains: %o', async (store) => {
  const { violations, kinds } = await compare({ ...store, isFlawed: true });
  expect(violations).toBeGreaterThan(RUNS / 20);
  expect(kinds.size).toBe(8);
});

it('finds no room for a write before the event of an earlier delete', async () => {
  const calls = [
    { f: 'delete', key: 'b', value: null, result: null },
    { f: 'write', key: 'b', value: 1, result: null },
    { f: 'watch', key: 'a', value: ['z', 100], result: [[200, 'b', null]] },
    { f: 'write', key: 'b', value: 4, result: null },
    { f: 'watch', key: 'a', value: ['z', 200], result: [[300, 'b', 4]] },
  ];
  const history = calls.map((call, index): Operation => {
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return { ...call, ...times, index, process: index, outcome: 'ok', error: null, node: null };
  });
  expect((await judge(history, { model: 'watch' })).anomalies[0]?.shape).toBe('missing-event');
});

it.each([
  [5, undefined],
  [7, 'duplicate-event'],
])('watchers of overlapping ranges must agree on a revision: 5 and %i', async (revision, shape) => {
  const calls = [
    { f: 'write', key: 'b', value: 1, result: null },
    { f: 'watch', key: 'a', value: ['z', 0], result: [[5, 'b', 1]] },
    { f: 'watch', key: 'b', value: ['c', 0], result: [[revision, 'b', 1]] },
  ];
  const history = calls.map((call, index): Operation => {
    const times = { invokedAt: 10 * index, completedAt: 10 * index + 5 };
    return { ...call, ...times, index, process: index, outcome: 'ok', error: null, node: null };
  });
  expect((await judge(history, { model: 'watch' })).anomalies[0]?.shape).toBe(shape);
});

type Call = Partial<Operation>;

const at = (revision: number): Call => ({ result: { revision } });
const write = (key: string, value: Json, more?: Call): Call => ({ f: 'write', key, value, ...more });
const remove = (key: string, more?: Call): Call => ({ f: 'delete', key, ...more });
const timedOut = (...value: Json[]): Call => ({ f: 'txn', value, outcome: 'info', completedAt: null });
const watch = (from: string, to: string, ...result: Json[]): Call => ({
  f: 'watch',
  key: from,
  value: [to, 0],
  result,
});
const FIRST: Call = { invokedAt: 0, completedAt: 5 };
const A1 = write('a', 1, at(1));
const LOADED_DELETE = [A1, remove('m', at(2)), write('b', 1, at(3)), watch('a', 'z', [1, 'a', 1], [3, 'b', 1])];

// biome-ignore format: one case a line
it.each<[string, Call[], RegExp, JudgeOptions?]>([
  ['changes of one key at one time are no transaction', [write('a', 1), remove('a', FIRST), watch('a', 'z', [1, 'a', 1])], /^pass $/],
  ['a dropped delete at the time of a write', [A1, remove('a', { ...FIRST, ...at(2) }), watch('a', 'z', [1, 'a', 1], [5])], /^violation early-progress/],
  ['one time and two revisions are no transaction', [A1, write('b', 1, { ...FIRST, ...at(2) }), watch('a', 'z', [1, 'a', 1])], /^unknown no watch reached[^;]*$/],
  ['a pass names the join that it needs', [A1, write('b', 1, FIRST), watch('a', 'z', [1, 'a', 1], [1, 'b', 1])], /^pass .*one transaction/],
  ['a timed-out transaction without one write', [A1, timedOut(['write', 'b', 1], ['write', 'c', 1]), watch('a', 'z', [1, 'a', 1], [2, 'b', 1])], /^unknown .*without the write of 1 to c/],
  ['the same without its delete', [A1, timedOut(['write', 'b', 1], ['delete', 'a']), watch('a', 'z', [1, 'a', 1], [2, 'b', 1])], /^unknown .*without the delete of a/],
  ['the same with only its delete', [A1, timedOut(['write', 'b', 1], ['delete', 'a']), watch('a', 'z', [1, 'a', 1], [2, 'a', null])], /^unknown .*without the write of 1 to b/],
  ['the same across ranges', [A1, timedOut(['write', 'b', 1], ['write', 'n', 1]), watch('a', 'm', [1, 'a', 1], [2, 'b', 1]), watch('m', 'z')], /^unknown .*without the write of 1 to n/],
  ['its delete of a missing key needs no event', [A1, timedOut(['write', 'b', 1], ['delete', 'c']), watch('a', 'z', [1, 'a', 1], [2, 'b', 1])], /^pass $/],
  ['another delete explains the event', [A1, timedOut(['write', 'b', 1], ['delete', 'a']), remove('a'), watch('a', 'z', [1, 'a', 1], [2, 'a', null])], /^pass $/],
  ['ranges disagree about a delete', [A1, remove('a'), watch('a', 'z', [1, 'a', 1], [2, 'a', null]), watch('a', 'c', [1, 'a', 1], [3, 'a', null])], /^violation/],
  ['a range lacks a delete that another has', [A1, remove('a'), watch('a', 'z', [1, 'a', 1], [2, 'a', null]), watch('a', 'c', [1, 'a', 1])], /^unknown .*the delete of a/],
  ['a delete with a revision of its own', LOADED_DELETE, /^pass .*1 delete \(of m\).*--initial/],
  ['the same in a trial', LOADED_DELETE, /^pass $/, { everyAnswer: false }],
  ['the same for a loaded key', LOADED_DELETE, /^violation skipped-event/, { initial: { m: 7 } }],
  ['a delete that returns the current revision', [A1, remove('m', at(1)), watch('a', 'z', [1, 'a', 1])], /^pass $/],
  ['a write of the loaded value', [A1, watch('a', 'z', [1, 'a', 1])], /^broken .*--initial gives to a/, { initial: 1 }],
])('%s', async (_, calls, expected, options) => {
  const history = calls.map((call, index): Operation => {
    const common = { f: '', key: null, value: null, outcome: 'ok', result: null, error: null, node: null } as const;
    return { ...common, index, process: index, invokedAt: 10 * index, completedAt: 10 * index + 5, ...call };
  });
  const { outcome, anomalies, reasons } = await judge(history, { model: 'watch', everyAnswer: true, ...options });
  expect(`${outcome} ${[...anomalies.map(({ shape }) => shape), ...reasons].join('; ')}`).toMatch(expected);
});
