/**
 * A node's replies to vote requests must follow from its state (Raft paper, figure 2, RequestVote; dissertation,
 * sections 4.2.3 and 9.6):
 *
 * - justified refusal: a node refuses a candidate of its own term only if it has voted for another or has the newer
 *   log. It turns away a fit candidate for a later term only within an election timeout of hearing from a leader;
 * - justified pre-vote: a node grants a pre-vote only if the candidate's log is at least as up to date as its own;
 * - vote near a leader: a node that heard from a leader within the minimum election timeout neither grants a pre-vote
 *   nor adopts a candidate's higher term, except in a transfer. With lease reads, a restart does not end that period.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import { rulesFor } from '../../bugs/catalogue.ts';
import type { PreVote, RequestVote } from '../../raft/messages.ts';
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

  /** The node has refused or ignored a candidate for a later term. */
  const checkTurnedAway = (observed: ObservedReplica, from: RaftNodeId, request: PreVote | RequestVote): void => {
    const { id, node, view } = observed;
    const mayBeBehind = request.lastTerm < view.lastTerm || request.lastIndex < view.lastIndex;
    if (mayBeBehind || !node.hasReported || view.membership.voters.length === 0) return;
    const isTransfer = request.type === 'vote' && request.transfer;
    const hasLostLeader =
      view.role !== 'leader' && bounds.hasWaitedMore(observed, leaderContactAt[node.index] as number, electionTicks);
    if (!isTransfer && !hasLostLeader) return;
    const objection = isTransfer ? 'the leader had handed over' : 'it had heard from no leader for an election timeout';
    const summary = `${id} turned away the candidate ${from}, although ${objection}`;
    context.reportViolation('justified refusal', summary, [id, from], { term: view.term, frame: request.type });
  };

  const reportUnjustifiedRefusal = ({ id, view }: ObservedReplica, from: RaftNodeId, request: RequestVote): void =>
    context.reportViolation(
      'justified refusal',
      `${id} refused its vote to ${from} in term ${view.term}, although it had not voted for another node and its log is not newer`,
      [id, from],
      { term: view.term, vote: view.vote, lastTerm: request.lastTerm, lastIndex: request.lastIndex },
    );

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
      sent: ['vote-reply', 'pre-vote-reply'],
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
      const { view, term, vote } = node;
      const request = frame as RequestVote;
      if (request.term > term && view.term >= request.term && !request.transfer && hasRecentLeaderContact(node))
        reportVoteDespiteLeader(node, from, `accepted term ${request.term} from`);
      if (request.term > view.term) checkTurnedAway(node, from, request);
      const canVote = request.term > term || vote === null || vote === from;
      if (request.term !== view.term || view.vote === from || !canVote) return;
      // A node that knows no voters has not joined the cluster yet, and need not vote.
      if (isUpToDate(request, node) && view.membership.voters.length > 0) reportUnjustifiedRefusal(node, from, request);
    },
    sent(node, to, frame, cause) {
      if (cause === null || cause.from !== to) return;
      const { granted } = frame as RaftFrame & { readonly granted?: boolean };
      if (frame.type === 'vote-reply' && cause.frame.type === 'vote') {
        const request = cause.frame as RequestVote;
        const hasVotedForCandidate = node.view.vote === to && node.view.term === request.term;
        if (granted !== true && hasVotedForCandidate && isUpToDate(request, node))
          reportUnjustifiedRefusal(node, to, request);
      } else if (frame.type === 'pre-vote-reply' && cause.frame.type === 'pre-vote') {
        const request = cause.frame as PreVote;
        if (granted !== true) {
          if (request.forTerm > node.view.term) checkTurnedAway(node, to, request);
          return;
        }
        if (hasRecentLeaderContact(node)) reportVoteDespiteLeader(node, to, 'promised its vote to');
        if (isUpToDate(request, node)) return;
        context.reportViolation(
          'justified pre-vote',
          `${node.id} granted a pre-vote to ${to}, whose log is behind its own`,
          [node.id, to],
          {
            term: node.view.term,
            ownLastTerm: node.lastTerm,
            ownLastIndex: node.lastIndex,
            lastTerm: request.lastTerm,
            lastIndex: request.lastIndex,
          },
        );
      }
    },
  };
}
