/**
 * A leader that is still a voter gives up its term only if no quorum has replied for an election timeout (dissertation,
 * section 6.2). Unlike "needless election", this also judges leaders that last only a moment.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { NodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, Shared } from '../invariant.ts';
import { isQuorum } from '../quorum.ts';

const MILLION = 1_000_000;
/** A reply counts for this share of a timeout, which allows for timers that count whole ticks. */
const RECENT = 0.4;

export function stepDownReasons(
  shared: Shared,
  _history: CommittedHistory,
  core: SimulatorState<RaftProtocol>,
): Invariant {
  const { tickNs, electionTicks } = core.options.settings;
  /** For each leader, when each follower last replied under the current term and membership. */
  const repliedAt = shared.nodes.map(() => new Map<NodeId, number>());
  return {
    frames: { heard: ['append-reply', 'snapshot-reply'] },
    heard({ node, view }, from, { term }) {
      if (view.role === 'leader' && term === view.term) repliedAt[node.index]?.set(from, core.now);
    },
    statusChanged({ id, node, view, role, term }, cause) {
      const replies = repliedAt[node.index];
      repliedAt[node.index] = new Map();
      if (role !== 'leader' || view.role === 'leader' || view.term !== term) return;
      if (!view.membership.voters.includes(id) || cause?.frame.type === 'removed') return;
      const since = core.now - (RECENT * tickNs * electionTicks * MILLION) / (MILLION + node.clock.ratePpm);
      if ((core.conditions.nodeSince[node.index] as number) >= since) return;
      if (!isQuorum(view.membership, (voter) => voter === id || (replies?.get(voter) ?? since) > since)) return;
      const summary = `${id} stopped being leader of term ${term}, although a majority had just replied to it`;
      shared.reportViolation('justified step-down', summary, [id], { term });
    },
  };
}
