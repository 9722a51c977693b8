/**
 * A leader that is still a voter gives up its term only if no quorum has replied for an election timeout (dissertation,
 * section 6.2). Unlike "needless election", this also judges leaders that last only a moment.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import { isQuorum } from '../quorum.ts';

const MILLION = 1_000_000;
/** A reply is recent for this share of an election timeout, which allows for timers that count whole ticks. */
const RECENT_TIMEOUT_SHARE = 0.4;

export function stepDownPreconditions(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const { tickNs, electionTicks } = simulator.options.settings;
  /** For each leader, when each follower last replied under the current term and membership. */
  const repliedAt = context.nodes.map(() => new Map<RaftNodeId, number>());
  return {
    // Only messages of these types reach the `afterMessage` hook.
    frames: { afterMessage: ['append-reply', 'snapshot-reply'] },
    afterMessage({ node, view }, from, { term }) {
      if (view.role === 'leader' && term === view.term) repliedAt[node.index]?.set(from, simulator.now);
    },
    statusChanged({ id, node, view, role: previousRole, term }, cause) {
      const replies = repliedAt[node.index];
      repliedAt[node.index] = new Map();
      const hasSteppedDownWithinTerm = previousRole === 'leader' && view.role !== 'leader' && view.term === term;
      if (!hasSteppedDownWithinTerm) return;
      // `cause.frame` is the message that led to the change, if any.
      const wasRemoved = !view.membership.voters.includes(id) || cause?.frame.type === 'removed';
      if (wasRemoved) return;
      // The node's timeout runs on its own clock, which drifts by `ratePpm` parts per million.
      const recentSince =
        simulator.now - (RECENT_TIMEOUT_SHARE * tickNs * electionTicks * MILLION) / (MILLION + node.clock.ratePpm);
      // A recent fault on the node's process, clock or disk may explain the step-down.
      if ((simulator.conditions.nodeDisturbedAt[node.index] as number) >= recentSince) return;
      const hasRepliedRecently = (voter: RaftNodeId): boolean =>
        voter === id || (replies?.get(voter) ?? recentSince) > recentSince;
      if (!isQuorum(view.membership, hasRepliedRecently)) return;
      const summary = `${id} stopped being leader of term ${term}, although a majority had just replied to it`;
      context.reportViolation('justified step-down', summary, [id], { term });
    },
  };
}
