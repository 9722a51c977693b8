import { statSync } from 'node:fs';
import BetterSqlite from 'better-sqlite3';
import { describe, expect, it } from 'vitest';
import { openStore, type Store } from '../../history/store/store.ts';
import { newTrial } from './sample.ts';
import { scratchDirectory } from './scratch.ts';

const MANY = 20_000;

function trialOf(store: Store, operations: number): string {
  const id = store.createTrial(newTrial());
  store.writeOperations(
    id,
    Array.from({ length: operations }, (_, index) => ({
      index,
      process: 1,
      f: 'write',
      key: null,
      value: `a value that takes some room, ${index}`,
      outcome: 'ok' as const,
      result: null,
      error: null,
      invokedAt: index * 2,
      completedAt: index * 2 + 1,
      node: null,
    })),
  );
  return id;
}

function finish(store: Store, id: string): string {
  store.finishTrial(id, { durationNs: 1, outcome: 'pass' });
  return id;
}

function sizeOf({ file }: Store): number {
  return statSync(file).size + statSync(`${file}-wal`).size;
}

describe('a trial that is deleted', () => {
  it('frees its disk space, even while another trial is recording, and leaves the others intact', () => {
    const store = openStore(scratchDirectory(), 'write');
    const kept = trialOf(store, 100);
    const large = finish(store, trialOf(store, MANY));
    const before = sizeOf(store);
    store.deleteTrial(large);
    expect(sizeOf(store)).toBeLessThan(before / 5);
    expect(store.countOperations(kept)).toBe(100);
    store.close();
  });

  it('frees its space in an older store too, once no trial is recording', () => {
    const store = openStore(scratchDirectory(), 'write');
    const old = new BetterSqlite(store.file);
    old.pragma('auto_vacuum = NONE');
    old.exec('VACUUM');
    old.close();
    const running = trialOf(store, 100);
    const [first, second] = [finish(store, trialOf(store, MANY)), finish(store, trialOf(store, 10))];
    const before = sizeOf(store);
    store.deleteTrial(first);
    expect(sizeOf(store)).toBeGreaterThanOrEqual(before);
    finish(store, running);
    store.deleteTrial(second);
    expect(sizeOf(store)).toBeLessThan(before / 5);
    expect(store.countOperations(running)).toBe(100);
    store.close();
  });
});
