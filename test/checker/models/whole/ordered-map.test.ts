import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { judgeOrError } from '../../../../checker/judge.ts';
import type { Json, Operation } from '../../../../history/operation.ts';
import { GrowingHistory } from '../../../../trial/live/growing-history.ts';

const KEYS = ['k1-a', 'k1-b', 'k1-c'];
const BOUNDS = [...KEYS, 'k1-z'];
type State = { readonly [key: string]: Json };

const entriesIn = (state: State, from: string, to: string | null): [string, Json][] =>
  KEYS.filter((key) => key >= from && key < (to ?? '~') && (state[key] ?? null) !== null).map((key) => [
    key,
    state[key] ?? null,
  ]);

const callArbitrary = fc.record({
  f: fc.constantFrom('write', 'write', 'delete', 'scan', 'scan'),
  position: fc.constantFrom(0, 0, 1, 2),
  length: fc.constantFrom(3, 3, 2, 1),
  hasEnd: fc.constantFrom(true, true, false),
  limit: fc.constantFrom(null, null, 1, 2),
  before: fc.nat(25),
  after: fc.nat(25),
  fate: fc.constantFrom('ok', 'ok', 'ok', 'ok', 'timed out', 'timed out and dropped', 'refused'),
  /** For a scan: by how many changes its view of each key lags. */
  lags: fc.array(fc.constantFrom(0, 0, 0, 1, 2), { minLength: 3, maxLength: 3 }),
  garble: fc.constantFrom(...Array.from({ length: 20 }, () => null), 'reversed', 'with end', 'doubled', 'cut'),
});

/** The calls take effect in their order, and overlap their neighbours. */
const drawHistories = (initial: State) =>
  fc.array(callArbitrary, { minLength: 1, maxLength: 8, size: 'max' }).map((calls) => {
    const states: State[] = [initial];
    const operations = calls.map(({ f, position, length, hasEnd, limit, before, after, fate, lags, garble }, at) => {
      const key = KEYS[position] as string;
      const to = hasEnd ? (BOUNDS[Math.min(position + length, KEYS.length)] as string) : null;
      const value = f === 'scan' ? (limit === null ? to : [to, limit]) : f === 'write' ? at + 1 : null;
      if (f !== 'scan' && (fate === 'ok' || fate === 'timed out')) states.push({ ...states.at(-1), [key]: value });
      const view = Object.fromEntries(
        KEYS.map((name, slot) => [name, states.at(-1 - (lags[slot] ?? 0))?.[name] ?? null]),
      );
      const entries = entriesIn(view, key, garble === 'with end' ? `${to}~` : to).slice(
        0,
        garble === 'cut' ? -1 : (limit ?? undefined),
      );
      const listed =
        garble === 'reversed' ? entries.toReversed() : garble === 'doubled' ? [...entries, ...entries] : entries;
      const outcome = fate === 'ok' ? 'ok' : fate === 'refused' ? 'fail' : 'info';
      const times = {
        invokedAt: 100 + 10 * at - (f === 'scan' ? 3 * before : before % 6),
        completedAt: 100 + 10 * at + (f === 'scan' || fate !== 'ok' ? after : after % 9),
      };
      const result = f === 'scan' && outcome === 'ok' ? listed : null;
      return { process: at, f, key, value, outcome, result, error: null, node: null, ...times } as const;
    });
    return operations
      .sort((a, b) => a.invokedAt - b.invokedAt)
      .map((operation, index): Operation => ({ ...operation, index }));
  });

const histories = drawHistories({});
const startsAndHistories = fc
  .constantFrom<State>({}, {}, { 'k1-b': 0 })
  .chain((initial) => fc.tuple(fc.constant(initial), drawHistories(initial)));

/** The entries that the scan speaks for. If its answer is as long as its limit, it ends at its last key. */
function entriesFor({ key, value, result }: Operation, state: State): [string, Json][] {
  const [to, limit] = [value].flat() as [string | null, number?];
  const last = (result as [string, Json][])[(limit ?? Infinity) - 1]?.[0] ?? '~';
  return entriesIn(state, String(key), to).filter(([name]) => name <= last);
}

/** Tries every order, looking only at `keys`. */
function hasOrder(pending: readonly Operation[], state: State, keys: readonly string[]): boolean {
  if (pending.every(({ outcome }) => outcome === 'info')) return true;
  return pending.some((next) => {
    if (pending.some(({ outcome, completedAt }) => outcome === 'ok' && Number(completedAt) < next.invokedAt))
      return false;
    const rest = pending.filter((other) => other !== next);
    if (next.f !== 'scan') return hasOrder(rest, { ...state, [String(next.key)]: next.value }, keys);
    const select = (entries: Json) => String((entries as [string, Json][]).filter(([key]) => keys.includes(key)));
    return select(next.result) === select(entriesFor(next, state)) && hasOrder(rest, state, keys);
  });
}

