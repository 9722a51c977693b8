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
import { SIMULATOR_DOUBTS } from './revisions.ts';
import { judgeAsStored } from './stored-judging.ts';

/** The reasons for which a violation was not trusted. The record alone would show it again. */
const WITHDRAWALS = ['machine-overloaded', 'contradiction-untrusted', ...SIMULATOR_DOUBTS] as const;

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
  const historyVerdict = await judgeAsStored(trial, operations);
  const verdict = source === null ? concludeAgain(database, trial, operations, historyVerdict) : historyVerdict;
  saveVerdictAndFinish(database, trial.id, verdict, operations);
  return verdict;
}

/**
 * Keeps the replica findings and harness failures of the first verdict. A trial that did not pass never becomes a pass,
 * because a pass needs more than the record holds, such as the answers to the last probes.
 */
function concludeAgain(
  database: ResultsDatabase,
  trial: TrialRow & WithDefinitions,
  operations: Operation[],
  historyVerdict: Verdict,
): Verdict {
  const oldVerdict = trial.verdict === null ? null : parseStoredVerdict(trial);
  const newVerdict = conclude({
    coverage: oldVerdict?.coverage,
    spec: parseSpecForJudging(trial),
    operations,
    judged: historyVerdict,
    faults: database.readFaults(trial.id),
    failures:
      oldVerdict?.outcome === 'broken' ? reasonsOf(oldVerdict).map((reason) => ({ at: 0, reason, detail: null })) : [],
    anomalies: oldVerdict?.anomalies.filter(({ violation }) => violation !== 'linearizability') ?? [],
    drive: null,
    interrupted: oldVerdict === null ? trial.state === 'unfinished' : hasEndedEarly(oldVerdict),
  });
  const staysInconclusive =
    (oldVerdict?.outcome === 'unknown' || oldVerdict?.outcome === 'vacuous') && newVerdict.outcome !== 'violation';
  const wouldTurnGreen = oldVerdict !== null && oldVerdict.outcome !== 'pass' && newVerdict.outcome === 'pass';
  const wasHistoryUntrusted =
    oldVerdict?.outcome === 'broken' && oldVerdict.valid === 'unknown' && oldVerdict.keys.length === 0;
  const wasWithdrawn = oldVerdict?.outcome === 'unknown' && hasReason(oldVerdict, ...WITHDRAWALS);
  const keepsEarlierVerdict = staysInconclusive || wouldTurnGreen || wasHistoryUntrusted || wasWithdrawn;
  return keepsEarlierVerdict
    ? oldVerdict
    : {
        ...newVerdict,
        ...(oldVerdict?.figures && { figures: oldVerdict.figures }),
        ...(oldVerdict?.shapes && { shapes: oldVerdict.shapes }),
      };
}

/** A trial may stop at a violation, and then lacks its final reads even if its history is accepted later. */
const hasEndedEarly = (verdict: Verdict): boolean =>
  hasReason(verdict, 'interrupted', 'ended-early') ||
  (verdict.outcome === 'violation' && verdict.judging?.cutShort === true);
