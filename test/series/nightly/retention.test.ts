import { expect, it } from 'vitest';
import { openResultsDatabase, type ResultsDatabase } from '../../../history/store/results-database.ts';
import { deleteOldPasses } from '../../../series/nightly/retention.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildFailedItem, buildItem, buildNightlyRun } from './records.ts';

function recordTrial(store: ResultsDatabase, seed: number): string {
  return store.createTrial({
    spec: {},
    seed,
    system: 'raft',
    world: 'simulator',
    workload: 'register',
    nodes: [],
    startedAt: Date.UTC(2026, 10, 20),
    provenance: {},
  });
}

it('deletes only passing trials older than the retained nights', () => {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const trials = [1, 2, 3, 4].map((seed) => recordTrial(store, seed));
  const [old, oldFailure, recent, mine] = trials;
  const nights = [
    buildNightlyRun(1, [
      buildItem({ trial: old ?? null }),
      buildFailedItem('violation', 'stale', { trial: oldFailure ?? null }),
      buildItem({ trial: null }),
    ]),
    buildNightlyRun(2, [buildItem({ trial: recent ?? null })]),
    buildNightlyRun(3, []),
  ];
  expect(deleteOldPasses(store, nights, 2)).toBe(1);
  expect(store.listTrials().map(({ id }) => id)).toEqual([mine, recent, oldFailure]);
  expect(deleteOldPasses(store, nights, 2)).toBe(0);
  expect(deleteOldPasses(store, nights, 0)).toBe(1);
  expect(store.listTrials().map(({ id }) => id)).toEqual([mine, oldFailure]);
  store.close();
});
