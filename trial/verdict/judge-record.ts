/** Judges a stored trial or an imported history: for the first time, again, or after its recording was cut short. */

import type { Verdict } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { hasReason, reasonsOf } from '../../history/reasons/reason.ts';
import { describeHistoryChange } from '../../history/store/changed-history.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { historySourceOf } from '../imported/history-source.ts';
import { InputError } from '../input-error.ts';
import type { WithDefinitions } from '../spec/definitions.ts';
import { parseSpecForJudging, parseStoredVerdict, saveVerdictAndFinish } from '../stored.ts';
import { conclude } from './conclude.ts';
import { judgeAsStored } from './stored-judging.ts';

/**
 * Judges the record, stores the verdict and marks the trial as finished. Throws InputError if the history has changed
 * since it was recorded, or if its model is not loaded.
 */
export async function judgeRecord(database: ResultsDatabase, trial: TrialRow & WithDefinitions): Promise<Verdict> {
  const change = describeHistoryChange(database, trial);
  if (change !== null) throw new InputError(change);
  const operations = [...database.readOperations(trial.id)];
  const source = historySourceOf(trial);
  // A file need not be sorted by time, so its first part alone could show a false violation.
  if (source !== null && operations.length !== source.operations)
    throw new InputError(
      `${source.history}: only ${operations.length} of its ${source.operations} operations were kept: import or upload it again`,
    );
  const judged = await judgeAsStored(trial, operations);
  const verdict = source === null ? concludeAgain(database, trial, operations, judged) : judged;
  saveVerdictAndFinish(database, trial.id, verdict, operations);
  return verdict;
}

/**
 * Keeps the replica findings, harness failures and early endings of the first verdict, so that such a trial never
 * becomes a pass.
 */
function concludeAgain(
  database: ResultsDatabase,
  trial: TrialRow & WithDefinitions,
  operations: Operation[],
  judged: Verdict,
): Verdict {
  const before = trial.verdict === null ? null : parseStoredVerdict(trial);
  const again = conclude({
    coverage: before?.coverage,
    spec: parseSpecForJudging(trial),
    operations,
    judged,
    faults: database.readFaults(trial.id),
    failures: before?.outcome === 'broken' ? reasonsOf(before).map((reason) => ({ at: 0, reason, detail: null })) : [],
    anomalies: before?.anomalies.filter(({ violation }) => violation !== 'linearizability') ?? [],
    drive: null,
    interrupted: before === null ? trial.state === 'unfinished' : hasReason(before, 'interrupted', 'ended-early'),
  });
  // The record lacks what the phases and the runner found: something left untested, a mistaken client, or an overloaded
  // machine.
  const keepsEarlierVerdict =
    (before?.outcome === 'vacuous' && again.outcome !== 'violation') ||
    (before?.outcome === 'broken' && before.valid === 'unknown' && before.keys.length === 0) ||
    (before?.outcome === 'unknown' && hasReason(before, 'machine-overloaded'));
  return keepsEarlierVerdict ? before : { ...again, ...(before?.figures && { figures: before.figures }) };
}
