/** Reports a rule of Raft that was broken, with the messages that show it. */

import type { InvariantViolation } from '../../../world/simulator/watch.ts';
import type { NodeId } from '../../../world/world.ts';

/** Identifies a recorded message. */
export type Sent = { readonly from: NodeId; readonly to: NodeId; readonly sentAt: number };

export type BreakRule = (
  invariant: string,
  summary: string,
  nodes: NodeId[],
  term: number,
  messages: Sent[],
  at: number,
) => void;

/** `tell` hears of each rule once. */
export function tellingOnce(tell: (violation: InvariantViolation) => void): BreakRule {
  const told = new Set<string>();
  return (invariant, summary, nodes, term, messages, at) => {
    if (told.has(invariant)) return;
    told.add(invariant);
    const facts = { term, sinceAt: Math.min(...messages.map(({ sentAt }) => sentAt)), messages };
    tell({ invariant, kind: 'safety', summary, nodes, event: null, at, facts });
  };
}
