import { expect, it } from 'vitest';
import { MISMATCH } from '../../../checker/models/mismatch.ts';
import type { Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';
import { type FaultRecord, NO_FAULT_DETAILS } from '../../../history/trial-records.ts';
import { findClosingTrouble } from '../../../trial/verdict/closings.ts';

/** n1 gets SIGTERM at 1 s, and is killed at 11 s. */
const STOP: FaultRecord = {
  ...NO_FAULT_DETAILS,
  index: 0,
  kind: 'clean-stop',
  targets: ['n1'],
  startedAt: 1000 * MS,
  endedAt: 12_000 * MS,
  tookEffect: false,
  evidence: { closings: [{ node: 'n1', outcome: 'late', note: 'was killed', waitedNs: 10_000 * MS }] },
};

const cas = (fromMs: number, toMs: number, outcome: Operation['outcome'], error: string | null = null): Operation => ({
  ...{ index: 0, process: 0, node: 'n1', f: 'cas', key: 'k', value: [1, 2], result: null, outcome, error },
  invokedAt: fromMs * MS,
  completedAt: toMs * MS,
});

it.each([
  ['lets a call time out', cas(8000, 9000, 'info'), true],
  ['refuses a connection', cas(8000, 8001, 'fail', 'ECONNREFUSED'), true],
  ['leaves a call waiting until the kill', cas(2000, 11_001, 'info'), true],
  ['serves a call', cas(8000, 8001, 'ok'), false],
  ['finds another value in a compare-and-set', cas(8000, 8001, 'fail', MISMATCH), false],
  ['is killed just as a call arrives', cas(10_999, 11_001, 'info'), false],
])('a node does not exit after SIGTERM, and %s', (_, call, hasHung) => {
  const trouble = findClosingTrouble([STOP], [cas(500, 501, 'ok'), call]);
  expect(trouble?.code).toBe(hasHung ? 'hung-while-closing' : undefined);
});

it('a node that falls silent as its peers exit has hung, unless it serves on when it is stopped alone', () => {
  const closings = [...(STOP.evidence.closings ?? []), { node: 'n2', outcome: 'closed' }];
  const together = { ...STOP, evidence: { closings } };
  const alone = { ...STOP, index: 1, startedAt: 20_000 * MS, endedAt: 31_000 * MS };
  const calls = [cas(500, 501, 'ok'), cas(8000, 9000, 'info'), cas(28_000, 28_001, 'ok')];
  expect(findClosingTrouble([together], calls)?.code).toBe('hung-while-closing');
  expect(findClosingTrouble([together, alone], calls)).toBeUndefined();
});

it('a node has hung if its clients have turned to other nodes, but not if a few calls happened to miss it', () => {
  const judge = (count: number) => {
    const elsewhere = Array.from({ length: count }, (_, ms) => ({ ...cas(8000 + ms, 8001 + ms, 'ok'), node: 'n2' }));
    return findClosingTrouble([STOP], [cas(500, 501, 'ok'), ...elsewhere])?.code;
  };
  expect({ many: judge(100), few: judge(3) }).toEqual({ many: 'hung-while-closing', few: undefined });
});
