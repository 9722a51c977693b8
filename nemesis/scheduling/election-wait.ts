/** Waits for the next election, so that a fault can hit a leader's first messages. */

import { MS } from '../../history/time-units.ts';
import { type ClusterView, currentLeader } from '../targets/targets.ts';

const POLL_INTERVAL_NS = 2 * MS;

/** Calls `done` when a node becomes leader, or after `limitNs`. Returns a function that cancels the wait. */
export function waitForElection(
  cluster: ClusterView,
  limitNs: number,
  done: (wasElected: boolean) => void,
): () => void {
  const { world, operator } = cluster;
  let isOver = false;
  const cancel = (): void => {
    isOver = true;
    cancelLimit();
  };
  const finish = (wasElected: boolean): void => {
    if (isOver) return;
    cancel();
    done(wasElected);
  };
  const cancelLimit = world.clock.after(limitNs, () => finish(false));
  if (world.whenElected !== undefined) {
    world.whenElected(() => finish(true));
    return cancel;
  }
  // A paused leader is among these, so that its return does not count as an election.
  const statusBefore = new Map(world.nodes.map((node) => [node, { ...operator.status(node) }]));
  const hasNewLeader = (): boolean => {
    const leader = currentLeader(cluster);
    if (leader === null) return false;
    const before = statusBefore.get(leader);
    return before?.role !== 'leader' || before.term !== operator.status(leader)?.term;
  };
  const poll = (): void => {
    if (isOver) return;
    if (hasNewLeader()) finish(true);
    else world.clock.after(POLL_INTERVAL_NS, poll);
  };
  poll();
  return cancel;
}
