import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../../checker/files/check-history.ts';
import { judge } from '../../../checker/judge.ts';
import { translateOperations } from '../../../checker/linearizability.ts';
import { etcdModel } from '../../../checker/models/etcd/model.ts';
import { textbookSearch } from '../../../checker/porcupine-ts/src/textbook-search.ts';
import { buildTimeline } from '../../../checker/porcupine-ts/src/timeline.ts';
import { verify } from '../../../checker/porcupine-ts/src/verify.ts';
import { createRandom } from '../../../checker/porcupine-ts/test/histories.ts';
import { readHistory } from '../../../history/files/read-history.ts';
import { parseEtcdOperation } from '../../../history/formats/dialect/etcd-reports.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { buildEtcdReport } from './etcd-histories.ts';

type Exchange = readonly [input: object, output: object];

const put = (Key: string, output: object, { LeaseID = 0, Conditions = [] as object[] } = {}): Exchange => [
  {
    Type: 'txn',
    Txn: { Conditions, OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key, Value: { Value: 'v' }, LeaseID } }] },
  },
  output,
];
const list = (Revision: number, revisions: { [key: string]: number }): Exchange => [
  { Type: 'range', Range: { Start: 'a', End: 'z', Limit: 0, Revision: 0 } },
  {
    Range: {
      KVs: Object.entries(revisions).map(([Key, ModRevision]) => ({ Key, Value: { Value: 'v' }, ModRevision })),
    },
    Revision,
  },
];
const range = (Range: object, Revision: number, KVs: readonly object[], Count = KVs.length): Exchange => [
  { Type: 'range', Range: { Start: 'a', End: 'z', ...Range } },
  { Range: { KVs, Count }, Revision },
];
const remove = (Deleted: number, Revision: number): Exchange => [
  { Type: 'txn', Txn: { OperationsOnSuccess: [{ Type: 'delete-operation', Delete: { Key: 'b' } }] } },
  { Txn: { Results: [{ Deleted }] }, Revision },
];
const compact = (Revision: number, ClientError = ''): Exchange => [
  { Type: 'compact', Compact: { Revision } },
  { Revision: -1, ClientError },
];
const B = { Key: 'b', Value: { Value: 'v' }, ModRevision: 2, Version: 1 };
const COMPACTED = 'mvcc: required revision has been compacted';
const FIRST = put('b', { Revision: 2 });
const IF_ABSENT = { Conditions: [{ Key: 'b', ExpectedRevision: 0 }] };
const LEASED: Exchange[] = [
  [{ Type: 'leaseGrant', LeaseGrant: { LeaseID: 7 } }, { Revision: 1 }],
  put('b', { Revision: 2 }, { LeaseID: 7 }),
  [{ Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 7 } }, { Revision: 3 }],
];

it.each([
  ['a list of all keys', 'pass', [FIRST, put('a', { Revision: 3 }), list(3, { a: 3, b: 2 })]],
  ['a revision that is given twice', 'violation', [FIRST, put('a', { Revision: 2 })]],
  ['a timeout that takes effect late', 'pass', [put('b', { Error: 'deadline' }), list(1, {}), list(2, { b: 2 })]],
  ['a condition that rightly fails', 'pass', [FIRST, put('b', { Txn: { Failure: true }, Revision: 2 }, IF_ABSENT)]],
  ['a condition that wrongly holds', 'violation', [FIRST, put('b', { Revision: 3 }, IF_ABSENT)]],
  ['a key that ends with its lease', 'pass', [...LEASED, list(3, {})]],
  ['a key that outlives its lease', 'violation', [...LEASED, list(3, { b: 2 })]],
  ['a lease granted at an old revision', 'violation', [FIRST, ...LEASED.slice(0, 1)]],
  ['a list of keys only', 'pass', [FIRST, range({ KeysOnly: true }, 2, [{ ...B, Value: {} }])]],
  ['a list that lacks its values', 'violation', [FIRST, range({}, 2, [{ ...B, Value: {} }])]],
  ['a count beyond the limit', 'pass', [FIRST, put('c', { Revision: 3 }), range({ Limit: 1 }, 3, [B], 2)]],
  ['a count that stops at the limit', 'violation', [FIRST, put('c', { Revision: 3 }), range({ Limit: 1 }, 3, [B])]],
  ['a wrong version', 'violation', [FIRST, range({}, 2, [{ ...B, Version: 2 }])]],
  ['a key that is deleted twice', 'violation', [FIRST, remove(1, 3), remove(1, 3)]],
  ['a read of a past revision', 'pass', [FIRST, remove(1, 3), range({ Revision: 2 }, 3, [B])]],
  ['a past revision that has changed', 'violation', [FIRST, remove(1, 3), range({ Revision: 2 }, 3, [])]],
  ['a read of a compacted revision', 'violation', [FIRST, remove(1, 3), compact(3), range({ Revision: 2 }, 3, [B])]],
  ['a second compaction that is refused', 'pass', [FIRST, compact(2), compact(2, COMPACTED)]],
  ['a first compaction that is refused', 'violation', [FIRST, compact(2, COMPACTED)]],
  ['a persisted put that is seen', 'pass', [put('b', { Persisted: true, PersistedRevision: 2 }), list(2, { b: 2 })]],
  ['a persisted put that is lost', 'violation', [put('b', { Persisted: true, Revision: 0 }), list(1, {})]],
])("in a report of etcd's robustness tests, %s is a %s", async (_, outcome, exchanges) => {
  const lines = exchanges.map(
    ([Input, Output], at) =>
      `${JSON.stringify({ ClientId: 0, Input, Call: 2 * at, Output, Return: 2 * at + 1 }, null, 2)}\n`,
  );
  expect(await checkHistory('operations.json', await readHistory(Readable.from(lines)), {})).toMatchObject({
    model: 'etcd',
    outcome,
  });
});

