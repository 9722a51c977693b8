import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { OperationColumns } from '../../../history/columns.ts';
import { joinHistories, type NamedHistory } from '../../../history/files/join-histories.ts';
import { readRawHistory } from '../../../history/files/read-history.ts';
import { describeLocation } from '../../../history/formats/file-history.ts';
import type { FileClock } from '../../../history/notation.ts';
import { operation } from '../formats/text.ts';

const MICROSECONDS: FileClock = { style: 'number', zero: '0', unitNs: 1000, zoneMinutes: 0 };

const file = (name: string, invokedAt: number, fields: Partial<NamedHistory> = {}): NamedHistory => ({
  path: `run/${name}.csv`,
  operations: OperationColumns.of([operation({ invokedAt, completedAt: invokedAt + 5 })]),
  format: 'table',
  functions: new Map(),
  notes: [],
  lineOf: (index) => index + 2,
  ...fields,
});

test('what one file lacks, the whole run lacks', () => {
  const traits = { excerpt: true, untold: 'no result', unnamed: 'no client' };
  expect(joinHistories([file('a', 0), file('b', 9)]).notation?.traits).toEqual({ excerpt: false });
  expect(joinHistories([file('a', 0), file('b', 9, { notation: { traits } })]).notation?.traits).toEqual({
    excerpt: true,
    untold: 'run/b.csv: no result',
    unnamed: 'run/b.csv: no client',
  });
});

test('operations are ordered on the earliest clock that has a unit, and keep their places', () => {
  const run = joinHistories([
    file('x/a', 0, { notation: { clock: { ...MICROSECONDS, zero: '9000', zoneMinutes: 60 } } }),
    file('b', 0, {
      notation: { clock: { ...MICROSECONDS, zero: '1000' } },
      operations: OperationColumns.of([operation({ completedAt: null })]),
    }),
    file('c', 2, { notation: { clock: { ...MICROSECONDS, unitNs: null } } }),
  ]);
  expect(run.operations.objects.map((one) => ({ ...one, place: describeLocation(one.index, run) }))).toMatchObject([
    { invokedAt: 0, completedAt: null, place: 'line 2 of b.csv' },
    { invokedAt: 1000, completedAt: 6000, place: 'line 2 of c.csv' },
    { invokedAt: 8000, completedAt: 8005, place: 'line 2 of x/a.csv' },
  ]);
  expect(run.notation?.clock).toMatchObject({ zero: '1000', showsZone: true });
});

test.each([
  [{ traits: { timeless: true } }, 'has no times'],
  [{ clock: { ...MICROSECONDS, style: 'time' } }, "can't be compared"],
  [{ clock: { ...MICROSECONDS, zero: '1700000000000000000' } }, "can't be compared"],
] as const)('a file with %j is refused beside plain numbers, unless it is empty', (notation, message) => {
  expect(() => joinHistories([file('a', 0), file('b', 0, { notation })])).toThrow(message);
  expect(
    joinHistories([file('a', 0), file('b', 0, { notation, operations: OperationColumns.of([]) })]).operations,
  ).toHaveLength(1);
});

test.each([
  { start: 5, notation: {}, clients: ['0', '0'], notes: ['count as one client each: 0'] },
  { start: 4, notation: {}, clients: ['0 of a.csv', '0 of b.csv'], notes: ['separate sessions: 0'] },
  { start: 5, notation: { clients: { 0: 'ann' } }, clients: ['0', 'ann'], notes: [] },
  { start: 5, notation: { anonymous: true }, clients: ['0', 'b'], notes: [] },
])('a name is one client unless its operations overlap: $clients', ({ start, notation, clients, notes }) => {
  const run = joinHistories([file('a', 0), file('b', start, { notation })]);
  expect(run.operations.objects.map(({ process }) => run.notation?.clients?.[process])).toEqual(clients);
  expect(run.notes.slice(1)).toEqual(notes.map((note) => expect.stringContaining(note)));
});

test('a note appears once, and names a file unless all have it', () => {
  const run = joinHistories([
    file('a', 0, { notes: ['x'] }),
    file('b', 0, { notes: ['x', 'y'] }),
    file('c', 0, { notes: ['x', 'y', 'z'] }),
  ]);
  expect(run.notes.slice(-3)).toEqual(['x', 'run/b.csv and 1 more: y', 'run/c.csv: z']);
});

test('unread fields and unknown errors stay with their operations', async () => {
  const read = async (path: string, fields: object) => {
    const line = JSON.stringify({ client: 1, op: 'get', key: 'k', start: 1, end: 2, ...fields });
    return { path, ...(await readRawHistory(Readable.from([line]), { join: true })) };
  };
  const { unread } = joinHistories([await read('a', { result: 1 }), await read('b', { error: 'zorp', colour: 'red' })]);
  expect(unread).toMatchObject({
    fields: [{ atCompletion: [undefined, 'red'] }],
    errors: [{ word: 'zorp', position: 1 }],
  });
  expect(unread?.locationAt(1)).toEqual({ file: 'b', line: 1 });
});
