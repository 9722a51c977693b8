/** Judges a stored trial. Used to recheck a verdict, or to get one for a trial whose recording was cut short. */

import { judge } from '../../checker/judge.ts';
import type { Verdict } from '../../checker/verdict.ts';
import { hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import { changeOf } from '../../history/store/changed-history.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { InputError } from '../input-error.ts';
import type { Defined } from '../spec/definitions.ts';
import { storedSpec } from '../stored.ts';
import { conclude } from './conclude.ts';
import { judgingOf } from './judging.ts';

/**
 * Judges the record, stores the verdict and marks the trial as finished. Only the client history can be judged again. The new verdict keeps
 * any replica findings, harness failures and early endings from the first. Such a trial therefore never becomes a pass. Throws InputError
 * if the history has changed since it was recorded.
 */
export async function judgeRecord(store: Store, trial: TrialRow & Defined): Promise<Verdict> {
  const change = changeOf(store, trial);
  if (change !== null) throw new InputError(change);
  const before = trial.verdict as unknown as Verdict | null;
  const spec = storedSpec(trial);
  const operations = [...store.readOperations(trial.id)];
  const judged = await judge(operations, judgingOf(spec));
  const again = conclude({
    coverage: before?.coverage,
    spec,
    operations,
    judged,
    faults: store.readFaults(trial.id),
    failures: before?.outcome === 'broken' ? reasonsOf(before).map((reason) => ({ at: 0, reason, detail: null })) : [],
    anomalies: before?.anomalies.filter(({ violation }) => violation !== 'linearizability') ?? [],
    drive: null,
    interrupted: before === null ? trial.state === 'unfinished' : hasReason(before, 'interrupted', 'ended-early'),
  });
  // The record lacks what the phases found: a mistaken client, or something left untested.
  const stands =
    (before?.outcome === 'vacuous' && again.outcome !== 'violation') ||
    (before?.outcome === 'broken' && before.valid === 'unknown' && before.keys.length === 0);
  const verdict = stands ? before : { ...again, ...(before?.figures && { figures: before.figures }) };
  const last = operations.reduce(
    (latest, operation) => Math.max(latest, operation.completedAt ?? operation.invokedAt),
    0,
  );
  store.saveVerdict(trial.id, verdict.outcome, verdict);
  store.finishTrial(trial.id, { durationNs: trial.durationNs ?? last, outcome: verdict.outcome });
  return verdict;
}
