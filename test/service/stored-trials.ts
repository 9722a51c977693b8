/** Stores judged trials without running them. */

import { countHistory } from '../../checker/statistics.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { newTrial } from '../history/sample.ts';

export function addTrial(
  store: ResultsDatabase,
  outcome: TrialOutcome,
  reason = 'no reason',
  changes: Parameters<typeof newTrial>[0] = {},
): string {
  const id = store.createTrial(newTrial(changes));
  const statistics = { ...countHistory([]), concurrencyMax: 0, steps: 0, ms: 0 };
  const valid = outcome === 'pass' || 'unknown';
  store.saveVerdict(id, outcome, {
    outcome,
    valid,
    model: 'register',
    anomalies: [],
    keys: [],
    statistics,
    reasons: [reason],
  });
  store.finishTrial(id, { durationNs: 1, outcome });
  return id;
}
