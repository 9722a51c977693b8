/**
 * Each change to a log or commit index must be justified (Raft paper, figure 2 and section 5.4.2). An unjustified step
 * is a bug, even if it happened to do no harm:
 *
 * - justified cut: a follower truncates its log only when the leader sent a conflicting entry or a conflicting
 *   snapshot;
 * - justified commit: a leader commits by counting replicas only up to an entry of its own term; a follower commits no
 *   further than the leader's commit index and the last entry that the same message covers;
 * - justified acknowledgement: an entry that a follower acknowledges matches the leader's entry at that index;
 * - justified match: a follower's match index at the leader never exceeds what it acknowledged in this term.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import { checkCommitInLeaderTerm } from '../../../world/raft-rules/commit-rule.ts';
import type { AppendEntries, AppendEntriesReply, SnapshotChunk, SnapshotReply } from '../../raft/messages.ts';
import type { RaftFrame, RaftNodeId } from '../../raft/types.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';

interface Acknowledged {
  term: number;
  readonly upTo: Map<RaftNodeId, number>;
}

export function logPreconditions(context: InvariantContext): Invariant {
  /** For each leader, what its followers acknowledged in its term. */
  const acknowledged: Acknowledged[] = context.nodes.map(() => ({ term: -1, upTo: new Map() }));

  return {
    frames: { afterMessage: ['append-reply', 'snapshot-reply'], sent: ['append-reply'] },
    afterMessage({ id, node, view }, from, frame) {
      const known = acknowledged[node.index] as Acknowledged;
      const upTo = acknowledgedIndexOf(frame);
      if (frame.term !== view.term || view.role !== 'leader') return;
      if (known.term !== view.term) {
        known.term = view.term;
        known.upTo.clear();
      }
      const before = known.upTo.get(from) ?? 0;
      if (upTo > before) known.upTo.set(from, upTo);
      const highestAcknowledged = Math.max(upTo, before);
      const match = view.progress.get(from)?.match ?? 0;
      if (match > highestAcknowledged)
        context.reportViolation(
          'justified match',
          `${id} has match index ${match} for ${from}, which acknowledged only ${highestAcknowledged} in term ${view.term}`,
          [id, from],
          { term: view.term, match, acknowledged: highestAcknowledged },
        );
    },
    sent({ id, view }, to, frame) {
      if (frame.term !== view.term) return;
      const { accepted, index } = frame as AppendEntriesReply;
      const leader = context.find(to);
      if (!accepted || leader === undefined || leader.replica === null || leader.view.term !== frame.term) return;
      if (leader.view.role !== 'leader') return;
      const ownTerm = view.termAt(index);
      const leaderTerm = leader.view.termAt(index);
      // A compacted entry has no term to compare.
      if (index <= leader.view.lastIndex && (ownTerm === null || leaderTerm === null || ownTerm === leaderTerm)) return;
      context.reportViolation(
        'justified acknowledgement',
        `${id} acknowledged entry ${index} to ${to}, whose log ${leaderTerm === null ? 'ends before that index' : 'holds another entry there'}`,
        [id, to],
        { term: frame.term, index, ownTerm, leaderTerm, leaderLastIndex: leader.view.lastIndex },
      );
    },
    logChanged(node, from, cause) {
      const { id, view, lastIndex } = node;
      // `from` is the first changed index, so beyond the old end nothing was truncated. Another invariant covers
      // leaders.
      if (from > lastIndex || node.role === 'leader') return;
      // A snapshot justifies the truncation if the old log did not hold its last entry.
      if (cause?.frame.type === 'snapshot' && node.termBefore(view.baseIndex) !== view.baseTerm) return;
      const before = node.termBefore(from);
      const { entries } = cause?.frame.type === 'append' ? (cause.frame as AppendEntries) : { entries: [] };
      const sent = entries.find((entry) => entry.index === from);
      if (sent !== undefined && sent.term !== before) return;
      context.reportViolation(
        'justified cut',
        `${id} removed entries ${from} to ${lastIndex}, although no leader had sent conflicting entries`,
        [id],
        { index: from, lastIndexBefore: lastIndex, lastIndex: view.lastIndex, term: view.term },
      );
    },
    committed(node, from, cause) {
      const { id, view } = node;
      const { commit, term } = view;
      if (node.role === 'leader') {
        checkCommitInLeaderTerm(context, node);
        return;
      }
      const allowed = commitLimitOf(cause?.frame, term);
      if (view.role === 'leader' || commit <= allowed) return;
      context.reportViolation(
        'justified commit',
        `${id} advanced its commit index from ${from} to ${commit}, although messages from leaders justified at most ${Math.max(from, allowed)}`,
        [id],
        { before: from, commit, allowed, cause: cause?.frame.type ?? null },
      );
    },
  };
}

/** The match index that a follower's reply claims. */
function acknowledgedIndexOf(frame: RaftFrame): number {
  if (frame.type === 'append-reply') {
    const { accepted, index } = frame as AppendEntriesReply;
    return accepted ? index : 0;
  }
  return (frame as SnapshotReply).match;
}

/** How far a message lets its receiver commit. */
function commitLimitOf(frame: RaftFrame | undefined, term: number): number {
  if (frame === undefined || frame.term !== term) return 0;
  if (frame.type === 'snapshot') return (frame as SnapshotChunk).index;
  if (frame.type !== 'append') return 0;
  const { commit, prevIndex, entries } = frame as AppendEntries;
  return Math.min(commit, prevIndex + entries.length);
}
