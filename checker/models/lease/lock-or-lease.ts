/**
 * The model for a store that does not say whether its locks expire. The history is judged both as a lock that never
 * expires and as a very short lease. It passes if it is a valid lock, and is a violation if it is not even a valid
 * lease. Anything in between is unknown, until the user states a hold time.
 */

import { because, buildVerdictReasons } from '../../../history/reasons/reason.ts';
import type { Anomaly } from '../../verdict.ts';
import type { HistoryModel } from '../history-model.ts';
import { fencedLockModel } from '../services.ts';
import { isGrant } from './holds.ts';
import { leaseModel, NOTHING_TO_CHECK } from './lease.ts';

/** A shorter lease would be over before its owner could use it. */
const SHORTEST_HOLD_MS = 20;

export const lockOrLeaseModel: HistoryModel = {
  ...fencedLockModel,
  name: 'lock-or-lease',
  summary: `like fenced-lock, but the verdict is "unknown" if an expiry after ${SHORTEST_HOLD_MS} ms or more could explain the violation`,
  acceptedOptions: ['clockFaults'],
  recognises: () => false,
  expectedForm: leaseModel.expectedForm,
  reviseVerdict(asLock, operations, options) {
    const asLease = leaseModel.judge(operations, { ...options, holdMs: SHORTEST_HOLD_MS });
    if (asLease.outcome === 'violation') return { ...asLease, anomalies: asLease.anomalies.map(noteAssumedHoldTime) };
    const lacksTokens = operations.some((operation) => isGrant(operation) && operation.result === true);
    if (asLock.outcome !== 'violation' && !lacksTokens) return asLock;
    const reason = lacksTokens ? NOTHING_TO_CHECK : because('expiry-unstated');
    return { ...asLease, outcome: 'unknown', valid: 'unknown', ...buildVerdictReasons([reason]) };
  },
};

function noteAssumedHoldTime(anomaly: Anomaly): Anomaly {
  if (anomaly.shape !== 'lease-held-twice') return anomaly;
  const text = `No hold time is stated (holdMs), so ${SHORTEST_HOLD_MS} ms was assumed, the least that is of any use.`;
  return { ...anomaly, argument: anomaly.argument.toSpliced(1, 0, { text, operations: [] }) };
}
