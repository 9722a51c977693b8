/** Relates an invariant that broke inside the nodes to the history, which alone says what clients saw. */

import type { Anomaly } from '../checker/verdict.ts';
import { endTimeOf, type Operation } from '../history/operation.ts';
import { sameJson } from '../history/same-json.ts';
import { findOperation, type TrialRecord } from './record.ts';

/** The invariant that a verdict lists first, ahead of what clients saw. It gives the failure its id. */
export function findBrokenRule({ verdict: { anomalies } }: TrialRecord): Anomaly | undefined {
  const [first] = anomalies;
  return first?.facts.invariant === undefined ? undefined : first;
}

/** The safety rule that broke before the last answer of this proof. */
export function findCause(record: TrialRecord, core: readonly Operation[]): Anomaly | undefined {
  const rule = findBrokenRule(record);
  if (rule?.violation !== 'invariant') return undefined;
  return core.some((call) => call.outcome !== 'info' && endTimeOf(call) >= rule.at) ? rule : undefined;
}

/** The call whose answer broke the rule. Undefined if that answer was lost, so that the history has another or none. */
export function findOffendingCall(record: TrialRecord, { facts }: Anomaly): Operation | undefined {
  const call = findOperation(record, facts.operation);
  if (call === undefined || call.outcome === 'info' || call.node !== facts.nodes?.[0]) return undefined;
  return facts.answer === undefined || (call.outcome === 'ok' && sameJson(call.result, facts.answer))
    ? call
    : undefined;
}
