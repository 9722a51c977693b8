import { expect, test } from 'vitest';
import { OperationColumns } from '../../../history/columns.ts';
import { checkProcessesAreSequential } from '../../../history/formats/builder/sequential-processes.ts';
import { operation, readText } from './text.ts';

test.each([
  ['2026-03-04T10:00:00Z', '2026-03-04T06:30:01-03:30', 1],
  ['2026-03-04T10:00:00Z', '2026-03-04T15:45:01+0545', 1],
  ['28.02.2026 23:59:59', '01.03.2026 00:00:00', 1],
  ['11:59:59 AM', '12:00:01 PM', 2],
  ['11:59:59 PM', '12:00:01 AM', 2],
  ['10:00:00.25', '10:00:00.5000000009', 0.25],
  ['4 Mar 2026 10:00:00', '4 Mar 2026 11:00:01 +0100', 1],
  ['500ms', '1h2m3.5s', 3723],
  ['250µs', '1ms', 0.00075],
  ['1,000,000', '1 001 000 000', 1],
  [1772618400, 1772618402, 2],
  [1772618400000, 1772618402000, 2],
  [1772618400000000, 1772618402000000, 2],
  [1772618400.1, 1772618400.3, 0.2],
  [1_500_000_000, 2_500_000_000, 1],
])('from %s to %s is %d s', async (start, end, seconds) => {
  const { operations } = await readText(JSON.stringify({ op: 'read', start, end }));
  expect(operations.map(({ invokedAt, completedAt }) => (Number(completedAt) - invokedAt) / 1e9)).toEqual([seconds]);
});

test.each([
  { start: 1760000000, took: 2, ns: 2e9 },
  { start: 1760000000000, took: 500, ns: 500e6 },
  { start: 1760000000000000, took: 500, ns: 500e3 },
  { start: 1760000000000, took: 500_000, ns: 500_000 },
  { start: 1760000000, took: 500, ns: 500 },
])('Jepsen’s events at $start and $took later are $ns ns apart', async ({ start, took, ns }) => {
  const event = (type: string, time: number) => JSON.stringify({ process: 0, type, f: 'write', value: 1, time });
  const { operations } = await readText(`${event('invoke', start)}\n${event('ok', start + took)}`);
  expect(operations.map(({ invokedAt, completedAt }) => Number(completedAt) - invokedAt)).toEqual([ns]);
});

test.each([
  [
    { end_ms: 5, latency_us: 2000 },
    { invokedAt: 3e6, completedAt: 5e6 },
  ],
  [
    { start: 1, end_ms: 2 },
    { invokedAt: 1e6, completedAt: 2e6 },
  ],
  [{ start: 1, end: 2, latency: 9 }, { completedAt: 2 }],
  [{ start_s: 1, took: '1:02:03' }, { completedAt: 3724e9 }],
  [
    { start: 1, end: -1 },
    { completedAt: null, outcome: 'info' },
  ],
  [{ start: 1, end: '9223372036854775807' }, { completedAt: null }],
  [{ start: 1, end: 0, error: 'timeout' }, { completedAt: null }],
  [{ start: 0, end: 0, error: 'timeout' }, { completedAt: 0 }],
])('%j is read as %j', async (times, expected) => {
  expect((await readText(JSON.stringify({ op: 'write', value: 1, ...times }))).operations).toMatchObject([expected]);
});

test.each([
  [{ start: 1, end: 0 }, 'is before'],
  [{ start: 5, latency: -2 }, 'is negative'],
  [{ start: '3/4/2026 10:00:00', end: '3/5/2026 10:00:00' }, 'ambiguous'],
  [{ start: 1, result: 5 }, 'no end time'],
  [{ start: 1, status: 404 }, 'needs its'],
])('a read with %j is refused', async (fields, message) => {
  await expect(readText(JSON.stringify({ op: 'read', ...fields }))).rejects.toThrow(message);
});

test("a lone completion begins after its client's previous one, and a final read stays last", async () => {
  const events = [
    { process: 0, time: 10 },
    { process: 0, time: 20 },
    { process: 1, time: 30 },
    { process: 2, time: 40, final: true },
  ];
  const { operations, notation } = await readText(
    JSON.stringify(events.map((event) => ({ type: 'ok', f: 'read', value: 1, ...event }))),
  );
  expect(operations.map(({ invokedAt, completedAt }) => `${invokedAt}-${completedAt}`)).toEqual([
    '10-10',
    '10-30',
    '11-20',
    '40-40',
  ]);
  expect(notation?.traits?.excerpt).toBe(false);
});

test('an operation without length does not hide an overlap', () => {
  const operations = [{ completedAt: 9 }, { completedAt: 0 }, { invokedAt: 3 }].map(operation);
  expect(checkProcessesAreSequential(OperationColumns.of(operations)).overlap).toEqual({ earlier: 0, later: 2 });
});
