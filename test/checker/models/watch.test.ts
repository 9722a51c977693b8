/** Compares the model `watch` with a search for a feed that explains every answer. They share no code. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { seriesLength } from '../../series-length.ts';

type Item = readonly [revision: number, key?: string, value?: Json];
type Draw = (below: number) => number;

const RUNS = seriesLength({ suite: 1500, nightly: 10_000 });
/** Between two revisions that a history names, there is room for all of its changes. */
const STEP = 100;

const itemsOf = ({ result }: Operation): readonly Item[] => (Array.isArray(result) ? result : []);
const afterOf = ({ value }: Operation): number => Number((value as Json[])[1]);
const endOf = ({ outcome, completedAt }: Operation): number => (outcome === 'ok' ? Number(completedAt) : Infinity);

/** Whether each watch is the feed from its start on, with progress only up to what it has delivered. */
function explainsWatch(feed: readonly (readonly [number, Operation])[], watch: Operation): boolean {
  const due = feed.filter(([revision]) => revision > afterOf(watch));
  return itemsOf(watch).every(([revision, key, value]) => {
    if (key === undefined) return (due[0]?.[0] ?? Infinity) > revision;
    const [expected, change] = due.shift() ?? [];
    return expected === revision && change?.key === key && change.value === value && change.invokedAt <= endOf(watch);
  });
}

/** Tries every order of the changes, each at a revision that the history names, or just above the previous one. */
function hasExplainingFeed(history: readonly Operation[]): boolean {
  const watches = history.filter(({ f, outcome }) => f === 'watch' && outcome === 'ok');
  const changes = history.filter(({ f, outcome }) => f !== 'watch' && outcome !== 'fail');
  const returned = ({ outcome, result }: Operation) => (outcome === 'ok' ? Object(result).revision : undefined);
  const shown = watches.flatMap((watch) => itemsOf(watch).map(([revision]) => revision));
  const named = [...new Set<number>([...shown, ...changes.flatMap((change) => returned(change) ?? [])])];
  const hasEndedBefore = ([revision, change]: readonly [number, Operation], time: number): boolean =>
    endOf(change) < time ||
    watches.some((watch) => endOf(watch) < time && itemsOf(watch).some(([at, key]) => at === revision && key));
  const search = (feed: [number, Operation][], left: readonly Operation[], present: readonly Json[]): boolean => {
    if (left.every(({ outcome }) => outcome !== 'ok') && watches.every((watch) => explainsWatch(feed, watch)))
      return true;
    const last = feed.at(-1)?.[0] ?? 0;
    return left.some((change) => {
      const rest = left.filter((other) => other !== change);
      if (rest.some((other) => endOf(other) < change.invokedAt)) return false;
      const lastBegin = Math.max(...changes.filter((other) => !left.includes(other)).map(({ invokedAt }) => invokedAt));
      const others = present.filter((key) => key !== change.key);
      // The delete of a missing key may have no event.
      if (change.f === 'delete' && !present.includes(change.key) && search(feed, rest, present)) return true;
      const revisions = returned(change) ? [returned(change)] : [last + 1, ...named.flatMap((at) => [at, at + 1])];
      return [...new Set<number>(revisions)].some((revision) => {
        if (revision <= last || hasEndedBefore([revision, change], lastBegin)) return false;
        return search([...feed, [revision, change]], rest, change.f === 'write' ? [...others, change.key] : others);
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

/** Overlapping calls on a store that may be late, compact, time out and, if it is flawed, do anything. */
function drawHistory(seed: number, { hasDeletes, isFlawed }: { hasDeletes: boolean; isFlawed: boolean }): Operation[] {
  const draw: Draw = createRandom(seed);
  const errs = (): boolean => isFlawed && draw(7) === 0;
  const returnsRevisions = draw(3) === 0;
  const events: Item[] = [];
  const length = 4 + draw(4);
  const calls = Array.from({ length }, (_, step) => {
    const outcome: Operation['outcome'] = (['info', 'info', 'fail'] as const)[draw(12)] ?? 'ok';
    const times = { invokedAt: 10 * step - draw(12) + (errs() ? 25 : 0), completedAt: 10 * step + draw(12) };
    const common = { ...times, completedAt: Math.max(...Object.values(times)), outcome, process: step };
    if (step < 2 || (step < length - 1 && draw(5) < 2)) {
      const key = draw(2) === 0 ? 'a' : 'b';
      const value = hasDeletes && draw(3) === 0 ? null : step + 1;
      const revision = STEP * (events.length + 1);
      const isNoOp = value === null && (events.findLast((event) => event[1] === key)?.[2] ?? null) === null;
      const takesEffect = outcome === 'info' ? draw(2) === 0 : (outcome === 'ok') !== errs();
      if (takesEffect && !isNoOp) events.push([revision, key, value]);
      const result = returnsRevisions && value !== null ? { revision } : null;
      return { ...common, f: value === null ? 'delete' : 'write', key, value, result };
    }
    const after = draw(2) === 0 ? 0 : STEP * draw(events.length + 2);
    const arrived = events.slice(0, events.length - draw(3) * draw(2));
    const progress: Item[] = draw(4) === 0 ? [[STEP * arrived.length]] : [];
    const items = [...arrived.filter(([revision]) => revision > after), ...progress];
    const result =
      draw(12) === 0 ? { compacted: after + STEP } : items.length > 0 && errs() ? garble(items, draw) : items;
    return { ...common, f: 'watch', key: 'a', value: ['z', after], result: result as Json };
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

async function compare(options: { hasDeletes: boolean; isFlawed: boolean }) {
  const counts = { violations: 0, missed: 0, kinds: new Set<string>() };
  const property = fc.asyncProperty(fc.noBias(fc.nat()), async (seed) => {
    const history = drawHistory(seed, options);
    const { outcome, anomalies } = await judge(history, { model: 'watch' });
    const isLegal = hasExplainingFeed(history);
    const text = history.map((operation) => JSON.stringify(operation)).join('\n');
    expect(isLegal ? ['pass', 'unknown', 'vacuous'] : ['violation', 'pass', 'unknown', 'vacuous'], text).toContain(
      outcome,
    );
    if (!isLegal) counts[outcome === 'violation' ? 'violations' : 'missed']++;
    for (const { shape } of anomalies) counts.kinds.add(shape);
  });
  await fc.assert(property, { numRuns: RUNS, endOnFailure: true });
  return counts;
}

it('accuses no correct feed, however late, compacted or unanswered', async () => {
  expect(await compare({ hasDeletes: true, isFlawed: false })).toMatchObject({ violations: 0, missed: 0 });
});

it.each([false, true])('rejects exactly the histories that no feed explains (deletes: %s)', async (hasDeletes) => {
  const { violations, missed, kinds } = await compare({ hasDeletes, isFlawed: true });
  expect(violations).toBeGreaterThan(RUNS / 20);
  expect({ missed, kinds: kinds.size }).toEqual({ missed: 0, kinds: 8 });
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
