/**
 * "Lost" only after we looked: a late store gets the whole recovery time, and a history that was cut short accuses
 * nobody.
 */

import { fileURLToPath } from 'node:url';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judge } from '../../checker/judge.ts';
import { verdictSchema } from '../../checker/verdict-schema.ts';
import type { Operation } from '../../history/operation.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { buildJudgeOptions } from '../../trial/verdict/judging.ts';
import { gSet } from '../../workload/g-set.ts';
import { WORKLOADS } from '../../workload/registry.ts';
import { addFile, addWorkload, ownSpec } from '../own-definitions.ts';
import { seriesLength } from '../series-length.ts';

const system = fileURLToPath(new URL('stores/late.mjs', import.meta.url));
await addFile('system', system);

const judged = addWorkload('judged', {
  ...gSet,
  model: undefined as never,
  agreesInMs: 2000,
  judge(history) {
    const found = history.findLast(({ f, outcome }) => f === 'read' && outcome === 'ok')?.result as
      | number[]
      | undefined;
    const lost = history.filter(
      ({ f, outcome, value }) => f === 'add' && outcome === 'ok' && !found?.includes(Number(value)),
    );
    return lost.map((add) => ({ text: `${add.value} is missing`, operations: [add] }));
  },
});

const USUAL = { seed: 1, world: 'simulator', faults: [], clients: 6, keys: 1, ratePerSecond: 300, timeMs: 600 };
const LATE = [
  { workload: 'g-set' },
  { workload: 'broadcast' },
  { workload: 'pn-counter', options: { counts: true } },
  { workload: 'g-counter', options: { counts: true } },
  { workload: 'set', model: 'set-full' },
  { workload: 'queue', expect: 'at-least-once' },
  { workload: 'log' },
  { workload: 'jobs' },
  { workload: judged },
];

type Tested = {
  readonly workload: string;
  readonly system?: string;
  readonly seed?: number;
  readonly options?: object;
};

const specOf = (tested: Tested, options: object = {}) =>
  ownSpec({ ...USUAL, system, recoveryMs: 60_000, ...tested, options: { ...tested.options, ...options } });
const simulate = (tested: Tested, options?: object, more?: SimulateOptions) =>
  simulateTrial(specOf(tested, options), more);
const sentenceOf = ({ recording, verdict }: SimulatedTrial): string =>
  describeTrialVerdict(trialOfHistory('', recording.operations, verdict, {}, []));

describe.each(LATE)('with $workload', (tested) => {
  it('a store that is 40 s late passes, and a quick one does not wait', async () => {
    const late = await simulate(tested, { lateMs: 40_000 });
    const quick = await simulate(tested, { lagMs: 50 });
    expect([late, quick].map(sentenceOf)).toEqual([expect.stringMatching(/^Pass/), expect.stringMatching(/^Pass/)]);
    expect(late.virtualNs > 40e9).toBe(true);
    expect(late.virtualNs < 45e9).toBe(true);
    expect(quick.virtualNs < 5e9).toBe(true);
  });

  it('a store that loses data is caught, and the sentence says how long it was given', async () => {
    const trial = await simulate(tested, { flaw: 'loses' });
    expect(trial.verdict.outcome).toBe('violation');
    expect(sentenceOf(trial)).toMatch(
      /(It was still (not there|wrong) after|Ordeal had waited) 60 s \(--recovery-time\)\.$/,
    );
    expect(trial.virtualNs).toBeGreaterThan(60e9);
  });

  it('a store that stops serving is accused of that, and not of a loss', async () => {
    const { verdict } = await simulate(tested, { flaw: 'stops-serving', lateMs: 40_000 });
    expect(verdict.anomalies.map(({ shape }) => shape)).toEqual(['no-progress']);
  });
});

it('a contradiction ends the wait, and comes before an absence', async () => {
  const trial = await simulate({ workload: 'g-set' }, { flaw: 'loses-and-invents' });
  expect(trial.verdict.anomalies.map(({ shape }) => shape)).toEqual(['never-added']);
  expect(trial.virtualNs < 5e9).toBe(true);
  const { anomalies } = await judge(trial.recording.operations, { model: 'g-set' });
  expect(anomalies.map(({ shape }) => shape)).toEqual(['never-added', 'lost-element']);
});

