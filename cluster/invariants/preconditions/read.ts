/**
 * A read may be answered only if a majority confirmed the leader after the read arrived (Raft dissertation, section
 * 6.4, step 3) or, under a lease, at most one election timeout before it arrived (section 6.4.1). Sending TimeoutNow
 * ends the lease. Confirmations are replies in the leader's own term, dated by their send time: an old reply that
 * arrives late proves nothing.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { PeerFrame } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import type { Observed } from '../observed.ts';
import { isQuorum } from '../quorum.ts';

/** Confirmation state of one leader in one term. */
interface LeaderTerm {
  term: number;
  since: number;
  /** For each node, the send time of its newest reply that reached the leader in this term. */
  readonly repliedAt: number[];
  handedOverAt: number;
  /** When a majority of an earlier membership last confirmed this leader. */
  confirmedAt: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

export function readReasons(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const { reads, tickNs, electionTicks } = core.options.settings;
  const lease = reads === 'lease' ? tickNs * electionTicks : 0;
  const terms: LeaderTerm[] = shared.nodes.map(() => ({
    term: -1,
    since: 0,
    repliedAt: shared.nodes.map(() => NEVER),
    handedOverAt: Number.POSITIVE_INFINITY,
    confirmedAt: NEVER,
  }));
  /** The last confirmation of any former leader. A follower may still be waiting to serve reads from that time. */
  let confirmedAt = NEVER;

  /** Whether a majority is known to have followed this leader at or after `time`. */
  const confirmed = ({ id, view, membership }: Observed, led: LeaderTerm, time: number): boolean => {
    if (led.confirmedAt >= time) return true;
    const replied = (voter: string): boolean => {
      const node = shared.find(voter);
      return voter === id || (node !== undefined && (led.repliedAt[node.node.index] as number) >= time);
    };
    // The event may have changed the members after it confirmed the read.
    return isQuorum(view.membership, replied) || isQuorum(membership, replied);
  };

  /** The last time at which a majority is known to have followed this leader. */
  const lastConfirmed = (leader: Observed, led: LeaderTerm): number =>
    [shared.now, ...led.repliedAt].reduce(
      (latest, time) => (time > latest && confirmed(leader, led, time) ? time : latest),
      led.confirmedAt,
    );

  const leave = (leader: Observed, led: LeaderTerm): void => {
    if (led.term >= 0) confirmedAt = Math.max(confirmedAt, lastConfirmed(leader, led));
    led.term = -1;
  };

  return {
    frames: { hears: ['append-reply', 'snapshot-reply'], sent: ['timeout-now'] },
    hears({ view, node }, from, frame: PeerFrame, sentAt) {
      const led = terms[node.index] as LeaderTerm;
      if (led.term !== frame.term || view.term !== frame.term) return;
      const { index } = from.node;
      if (sentAt > (led.repliedAt[index] as number)) led.repliedAt[index] = sentAt;
    },
    statusChanged(seen) {
      const { view, role, term, node, membershipIndex } = seen;
      const led = terms[node.index] as LeaderTerm;
      if (role === 'leader' && (view.role !== 'leader' || view.term !== term)) leave(seen, led);
      else if (led.term >= 0 && view.membershipIndex !== membershipIndex) led.confirmedAt = lastConfirmed(seen, led);
      if (view.role !== 'leader' || led.term === view.term) return;
      led.term = view.term;
      led.since = shared.now;
      led.handedOverAt = Number.POSITIVE_INFINITY;
      led.confirmedAt = NEVER;
      led.repliedAt.fill(NEVER);
    },
    sent({ node }, _to, frame) {
      const led = terms[node.index] as LeaderTerm;
      if (frame.term === led.term) led.handedOverAt = Math.min(led.handedOverAt, shared.now);
    },
    ended(seen) {
      leave(seen, terms[seen.node.index] as LeaderTerm);
    },
    responded(seen, { request, reachedAt }, response) {
      if (request.kind !== 'read' || !response.ok) return;
      const time = reachedAt - lease;
      const own = terms[seen.node.index] as LeaderTerm;
      // A node that has led since the read arrived must itself be confirmed; other nodes may rely on any leader's
      // confirmation.
      const hasLed = own.term === seen.view.term && seen.view.role === 'leader' && own.since < reachedAt;
      const justified = hasLed
        ? confirmed(seen, own, reachedAt > own.handedOverAt ? reachedAt : time)
        : confirmedAt >= time || shared.nodes.some((node) => isConfirmed(node, time));
      if (justified) return;
      const { id, view } = seen;
      shared.reportViolation(
        'justified read',
        `${id} answered a read before a majority had confirmed the leader`,
        [id],
        {
          term: view.term,
          role: view.role,
          reachedAt,
          leaseNs: lease,
          request: request.id,
        },
      );
    },
  };

  function isConfirmed(node: Observed, time: number): boolean {
    const led = terms[node.node.index] as LeaderTerm;
    return node.replica !== null && led.term >= 0 && confirmed(node, led, time);
  }
}
