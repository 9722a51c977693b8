/**
 * A leader must let new voters catch up (dissertation, section 4.2.1). If it promotes them too soon, nothing commits
 * until they have. If it gives up too soon, a cluster with much data can never grow.
 */

import type { CommittedHistory } from '../../world/raft-rules/committed-history.ts';
import type { SimulatorState } from '../../world/simulator/state.ts';
import type { CatchUp } from '../raft/core.ts';
import type { RaftProtocol } from '../replica/host.ts';
import type { Invariant, Shared } from './invariant.ts';
import type { Observed } from './observed.ts';

/** New voters get 30 election timeouts. One less allows for timers that count whole ticks. */
const WAIT_TIMEOUTS = 29;

interface Wait {
  readonly catchUp: Readonly<CatchUp>;
  readonly term: number;
  readonly since: number;
}

export function newVoters(shared: Shared, _history: CommittedHistory, core: SimulatorState<RaftProtocol>): Invariant {
  const waitNs = WAIT_TIMEOUTS * core.options.settings.tickNs * core.options.settings.electionTicks;
  const waits = shared.nodes.map((): Wait | null => null);
  const unjustified = ({ id, view: { term, membershipIndex } }: Observed, what: string): void =>
    shared.reportViolation('time to catch up', `${id} ${what}`, [id], { term, membershipIndex });

  const endedEarly = ({ node, view }: Observed, { catchUp, term, since }: Wait): boolean => {
    if (view.role !== 'leader' || view.term !== term) return false;
    if (catchUp.voters.every((voter) => view.membership.voters.includes(voter))) return false;
    // Elapsed time is unknown if the clock was set in between.
    if ((core.conditions.nodeSince[node.index] as number) >= since) return false;
    return node.clock.read(core.now) - node.clock.read(since) < waitNs;
  };

  return {
    statusChanged(seen) {
      const { view, role, term, membership, membershipIndex } = seen;
      if (role !== 'leader' || view.role !== 'leader' || view.term !== term) return;
      const lagging = view.membership.voters.find(
        (voter) => !membership.voters.includes(voter) && (view.progress.get(voter)?.match ?? 0) < membershipIndex,
      );
      if (lagging !== undefined) unjustified(seen, `made ${lagging} a voter before it had caught up`);
    },
    afterEvent(seen) {
      const { node, view, replica, role, membership } = seen;
      const wait = waits[node.index] ?? null;
      if (wait === null && (role !== 'leader' || membership.learners.length === 0)) return;
      const catchUp = replica?.backlog().raft.catchUp ?? null;
      if (catchUp === wait?.catchUp) return;
      waits[node.index] = catchUp && { catchUp, term: view.term, since: core.now };
      if (wait !== null && endedEarly(seen, wait)) unjustified(seen, 'stopped waiting for new voters too soon');
    },
  };
}
