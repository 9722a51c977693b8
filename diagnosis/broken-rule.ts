/** Relates an invariant that broke inside the nodes to the history, which alone says what clients saw. */

import type { Anomaly } from '../checker/verdict.ts';
import type { Operation } from '../history/operation.ts';
import { sameJson } from '../history/same-json.ts';
import { findOperation, type TrialRecord } from './record.ts';

/** The invariant that a verdict lists first, ahead of what clients saw. It gives the failure its id. */
export function findBrokenRule({ verdict }: Pick<TrialRecord, 'verdict'>): Anomaly | undefined {
  const [first] = verdict.anomalies;
  return first?.facts.invariant === undefined ? undefined : first;
}

/** Whether the client was waiting for this call's answer when the rule broke. */
export const wasOpenAtBreak = ({ invokedAt, completedAt }: Operation, rule: Anomaly | undefined): boolean =>
  rule !== undefined && invokedAt <= rule.at && (completedAt ?? Infinity) >= rule.at;

/**
 * The safety rule that broke while a client waited for one of these wrong answers. Any other anomaly may be another
 * bug, which must not hide behind the rule.
 */
export function findCause(record: TrialRecord, answers: readonly Operation[]): Anomaly | undefined {
  const rule = findBrokenRule(record);
  if (rule?.violation !== 'invariant') return undefined;
  // A rule that a node broke by an answer explains only the answers of that node.
  const { operation, nodes } = rule.facts;
  const isOfNode = (call: Operation): boolean => operation === undefined || call.node === nodes?.[0];
  return answers.some((call) => call.outcome !== 'info' && wasOpenAtBreak(call, rule) && isOfNode(call))
    ? rule
    : undefined;
}

/** The call whose answer broke the rule. Undefined if that answer was lost, so that the history has another or none. */
export function findOffendingCall(record: TrialRecord, { facts }: Anomaly): Operation | undefined {
  const call = findOperation(record, facts.operation);
  if (call === undefined || call.outcome === 'info' || call.node !== facts.nodes?.[0]) return undefined;
  return facts.answer === undefined || (call.outcome === 'ok' && sameJson(call.result, facts.answer))
    ? call
    : undefined;
}
