/**
 * A leader must let new voters catch up (dissertation, section 4.2.1). If it promotes them too soon, nothing commits
 * until they have. If it gives up too soon, a cluster with much data can never grow.
 *
 * InvariantChecker calls these hooks while the built-in cluster runs in the simulator. A node's `view` is its state
 * after the event, and its other fields, such as `role` and `term`, are from before it.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { CatchUp } from '../raft/core.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Invariant, InvariantContext } from './invariant.ts';
import type { ObservedReplica } from './observed-replica.ts';

/** New voters get 30 election timeouts. One less allows for timers that count whole ticks. */
const WAIT_TIMEOUTS = 29;

/** A leader's wait for the new voters of one membership change. */
interface CatchUpWait {
  readonly catchUp: Readonly<CatchUp>;
  readonly term: number;
  readonly since: number;
}

export function newVotersCatchUp(
  context: InvariantContext,
  _history: CommittedHistory,
  simulator: SimulatorState<RaftProtocol>,
): Invariant {
  const waitNs = WAIT_TIMEOUTS * simulator.options.settings.tickNs * simulator.options.settings.electionTicks;
  const waits = context.nodes.map((): CatchUpWait | null => null);
  const report = ({ id, view: { term, membershipIndex } }: ObservedReplica, what: string): void =>
    context.reportViolation('time to catch up', `${id} ${what}`, [id], { term, membershipIndex });

  const hasEndedEarly = ({ node, view }: ObservedReplica, { catchUp, term, since }: CatchUpWait): boolean => {
    if (view.term !== term) return false;
    if (catchUp.voters.every((voter) => view.membership.voters.includes(voter))) return false;
    // Elapsed time is unknown if a fault has affected the node since, because it may have set the clock.
    if ((simulator.conditions.nodeDisturbedAt[node.index] as number) >= since) return false;
    return node.clock.read(simulator.now) - node.clock.read(since) < waitNs;
  };

  return {
    statusChanged(observed) {
      const { view, membership, membershipIndex } = observed;
      if (view.role !== 'leader') return;
      const lagging = view.membership.voters.find(
        (voter) => !membership.voters.includes(voter) && (view.progress.get(voter)?.match ?? 0) < membershipIndex,
      );
      if (lagging !== undefined) report(observed, `made ${lagging} a voter before it had caught up`);
    },
    afterLeaderEvent(observed) {
      const { node, view, backlog, membership } = observed;
      const wait = waits[node.index] ?? null;
      if (wait === null && membership.learners.length === 0) return;
      // The leader keeps the same object throughout one wait, so another value means that a wait began or ended.
      const { catchUp } = backlog.raft;
      if (catchUp === wait?.catchUp) return;
      waits[node.index] = catchUp && { catchUp, term: view.term, since: simulator.now };
      if (wait !== null && hasEndedEarly(observed, wait)) report(observed, 'stopped waiting for new voters too soon');
    },
  };
}
