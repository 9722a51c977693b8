/** The search for the weaker promises, on histories that are too long for brute-force.test.ts. */

import { expect, it } from 'vitest';
import { WEAK_CONSISTENCY_MODELS, type WeakConsistency } from '../../../checker/expectations.ts';
import { createRandom } from '../../../checker/isolation/test/random-histories.ts';
import { judge } from '../../../checker/judge.ts';
import type { JudgeOptions } from '../../../checker/judge-options.ts';
import { Limits } from '../../../checker/porcupine-ts/src/limits.ts';
import { beamSearch } from '../../../checker/sessions/beam.ts';
import { hasOrderByEnumeration, isLegalOrder } from '../../../checker/sessions/replay.ts';
import { searchOrder, UNBOUNDED } from '../../../checker/sessions/search.ts';
import { buildSteps, encodeHistory } from '../../../checker/sessions/steps.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { formatCoreLabel } from '../../../reports/trial/core/selection.ts';
import { describeTrialVerdict } from '../../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../../reports/trial/trial-data.ts';
import { seriesLength } from '../../series-length.ts';
import { buildLaggingHistory, type LaggingStoreOptions } from './lagging-store.ts';

const SEEDS = Number(process.env.BRUTE_FORCE_SEEDS ?? seriesLength({ suite: 50, nightly: 100 }));
const ACROSS = 'sequential-across-keys';
const STORE: LaggingStoreOptions = {
  operations: 1000,
  clients: 5,
  keys: 3,
  values: 5,
  lag: 20,
  waitsFor: 'session',
  timeouts: 50,
};
const NO_LIMITS = new Limits({}, 0);

type Call = readonly [process: number, f: 'read' | 'write', key: string, value: Json];

/** Spreads the calls evenly over a history. */
function withCalls(history: readonly Operation[], ...calls: Call[]): Operation[] {
  const apart = Math.floor((history.at(-1)?.invokedAt ?? 100) / calls.length);
  const added = calls.map(([process, f, key, value], at) => ({
    index: 0,
    process: -1 - process,
    f,
    key,
    outcome: 'ok' as const,
    error: null,
    node: null,
    ...(f === 'read' ? { value: null, result: value } : { value, result: null }),
    invokedAt: at * apart,
    completedAt: at * apart + 1,
  }));
  return [...history, ...added].sort((a, b) => a.invokedAt - b.invokedAt).map((one, index) => ({ ...one, index }));
}

const judgeExpecting = (history: readonly Operation[], promise: WeakConsistency, options: JudgeOptions = {}) =>
  judge(history, { model: 'cas-register', expect: [promise], ...options });

const FLAG_BEFORE_DATA: Call[] = [
  [0, 'write', 'data', 7],
  [0, 'write', 'flag', 1],
  [0, 'read', 'data', 7],
  [1, 'read', 'flag', 1],
  [1, 'read', 'data', null],
];

it('the shortcuts of the search lose no order, and dropping operations never makes a contradiction', () => {
  let rejected = 0;
  for (let seed = 0; seed < SEEDS; seed++) {
    const draw = createRandom(seed);
    const promise = WEAK_CONSISTENCY_MODELS[draw(4)] ?? ACROSS;
    const size = { operations: 12, clients: 2 + draw(2), keys: promise === ACROSS ? 2 : 1, values: draw(4) };
    const registers = encodeHistory(
      buildLaggingHistory(seed, { ...size, lag: 3, waitsFor: 'nothing', timeouts: 6 }),
      () => null,
      seed % 4 > 0,
    );
    const [whole, part] = [undefined, new Set(registers.all.filter(() => draw(3) > 0))].map((kept) => {
      const steps = buildSteps(promise, registers, kept);
      const searched = searchOrder(steps, registers, UNBOUNDED, 1000, NO_LIMITS);
      const isFound = 'order' in searched && isLegalOrder(searched.order, steps, registers);
      expect({ seed, isFound }).toEqual({ seed, isFound: hasOrderByEnumeration(steps, registers) });
      return isFound;
    });
    expect({ seed, isSound: part || !whole }).toEqual({ seed, isSound: true });
    rejected += Number(!part);
  }
  expect(rejected).toBeGreaterThan(SEEDS / 10);
});