function operationsOf(report: ReturnType<typeof buildEtcdReport>): Operation[] {
  return report.map(({ ClientId, Input, Output, Call, Return }, index) => {
    const { error, ...fields } = parseEtcdOperation(Input as unknown as Json, Output as Json);
    const outcome = error === null ? 'ok' : 'info';
    return {
      index,
      process: ClientId,
      key: null,
      ...fields,
      outcome,
      error: null,
      invokedAt: Call,
      completedAt: Return,
      node: null,
    };
  });
}

/** Changes one number, value or flag in the answers. */
function tamperWith(report: ReturnType<typeof buildEtcdReport>, seed: number): typeof report {
  const { nextInt } = createRandom(seed);
  const at = nextInt(report.length);
  const text = JSON.stringify(report[at]?.Output);
  const parts = text.split(/(\d+|true|false)/);
  const place = 1 + 2 * nextInt(parts.length >> 1);
  const old = parts[place];
  if (old === undefined) return report;
  parts[place] = String(/\d/.test(old) ? Math.abs(Number(old) + 2 * nextInt(2) - 1) : old === 'false');
  return report.map((one, index) => (index === at ? { ...one, Output: JSON.parse(parts.join('')) } : one));
}

/** Turns some answers into those of older layouts, and of requests that are only known to be persisted. */
const thinOut = (report: ReturnType<typeof buildEtcdReport>, seed: number): typeof report =>
  report.map((one, at) => {
    const { Revision = 0 } = one.Output as { Revision?: number };
    if (Revision > 0 && (seed + at) % 7 === 0)
      return { ...one, Output: { Persisted: true, PersistedRevision: at % 2 ? Revision : 0 } };
    const lacks = ['Version', 'Deleted', 'Count'][(seed + at) % 4];
    return {
      ...one,
      Output: JSON.parse(JSON.stringify(one.Output), (name, value) => (name === lacks ? undefined : value)),
    };
  });

it('decides small histories with timeouts as the textbook search does', () => {
  const seen = { pass: 0, violation: 0, searched: 0 };
  for (let seed = 1; seed <= 240; seed++) {
    const right = buildEtcdReport({ operations: 12, clients: 3, openPercent: 20, seed }, 2, seed % 5 === 0 ? 2 : 99);
    const tested = seed % 4 === 0 ? right : tamperWith(right, seed);
    const calls = translateOperations(operationsOf(seed % 3 === 0 ? thinOut(tested, seed) : tested), etcdModel);
    const model = etcdModel.createStateMachine(null);
    const timeline = buildTimeline(calls);
    const search = model.specialised?.(timeline);
    const outcome = search?.advance(1e9, () => false);
    expect(outcome, `seed ${seed}`).toBe(textbookSearch(model, calls).outcome);
    if (tested === right) expect(outcome, `seed ${seed}`).toBe('pass');
    if (outcome === 'pass') expect(verify(model, calls, search?.linearization() ?? [])).toBeNull();
    seen[search?.method === 'order of revisions' ? (outcome as 'pass' | 'violation') : 'searched']++;
  }
  expect(Math.min(seen.pass, seen.violation)).toBeGreaterThan(10 * seen.searched);
});

it('passes a long run with many timeouts, and names an answer that was changed in it', async () => {
  const operations = operationsOf(buildEtcdReport({ operations: 1500, clients: 8, openPercent: 10 }));
  expect(operations.filter(({ outcome }) => outcome === 'info').length).toBeGreaterThan(100);
  expect((await judge(operations, { stepsMax: 10_000 })).outcome).toBe('pass');
  const read = operations.findLast(
    ({ f, result }) => f === 'range' && /"v\d+"/.test(JSON.stringify(result)),
  ) as Operation;
  const result = JSON.parse(JSON.stringify(read.result).replace(/"v\d+"/, '"never put"'));
  const { anomalies } = await judge(operations.with(read.index, { ...read, result }), { stepsMax: 10_000 });
  expect(anomalies).toMatchObject([{ shape: 'contradicts-revisions', culprit: read.index }]);
});

it('judges operations that were stored without versions, counts and deletions', async () => {
  const stored = (found: Json): Operation[] =>
    [
      { f: 'grant', value: 7, result: null },
      { f: 'transaction', value: { do: [{ put: 'a', value: 'x', lease: 7 }] }, result: { found: [[]], revision: 2 } },
      { f: 'unchecked', value: 'compact', result: null },
      { f: 'range', value: { get: 'a' }, result: { found: [found], revision: 2 } },
      { f: 'transaction', value: { do: [{ delete: 'a' }] }, result: { found: [[]], revision: 3 } },
    ].map(
      (fields, index) =>
        ({
          index,
          process: 0,
          key: null,
          ...fields,
          outcome: 'ok',
          error: null,
          invokedAt: 2 * index,
          completedAt: 2 * index + 1,
          node: null,
        }) as Operation,
    );
  expect((await judge(stored([['a', 'x', 2]]))).outcome).toBe('pass');
  expect((await judge(stored([['a', 'y', 2]]))).outcome).toBe('violation');
});
