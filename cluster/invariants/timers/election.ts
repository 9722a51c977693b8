/**
 * The lower bound of the election timer (Raft paper, section 5.2). In any role, a node waits a whole election timeout
 * before it campaigns. The wait begins again when it starts, hears from its leader, grants a vote, campaigns or returns
 * to being a follower. ../election-duties.ts checks the upper bound.
 *
 * A node's `view` is its state after the event, and its other fields are from before it. One event may hold an expired
 * timer and then a message, so a campaign is judged before that message restarts the wait.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftRole } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { NEVER, TimerBounds } from './bounds.ts';

interface ElectionWait {
  since: number;
  /** What began the wait. Follows the node's name in a sentence. */
  reason: string;
  preVoteRounds: number;
}

export function electionTimer(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { electionTicks } = simulator.options.settings;
  const waits = context.nodes.map((): ElectionWait => ({ since: NEVER, reason: '', preVoteRounds: 0 }));

  const restartWait = ({ node, backlog }: ObservedReplica, reason: string): void => {
    const wait = waits[node.index] as ElectionWait;
    wait.since = simulator.now;
    wait.reason = reason;
    wait.preVoteRounds = backlog.raft.preVoteRounds;
  };
  const hasBegunPreVote = ({ node, backlog }: ObservedReplica): boolean =>
    backlog.raft.preVoteRounds !== (waits[node.index] as ElectionWait).preVoteRounds;
  const checkCampaign = (observed: ObservedReplica): void => {
    const { since, reason } = waits[observed.node.index] as ElectionWait;
    bounds.requireAtLeast(observed, since, electionTicks, `${reason}, and then campaigned`);
    restartWait(observed, 'began an election');
  };

  return {
    started(observed) {
      restartWait(observed, 'started');
    },
    statusChanged(observed, cause) {
      const { view, role, term, vote } = observed;
      const isNewCandidate = view.role === 'candidate' && view.term > term;
      if (isNewCandidate && cause?.frame.type === 'timeout-now') restartWait(observed, 'was told to take over');
      else if (hasBegunPreVote(observed) || (isNewCandidate && role !== 'pre-candidate')) checkCampaign(observed);
      if (!isFollowing(view.role)) return;
      if (!isFollowing(role)) restartWait(observed, 'became a follower');
      else if (view.vote !== null && (view.vote !== vote || view.term > term)) restartWait(observed, 'granted a vote');
    },
    afterNonLeaderEvent(observed, cause) {
      if (hasBegunPreVote(observed)) checkCampaign(observed);
      if (cause === null || !isFollowing(observed.role)) return;
      const { type, term } = cause.frame;
      if ((type === 'append' || type === 'snapshot') && term === observed.term)
        restartWait(observed, 'heard from its leader');
    },
  };
}

function isFollowing(role: RaftRole): boolean {
  return role === 'follower' || role === 'learner';
}
