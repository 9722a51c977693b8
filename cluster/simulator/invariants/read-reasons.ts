/**
 * A read is answered only after a majority has confirmed the leader's office since the read came (Raft dissertation, section 6.4,
 * step 3), or, under a lease, no longer than an election timeout before that (section 6.4.1); a leader that has told another node to take
 * over has no lease any more. The confirmations are replies of the leader's own term, dated by when they were sent: an old one that
 * arrives late proves nothing.
 */

import type { PeerFrame } from '../../raft/types.ts';
import type { Core } from '../core.ts';
import type { CommittedHistory } from './committed-history.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';
import { isQuorum } from './quorum.ts';

/** What is known of one leader in one term. */
interface Office {
  term: number;
  since: number;
  /** By node: when it sent the newest reply of this term that the leader got. */
  readonly repliedAt: number[];
  handedOverAt: number;
  /** When a majority was last known to follow it, by a membership that has changed since. */
  confirmedAt: number;
}

const NEVER = Number.NEGATIVE_INFINITY;

export function readReasons(shared: Shared, _history: CommittedHistory, core: Core): Invariant {
  const { reads, tickNs, electionTicks } = core.options.replica;
  const lease = reads === 'lease' ? tickNs * electionTicks : 0;
  const offices: Office[] = shared.nodes.map(() => ({
    term: -1,
    since: 0,
    repliedAt: shared.nodes.map(() => NEVER),
    handedOverAt: Number.POSITIVE_INFINITY,
    confirmedAt: NEVER,
  }));
  /** When any leader was last confirmed in an office that is over: a follower may still wait to answer the reads of that time. */
  let confirmedAt = NEVER;

  /** Whether a majority is known to have followed this leader at or after `time`. */
  const confirmed = ({ id, view, membership }: Observed, office: Office, time: number): boolean => {
    if (office.confirmedAt >= time) return true;
    const replied = (voter: string): boolean => {
      const node = shared.find(voter);
      return voter === id || (node !== undefined && (office.repliedAt[node.node.index] as number) >= time);
    };
    // The event may have changed the members after it confirmed the read.
    return isQuorum(view.membership, replied) || isQuorum(membership, replied);
  };

  /** The last time at which a majority is known to have followed it. */
  const lastConfirmed = (leader: Observed, office: Office): number =>
    [shared.now, ...office.repliedAt].reduce(
      (latest, time) => (time > latest && confirmed(leader, office, time) ? time : latest),
      office.confirmedAt,
    );

  const leave = (leader: Observed, office: Office): void => {
    if (office.term >= 0) confirmedAt = Math.max(confirmedAt, lastConfirmed(leader, office));
    office.term = -1;
  };

  return {
    name: 'justified read',
    frames: { hears: ['append-reply', 'snapshot-reply'], sent: ['timeout-now'] },
    hears({ view, node }, from, frame: PeerFrame, sentAt) {
      const office = offices[node.index] as Office;
      if (office.term !== frame.term || view.term !== frame.term) return;
      const { index } = from.node;
      if (sentAt > (office.repliedAt[index] as number)) office.repliedAt[index] = sentAt;
    },
    statusChanged(seen) {
      const { view, role, term, node, membershipIndex } = seen;
      const office = offices[node.index] as Office;
      if (role === 'leader' && (view.role !== 'leader' || view.term !== term)) leave(seen, office);
      else if (office.term >= 0 && view.membershipIndex !== membershipIndex)
        office.confirmedAt = lastConfirmed(seen, office);
      if (view.role !== 'leader' || office.term === view.term) return;
      office.term = view.term;
      office.since = shared.now;
      office.handedOverAt = Number.POSITIVE_INFINITY;
      office.confirmedAt = NEVER;
      office.repliedAt.fill(NEVER);
    },
    sent({ node }, _to, frame) {
      const office = offices[node.index] as Office;
      if (frame.term === office.term) office.handedOverAt = Math.min(office.handedOverAt, shared.now);
    },
    ended(seen) {
      leave(seen, offices[seen.node.index] as Office);
    },
    responded(seen, { request, reachedAt }, response) {
      if (request.kind !== 'read' || !response.ok) return;
      const time = reachedAt - lease;
      const own = offices[seen.node.index] as Office;
      // Who has led since the read came answers by its own office, all others by that of some leader.
      const ownOffice = own.term === seen.view.term && seen.view.role === 'leader' && own.since < reachedAt;
      const justified = ownOffice
        ? confirmed(seen, own, reachedAt > own.handedOverAt ? reachedAt : time)
        : confirmedAt >= time || shared.nodes.some((node) => isConfirmed(node, time));
      if (justified) return;
      const { id, view } = seen;
      shared.broken(
        'justified read',
        `${id} answered a read, although no majority had confirmed its leader since the read came`,
        [id],
        { term: view.term, role: view.role, reachedAt, leaseNs: lease, request: request.id },
      );
    },
  };

  function isConfirmed(node: Observed, time: number): boolean {
    const office = offices[node.node.index] as Office;
    return node.replica !== null && office.term >= 0 && confirmed(node, office, time);
  }
}
