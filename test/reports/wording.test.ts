import { expect, test } from 'vitest';
import type { Json, Operation } from '../../history/operation.ts';
import { shortenDistinctly, trimCommonPrefixes } from '../../reports/trial/sentence/long-values.ts';
import {
  describeRequest,
  formatKeyList,
  formatOperationLabel,
  letterOf,
  truncateMiddle,
} from '../../reports/wording.ts';
import { formatPercent, truncate } from '../../runtime/text.ts';
import { operation } from './records.ts';

function transaction(value: Json, result: Json = null, outcome: Operation['outcome'] = 'ok'): Operation {
  const times = { invokedAt: 0, completedAt: 10 };
  return { index: 0, process: 1, f: 'txn', key: null, value, outcome, result, error: null, node: null, ...times };
}

const KEYS = Array.from({ length: 14 }, (_, i) => `account-${i}`);

test('a transaction is described by its steps, and its bar includes their results', () => {
  const mixed = transaction(
    [
      ['r', 'x', null],
      ['w', 'y', 1],
    ],
    [
      ['r', 'x', 7],
      ['w', 'y', 1],
    ],
  );
  expect(describeRequest(mixed)).toBe('transaction (r x; w y 1)');
  expect(formatOperationLabel(mixed)).toBe('txn r x → 7; w y 1');
  const kv = transaction(
    [
      ['get', 'x'],
      ['append', 'y', 'a b'],
      ['get', 'z'],
    ],
    ['1', null, null],
  );
  expect(describeRequest(kv)).toBe('transaction (get x; append y "a b"; get z)');
  expect(
    formatOperationLabel(
      transaction(
        [
          ['get', 'x'],
          ['get', 'z'],
        ],
        ['1', null],
      ),
    ),
  ).toBe('txn get x → "1"; get z → nothing');
  expect(formatOperationLabel(transaction([['w', 'x', 1]], null, 'info'))).toBe('txn w x 1 ?');
});

test('long transactions and key lists show the first items and count the rest', () => {
  const long = transaction(KEYS.map((key) => ['w', key, 1]));
  expect(formatOperationLabel(long)).toBe('txn w account-0 1; w account-1 1; 12 more');
  expect(describeRequest(long)).toBe(
    'transaction (w account-0 1; w account-1 1; w account-2 1; w account-3 1; 10 more)',
  );
  expect(formatKeyList(KEYS.join(', '))).toBe('keys account-0, account-1, account-2 and 11 more');
  expect(formatKeyList('x, y')).toBe('keys x and y');
});

test('a transaction without recognisable steps is shown verbatim', () => {
  expect(describeRequest(transaction('all of it'))).toBe('transaction of "all of it"');
  expect(describeRequest(transaction([['w']]))).toBe('transaction of [["w"]]');
  expect(describeRequest(transaction([]))).toBe('transaction of []');
});

test('a share is never rounded to none or all', () => {
  expect([0, 1, 1250, 9999, 10_000].map((part) => formatPercent(part, 10_000))).toEqual([
    '0%',
    '<0.1%',
    '12.5%',
    '>99.9%',
    '100%',
  ]);
});

test('letters continue after Z', () => {
  expect([0, 25, 26, 52].map((at) => letterOf(at))).toEqual(['A', 'Z', 'AA', 'BA']);
});

test('a shortened text keeps the part that tells it from others', () => {
  expect(truncate('abcde', 5)).toBe('abcde');
  expect(truncate('abcdef', 5)).toBe('abcd…');
  expect(truncateMiddle('abcdefghijkl', 9)).toBe('abc … jkl');
  expect(shortenDistinctly('long-client-name-1', ['long-client-name-2'], 7)).toBe('…name-1');
  const writes = [1, 2].map((at) => operation(at, 'write', `${'x'.repeat(60)}${at}`));
  expect(writes.map((one) => trimCommonPrefixes(one, writes).value)).toEqual(['…xxxx1', '…xxxx2']);
});

test('a label shows a small record whole', () => {
  const transfers = [1, 2].map((to) => operation(to, 'transfer', { from: 0, to, amount: 5 }));
  const labels = transfers.map((one) => formatOperationLabel(trimCommonPrefixes(one, transfers)));
  expect(labels[1]).toBe('transfer {"from":0,"to":2,"amount":5}');
});
