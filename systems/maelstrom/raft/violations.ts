/**
 * Reports a violation of a Raft rule that was found in the messages between Maelstrom nodes, together with the messages
 * that prove it.
 */

import type { InvariantViolation } from '../../../world/simulator/watch.ts';
import type { NodeId } from '../../../world/world.ts';

/** Identifies a recorded message. */
export type MessageRef = { readonly from: NodeId; readonly to: NodeId; readonly sentAt: number };

export type ReportRuleViolation = (
  invariant: string,
  summary: string,
  nodes: NodeId[],
  term: number,
  messages: MessageRef[],
  at: number,
) => void;

/** `onViolation` is called only for the first violation of each rule. */
export function createViolationReporter(onViolation: (violation: InvariantViolation) => void): ReportRuleViolation {
  const reportedRules = new Set<string>();
  return (invariant, summary, nodes, term, messages, at) => {
    if (reportedRules.has(invariant)) return;
    reportedRules.add(invariant);
    const facts = { term, sinceAt: Math.min(...messages.map(({ sentAt }) => sentAt)), messages };
    onViolation({ invariant, kind: 'safety', summary, nodes, event: null, at, facts });
  };
}
