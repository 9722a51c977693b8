/**
 * Chooses the old trials that `ordeal prune` deletes from the results database. Running trials stay, and by default so
 * do the last example of each distinct failure, and the trial that nightly runs replay for an open violation.
 */

import { isRecord } from '../history/operation.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import { listedTitle } from '../trial/trial-report.ts';
import { labelTrial } from './failure/label.ts';
import { FailureList, stateOf } from './failure/list.ts';

export interface PruneRule {
  /** Counted from a trial's start. */
  readonly olderThanMs: number;
  /** Default: all outcomes, and trials that never got one. */
  readonly outcomes?: readonly TrialOutcome[] | undefined;
  /** Also deletes the last example of a failure. */
  readonly lastExamples?: boolean | undefined;
}

export interface OldTrial {
  readonly trial: string;
  readonly outcome: TrialOutcome | null;
}

export interface PrunePlan {
  readonly deleted: readonly OldTrial[];
  /**
   * The trials that fit the rule but stay. `failure` is the title of the failure that a trial is the last example of.
   */
  readonly kept: readonly (OldTrial & { readonly why: 'running' | 'last-example'; readonly failure?: string })[];
}

/** Deletes nothing, but stores the labels that it has to derive. `now` is in milliseconds since 1970. */
export function planPrune(
  database: ResultsDatabase,
  { olderThanMs, outcomes, lastExamples }: PruneRule,
  now: number,
): PrunePlan {
  const all = database.listAges();
  const old = all.filter(
    ({ startedAt, outcome }) =>
      now - startedAt >= olderThanMs && (outcomes?.some((wanted) => wanted === outcome) ?? true),
  );
  const deletable = new Set(old.filter(({ state }) => state !== 'running').map(({ id }) => id));
  const failed = all.filter(({ outcome }) => outcome !== null && outcome !== 'pass').map(({ id }) => id);
  const mayLoseExamples = !lastExamples && failed.some((id) => deletable.has(id));
  const examples = new Map(
    mayLoseExamples ? [...findLastExamples(database, failed, deletable), ...findReplayedTrials(database)] : [],
  );
  const plan = { deleted: [] as OldTrial[], kept: [] as PrunePlan['kept'][number][] };
  for (const { id: trial, outcome } of old) {
    const failure = examples.get(trial);
    if (!deletable.has(trial)) plan.kept.push({ trial, outcome, why: 'running' });
    else if (failure !== undefined) plan.kept.push({ trial, outcome, why: 'last-example', failure });
    else plan.deleted.push({ trial, outcome });
  }
  return plan;
}

/** Maps the trial that nightly runs replay for each open failure to its title. */
const findReplayedTrials = (database: ResultsDatabase): [string, string][] =>
  new FailureList(database)
    .list()
    .flatMap((listed) =>
      listed.trial && ['open', 'expected'].includes(stateOf(listed)) ? [[listed.trial, listed.fingerprint.title]] : [],
    );

/**
 * Finds the failures that would lose all their trials. Maps the id of each one's newest trial to its title. Pass
 * `failed` newest first.
 */
function findLastExamples(
  database: ResultsDatabase,
  failed: readonly string[],
  deletable: ReadonlySet<string>,
): Map<string, string> {
  const examples = failed.flatMap((id) => {
    const trial = database.getTrial(id);
    const fingerprint = labelTrial(database, trial)?.fingerprint;
    if (fingerprint === undefined) return [];
    // The fingerprint alone is too coarse: a planted bug may share one with a real failure, and a stale read with a
    // lost write.
    const bugs = isRecord(trial.spec) ? (trial.spec.bugs ?? []) : [];
    const failure = JSON.stringify([fingerprint.id, bugs, trial.workload, listedTitle(database, trial)]);
    return { id, failure, title: fingerprint.title, isExcerpt: trial.provenance.historyOf !== undefined };
  });
  const last = new Map<string, string>();
  for (const sameFailure of Map.groupBy(examples, ({ failure }) => failure).values()) {
    // An excerpt of a history has no faults and no logs, so it counts only if there is no whole trial.
    const whole = sameFailure.filter(({ isExcerpt }) => !isExcerpt);
    const candidates = whole.length > 0 ? whole : sameFailure;
    const [newest] = candidates;
    if (newest !== undefined && candidates.every(({ id }) => deletable.has(id))) last.set(newest.id, newest.title);
  }
  return last;
}
