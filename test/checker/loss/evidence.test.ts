import { describe, expect, it } from 'vitest';
import { findLostQueueElements, findMissedSetElements } from '../../../checker/loss/collections.ts';
import { buildLossEvidence } from '../../../checker/loss/evidence.ts';
import { findLostRegisterWrites } from '../../../checker/loss/registers.ts';
import { findMissedAppends } from '../../../checker/transactions/lost-appends.ts';
import { collectClusterFacts, diagnose, diagnoseAnomaly } from '../../../diagnosis/diagnose.ts';
import { buildReportedSpans } from '../../../diagnosis/nodes/timeline.ts';
import type { TrialRecord } from '../../../diagnosis/record.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { buildHeadline } from '../../../reports/trial/sentence/verdict.ts';
import { anomaly, event, fault, operation, read, status, trialWith } from '../../reports/records.ts';

const older = operation(1, 'write', 1);
const newer = operation(2, 'write', 2);

const evidenceOf = (record: TrialRecord) =>
  buildLossEvidence(
    record.operations,
    record.verdict,
    collectClusterFacts(record, buildReportedSpans(record.nodeEvents, record.trial.durationNs)),
  );

describe('answers that lack a write', () => {
  it('speak for the store if they come from a leader or from more than half of the nodes', async () => {
    const data = await trialWith({ nodeEvents: [status(0, 'n4', 'leader', 1)] });
    const { areFromLeaderOrMajority } = evidenceOf({
      ...data,
      trial: { ...data.trial, nodes: ['n1', 'n2', 'n3', 'n4'] },
    });
    const suffice = (...nodes: string[]) => areFromLeaderOrMajority(nodes.map((node) => read(5, 1, node)));
    expect({
      half: suffice('n1', 'n2', 'n2'),
      majority: suffice('n1', 'n2', 'n3'),
      leader: suffice('n1', 'n4'),
    }).toEqual({ half: false, majority: true, leader: true });
  });

  it.each([
    { exits: [3, 3, 3], misses: 1, isAfter: true },
    { exits: [3, 3, 1], misses: 1, isAfter: false },
    { exits: [3, 3, 9], misses: 1, isAfter: false },
    { exits: [3], misses: 1, isAfter: false },
    { exits: [3], misses: 2, isAfter: true },
    { exits: [], misses: 2, isAfter: false },
  ])(
    'follow a restart, given exits at $exits and $misses misses by a new leader: $isAfter',
    async ({ exits, misses, isAfter }) => {
      const nodeEvents = [
        status(0, 'n1', 'leader', 1),
        status(4, 'n2', 'leader', 2),
        ...exits.map((at, node) => event(at, `n${node + 1}`, 'exited')),
      ];
      expect(
        evidenceOf(await trialWith({ nodeEvents })).isMissingAfterRestart(newer, Array(misses).fill(read(5, 1, 'n2'))),
      ).toBe(isAfter);
    },
  );
});

it.each([
  { after: 'two last reads miss it', later: [read(3, 1), read(4, 1)], isLost: true },
  { after: 'one read misses it', later: [read(3, 1)], isLost: false },
  {
    after: 'one read misses it after a restart',
    later: [read(3, 1)],
    evidence: { isMissingAfterRestart: () => true },
    isLost: true,
  },
  { after: 'it comes back', later: [read(3, 1), read(4, 2), read(5, 1)], isLost: false },
  {
    after: 'the trial is cut short',
    later: [read(3, 1), read(4, 1)],
    evidence: { endsWithFinalReads: false },
    isLost: false,
  },
  {
    after: 'a minority misses it',
    later: [read(3, 1), read(4, 1)],
    evidence: { areFromLeaderOrMajority: () => false },
    isLost: false,
  },
  {
    after: 'it comes back, and then goes for good',
    later: [read(3, 1), read(4, 2), read(5, 1), read(6, 1)],
    isLost: true,
  },
  {
    after: 'a fault is still active',
    later: [read(3, 1), read(4, 1)],
    evidence: { isAfterFaults: () => false },
    isLost: false,
  },
  { after: 'the key changes before the final read', later: [operation(3, 'cas', [1, 3]), read(4, 3)], isLost: false },
  { after: 'a value is written twice', later: [read(3, 1), read(4, 1), operation(5, 'write', 2)], isLost: false },
])('a write to a register is lost if $after: $isLost', ({ later, evidence, isLost }) => {
  const lost = findLostRegisterWrites([older, newer, ...later], {
    endsWithFinalReads: true,
    isAfterFaults: () => true,
    hasStopped: () => false,
    laggingNodes: new Set<string>(),
    areFromLeaderOrMajority: () => true,
    isMissingAfterRestart: () => false,
    ...evidence,
  });
  expect(lost).toEqual(isLost ? [newer] : []);
});

