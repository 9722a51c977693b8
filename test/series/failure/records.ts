/** Builds failures for tests, with defaults for omitted fields. */

import { onTestFinished } from 'vitest';
import { computeFailureId } from '../../../history/reasons/failure-id.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import type { Failure } from '../../../series/failure/failure.ts';
import { splitFailure } from '../../../series/failure/grouping.ts';
import type { Listing, Sighting } from '../../../series/failure/list.ts';
import { FailureList } from '../../../series/failure/list.ts';
import type { FailureSource } from '../../../series/failure/source.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { titled } from '../nightly/records.ts';
import { WRONG_ANSWER } from '../summaries.ts';

export const buildFingerprint = (name: string, change: Partial<Fingerprint> = {}): Fingerprint => ({
  id: computeFailureId('violation', 'raft', [name]),
  outcome: 'violation',
  ...titled(name),
  ...change,
});

export const buildFailure = (symptoms: readonly Fingerprint[], change: Partial<Failure> = {}): Failure => ({
  fingerprint: symptoms[0] as Fingerprint,
  symptoms: symptoms.map((fingerprint) => ({ fingerprint, oracle: WRONG_ANSWER })),
  finding: { headline: 'A read was wrong.' },
  code: { commit: 'aa', sources: 'flawed' },
  stages: ['record'],
  ...change,
});

/** Everything belongs to the project's nightly runs, which expect these ids. */
export const expecting = (...ids: readonly string[]): FailureSource => ({
  ownerOf: () => ({ config: '.' }),
  expected: new Map(ids.map((id) => [id, '2999-01-01'])),
});

/** What an item of a nightly run needs besides its runner and its limits. */
export const FIRST_NIGHT = { source: expecting(), runStartedAt: 0 };

/** The failures of a trial with these symptoms, in an empty list. */
export const splitSymptoms = (symptoms: readonly Fingerprint[], expectedIds: readonly string[] = []) =>
  splitFailure(buildFailure(symptoms), [], new Set(expectedIds));

export const areExcused = (symptoms: readonly Fingerprint[], expectedIds: readonly string[]): boolean =>
  splitSymptoms(symptoms, expectedIds).every(({ isExpected }) => isExpected);

/** A list in a new results folder. Each sighting comes after the one before. */
export function openList() {
  const store = openResultsDatabase(scratchDirectory(), 'write');
  onTestFinished(() => store.close());
  const list = new FailureList(store);
  let at = 0;
  const see = (failure: Failure, source = expecting(), change: Partial<Sighting> = {}, earlier: Listing[] = []) => {
    at = Math.max(at, Date.now()) + 1;
    return list.add({ failure, spec: { seed: 1 }, trial: null, provenance: {}, at, ...change }, source, earlier);
  };
  return { store, list, see, listIds: () => list.list().map(({ id }) => id) };
}