function isValid(history: readonly Operation[], needsSnapshots: boolean, initial: State = {}): boolean {
  const calls = history.filter(({ f, outcome }) => outcome === 'ok' || (outcome === 'info' && f !== 'scan'));
  const isListedRightly = (scan: Operation): boolean =>
    String(scan.result) === String(entriesFor(scan, Object.fromEntries(scan.result as [string, Json][])));
  if (!calls.filter(({ f }) => f === 'scan').every(isListedRightly)) return false;
  return needsSnapshots ? hasOrder(calls, initial, KEYS) : KEYS.every((key) => hasOrder(calls, initial, [key]));
}

it('both models agree with a search through every order, and name only recorded operations', async () => {
  const kinds = new Set<string>();
  await fc.assert(
    fc.property(startsAndHistories, fc.boolean(), ([initial, history], needsSnapshots) => {
      const model = needsSnapshots ? 'ordered-map-snapshot' : 'ordered-map';
      const verdict = judgeOrError(history, { model, ...(history.some(({ f }) => f === 'scan') && { initial }) });
      if (verdict instanceof Error) throw verdict;
      expect(verdict.outcome).toBe(isValid(history, needsSnapshots, initial) ? 'pass' : 'violation');
      kinds.add(verdict.anomalies[0]?.shape ?? 'pass');
      const named = verdict.anomalies.flatMap(({ core, culprit }) => [...core, culprit ?? 0]);
      expect(named.filter((index) => history[index] === undefined)).toEqual([]);
    }),
    { numRuns: 3000, plugins: [fc.unbiased()] },
  );
  const wanted = ['pass', 'key-outside-range', 'unsorted-range', 'range-not-snapshot', 'stale-read', 'nil-after-write'];
  expect([...kinds]).toEqual(expect.arrayContaining(wanted));
});

it('a running trial is stopped only by what the whole history shows', async () => {
  await fc.assert(
    fc.property(histories, (history) => {
      const isRejected = new GrowingHistory({ model: 'ordered-map' }, 500).addAndReject(history);
      if (isRejected) expect(isValid(history, false)).toBe(false);
    }),
    { numRuns: 300 },
  );
});

it.each([
  { deletedAt: 2, shape: 'deleted-key-listed' },
  { deletedAt: 5, shape: undefined },
])('a key without a value is wrong only if it was deleted before the scan: $deletedAt', ({ deletedAt, shape }) => {
  const calls = [
    { f: 'write', value: 1, result: null, invokedAt: 0, completedAt: 1 },
    { f: 'delete', value: null, result: null, invokedAt: 2, completedAt: deletedAt },
    { f: 'scan', value: 'z', result: [['a', null]], invokedAt: 4, completedAt: 6 },
  ];
  const history = calls.map(
    (call, index): Operation => ({ ...call, index, process: index, key: 'a', outcome: 'ok', error: null, node: null }),
  );
  const verdict = judgeOrError(history, { model: 'ordered-map' });
  expect(verdict instanceof Error ? verdict : verdict.anomalies[0]?.shape).toBe(shape);
});

it.each([
  { what: 'keys are ordered by their bytes', keys: ['\uff21', '\u{1f600}'], scans: 1, outcome: 'pass' },
  {
    what: 'very wide scans are refused',
    keys: Array.from({ length: 1100 }, (_, at) => `k${1000 + at}`),
    scans: 1100,
    outcome: 'unknown',
  },
])('$what', ({ keys, scans, outcome }) => {
  const scan = { f: 'scan', key: '', value: '\u{10ffff}', result: keys.map((key) => [key, 1]) };
  const calls = [
    ...keys.map((key) => ({ f: 'write', key, value: 1, result: null })),
    ...Array.from({ length: scans }, () => scan),
  ];
  const history = calls.map((call, index): Operation => {
    const times = { invokedAt: 2 * index, completedAt: 2 * index + 1 };
    return { ...call, ...times, index, process: 0, outcome: 'ok', error: null, node: null };
  });
  expect(judgeOrError(history, { model: 'ordered-map' })).toMatchObject({ outcome });
});

it('searches for snapshots without the writes that timed out and were never read', () => {
  const keys = Array.from({ length: 30 }, (_, at) => `k${10 + at}`);
  const calls = [
    ...keys.map((key) => ({ f: 'write', key, value: -1, result: null, outcome: 'info' as const })),
    ...keys.map((key) => ({ f: 'write', key, value: 1, result: null, outcome: 'ok' as const })),
    { f: 'scan', key: 'k', value: null, result: keys.map((key) => [key, 1]), outcome: 'ok' as const },
  ];
  const history = calls.map(
    (call, index): Operation => ({
      ...call,
      index,
      process: index,
      invokedAt: 2 * index,
      completedAt: 2 * index + 1,
      error: null,
      node: null,
    }),
  );
  expect(judgeOrError(history, { model: 'ordered-map-snapshot' })).toMatchObject({
    outcome: 'pass',
    statistics: { concurrencyMax: 1 },
  });
});
