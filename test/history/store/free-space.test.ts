import { statSync } from 'node:fs';
import BetterSqlite from 'better-sqlite3';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { openResultsDatabase, type ResultsDatabase } from '../../../history/store/results-database.ts';
import { newTrial } from '../sample.ts';
import { scratchDirectory } from '../scratch.ts';

const MANY = 20_000;

function trialOf(store: ResultsDatabase, operations: number): string {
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

function finish(store: ResultsDatabase, id: string): string {
  store.finishTrial(id, { durationNs: 1, outcome: 'pass' });
  return id;
}

function sizeOf({ file }: ResultsDatabase): number {
  return statSync(file).size + statSync(`${file}-wal`).size;
}

describe('a trial that is deleted', () => {
  it('frees its disk space, even while another trial is recording, and leaves the others intact', () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const kept = trialOf(store, 100);
    const large = finish(store, trialOf(store, MANY));
    const before = sizeOf(store);
    store.deleteTrial(large);
    expect(sizeOf(store)).toBeLessThan(before / 5);
    expect(store.countOperations(kept)).toBe(100);
    store.close();
  });

  it('leaves other writers pauses that are longer than their wait between two tries', () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const ids = [1, 2, 3].map(() => finish(store, trialOf(store, 1000)));
    const other = new BetterSqlite(store.file, { timeout: 0 });
    const trialsAtPauses: number[] = [];
    let now = 0;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(performance, 'now').mockImplementation(() => (now += 500));
    vi.spyOn(Atomics, 'wait').mockImplementation((_cells, _index, _value, ms = 0) => {
      if (ms > 100) trialsAtPauses.push(other.prepare('UPDATE trials SET heartbeat_at = 1').run().changes);
      return 'timed-out';
    });
    store.deleteTrials(ids);
    expect(trialsAtPauses).toEqual([3, 2, 1, 0]);
    other.close();
    store.close();
  });

  it('frees its space in an older store too, once no trial is recording', () => {
    const store = openResultsDatabase(scratchDirectory(), 'write');
    const old = new BetterSqlite(store.file);
    old.pragma('auto_vacuum = NONE');
    old.exec('VACUUM');
    old.close();
    const running = trialOf(store, 100);
    const first = finish(store, trialOf(store, MANY));
    const second = finish(store, trialOf(store, 10));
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
