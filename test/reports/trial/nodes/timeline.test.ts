import { describe, expect, test } from 'vitest';
import { toPeriod } from '../../../../diagnosis/faults/find-periods.ts';
import { buildNodeSpans, nodeStateAt } from '../../../../diagnosis/nodes/timeline.ts';
import type { Operation } from '../../../../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../../../../history/trial-records.ts';
import { faultNameOf } from '../../../../reports/trial/faults/describe.ts';
import { buildStateRows } from '../../../../reports/trial/messages/rows.ts';
import {
  describeLeaders,
  describeNodeState,
  describeServingNode,
  listStateLabels,
} from '../../../../reports/trial/nodes/describe.ts';
import { fault } from '../../cluster-model.ts';
import { editFault, status, textOf } from '../../records.ts';

function event(
  at: number,
  kind: NodeEvent['kind'],
  role: string | null = null,
  term: number | null = null,
  leader: string | null = null,
): NodeEvent {
  return { at, node: 'n1', kind, role, term, commitIndex: null, appliedIndex: null, detail: { leader } };
}

describe("a node's state at a given time", () => {
  const spans = buildNodeSpans(
    [
      event(5, 'started'),
      event(10, 'status', 'follower', 1),
      event(20, 'status', 'follower', 1),
      event(30, 'status', 'leader', 2),
      event(40, 'paused'),
      event(50, 'resumed'),
      event(60, 'exited'),
      event(70, 'started', 'leader', 2),
      event(72, 'serving', 'leader', 2),
      event(80, 'status', 'follower', 3),
    ],
    100,
  );
  const at = (moment: number): string => describeNodeState(nodeStateAt(spans, 'n1', moment));

  test('is its last reported status, until a restart clears it', () => {
    expect([4, 9, 15, 25, 35, 45, 55, 65, 75, 85].map(at)).toEqual([
      '',
      '',
      'follower, term 1',
      'follower, term 1',
      'leader, term 2',
      'paused leader, term 2',
      'leader, term 2',
      'down',
      '',
      'follower, term 3',
    ]);
  });

  test('is "running" once it serves, if it reports nothing else', () => {
    const silent = buildNodeSpans(
      [event(5, 'started'), event(10, 'serving'), event(20, 'paused'), event(30, 'resumed')],
      100,
    );
    expect([7, 15, 25, 35].map((moment) => describeNodeState(nodeStateAt(silent, 'n1', moment)))).toEqual([
      '',
      'running',
      'paused',
      'running',
    ]);
  });

  test('merges identical reports into one span without gaps', () => {
    const list = spans.get('n1') ?? [];
    expect(list.map((span) => [span.from, span.to])).toEqual([
      [5, 10],
      [10, 30],
      [30, 40],
      [40, 50],
      [50, 60],
      [60, 70],
      [70, 80],
      [80, 100],
    ]);
  });

  test('is not known for a node or a time that the record does not hold', () => {
    expect(nodeStateAt(spans, 'n9', 50)).toBeNull();
    expect(nodeStateAt(spans, null, 50)).toBeNull();
    expect(nodeStateAt(spans, 'n1', 1)).toBeNull();
  });
});

describe('a polled leader that is deposed during a pause', () => {
  const polls = [
    status(1, 'n1', 'leader', 4, null),
    status(2, 'n1', 'leader', 4, null),
    status(5, 'n1', 'follower', 5, null),
  ];
  const spans = buildNodeSpans([...polls, event(3e9, 'paused'), event(4e9, 'resumed')], 9e9);

  test("is named in a script's step only while polls confirm it", () => {
    expect([1.5e9, 3e9, 6e9].map((at) => describeLeaders(spans, ['n1'], at))).toEqual([
      ['leader: n1'],
      ['n1 was leader at its last poll'],
      [],
    ]);
  });

  test('is labelled in words, however little room its gap has', () => {
    const resumed = spans.get('n1')?.findLast(({ gap, paused }) => gap?.after?.role === 'follower' && !paused);
    expect(resumed && [...new Set(listStateLabels(resumed))]).toEqual([
      'leader in term 4 → follower in term 5',
      'leader → follower',
      'unknown',
    ]);
  });

  test('has one row in a diagram for its gap', () => {
    const rows = buildStateRows(spans.get('n1') ?? [], []).filter(({ at }) => at > 1e9);
    expect(rows.map(({ caption }) => textOf(caption))).toEqual([
      'n1 is paused',
      'n1 resumes',
      'n1 is polled: leader in term 4 → follower in term 5',
    ]);
  });
});

describe('the node of an operation', () => {
  const spans = buildNodeSpans(
    [
      event(0, 'status', 'leader', 4),
      event(30, 'paused'),
      event(50, 'resumed'),
      event(52, 'status', 'follower', 5, 'n2'),
      event(80, 'exited'),
    ],
    100,
  );
  const where = (invokedAt: number, completedAt: number | null, outcome: Operation['outcome'] = 'ok'): string =>
    describeServingNode(spans, {
      index: 0,
      process: 1,
      f: 'read',
      key: 'k',
      value: null,
      outcome,
      result: null,
      error: null,
      invokedAt,
      completedAt,
      node: 'n1',
    });

  test('is described by its role at the call, not a later one', () => {
    expect(where(10, 12)).toBe('n1, leader, term 4');
    expect(where(60, 62)).toBe('n1, follower of n2, term 5');
    expect(where(60, null, 'info')).toBe('n1, follower of n2, term 5');
  });

  test('is also described by its role at the response, if that differs', () => {
    expect(where(51, 53)).toBe('n1, leader, term 4 at the call; follower of n2, term 5 at the answer');
    expect(where(70, 90, 'info')).toBe('n1, follower of n2, term 5 at the call; down at the end');
  });

  test('is described as paused if it was paused during the call', () => {
    expect(where(20, 51)).toBe('n1, leader, term 4, paused meanwhile');
    expect(where(20, 55)).toBe(
      'n1, leader, term 4 at the call, paused meanwhile; follower of n2, term 5 at the answer',
    );
    expect(where(40, 55)).toBe('n1, paused leader, term 4 at the call; follower of n2, term 5 at the answer');
  });
});

describe('fault descriptions', () => {
  const nameOf = (record: FaultRecord) => faultNameOf(toPeriod(record));

  test('are noun phrases that can follow "the"', () => {
    const words = (kind: string, targets: string[], summary: string): string =>
      nameOf(fault(0, kind, targets, 0, 1, summary, null));
    expect(words('partition', ['n2'], '{n2} | {n1,n3}')).toBe('partition {n2} | {n1,n3}');
    expect(words('kill', ['n1', 'n2'], 'n1, n2 killed (minority)')).toBe('kill of n1 and n2');
    expect(words('clock', ['n1'], 'clock of n1 +3 s')).toBe('clock fault (clock of n1 +3 s)');
    expect(words('slow-links', ['n1'], 'links of n1: 50 ms')).toBe('slow-links fault (links of n1: 50 ms)');
    const asked = { summary: 'ring n1-n2-n3', drawn: { shape: 'ring' } };
    expect(nameOf(editFault(fault(0, 'partition', ['n2'], 0, 1, '', null), { asked }))).toBe(
      'partition fault (ring n1-n2-n3)',
    );
  });
});
