/**
 * Bounds the timers of requests. A follower repeats its request for a read index once in each heartbeat interval, and
 * gives up after two election timeouts, or when its leader refuses or changes. An accepted admin request times out no
 * sooner than after ten.
 * ../transient-states.ts bounds how long a client may go without an answer.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftMessage, ReadRequest } from '../../raft/messages.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import type { ObservedReplica } from '../observed-replica.ts';
import { TimerBounds } from './bounds.ts';

const READ_TIMEOUTS = 2;
const ADMIN_TIMEOUTS = 10;

/** A follower's request for the read index of one batch of reads. */
interface ForwardedBatch {
  readonly batch: number;
  readonly since: number;
  sentAt: number;
  sends: number;
}

export function requestTimers(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { heartbeatTicks, electionTicks } = simulator.options.settings;
  const batches = context.nodes.map((): ForwardedBatch | null => null);
  /** Each node's leader before the current event. */
  const leaders = context.nodes.map((): string | null => null);

  /** Returns the batch for which the node now waits, and starts timing it if it is new. */
  const trackBatch = ({ node, backlog }: ObservedReplica): ForwardedBatch | null => {
    const batch = backlog.raft.forwardedBatch;
    if (batch === null) return null;
    const { now } = simulator;
    if (batches[node.index]?.batch !== batch) batches[node.index] = { batch, since: now, sentAt: now, sends: 0 };
    return batches[node.index] ?? null;
  };

  return {
    frames: { sent: ['read'] },
    started({ node }) {
      batches[node.index] = null;
    },
    sent(observed, _to, frame) {
      const forwarded = trackBatch(observed);
      if (forwarded?.batch !== (frame as ReadRequest).batch) return;
      // Count from the start, because a pause or a sync can delay one request until just before the next.
      bounds.requireAtLeast(
        observed,
        forwarded.since,
        forwarded.sends * heartbeatTicks,
        'asked again for a read index',
      );
      forwarded.sends++;
      forwarded.sentAt = simulator.now;
    },
    afterNonLeaderEvent(observed) {
      leaders[observed.node.index] = observed.view.leader;
      const forwarded = trackBatch(observed);
      if (forwarded === null) return;
      bounds.requireAtMost(observed, forwarded.since, READ_TIMEOUTS * electionTicks, 'kept waiting for a read index');
      if (!observed.backlog.awaitsDisk)
        bounds.requireAtMost(observed, forwarded.sentAt, heartbeatTicks, 'did not ask again for a read index');
    },
    responded(observed, { request, reachedAt }, response, cause) {
      if (response.ok || response.error !== 'unavailable') return;
      const { id, leader, role, term } = observed.view;
      // A message may end an admin request at any time.
      if (request.kind === 'admin' && !response.definite && cause === null)
        bounds.requireAtLeast(observed, reachedAt, ADMIN_TIMEOUTS * electionTicks, 'gave up on an admin request');
      // An overloaded leader, and a node without a leader, refuse a read at once.
      if (request.kind !== 'read' || role === 'leader' || leader === null) return;
      if (cause === null) {
        bounds.requireAtLeast(observed, reachedAt, READ_TIMEOUTS * electionTicks, 'gave up on a read');
        return;
      }
      const message = cause.frame as RaftMessage;
      const hasNewLeader = term !== observed.term || leader !== leaders[observed.node.index];
      const hasReason = hasNewLeader || (message.type === 'read-reply' && message.index === null);
      if (hasReason || !bounds.hasWaitedLess(observed, reachedAt, READ_TIMEOUTS * electionTicks)) return;
      const why =
        message.type === 'read-reply'
          ? `${cause.from} had just sent the read index ${message.index}`
          : `its leader ${leader} had not refused it`;
      const facts = { term, frame: message.type, request: request.id };
      context.reportViolation('justified error', `${id} failed a client's read, although ${why}`, [id], facts);
    },
  };
}