const served = new Set(systemOf({ system: 'raft' }).operations);
const RAFT_LOAD = seriesLength({ suite: { nodes: 3, timeMs: 200 }, nightly: { nodes: 5, timeMs: 600 } });
const OF_RAFT = [...WORKLOADS.values()]
  .filter(({ needs = [] }) => needs.every((f) => served.has(f)))
  .map(({ name }): Tested => ({ workload: name, system: 'raft', ...RAFT_LOAD }));
const EXACT = [...OF_RAFT, ...LATE.slice(0, -1), { workload: 'set' }, { workload: 'echo' }];

it('no trial of a correct store is a violation, at whatever moment it is interrupted', async () => {
  const stores = [
    ...LATE.map((one) => [one, { lagMs: 100, lateMs: 1500 }] as const),
    ...EXACT.map((one) => [one, {}] as const),
  ];
  for (const [tested, options] of stores)
    await fc.assert(
      fc.property(fc.nat(), fc.integer({ min: 1, max: 3000 }), async (seed, ms) => {
        const stop = new AbortController();
        const trace: SimulateOptions['trace'] = ({ at }) => void (at >= ms * 1e6 && stop.abort());
        const { verdict } = await simulate({ ...tested, seed }, options, {
          signal: stop.signal,
          trace,
          details: false,
        });
        expect(verdict.anomalies, tested.workload).toEqual([]);
        verdictSchema.parse(verdict);
      }),
      {
        numRuns: 'lagMs' in options ? seriesLength({ suite: 4, nightly: 12 }) : seriesLength({ suite: 1, nightly: 2 }),
      },
    );
});

const cutAt = (history: readonly Operation[], at: number): Operation[] =>
  history
    .filter(({ invokedAt }) => invokedAt <= at)
    .map((one) => (Number(one.completedAt) <= at ? one : { ...one, outcome: 'info', result: null, completedAt: null }));

it.each(EXACT)(
  'no part of a correct history of $workload is a violation, even if nobody says that it was cut',
  async (tested) => {
    const { recording, virtualNs } = await simulate(tested);
    const judging = buildJudgeOptions(specOf(tested));
    await fc.assert(
      fc.property(fc.nat(1000), async (share) => {
        const verdict = await judge(cutAt(recording.operations, (share * virtualNs) / 1000), judging);
        expect(verdict.anomalies).toEqual([]);
        expect(verdict.outcome === 'broken').toBe(false);
      }),
      { numRuns: seriesLength({ suite: 8, nightly: 25 }) },
    );
  },
);

/** One operation after the other: [f, value, result]. */
const played = (...steps: (readonly [string, unknown, unknown?])[]) =>
  steps.map(([f, value, result = null], index) => {
    const times = { invokedAt: 2 * index, completedAt: 2 * index + 1 };
    return {
      index,
      process: 0,
      f,
      key: null,
      value,
      result,
      outcome: 'ok',
      error: null,
      node: null,
      ...times,
    } as Operation;
  });

describe('in a file', () => {
  const put = ['enqueue', 1] as const;
  const empty = ['dequeue', null] as const;
  const add = ['add', 1] as const;
  const lacking = ['read', null, []] as const;
  const append = ['txn', [['append', 'x', 1]], [['append', 'x', 1]]] as const;
  const readNone = ['txn', [['r', 'x', null]], [['r', 'x', []]]] as const;

  it.each([
    ['total-queue', 'drained', played(put, empty), 'never-taken', 'unknown'],
    ['total-queue', 'not drained', played(empty, put), 'unknown', 'unknown'],
    ['total-queue', 'half drained', played(put, ['enqueue', 2], empty, ['dequeue', null, 2]), 'unknown', 'unknown'],
    ['queue', 'drained', played(put, empty), 'lost-element', 'wrongly-empty'],
    ['queue', 'not drained', played(put, empty, ['enqueue', 2]), 'wrongly-empty', 'wrongly-empty'],
    ['set', 'read at the end', played(add, lacking), 'lost-element', 'stale-read'],
    ['set', 'not read again', played(add, lacking, ['add', 2]), 'stale-read', 'stale-read'],
    ['g-set', 'read at the end', played(add, lacking), 'lost-element', 'unknown'],
    ['list-append', 'read at the end', played(append, readNone), 'lost-element', 'stale-read'],
  ] as const)('a %s that was %s', async (model, _, history, whole, cut) => {
    const verdicts = [await judge(history, { model }), await judge(history, { model, cutShort: true })];
    expect(verdicts.map(({ anomalies, outcome }) => anomalies[0]?.shape ?? outcome)).toEqual([whole, cut]);
  });
});
