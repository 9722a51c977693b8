/** A leader must take each step of a change, catch-up or commit in the event that allows it: no other may follow. */

import type { AppendReply } from '../raft/messages.ts';
import type { NodeId } from '../raft/types.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';
import { isQuorum } from './quorum.ts';
import { isSettledLeader } from './transient-states.ts';

export function nextSteps(shared: Shared): Invariant {
  const stuck = (invariant: string, { id, view: { term, commit, membershipIndex } }: Observed, what: string): void =>
    shared.reportViolation(invariant, `${id} ${what}`, [id], { term, commit, membershipIndex });

  return {
    frames: { heard: ['append-reply'] },
    committed(node) {
      const { view, replica } = node;
      if (replica === null || !isSettledLeader(view)) return;
      const { voters, outgoing, learners } = view.membership;
      if (outgoing !== null) stuck('stuck change', node, 'does not leave a joint membership that has committed');
      if (learners.length === 0) return;
      const { catchUp, followers } = replica.backlog().raft;
      const isReady = (voter: NodeId): boolean => {
        const follower = followers.get(voter);
        return voters.includes(voter) || (follower?.state === 'replicate' && follower.match === view.lastIndex);
      };
      if (catchUp?.voters.every(isReady)) stuck('stuck change', node, 'does not promote learners that have caught up');
    },
    heard(node, from, frame) {
      const { view, replica } = node;
      const { accepted, index, term } = frame as AppendReply;
      if (!accepted || view.role !== 'leader' || term !== view.term || index !== view.lastIndex) return;
      const state = replica?.backlog().raft.followers.get(from)?.state ?? 'replicate';
      if (state !== 'replicate') stuck('stuck queue', node, `treats ${from} as lagging, although it has the whole log`);
      if (view.commit === index || !isSettledLeader(view)) return;
      const holds = (id: NodeId): boolean =>
        (id === node.id ? view.durableIndex : view.progress.get(id)?.match) === index;
      if (isQuorum(view.membership, holds)) stuck('stuck queue', node, 'does not commit what a majority holds');
    },
  };
}
