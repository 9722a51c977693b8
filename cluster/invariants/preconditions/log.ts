/**
 * Each change to a log or commit index must be justified (Raft paper, figure 2 and section 5.4.2). An unjustified step
 * is a bug, even if it happened to do no harm:
 *
 * - justified cut: a follower truncates its log only when the leader sent a conflicting entry or a conflicting
 *   snapshot;
 * - justified commit: a leader commits by counting replicas only up to an entry of its own term; a follower commits no
 *   further than the leader's commit index and the last entry that the same message covers; a restart commits
 *   nothing;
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
import type { ObservedReplica } from '../observed-replica.ts';
import { isQuorum } from '../quorum.ts';

const REPLIES = ['append-reply', 'snapshot-reply'] as const;

interface Acknowledged {
  term: number;
  readonly upTo: Map<RaftNodeId, number>;
}

export function logPreconditions(context: InvariantContext): Invariant {
  /** For each leader, what its followers acknowledged in its term. */
  const acknowledged: Acknowledged[] = context.nodes.map(() => ({ term: -1, upTo: new Map() }));
  /** For each node, the highest commit index with which it has stopped. */
  const highestCommits = context.nodes.map(() => 0);

  const acknowledgedInTerm = ({ node, view }: ObservedReplica): Map<RaftNodeId, number> => {
    const known = acknowledged[node.index] as Acknowledged;
    if (known.term !== view.term) {
      known.term = view.term;
      known.upTo.clear();
    }
    return known.upTo;
  };

  const checkMatch = (leader: ObservedReplica, follower: RaftNodeId): void => {
    const { id, view } = leader;
    const upTo = acknowledgedInTerm(leader).get(follower) ?? 0;
    const match = view.progress.get(follower)?.match ?? 0;
    if (match <= upTo) return;
    context.reportViolation(
      'justified match',
      `${id} has match index ${match} for ${follower}, which acknowledged only ${upTo} in term ${view.term}`,
      [id, follower],
      { term: view.term, index: match, acknowledged: upTo },
    );
  };

  const checkLeaderCommit = (leader: ObservedReplica): void => {
    checkCommitInLeaderTerm(context, leader);
    const { id, view } = leader;
    // The invariant "durable before visible" counts the copies for a leader that stays.
    if (view.role === 'leader') return;
    const { commit: index, term } = view;
    const upTo = acknowledgedInTerm(leader);
    if (isQuorum(view.membership, (voter) => voter === id || (upTo.get(voter) ?? 0) >= index)) return;
    const summary = `${id} committed entry ${index} as it stopped leading term ${term}, although no majority had acknowledged it`;
    context.reportViolation('justified commit', summary, [id], { index, term });
  };

  return {
    frames: { beforeMessage: REPLIES, afterMessage: REPLIES, sent: ['append-reply'] },
    started({ id, node, view: { commit }, started, hasDamagedDisk }) {
      const before = highestCommits[node.index] as number;
      if (!started || hasDamagedDisk || commit <= before) return;
      const summary = `${id} restarted with commit index ${commit}, although it had committed only up to ${before}`;
      context.reportViolation('justified commit', summary, [id], { before, index: commit });
    },
    ended(observed) {
      const { node, view, commit } = observed;
      highestCommits[node.index] = Math.max(highestCommits[node.index] as number, view.commit);
      // A leader that commits its own removal halts before the event ends.
      if (node.lastExit?.code === 'removed' && view.commit > commit && observed.hasLedTerm())
        checkLeaderCommit(observed);
    },
    beforeMessage(observed, { id: from }, frame) {
      if (frame.term !== observed.view.term) return;
      const upTo = acknowledgedInTerm(observed);
      upTo.set(from, Math.max(upTo.get(from) ?? 0, acknowledgedIndexOf(frame)));
    },
    afterMessage(observed, from) {
      if (observed.view.role === 'leader') checkMatch(observed, from);
    },
    statusChanged(observed) {
      const { role, progress } = observed.view;
      if (role === 'leader') for (const follower of progress.keys()) checkMatch(observed, follower);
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
      if (from > lastIndex || view.role === 'leader') return;
      // A snapshot justifies the truncation if the old log did not hold its last entry.
      if (cause?.frame.type === 'snapshot' && node.termBefore(view.baseIndex) !== view.baseTerm) return;
      const before = node.termBefore(from);
      const { entries } = cause?.frame.type === 'append' ? (cause.frame as AppendEntries) : { entries: [] };
      const sent = entries.find((entry) => entry.index === from);
      if (sent !== undefined && sent.term !== before) return;
      context.reportViolation(
        'justified cut',
        `${id} removed ${from === lastIndex ? `entry ${from}` : `entries ${from} to ${lastIndex}`}, although no leader had sent conflicting entries`,
        [id],
        { index: from, lastIndexBefore: lastIndex, lastIndex: view.lastIndex, term: view.term },
      );
    },
    committed(node, from, cause) {
      const { id, view } = node;
      const { commit, term } = view;
      if (node.hasLedTerm()) {
        checkLeaderCommit(node);
        return;
      }
      const allowed = commitLimitOf(cause?.frame, term);
      if (commit <= allowed) return;
      context.reportViolation(
        'justified commit',
        `${id} advanced its commit index from ${from} to ${commit}, although messages from leaders justified at most ${Math.max(from, allowed)}`,
        [id],
        { before: from, index: commit, allowed, cause: cause?.frame.type ?? null },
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
