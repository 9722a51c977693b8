import { expect, test } from 'vitest';
import { parseFault } from '../../../history/fault-record.ts';
import type { Operation } from '../../../history/operation.ts';
import { startRecorder } from '../../../history/store/recorder.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { newTrial } from '../sample.ts';
import { scratchDirectory } from '../scratch.ts';

test('operations that end in a later batch than they began in are stored whole', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const id = store.createTrial(newTrial());
  const recorder = startRecorder(store.file, id, { batchRowsMax: 3 });
  const expected: Operation[] = [];
  for (let i = 0; i < 50; i++) {
    recorder.invoke({ process: i, f: 'write', key: 'x', value: { n: i }, invokedAt: i, node: 'n1' });
    if (i === 20) await recorder.flush();
    const done = i - 7;
    if (done >= 0 && done % 5 !== 0)
      recorder.complete(done, { outcome: 'ok', result: [done], error: null, completedAt: i, node: 'n2' });
    const late = i + 7 < 50 && i % 5 !== 0;
    expected.push({
      index: i,
      process: i,
      f: 'write',
      key: 'x',
      value: { n: i },
      outcome: late ? 'ok' : 'info',
      result: late ? [i] : null,
      error: null,
      invokedAt: i,
      completedAt: late ? i + 7 : null,
      node: late ? 'n2' : 'n1',
    });
  }
  expect(() => recorder.complete(1, { outcome: 'ok', result: null, error: null, completedAt: 9 })).toThrow('not open');
  const fault = parseFault({
    index: 0,
    kind: 'pause',
    targets: [],
    startedAt: 1,
    endedAt: null,
    asked: null,
    effect: null,
    bit: false,
  });
  recorder.fault(fault);
  await recorder.flush();
  recorder.fault({ ...fault, endedAt: 2, tookEffect: true });
  recorder.logLine({ at: 1, node: 'n1', level: 'info', text: 'one' });
  await recorder.flush();
  recorder.logLine({ at: 2, node: 'n1', level: 'info', text: 'two' });
  await recorder.close();
  expect([...store.readOperations(id)]).toEqual(expected);
  expect(store.readFaults(id)).toMatchObject([{ startedAt: 1, endedAt: 2, tookEffect: true }]);
  expect(store.readLogLines(id).map((line) => line.text)).toEqual(['one', 'two']);
  expect(recorder.busyNs).toBeGreaterThan(0);
  store.close();
});

test.each([1, 100])('a late reply replaces a timeout, with batches of %i rows', async (batchRowsMax) => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const id = store.createTrial(newTrial());
  const recorder = startRecorder(store.file, id, { batchRowsMax });
  const reply = { outcome: 'ok', result: 7, error: null, completedAt: 9 } as const;
  recorder.invoke({ process: 0, f: 'read', key: 'x', value: null, invokedAt: 1 });
  recorder.complete(0, { outcome: 'info', result: null, error: 'timeout', completedAt: 2 });
  recorder.complete(0, reply);
  await recorder.close();
  expect([...store.readOperations(id)]).toMatchObject([reply]);
  store.close();
});

test('a full disk stops recording with a clear error, and earlier data is kept', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const id = store.createTrial(newTrial());
  const errors: Error[] = [];
  const recorder = startRecorder(store.file, id, {
    storeBytesMax: 400_000,
    batchRowsMax: 100,
    onError: (error) => errors.push(error),
  });
  for (let i = 0; i < 20_000; i++)
    recorder.invoke({ process: i, f: 'write', key: 'x', value: 'v'.repeat(100), invokedAt: i });
  await expect(recorder.close()).rejects.toThrow(/no room left to write .*free some space/);
  expect(errors).toHaveLength(1);
  expect(recorder.error).toBe(errors[0]);
  const kept = [...store.readOperations(id)].map((o) => o.index);
  expect(kept.length).toBeGreaterThan(500);
  expect(kept).toEqual(kept.map((_, i) => i));
  store.close();
});

test('a store that cannot be opened is reported, and the backlog signals when to slow down', async () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const id = store.createTrial(newTrial());
  const gone = startRecorder(`${store.file}/nowhere/ordeal.sqlite`, id);
  gone.invoke({ process: 0, f: 'read', key: null, value: null, invokedAt: 0 });
  await expect(gone.close()).rejects.toThrow('choose another directory');

  const slow = startRecorder(store.file, id, { backlogRowsMax: 10 });
  for (let i = 0; i < 11; i++) slow.invoke({ process: i, f: 'read', key: null, value: null, invokedAt: i });
  expect(slow.overloaded).toBe(true);
  await slow.flush();
  expect(slow.overloaded).toBe(false);
  await slow.close();
  store.close();
});
