import { expect, it, onTestFinished } from 'vitest';
import type { NightlyRun } from '../../history/store/nightly-run.ts';
import { openConnection, openResultsDatabase } from '../../history/store/results-database.ts';
import { indexTrials, TrialListing } from '../../history/store/trial-listing.ts';
import { addGroupMessages, FailureIndex } from '../../service/failures.ts';
import { scratchDirectory } from '../history/scratch.ts';
import { buildItem, buildNightlyRun, titled } from '../series/nightly/records.ts';
import { addTrial } from './stored-trials.ts';

function openFailures(runs: NightlyRun[] = []) {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  const db = openConnection(store.file, 'write');
  indexTrials(db);
  onTestFinished(() => {
    db.close();
    store.close();
  });
  return { store, failures: new FailureIndex(store, new TrialListing(db), () => runs) };
}

it('the most recent group of failures comes first, whatever its outcome', () => {
  const { store, failures } = openFailures();
  const ids = [addTrial(store, 'broken', 'no port'), addTrial(store, 'vacuous'), addTrial(store, 'broken', 'no disk')];
  addTrial(store, 'pass');
  expect(failures.listGroups()).toMatchObject({
    complete: true,
    groups: ids.toReversed().map((id) => ({ last: { id } })),
  });
});

it('a group counts all its trials, lists the latest five, and quotes the last', async () => {
  const { store, failures } = openFailures();
  const ids = Array.from({ length: 7 }, (_, seed) =>
    addTrial(store, 'broken', 'no port', { seed, spec: { bugs: seed < 2 ? ['no-dedupe'] : [] } }),
  );
  expect(await addGroupMessages(failures.listGroups().groups, async (id) => id)).toMatchObject([
    { count: 7, planted: 2, first: { id: ids[0] }, message: ids[6], trials: [6, 5, 4, 3, 2].map((seed) => ({ seed })) },
  ]);
});

it('a trial that is judged again moves to its new group at once', () => {
  const { store, failures } = openFailures();
  const first = addTrial(store, 'broken', 'no port');
  const second = addTrial(store, 'broken', 'no disk');
  expect(failures.listGroups().groups).toHaveLength(2);
  store.saveVerdict(second, 'broken', store.getTrial(first).verdict as object);
  failures.invalidate(second);
  expect(failures.listGroups().groups).toMatchObject([{ count: 2 }]);
});

it('trials that a nightly run listed as one failure are one group with its id', () => {
  const runs: NightlyRun[] = [];
  const { store, failures } = openFailures(runs);
  const fingerprint = { id: '1'.repeat(12), outcome: 'violation' as const, ...titled('Lost write') };
  for (const title of ['Lost write', 'Stale read']) {
    const trial = addTrial(store, 'violation');
    store.saveAnomaly(trial, title);
    runs.push(buildNightlyRun(1, [buildItem({ trial, fingerprint })]));
  }
  expect(failures.listGroups().groups).toMatchObject([{ fingerprint, count: 2 }]);
});
