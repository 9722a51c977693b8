/**
 * A read may be answered only if a majority confirmed the leader after the read arrived (Raft dissertation, section
 * 6.4, step 3) or, under a lease, at most one election timeout before it arrived (section 6.4.1). Sending TimeoutNow
 * ends the lease. Confirmations are replies in the leader's own term, dated by their send time: an old reply that
 * arrives late proves nothing. Justified round: a leader may count a round as acknowledged only after a reply to it.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { AppendEntriesReply, SnapshotReply } from '../../raft/messages.ts';
import type { RaftFrame } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { isQuorum } from '../quorum.ts';

/** Confirmation state of one leader in one term. */
interface LeaderTerm {
  /** -1 while the node is not leader. */
  term: number;
  since: number;
  /** For each node, the send time of its newest reply that reached the leader in this term. */
  readonly repliedAt: number[];
  /** For each node, the highest round in those replies. */
  readonly repliedRounds: Map<string, number>;
  /** When the leader first sent TimeoutNow, or Infinity. */
  handedOverAt: number;
  /** When a majority of an earlier membership last confirmed this leader. */
  confirmedAt: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

export function readPreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const { reads, tickNs, electionTicks } = simulator.options.settings;
  const leaseNs = reads === 'lease' ? tickNs * electionTicks : 0;
  const leaderTerms: LeaderTerm[] = context.nodes.map(() => ({
    term: -1,
    since: 0,
    repliedAt: context.nodes.map(() => NEVER),
    repliedRounds: new Map(),
    handedOverAt: Number.POSITIVE_INFINITY,
    confirmedAt: NEVER,
  }));
  /** The last confirmation of any former leader. A follower may still be waiting to serve reads from that time. */
  let formerLeaderConfirmedAt = NEVER;

  /** Whether a majority is known to have followed this leader at or after `time`. */
  const isConfirmedSince = (
    { id, view, membership }: ObservedReplica,
    leaderTerm: LeaderTerm,
    time: number,
  ): boolean => {
    if (leaderTerm.confirmedAt >= time) return true;
    const hasReplied = (voter: string): boolean => {
      const node = context.find(voter);
      return voter === id || (node !== undefined && (leaderTerm.repliedAt[node.node.index] as number) >= time);
    };
    // The event may have changed the members after it confirmed the read.
    return isQuorum(view.membership, hasReplied) || isQuorum(membership, hasReplied);
  };

  /** The last time at which a majority is known to have followed this leader. */
  const lastConfirmedAt = (leader: ObservedReplica, leaderTerm: LeaderTerm): number =>
    [context.now, ...leaderTerm.repliedAt].reduce(
      (latest, time) => (time > latest && isConfirmedSince(leader, leaderTerm, time) ? time : latest),
      leaderTerm.confirmedAt,
    );

  const endLeaderTerm = (leader: ObservedReplica, leaderTerm: LeaderTerm): void => {
    if (leaderTerm.term >= 0)
      formerLeaderConfirmedAt = Math.max(formerLeaderConfirmedAt, lastConfirmedAt(leader, leaderTerm));
    leaderTerm.term = -1;
  };

  const checkCountedRounds = ({ id, node, view: { term }, backlog }: ObservedReplica): void => {
    const { repliedRounds } = leaderTerms[node.index] as LeaderTerm;
    for (const [follower, { ackedRound: round }] of backlog.raft.followers) {
      if (round <= (repliedRounds.get(follower) ?? 0)) continue;
      const summary = `${id} counts heartbeat round ${round} of term ${term} as confirmed by ${follower}, which has not replied to it`;
      context.reportViolation('justified round', summary, [id, follower], { term, round });
      return;
    }
  };

  return {
    frames: { beforeMessage: ['append-reply', 'snapshot-reply'], sent: ['timeout-now'] },
    beforeMessage({ view, node }, from, frame: RaftFrame, sentAt) {
      const leaderTerm = leaderTerms[node.index] as LeaderTerm;
      if (leaderTerm.term !== frame.term || view.term !== frame.term) return;
      const { index } = from.node;
      if (sentAt > (leaderTerm.repliedAt[index] as number)) leaderTerm.repliedAt[index] = sentAt;
      const { round } = frame as AppendEntriesReply | SnapshotReply;
      if (round > (leaderTerm.repliedRounds.get(from.id) ?? 0)) leaderTerm.repliedRounds.set(from.id, round);
    },
    afterLeaderEvent: checkCountedRounds,
    statusChanged(observed) {
      const { view, role, term, node, membershipIndex } = observed;
      const leaderTerm = leaderTerms[node.index] as LeaderTerm;
      if (role === 'leader' && (view.role !== 'leader' || view.term !== term)) endLeaderTerm(observed, leaderTerm);
      else if (leaderTerm.term >= 0 && view.membershipIndex !== membershipIndex)
        leaderTerm.confirmedAt = lastConfirmedAt(observed, leaderTerm);
      if (view.role !== 'leader' || leaderTerm.term === view.term) return;
      leaderTerm.term = view.term;
      leaderTerm.since = context.now;
      leaderTerm.handedOverAt = Number.POSITIVE_INFINITY;
      leaderTerm.confirmedAt = NEVER;
      leaderTerm.repliedAt.fill(NEVER);
      leaderTerm.repliedRounds.clear();
    },
    sent({ node }, _to, frame) {
      const leaderTerm = leaderTerms[node.index] as LeaderTerm;
      if (frame.term === leaderTerm.term) leaderTerm.handedOverAt = Math.min(leaderTerm.handedOverAt, context.now);
    },
    ended(observed) {
      endLeaderTerm(observed, leaderTerms[observed.node.index] as LeaderTerm);
    },
    responded(observed, { request, reachedAt: arrivedAt }, response) {
      if (request.kind !== 'read' || !response.ok) return;
      const oldestValidConfirmation = arrivedAt - leaseNs;
      const leaderTerm = leaderTerms[observed.node.index] as LeaderTerm;
      // A node that has led since the read arrived must itself be confirmed; other nodes may rely on any leader's
      // confirmation.
      const hasLed =
        leaderTerm.term === observed.view.term && observed.view.role === 'leader' && leaderTerm.since < arrivedAt;
      const isJustified = hasLed
        ? isConfirmedSince(
            observed,
            leaderTerm,
            arrivedAt > leaderTerm.handedOverAt ? arrivedAt : oldestValidConfirmation,
          )
        : formerLeaderConfirmedAt >= oldestValidConfirmation ||
          context.nodes.some((node) => isConfirmedLeader(node, oldestValidConfirmation));
      if (isJustified) return;
      const { id, view } = observed;
      context.reportViolation(
        'justified read',
        `${id} answered a read before a majority had confirmed the leader`,
        [id],
        {
          term: view.term,
          role: view.role,
          reachedAt: arrivedAt,
          leaseNs,
          request: request.id,
        },
      );
    },
  };

  function isConfirmedLeader(node: ObservedReplica, time: number): boolean {
    const leaderTerm = leaderTerms[node.node.index] as LeaderTerm;
    return node.replica !== null && leaderTerm.term >= 0 && isConfirmedSince(node, leaderTerm, time);
  }
}