it.each([
  [ACROSS, {}],
  [ACROSS, { values: 0 }],
  ['read-your-writes', { waitsFor: 'writes' }],
  ['monotonic-reads', { waitsFor: 'reads' }],
] as const)('a lagging store keeps %s with %o', async (promise, store) => {
  const { outcome, promises } = await judgeExpecting(buildLaggingHistory(1, { ...STORE, ...store }), promise);
  expect(outcome).toBe('pass');
  expect(promises?.holds).toContain(promise);
});

it('the beam search finds an order that replays', () => {
  const registers = encodeHistory(
    buildLaggingHistory(1, { ...STORE, operations: 200, keys: 1, timeouts: 1e9 }),
    () => null,
    true,
  );
  const steps = buildSteps('monotonic-reads', registers);
  expect(isLegalOrder(beamSearch(steps, registers, 16, NO_LIMITS) ?? [], steps, registers)).toBe(true);
});

it.each([0, 5])('four operations far apart are the core of a long history with %i repeated values', async (values) => {
  const history = withCalls(buildLaggingHistory(2, { ...STORE, values }), ...FLAG_BEFORE_DATA);
  const verdict = await judgeExpecting(history, ACROSS);
  expect(verdict.promises).toMatchObject({ broken: [ACROSS], holds: WEAK_CONSISTENCY_MODELS.slice(1) });
  expect(verdict.anomalies).toMatchObject([{ shape: 'keys-out-of-order', confirmedBy: 'enumeration' }]);
  const core = history.filter(({ index }) => verdict.anomalies[0]?.core.includes(index));
  expect(core.map((one) => formatCoreLabel(one, core)).join()).toBe(
    'data: write 7,flag: write 1,flag: read → 1,data: read → nothing',
  );
});

it('a pass key by key names the promise across keys', async () => {
  const history = withCalls([], ...FLAG_BEFORE_DATA);
  const summarize = async (some: Operation[]) =>
    describeTrialVerdict(trialOfHistory('h', some, await judgeExpecting(some, 'sequential'), {}, []));
  expect(await summarize(history)).toMatch(/^Pass.*sequential-across-keys/);
  expect(await summarize(history.filter(({ key }) => key === 'data'))).toMatch(/^Pass(?!.*across)/);
});

it.each([
  ['vacuous', 'y'],
  ['pass', 'x'],
])(
  'across keys, the verdict is %s if the reader of y goes on to read x, and the writer of y writes %s',
  async (outcome, key) => {
    const history = withCalls(
      [],
      [0, 'write', key, 1],
      [0, 'write', 'y', 2],
      [1, 'read', 'y', 2],
      [1, 'read', 'x', key === 'x' ? 1 : null],
    );
    expect((await judgeExpecting(history, ACROSS)).outcome).toBe(outcome);
  },
);

it.each([
  ['time', { timeMs: 0 }],
  ['memory', { memoryBytes: 5000 }],
  ['steps', { stepsMax: 10 }],
])('a search that runs out of %s is unknown', async (limit, options) => {
  const { outcome, reasons } = await judgeExpecting(buildLaggingHistory(1, STORE), 'sequential', options);
  expect(outcome).toBe('unknown');
  expect(reasons[0]).toEqual(expect.stringContaining(`out of ${limit}`));
});

it('a violation of linearizability does not wait for a search', async () => {
  const { outcome, promises } = await judge(buildLaggingHistory(1, { ...STORE, operations: 100 }));
  expect({ outcome, promises }).toEqual({ outcome: 'violation', promises: undefined });
});

it('a read of a failed write is named as such although values repeat', async () => {
  const history = withCalls([], [0, 'write', 'x', 1], [0, 'write', 'x', 1], [0, 'write', 'x', 2], [1, 'read', 'x', 2]);
  const failed = history.map((one) => (one.value === 2 ? { ...one, outcome: 'fail' as const } : one));
  expect((await judgeExpecting(failed, 'sequential')).anomalies).toMatchObject([
    { shape: 'failed-write-read', core: [2, 3] },
  ]);
});
