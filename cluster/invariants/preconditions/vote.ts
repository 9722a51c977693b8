/**
 * A node's support for a candidate must follow from its state (Raft paper, figure 2, RequestVote; dissertation,
 * sections 4.2.3 and 9.6):
 *
 * - justified pre-vote: a node grants a pre-vote only if the candidate's log is at least as up to date as its own;
 * - vote near a leader: a node that heard from a leader within the minimum election timeout neither grants a pre-vote
 *   nor adopts a candidate's higher term, except in a transfer. With lease reads, a restart does not end that period;
 * - vote kept: a node keeps its vote until the term ends. Only a candidate that gives up may withdraw its own.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import { rulesFor } from '../../bugs/catalogue.ts';
import type { PreVote, PreVoteReply, RequestVote } from '../../raft/messages.ts';
import type { RaftFrame, RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { NEVER, TimerBounds } from '../timers/bounds.ts';
import { isUpToDate } from './election.ts';

export function votePreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { reads, tickNs, electionTicks, bugs } = simulator.options.settings;
  // Only leases depend on this safeguard, and a planted bug turns it off in order to show.
  const protectsLeader = reads === 'lease' || rulesFor(bugs).raft.ignoresVotesNearLeader;
  /** For each node, when it last heard from the leader of its term. */
  const leaderContactAt = context.nodes.map(() => NEVER);

  const hasRecentLeaderContact = (observed: ObservedReplica): boolean => {
    if (!protectsLeader) return false;
    const { node, role, term, view } = observed;
    if (role !== 'leader') return bounds.hasWaitedLess(observed, leaderContactAt[node.index] as number, electionTicks);
    // A leader processes its elapsed ticks first, and may step down, above all if it has just resumed.
    if (view.term === term) return view.role === 'leader';
    return (simulator.conditions.nodeDisturbedAt[node.index] as number) < simulator.now;
  };

  const reportVoteDespiteLeader = (node: ObservedReplica, from: RaftNodeId, what: string): void =>
    context.reportViolation(
      'vote near a leader',
      `${node.id} ${what} ${from}, although it had heard from a leader within an election timeout`,
      [node.id, from],
      { term: node.view.term, before: node.term, role: node.role, electionNs: tickNs * electionTicks },
    );

  return {
    frames: {
      beforeMessage: ['append', 'snapshot'],
      afterMessage: ['vote'],
      sent: ['pre-vote-reply'],
    },
    started({ node, view }) {
      const isFresh = view.term === 0 && view.lastIndex === 0;
      leaderContactAt[node.index] = isFresh || reads !== 'lease' ? NEVER : simulator.now;
    },
    beforeMessage({ node, view }, _from, { term }) {
      // A node that starts for the first time ignores all messages until its disk holds its identity.
      if (term >= view.term && node.hasReported) leaderContactAt[node.index] = simulator.now;
    },
    afterMessage(node, from, frame: RaftFrame) {
      const { view, term } = node;
      const request = frame as RequestVote;
      if (request.term > term && view.term >= request.term && !request.transfer && hasRecentLeaderContact(node))
        reportVoteDespiteLeader(node, from, `accepted term ${request.term} from`);
    },
    statusChanged({ id, view, role, term, vote }) {
      if (vote === null || view.vote !== null || view.term !== term) return;
      const hasGivenUp = role === 'candidate' && view.role !== 'candidate' && view.role !== 'leader';
      if (hasGivenUp) return;
      const summary = `${id}, now a ${view.role}, cleared its vote for ${vote === id ? 'itself' : vote} although it is still in term ${term}`;
      context.reportViolation('vote kept', summary, [id], { term, vote, role: view.role });
    },
    sent(node, to, frame, cause) {
      if (cause?.from !== to || cause.frame.type !== 'pre-vote' || !(frame as PreVoteReply).granted) return;
      const request = cause.frame as PreVote;
      if (hasRecentLeaderContact(node)) reportVoteDespiteLeader(node, to, 'promised its vote to');
      if (isUpToDate(request, node)) return;
      context.reportViolation(
        'justified pre-vote',
        `${node.id} granted a pre-vote to ${to}, whose log is behind its own`,
        [node.id, to],
        {
          term: node.view.term,
          ownLastTerm: node.lastTerm,
          index: node.lastIndex,
          lastTerm: request.lastTerm,
          lastIndex: request.lastIndex,
        },
      );
    },
  };
}
