import { expect, test } from 'vitest';
import { EMPTY_BASE, EMPTY_HARD_STATE, recoverLog } from '../../../cluster/replica/log-recovery.ts';
import { CORRECT_REPLICA_RULES } from '../../../cluster/replica/rules.ts';
import { Wal } from '../../../cluster/replica/wal.ts';
import { MemoryDisk } from './memory-disk.ts';

test('a snapshot that arrives during a sync is not reported durable by that sync', () => {
  const disk = new MemoryDisk();
  const recovery = recoverLog(disk, 'n1', CORRECT_REPLICA_RULES);
  if (recovery.kind === 'unusable') throw new Error(recovery.reason);
  const empty = { node: 'n1', hardState: EMPTY_HARD_STATE, base: EMPTY_BASE, entries: [], newSegment: true };
  const durable: number[] = [];
  const wal = new Wal(disk, { ...empty, position: recovery.position }, CORRECT_REPLICA_RULES, (n) => durable.push(n));
  disk.finishAll();
  wal.save(1, null, [{ index: 1, term: 1, kind: 'command', data: null }]);
  wal.install({ ...EMPTY_BASE, index: 1, term: 2 });
  wal.save(2, null, []);
  disk.finishAll();
  expect(durable.at(-1)).toBe(1);
  wal.release();
  disk.finishAll();
  expect(durable.at(-1)).toBe(2);
});
