import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { checkHistory } from '../../checker/files/check-history.ts';
import { readHistory } from '../../history/files/read-history.ts';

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
