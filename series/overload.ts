/**
 * Keeps a busy machine from being blamed on the store. A contradiction among answers is final, however slow the machine was. A missed
 * deadline or a crash under overload runs again alone, and is undecided unless it recurs.
 */

import { because, reasoned } from '../history/reasons/reason.ts';
import type { Store } from '../history/store/store.ts';
import { storedVerdict } from '../trial/stored.ts';
import { writeReport } from '../trial/trial-report.ts';
import { type TrialSummary, withoutVerdict } from './summary.ts';

/** Whether the trial must run again before its outcome counts. `hadCompany`: other trials ran beside it. */
export function isDoubtful(
  { outcome, doubt, overloaded = false, operations }: TrialSummary,
  hadCompany: boolean,
): boolean {
  if (outcome === 'broken') return overloaded || hadCompany;
  // Trials side by side may also use up the memory, or both need something that the system file has only once.
  return doubt !== undefined && (overloaded || (hadCompany && (doubt === 'killed' || operations === 0)));
}

/** The result of a doubtful trial, given its second run. That is null if it was stopped. */
export function settled(first: TrialSummary, alone: TrialSummary | null, store?: Store): TrialSummary {
  const isStillLate = alone?.outcome === 'violation' && alone.doubt === 'late' && alone.overloaded;
  if (alone !== null && isStillLate) {
    const why = 'the store missed a deadline, but the machine was overloaded, also when the trial ran alone';
    if (first.doubt !== undefined) undecided(first, why, store);
    return undecided(alone, why, store);
  }
  const counts = alone?.outcome === 'violation' || alone?.outcome === 'broken' || first.doubt === undefined;
  if (alone !== null && counts) return { ...alone, overloaded: first.overloaded || alone.overloaded };
  if (first.doubt === undefined) return first;
  const what = first.doubt === 'late' ? 'the store missed a deadline' : 'a node crashed';
  const again =
    alone === null || alone.stored?.interrupted
      ? 'and the trial could not run again alone'
      : 'but not when the trial ran alone';
  return undecided(first, `${what} on a busy machine, ${again}`, store);
}

/** Takes back the accusation, in the store too. */
function undecided(trial: TrialSummary, why: string, store: Store | undefined): TrialSummary {
  const { operations, ok, virtualNs, overloaded, stored } = trial;
  const reason = because('machine-overloaded', { why: `${why}: ${trial.summary}` });
  const summary = { ...withoutVerdict(trial, 'unknown', reason), operations, ok, virtualNs, overloaded };
  if (stored === undefined || store === undefined) return summary;
  const verdict = { ...storedVerdict(store.getTrial(stored.id)), ...reasoned([reason]), anomalies: [], keys: [] };
  store.saveVerdict(stored.id, 'unknown', { ...verdict, outcome: 'unknown', valid: 'unknown' });
  return { ...summary, stored: { ...stored, ...writeReport(store, stored.id) } };
}
