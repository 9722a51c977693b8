/**
 * If two logs hold an entry of the same index and term, they are identical up to it (Raft paper, figure 3). By
 * induction, it suffices to check that every copy of an entry (index, term) has the same content and a predecessor of
 * the same term. Terms never decrease along a log, since a leader appends only after entries of its own or earlier
 * terms.
 */

import type { Json } from '../../history/operation.ts';
import type { NodeId } from '../world.ts';
import type { ObservedEntry, ObservedNode } from './observed-node.ts';
import type { RaftGroup, RaftRule } from './rule.ts';

interface SeenEntry<Entry> {
  readonly entry: Entry;
  readonly previousTerm: number | null;
  readonly node: NodeId;
  /** The entry of another term that was seen at this index before. */
  readonly other: SeenEntry<Entry> | undefined;
}

/** After this many new indexes, forget the entries that every log has compacted. */
const SEEN_MAX = 20_000;

export function logMatching<Entry extends ObservedEntry>(
  group: RaftGroup,
  sameEntry: (a: Entry, b: Entry) => boolean,
): RaftRule {
  /** The entries seen at each index, with one record per term. */
  const seen = new Map<number, SeenEntry<Entry>>();
  let forgetAtSize = SEEN_MAX;

  const forgetCompacted = (): void => {
    const lowest = Math.min(...group.nodes.filter((node) => node.started).map((node) => node.baseIndex));
    for (const index of seen.keys()) if (index <= lowest) seen.delete(index);
    forgetAtSize = seen.size + SEEN_MAX;
  };

  /** Checks the node's current log (`view`) from the index `from`. Entries up to `baseIndex` were compacted. */
  const check = (node: ObservedNode, from: number): void => {
    const { view } = node;
    let previousTerm = view.termAt(from - 1);
    for (let index = Math.max(from, view.baseIndex + 1); index <= view.lastIndex; index++) {
      const entry = view.entryAt(index) as Entry | null;
      if (entry === null) {
        const summary = `the log of ${node.id} reaches index ${view.lastIndex}, but has no entry ${index}`;
        group.reportViolation('log matching', summary, [node.id], { index, term: view.term });
        return;
      }
      if (previousTerm !== null && entry.term < previousTerm)
        group.reportViolation(
          'log matching',
          `entry ${index} of term ${entry.term} follows an entry of the later term ${previousTerm} at ${node.id}`,
          [node.id],
          { index, term: entry.term, previousTerm },
        );
      const latest = seen.get(index);
      let first = latest;
      while (first !== undefined && first.entry.term !== entry.term) first = first.other;
      if (first === undefined) {
        seen.set(index, { entry, previousTerm, node: node.id, other: latest });
      } else if (previousTerm !== null && first.previousTerm !== null && first.previousTerm !== previousTerm)
        group.reportViolation(
          'log matching',
          `entry ${index} of term ${entry.term} follows an entry of term ${previousTerm} at ${node.id}, but of term ${first.previousTerm} at ${first.node}`,
          [first.node, node.id],
          { index, term: entry.term, previousTerm, otherPreviousTerm: first.previousTerm },
        );
      else if (first.entry !== entry && !sameEntry(first.entry, entry))
        group.reportViolation(
          'log matching',
          `entry ${index} of term ${entry.term} at ${node.id} differs from the one ${first.node === node.id ? 'that it held before' : `at ${first.node}`}`,
          [first.node, node.id],
          { index, term: entry.term, entry: entry as unknown as Json, otherEntry: first.entry as unknown as Json },
        );
      previousTerm = entry.term;
    }
    if (seen.size > forgetAtSize) forgetCompacted();
  };

  return {
    started: (node) => check(node, node.view.baseIndex + 1),
    logChanged: check,
  };
}
