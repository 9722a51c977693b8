import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it, test } from 'vitest';
import { EXPECTATION_NAMES, parseExpectation } from '../../../checker/expectations.ts';
import { checkFiles } from '../../../checker/files/check-files.ts';
import { checkHistory } from '../../../checker/files/check-history.ts';
import type { FileCheckOptions } from '../../../checker/files/checked-file.ts';
import { readCases } from '../../../checker/isolation/test/data.ts';
import { extractSmallHistory } from '../../../checker/transactions/small-history.ts';
import { judgeTransactions } from '../../../checker/transactions/transactions.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { buildCheckedFileJson } from '../../../cli/check/json.ts';
import type { Operation } from '../../../history/operation.ts';

const DATA = fileURLToPath(new URL('../../../checker/isolation/test/data/', import.meta.url));

interface CheckJson {
  readonly valid: boolean | 'unknown';
  readonly outcome: string;
  readonly model: string;
  readonly strongest: string;
  readonly holds: readonly string[];
  readonly broken: readonly string[];
  readonly anomalies: readonly string[];
  readonly reasons: readonly string[];
}

const checkAsJson = async (file: string, options: FileCheckOptions = {}): Promise<CheckJson> => {
  for await (const checked of checkFiles([DATA + file], options)) return buildCheckedFileJson(checked) as CheckJson;
  throw new Error(`${file} is no history`);
};

it.each(['list-append', 'rw-register'] as const)(
  'reports the right levels for histories with proved verdicts: %s',
  async (kind) => {
    const named = readCases(kind).filter(({ name }) => name !== undefined);
    for (const { operations, name, ...expected } of named) {
      const recorded = operations.map((operation, index) => ({
        ...{ index, key: null, error: null, node: null, result: null, completedAt: null },
        ...operation,
        f: 'txn',
      }));
      const history = { format: 'ndjson', initialUnknown: false, notes: [], lineOf: () => null };
      const at = recorded as unknown as Operation[];
      const checked = await checkHistory('a file', { ...history, operations: at }, { model: kind });
      const { strongest, holds, broken, anomalies } = buildCheckedFileJson(checked) as CheckJson;
      const sorted = (names: readonly string[]): readonly string[] => [...names].sort();
      expect({ name, strongest, holds: sorted(holds), broken: sorted(broken), anomalies: sorted(anomalies) }).toEqual({
        name,
        strongest: expected.strongest,
        holds: sorted(expected.holds),
        broken: sorted(expected.broken),
        anomalies: sorted(expected.anomalies),
      });
      // Each example is self-contained.
      const verdict = checked.verdict as Verdict;
      for (const example of verdict.isolation?.anomalies ?? [])
        expect({ name, anomaly: example.name, size: extractSmallHistory(example, at, verdict)?.length }).toEqual({
          name,
          anomaly: example.name,
          size: expect.any(Number),
        });
    }
  },
);

test("Elle's files are recognised, in EDN and JSON", async () => {
  for (const file of readdirSync(`${DATA}elle-cli`).filter((name) => name.startsWith('elle--paper')))
    expect(await checkAsJson(`elle-cli/${file}`)).toMatchObject({
      valid: false,
      model: 'list-append',
      anomalies: ['G-single'],
    });
  for (const file of ['elle--rw-register.edn', 'elle--rw-register.json'])
    expect(await checkAsJson(`elle-cli/${file}`)).toMatchObject({
      outcome: 'violation',
      model: 'rw-register',
      strongest: 'none',
      anomalies: ['garbage-read'],
    });
});

test('a history passes if it satisfies the promised level', async () => {
  const file = 'elle/paper-example.edn';
  expect(await checkAsJson(file, { expect: ['prefix'] })).toMatchObject({ outcome: 'pass', strongest: 'prefix' });
  expect(await checkAsJson(file, { expect: ['prefix', 'snapshot-isolation'] })).toMatchObject({
    outcome: 'violation',
    strongest: 'prefix',
    anomalies: ['G-single'],
  });
});

test('a bank fails if money appears or disappears, or a balance is negative', async () => {
  expect(await checkAsJson('elle-cli/jepsen--bank-neg.edn', { model: 'bank' })).toMatchObject({
    outcome: 'pass',
    model: 'bank',
  });
  expect(await checkAsJson('elle-cli/jepsen--bank-negative-balances.json', { model: 'bank' })).toMatchObject({
    outcome: 'violation',
    anomalies: [{ shape: 'wrong-balance', culprit: 1, facts: { balance: -1, account: '7' } }],
  });
});

test("Elle's names for levels are accepted", () => {
  expect(['strong-serializable', ':snapshot-isolation', 'Repeatable read', 'toString'].map(parseExpectation)).toEqual([
    'strict-serializable',
    'snapshot-isolation',
    'serializable',
    undefined,
  ]);
  const same = {
    'PL-1': 'read-uncommitted',
    ':PL-2': 'read-committed',
    'pl-2+': 'consistent-view',
    'PL-2L': 'monotonic-view',
    'PL-2.99': 'repeatable-read',
    'PL-3': 'serializable',
    'PL-3U': 'update-serializable',
    'PL-CS': 'cursor-stability',
    'PL-FCV': 'forward-consistent-view',
    'PL-MSR': 'monotonic-snapshot-read',
    'PL-SI': 'snapshot-isolation',
    'PL-SS': 'strict-serializable',
    'strong-PL-1': 'strong-read-uncommitted',
    ':strong-session-PL-2': 'strong-session-read-committed',
    '1SR': 'serializable',
  };
  for (const [name, other] of Object.entries(same))
    expect(parseExpectation(name) ?? name).toBe(parseExpectation(other));
  expect(EXPECTATION_NAMES.filter((name) => parseExpectation(`:${name.toUpperCase()}`) === undefined)).toEqual([]);
});

test('a level that implies no other passes with a stronger one, and fails only on a value that nobody wrote', async () => {
  const outcomeOf = async (file: string): Promise<string> => (await checkAsJson(file, { expect: ['pram'] })).outcome;
  expect(await outcomeOf('elle/huge-scc.edn.gz')).toBe('pass');
  // It is a guarantee about sessions, and this file names no clients.
  expect(await outcomeOf('elle/paper-example.edn')).toBe('unknown');
  expect(await outcomeOf('elle-cli/elle--rw-register.edn')).toBe('violation');
});

it.each([
  { initial: 5, read: 5, outcome: 'pass' },
  { initial: 5, read: null, outcome: 'violation' },
  { initial: { x: 5 }, read: null, outcome: 'violation' },
  { initial: { y: 5 }, read: null, outcome: 'pass' },
])('a read of $read from registers that start as $initial: $outcome', ({ initial, read, outcome }) => {
  const common = {
    f: 'txn',
    key: null,
    error: null,
    node: null,
    invokedAt: 0,
    value: [
      ['r', 'x', null],
      ['w', 'z', 1],
    ],
  };
  const operations: Operation[] = [
    { ...common, index: 0, process: 0, outcome: 'info', completedAt: null, result: null },
    {
      ...common,
      index: 1,
      process: 1,
      outcome: 'ok',
      completedAt: 1,
      value: [
        ['r', 'x', null],
        ['r', 'z', null],
      ],
      result: [
        ['r', 'x', read],
        ['r', 'z', 1],
      ],
    },
  ];
  expect(judgeTransactions(operations, { model: 'rw-register', initial }).outcome).toBe(outcome);
});
