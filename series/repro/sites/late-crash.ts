/**
 * A node that crashes before its checkpoint's first call on a file leaves no crash site, and its stack may have no
 * telling name, or no symbols. But a checkpoint waits for data or for time, so an early crash lies in other code.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import { isReadOnlyOperation } from '../../../history/declarations/questions.ts';
import { parseFailureDetail } from '../../../history/schemas/failure.ts';
import { SECOND } from '../../../history/time-units.ts';
import type { TrialData } from '../../../reports/trial/trial-data.ts';

/** These lie below the thresholds of any likely store, even one that is tuned for tests. */
const EARLY = { writesMax: 10, servingNsMax: 0.9 * SECOND };

type TrialRecord = Pick<TrialData, 'operations' | 'nodeEvents' | 'verdict'>;

/** Whether a node had served for so long, or after so much data, that a checkpoint may have been due. */
export function isLateCrash({ shape, at, facts }: Anomaly, { operations, nodeEvents, verdict }: TrialRecord): boolean {
  if (shape !== 'crash') return false;
  const { node } = parseFailureDetail(facts.detail);
  const events = nodeEvents.filter((event) => event.node === node && event.at <= at);
  const latest = events.findLast(({ kind }) => kind === 'started' || kind === 'serving');
  // Every rerun that restarts the node runs its recovery again.
  if (latest?.kind === 'started') return false;
  const writes = operations.filter((call) => !isReadOnlyOperation(call) && call.invokedAt <= at);
  return (
    verdict.coverage?.valueBytes !== undefined ||
    verdict.shapes !== undefined ||
    writes.length > EARLY.writesMax ||
    at - (latest?.at ?? 0) > EARLY.servingNsMax
  );
}
