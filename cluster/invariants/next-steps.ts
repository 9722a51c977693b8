/**
 * A leader must leave a joint membership, promote learners, resume pipelining and commit in the very event that makes
 * the step possible, because there may be no later event to trigger it.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator.
 */

import type { AppendEntriesReply } from '../raft/messages.ts';
import type { RaftNodeId } from '../raft/types.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';
import { isQuorum } from './quorum.ts';
import { isSettledLeader } from './transient-states.ts';

export function leaderTakesNextStep(context: InvariantContext): Invariant {
  const reportStuck = (
    invariant: string,
    { id, view: { term, commit, membershipIndex } }: ObservedReplica,
    what: string,
  ): void => context.reportViolation(invariant, `${id} ${what}`, [id], { term, commit, membershipIndex });

  return {
    frames: { afterMessage: ['append-reply'] },
    committed(node) {
      const { view, backlog } = node;
      // A settled leader has committed its membership and an entry of its own term.
      if (!isSettledLeader(view)) return;
      const { voters, outgoing, learners } = view.membership;
      if (outgoing !== null) reportStuck('stuck change', node, 'does not leave a joint membership that has committed');
      if (learners.length === 0) return;
      // `catchUp` is the requested membership, while it waits for its new voters.
      const { catchUp, followers } = backlog.raft;
      const hasCaughtUp = (voter: RaftNodeId): boolean => {
        const follower = followers.get(voter);
        return voters.includes(voter) || (follower?.state === 'replicate' && follower.match === view.lastIndex);
      };
      if (catchUp?.voters.every(hasCaughtUp))
        reportStuck('stuck change', node, 'does not promote learners that have caught up');
    },
    afterMessage(node, from, frame) {
      const { view, backlog } = node;
      const { accepted, index, term } = frame as AppendEntriesReply;
      if (!accepted || view.role !== 'leader' || term !== view.term || index !== view.lastIndex) return;
      const state = backlog.raft.followers.get(from)?.state ?? 'replicate';
      if (state !== 'replicate')
        reportStuck('stuck queue', node, `treats ${from} as lagging, although it has the whole log`);
      if (view.commit === index || !isSettledLeader(view)) return;
      const hasLastEntry = (id: RaftNodeId): boolean =>
        (id === node.id ? view.durableIndex : view.progress.get(id)?.match) === index;
      if (isQuorum(view.membership, hasLastEntry))
        reportStuck('stuck queue', node, 'does not commit what a majority holds');
    },
  };
}
