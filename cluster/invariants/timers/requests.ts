/**
 * Bounds the timers of requests. A follower repeats its request for a read index once in each heartbeat interval, and
 * gives up after two election timeouts. An accepted admin request times out no sooner than after ten.
 * ../transient-states.ts bounds how long a client may go without an answer.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { ReadRequest } from '../../raft/messages.ts';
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
      const forwarded = trackBatch(observed);
      if (forwarded === null) return;
      bounds.requireAtMost(observed, forwarded.since, READ_TIMEOUTS * electionTicks, 'kept waiting for a read index');
      if (!observed.backlog.awaitsDisk)
        bounds.requireAtMost(observed, forwarded.sentAt, heartbeatTicks, 'did not ask again for a read index');
    },
    responded(observed, { request, reachedAt }, response, cause) {
      // A message may end a request at any time, with a refusal or with news of another leader.
      if (response.ok || response.error !== 'unavailable' || cause !== null) return;
      const { leader, role } = observed.view;
      if (request.kind === 'admin' && !response.definite)
        bounds.requireAtLeast(observed, reachedAt, ADMIN_TIMEOUTS * electionTicks, 'gave up on an admin request');
      // An overloaded leader, and a node without a leader, refuse a read at once.
      if (request.kind === 'read' && role !== 'leader' && leader !== null)
        bounds.requireAtLeast(observed, reachedAt, READ_TIMEOUTS * electionTicks, 'gave up on a read');
    },
  };
}
