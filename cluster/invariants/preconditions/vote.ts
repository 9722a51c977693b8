/**
 * A node's replies to vote requests must follow from its state (Raft paper, figure 2, RequestVote; dissertation,
 * sections 4.2.3 and 9.6):
 *
 * - justified refusal: a node refuses a candidate of its own term only if it has voted for another or has the newer
 *   log;
 * - justified pre-vote: a node grants a pre-vote only if the candidate's log is at least as up to date as its own;
 * - vote near a leader: with lease reads, a node that heard from a leader within the minimum election timeout neither
 *   grants a pre-vote nor adopts a candidate's higher term, except in a transfer. A restart does not end that period.
 *   (Without leases it is enough that no leader is replaced needlessly: leadership.ts.)
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { PreVote, Vote } from '../../raft/messages.ts';
import type { NodeId, PeerFrame } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import type { Observed } from '../observed.ts';
import { isUpToDate } from './election.ts';

const NEVER = Number.NEGATIVE_INFINITY;

export function voteReasons(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const { reads, tickNs, electionTicks } = core.options.settings;
  /** One tick less, because a tick may end just after a message arrives. */
  const nearNs = (electionTicks - 1) * tickNs;
  /** For each node, when it last heard from the leader of its term. */
  const heardAt = shared.nodes.map(() => NEVER);

  const isNear = ({ node, role }: Observed): boolean => {
    if (reads !== 'lease') return false;
    const touchedAt = core.conditions.nodeSince[node.index] as number;
    // A leader that just resumed processes its elapsed ticks first, and may step down.
    if (role === 'leader') return touchedAt < core.now;
    const at = heardAt[node.index] as number;
    // Elapsed time is unknown if the clock was set in between.
    if (touchedAt > at) return false;
    return node.clock.read(core.now) - node.clock.read(at) < nearNs;
  };

  const refusedForNothing = ({ id, view }: Observed, from: NodeId, request: Vote): void =>
    shared.reportViolation(
      'justified refusal',
      `${id} refused its vote to ${from} in term ${view.term}, although it had not voted for another node and its log is not newer`,
      [id, from],
      { term: view.term, vote: view.vote, lastTerm: request.lastTerm, lastIndex: request.lastIndex },
    );

  const nearLeader = (node: Observed, from: NodeId, what: string): void =>
    shared.reportViolation(
      'vote near a leader',
      `${node.id} ${what} ${from}, although it had heard from a leader within an election timeout`,
      [node.id, from],
      { term: node.view.term, before: node.term, role: node.role, electionNs: tickNs * electionTicks },
    );

  return {
    frames: {
      hears: reads === 'lease' ? ['append', 'snapshot'] : [],
      heard: ['vote'],
      sent: ['vote-reply', 'pre-vote-reply'],
    },
    started({ node, view }) {
      const isFresh = view.term === 0 && view.lastIndex === 0;
      heardAt[node.index] = isFresh ? NEVER : core.now;
    },
    hears({ node, view }, _from, { term }) {
      // A node that starts for the first time ignores all messages until its disk holds its identity.
      if (term >= view.term && node.hasReported) heardAt[node.index] = core.now;
    },
    heard(node, from, frame: PeerFrame) {
      const { view, term, vote } = node;
      const request = frame as Vote;
      if (request.term > term && view.term >= request.term && !request.transfer && isNear(node))
        nearLeader(node, from, `accepted term ${request.term} from`);
      const isFree = request.term > term || vote === null || vote === from;
      if (request.term !== view.term || view.vote === from || !isFree) return;
      if (isUpToDate(request, node) && view.membership.voters.length > 0) refusedForNothing(node, from, request);
    },
    sent(node, to, frame, cause) {
      if (cause === null || cause.from !== to) return;
      const { granted } = frame as PeerFrame & { readonly granted?: boolean };
      if (frame.type === 'vote-reply' && cause.frame.type === 'vote') {
        const request = cause.frame as Vote;
        const isGiven = node.view.vote === to && node.view.term === request.term;
        if (granted !== true && isGiven && isUpToDate(request, node)) refusedForNothing(node, to, request);
      } else if (frame.type === 'pre-vote-reply' && cause.frame.type === 'pre-vote' && granted === true) {
        const request = cause.frame as PreVote;
        if (isNear(node)) nearLeader(node, to, 'promised its vote to');
        if (isUpToDate(request, node)) return;
        shared.reportViolation(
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
