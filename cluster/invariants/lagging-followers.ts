/**
 * A leader that has handled a reply from a follower that lacks entries must have something useful in flight to it:
 * entries, a probe for the place where their logs match, or a snapshot chunk. With a bare majority, heartbeats alone
 * would stop all writes. "Left behind" (catching-up.ts) misses a stall that the next election or compaction ends.
 */

import type { FollowerView } from '../raft/backlog.ts';
import type { AppendEntries } from '../raft/messages.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';

export function leaderServesLaggingFollowers(context: InvariantContext): Invariant {
  /** For each node, the `prevIndex` of its latest AppendEntries to each peer. */
  const probedIndexes = context.nodes.map(() => new Map<RaftNodeId, number>());
  return {
    frames: { sent: ['append'], afterMessage: ['append-reply', 'snapshot-reply'] },
    sent({ node }, to, frame) {
      probedIndexes[node.index]?.set(to, (frame as AppendEntries).prevIndex);
    },
    afterMessage({ id, node, view, backlog }, from, frame) {
      const { role, term, lastIndex } = view;
      const follower = role === 'leader' && frame.term === term ? backlog.raft.followers.get(from) : undefined;
      if (follower === undefined || follower.match >= lastIndex) return;
      // A new follower is assumed to have the whole log, until it refuses a heartbeat.
      if (follower.state === 'probe' && follower.next > lastIndex) return;
      const missing = findMissingMessage(follower, probedIndexes[node.index]?.get(from));
      if (missing === null) return;
      const summary = `${id} sends ${from} no ${missing}, although it replies and lacks entries`;
      context.reportViolation('stuck queue', summary, [id, from], { term, lastIndex, match: follower.match });
    },
  };
}

function findMissingMessage(
  { state, next, inflight, transfer }: FollowerView,
  probedIndex: number | undefined,
): string | null {
  switch (state) {
    case 'replicate':
      return inflight > 0 ? null : 'entries';
    case 'probe':
      return probedIndex === next - 1 ? null : 'probe';
    case 'snapshot':
      return transfer?.outstanding ? null : 'snapshot chunk';
  }
}
