import { expect, it } from 'vitest';
import { findConcurrentLeaders } from '../../../../diagnosis/nodes/concurrent-leaders.ts';
import { groupOf } from '../../../../diagnosis/nodes/groups.ts';
import { findMinorityLeaders } from '../../../../diagnosis/nodes/minority-leaders.ts';
import { measureSide } from '../../../../diagnosis/nodes/partition-sides.ts';
import { buildNodeSpans } from '../../../../diagnosis/nodes/timeline.ts';
import { createReportContext } from '../../../../reports/trial/sentence/context.ts';
import { event, fault, operation, read, status, trialWith } from '../../records.ts';

const cutOff = fault('partition', 1, 9, { effect: { blockedLinks: ['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1'] } });

it('leaders are concurrent only within one shard, and while both run', () => {
  const events = [
    status(0, 'n1', 'leader', 1),
    status(2, 'n2', 'leader', 2),
    status(3, 'n3', 'leader', 1, { group: 'other' }),
    event(4, 'n1', 'paused'),
    event(5, 'n1', 'resumed'),
    event(6, 'n2', 'exited'),
    status(8, 'n3', 'leader', 1, { group: 'other' }),
  ];
  expect(findConcurrentLeaders(buildNodeSpans(events, 9e9))).toEqual([
    { from: 2e9, to: 4e9, description: 'n1 in term 1, n2 in term 2' },
    { from: 5e9, to: 6e9, description: 'n1 in term 1, n2 in term 2' },
  ]);
});

it('a node’s group has the nodes of its role that report no other shard', async () => {
  const data = await trialWith({
    nodeEvents: [status(0, 'n1', 'leader', 1, { group: 'a' }), status(0, 'n2', 'leader', 1, { group: 'b' })],
  });
  expect(groupOf(data, 'n1')).toEqual(['n1', 'n3']);
  const provenance = { roles: { proxy: ['n1'], store: ['n2', 'n3'] } };
  expect(groupOf({ ...data, trial: { ...data.trial, provenance } }, 'n3')).toEqual(['n2', 'n3']);
});

it('a side is measured against the voters that it last reported, and half is no majority', async () => {
  const alone = { voters: ['n1'] };
  const nodeEvents = [
    status(2, 'n1', 'leader', 1, { voters: ['n1', 'n2'] }),
    status(1, 'n1', 'leader', 1, alone),
    status(3, 'n2', 'follower', 1, alone),
    status(9, 'n1', 'leader', 1, alone),
  ];
  expect(measureSide(await trialWith({ nodeEvents }), ['n1', 'n3'], 5e9)).toEqual({
    size: 1,
    total: 2,
    unit: 'voters',
    isMajority: false,
  });
});

it('a minority leader is charged only with the writes that it acknowledged while it led', async () => {
  const data = await trialWith({
    faults: [cutOff],
    nodeEvents: [
      ...[0, 1.8].map((at) => status(at, 'n1', 'follower', 1, null)),
      ...[2, 6.75].map((at) => status(at, 'n1', 'leader', 2, null)),
      status(7, 'n1', 'follower', 3, null),
    ],
    operations: [
      operation(1, 'write', 1),
      operation(3, 'write', 2),
      read(4, 2),
      operation(5, 'write', 3, { node: 'n2' }),
      operation(6, 'write', 4, { outcome: 'info' }),
      operation(8, 'write', 5),
    ],
  });
  expect(findMinorityLeaders(data, createReportContext(data).spans, [3e9, 4e9])).toMatchObject([
    { node: 'n1', acknowledgedWrites: 1, until: 6.75e9 },
  ]);
});