it('an element is not lost if it was removed, the last read has it or overlaps it, or its queue was not drained', () => {
  const add = operation(1, 'add', 1);
  expect(findMissedSetElements([add, read(2, [1]), read(3, [1], 'n2'), read(4, [])])).toMatchObject([{ write: add }]);
  expect(findMissedSetElements([add, read(2, []), read(3, [], 'n2'), read(4, [1])])).toEqual([]);
  expect(findMissedSetElements([add, operation(2, 'remove', 1, { outcome: 'info' }), read(3, [])])).toEqual([]);
  expect(findMissedSetElements([add, read(1.1, [])])).toEqual([]);
  const enqueue = operation(1, 'enqueue', 1);
  expect(
    findLostQueueElements([enqueue, operation(2, 'dequeue', null), operation(3, 'dequeue', null, { result: 2 })]),
  ).toEqual([]);
  expect(findLostQueueElements([enqueue, operation(1.1, 'dequeue', null)])).toEqual([]);
});

it('a committed transaction is lost if a list lacks one of its appends', () => {
  const transaction = (at: number, ...steps: Json[]) => operation(at, 'txn', steps, { result: steps });
  const lost = transaction(1, ['append', 'x', 1], ['append', 'y', 2]);
  const others: Operation[] = [
    transaction(2, ['append', 'y', 3]),
    { ...transaction(3, ['append', 'y', 4]), outcome: 'info' },
    transaction(4, ['r', 'x', [1]], ['r', 'y', [3]]),
  ];
  expect(findMissedAppends([lost, ...others])).toMatchObject([{ write: lost }]);
});

it('a loss is told with the partition around it, else its node’s stop, else any stop, else the next fault', async () => {
  const operations = [older, newer, read(8, 1), read(9, 1, 'n2')];
  const preferred = [
    fault('partition', 1.5, 3),
    fault('power', 6, 7),
    fault('kill', 5, 6, { targets: ['n2'] }),
    fault('clock', 4, 5),
  ];
  const unrelated = [fault('kill', 0, 0.5), fault('kill', 3, 4, { bit: false }), fault('kill', 12, 13)];
  for (const [at, expected] of preferred.entries()) {
    const data = await trialWith({ operations, faults: [...unrelated, ...preferred.slice(at)] });
    expect(diagnoseAnomaly(data, data.verdict.anomalies[0]!).faults[0]).toMatchObject({
      reason: 'near-write',
      period: { startedAt: expected.startedAt },
    });
  }
});

it('the count of lost elements is exact only if a majority lacks each', async () => {
  const lossAfter = async (found: Json) => {
    const data = await trialWith(
      { operations: [operation(1, 'add', 1), operation(2, 'add', 2), read(3, found), read(4, [], 'n2')] },
      'set',
    );
    return {
      count: diagnose(data).losses.lost.size,
      isExact: diagnoseAnomaly(data, data.verdict.anomalies[0]!).loss?.isExact,
    };
  };
  expect(await lossAfter([])).toEqual({ count: 2, isExact: true });
  expect(await lossAfter([2])).toEqual({ count: 1, isExact: false });
});

it('a loss opens the report, before an earlier stale read', async () => {
  const onlyLate = [operation(0, 'write', 1), read(0.3, null), read(0.6, 1)].map((one) => ({ ...one, key: 'a' }));
  const data = await trialWith({
    operations: [...onlyLate, older, newer, read(8, 1), read(9, 1, 'n2')],
    faults: [fault('power', 3.1, 4)],
    nodeEvents: [event(3.1, 'n1', 'exited'), event(4, 'n1', 'started')],
  });
  expect(diagnose(data).anomalies.map(({ key }) => key)).toEqual(['k', 'a']);
  expect(buildHeadline(data).lead).toBe(
    'n1 acknowledged the write of 2 to k, but later returned the older value 1. At least 1 acknowledged write was lost.',
  );
});

it.each([
  { isCutShort: true, later: [], mayBe: true },
  { isCutShort: true, later: [read(4, [1])], mayBe: false },
  { isCutShort: false, later: [], mayBe: false },
])(
  'a missed element may be lost only if the trial stopped before it was seen again (case %#)',
  async ({ isCutShort, later, mayBe }) => {
    const data = await trialWith(
      {
        operations: [operation(1, 'add', 1), read(2, [1]), read(3, []), ...later],
        verdict: isCutShort ? { judging: { model: 'set', cutShort: true } } : {},
      },
      'set',
    );
    expect(
      diagnoseAnomaly(data, anomaly(3.1, { shape: 'stale-read', facts: { read: 2, overwrittenBy: 0 } })).fate ===
        'unread',
    ).toBe(mayBe);
  },
);
