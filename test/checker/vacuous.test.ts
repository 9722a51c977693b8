import { expect, test } from 'vitest';
import { findVacuousHistoryReasons, findVacuousTrialReasons } from '../../checker/vacuous.ts';
import type { CheckStatistics } from '../../checker/verdict.ts';
import { parseFault } from '../../history/fault-record.ts';
import type { Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { operation } from '../history/formats/text.ts';

const GOOD: CheckStatistics = {
  operations: 1000,
  ok: 900,
  fail: 50,
  info: 50,
  keys: 10,
  concurrencyMax: 5,
  overlappingPairs: 300,
  steps: 5000,
  ms: 10,
};

function fault(kind: string, bit: boolean): FaultRecord {
  return parseFault({ index: 0, kind, targets: [], startedAt: 0, endedAt: 1, asked: null, effect: null, bit });
}

test('a trial in which enough happened is not vacuous', () => {
  expect(findVacuousTrialReasons(GOOD, [fault('kill', false), fault('kill', true)], ['kill'])).toEqual([]);
});

test.each([
  [{ operations: 0, ok: 0 }, 'no operation was recorded'],
  [{ ok: 19 }, 'only 19 of 1000 operations succeeded (at least 20 are needed)'],
  [{ operations: 4, ok: 4 }, 'only 4 operations ran (at least 20 must succeed)'],
  [{ ok: 49 }, 'only 49 of 1000 operations succeeded (at least 5% are needed)'],
  [{ overlappingPairs: 0 }, 'no two operations on one key overlapped (at least 10 pairs are needed)'],
  [{ overlappingPairs: 1 }, 'only 1 pair of operations on one key overlapped (at least 10 are needed)'],
  [{ overlappingPairs: 9 }, 'only 9 pairs of operations on one key overlapped (at least 10 are needed)'],
])('%o is vacuous', (change, reason) => {
  expect(findVacuousTrialReasons({ ...GOOD, ...change }).map(({ text }) => text)).toEqual([reason]);
});

test('each kind of fault that was asked for must have shown an effect', () => {
  expect(
    findVacuousTrialReasons(GOOD, [fault('pause', false), fault('pause', false)], ['pause', 'kill']).map(
      ({ text }) => text,
    ),
  ).toEqual([
    'the fault pause happened 2 times, but none of them showed any effect',
    'the fault kill was asked for, but never happened',
  ]);
});

test.each<[string, readonly Partial<Operation>[], string | null]>([
  ['nothing', [], 'the history has no operation'],
  ['what failed', [{ f: 'read', outcome: 'fail' }], 'none of the 1 operations succeeded'],
  ['writes alone', [{ f: 'write', value: 1 }], 'none of the 1 operations that succeeded returned a value'],
  ['additions alone', [{ f: 'add', value: 1 }], 'none of the 1 operations that succeeded returned a value'],
  [
    'transactions that only write',
    [{ f: 'txn', value: [['w', 'x', 1]] }],
    'none of the 1 operations that succeeded returned a value',
  ],
  ['reads of nothing where nothing was written', [{ f: 'read' }, { f: 'read' }], 'nothing was ever written'],
  ['a read of nothing beside a write', [{ f: 'write', value: 1, outcome: 'info' }, { f: 'read' }], null],
  ['a compare-and-set', [{ f: 'cas', value: [null, 1] }], null],
  ['an addition that says whether it was new', [{ f: 'add', value: 1, result: true }], null],
])('decides whether a history of %s is vacuous', (_what, operations, reason) => {
  const reasons = findVacuousHistoryReasons(operations.map((one, index) => operation({ index, ...one })));
  expect(reasons.map(({ text }) => text)).toEqual(reason === null ? [] : [expect.stringContaining(reason)]);
});
