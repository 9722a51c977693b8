/**
 * The lower bounds of a leader's timers for a leadership transfer and for its notices to removed nodes. Either may end
 * early if the leader steps down. ../transient-states.ts has the upper bounds.
 */

import type { CommittedHistory } from '../../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../../world/simulator/state.ts';
import type { RaftNodeId } from '../../raft/types.ts';
import type { RaftProtocol } from '../../replica/host.ts';
import type { Invariant, InvariantContext } from '../invariant.ts';
import { NEVER, TimerBounds } from './bounds.ts';

/** The first of five notices leaves with the commit, the second at any time, and the rest a timeout apart. */
const NOTICE_TIMEOUTS_MIN = 3;

/** What a leader was waiting for after its previous event. */
class LeaderWaits {
  transferTo: RaftNodeId | null = null;
  transferSince = NEVER;
  isNotifying = false;
  notifyingSince = NEVER;
}

export function changeTimers(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const bounds = new TimerBounds(context, simulator);
  const { electionTicks } = simulator.options.settings;
  const waitsByNode = context.nodes.map(() => new LeaderWaits());

  return {
    becameLeader({ node }) {
      waitsByNode[node.index] = new LeaderWaits();
    },
    // A further membership change uses up notices, or takes the removed node back.
    statusChanged({ node }) {
      (waitsByNode[node.index] as LeaderWaits).notifyingSince = NEVER;
    },
    afterLeaderEvent(leader) {
      const waits = waitsByNode[leader.node.index] as LeaderWaits;
      const { transferTo, departed } = leader.backlog.raft;
      if (transferTo !== waits.transferTo) {
        bounds.requireAtLeast(leader, waits.transferSince, electionTicks, 'aborted a leadership transfer');
        waits.transferTo = transferTo;
        waits.transferSince = transferTo === null ? NEVER : simulator.now;
      }
      const isNotifying = departed > 0;
      if (isNotifying === waits.isNotifying) return;
      const ticks = NOTICE_TIMEOUTS_MIN * electionTicks;
      bounds.requireAtLeast(leader, waits.notifyingSince, ticks, 'stopped notifying a removed node');
      waits.isNotifying = isNotifying;
      waits.notifyingSince = isNotifying ? simulator.now : NEVER;
    },
  };
}
