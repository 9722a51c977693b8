import { expect, test } from 'vitest';
import type { Entry } from '../../../cluster/raft/ready.ts';
import { addEntry, beginBatch, finishBatch } from '../../../cluster/replica/batch-writer.ts';
import { encodeBatch, formatEntryRecord } from '../../../cluster/replica/log-format.ts';

const command = (index: number, data: string): Entry => ({ index, term: 1, kind: 'command', data });

test('a batch equals its plain encoding while the cache wraps around and the buffer grows', () => {
  const old = command(1, 'é');
  const rewrites = Array.from({ length: 700 }, (_, at) => command(2, `${at}`.padEnd(1600, 'x')));
  const entries = [old, command(3, '€'.repeat(100_000)), ...rewrites.flatMap((entry) => [entry, entry]), old];
  beginBatch();
  for (const entry of entries) addEntry(entry);
  expect(Buffer.compare(finishBatch(7), encodeBatch(7, entries.map(formatEntryRecord).join('')))).toBe(0);
});
