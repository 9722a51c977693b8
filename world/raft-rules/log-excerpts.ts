/** Extracts the part of every node's Raft log that the report draws beside a violated safety rule. */

import type { InvariantFacts } from '../../history/schemas/anomaly-facts.ts';
import type { LogExcerpt } from '../../history/trial-records.ts';
import type { ObservedNode } from './observed-node.ts';

const ENTRIES_SHOWN = 10;
/** How many entries to show after the one that the rule names. */
const ENTRIES_AFTER = 3;

/**
 * Adds `logs` to a violation's facts: the entries around `facts.index`, or else around the end of the first involved
 * node's log.
 */
export function addLogExcerpts(
  facts: InvariantFacts,
  all: readonly ObservedNode[],
  [firstInvolved]: readonly string[],
): InvariantFacts {
  // `view` is a node's latest Raft state. It is null until the node has reported one.
  const nodes = all.filter(({ view }) => view !== null);
  const end = Math.max(0, ...nodes.map(({ view }) => view.lastIndex));
  const index = facts.index ?? nodes.find(({ id }) => id === firstInvolved)?.view.lastIndex;
  const last = Math.min(end, Math.max(ENTRIES_SHOWN, (index ?? end) + ENTRIES_AFTER));
  const from = Math.max(1, last - ENTRIES_SHOWN + 1);
  const logs = nodes.map(({ id, node, view }): LogExcerpt => {
    const { role, term, commit, baseIndex, lastIndex, lastTerm } = view;
    const length = Math.max(0, Math.min(last, lastIndex) - from + 1);
    // Entries up to `baseIndex` were compacted into a snapshot.
    const terms = Array.from({ length }, (_, offset) =>
      from + offset > baseIndex ? view.termAt(from + offset) : null,
    );
    return { node: id, isUp: node.up, role, term, commit, lastIndex, lastTerm, from, terms };
  });
  return { ...facts, logs };
}
