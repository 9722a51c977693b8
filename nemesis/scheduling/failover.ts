/** Holds a fault on the leader until another node leads and has taken writes. Most lost writes need exactly that. */

import type { NodeId } from '../../world/world.ts';
import type { ClusterView } from '../targets/targets.ts';

/** For each node, the invocation time of the latest write that it acknowledged. */
export type LastWriteTimes = ReadonlyMap<NodeId, number>;

const POLL_INTERVAL_NS = 50_000_000;
/** Gives clients of the old leader time to miss the new leader's writes. */
const LINGER_NS = 500_000_000;

/**
 * Calls `done` shortly after a failover away from `targets`, or after `limitNs`. Returns a function that cancels the
 * wait.
 */
export function waitForFailover(
  { world, operator }: ClusterView,
  targets: readonly NodeId[],
  lastWriteTimes: LastWriteTimes,
  limitNs: number,
  done: (failedOver: boolean) => void,
): () => void {
  const { clock } = world;
  const deadline = clock.now() + limitNs;
  const others = world.nodes.filter((node) => !targets.includes(node));
  // A group is the set of nodes that share one leader, such as a shard.
  const groups = targets.map((node) => operator.groupOf?.(node));
  const successors = others.filter((node) => groups.includes(operator.groupOf?.(node)));
  const oldTerm = Math.max(0, ...targets.map((node) => operator.status(node)?.term ?? 0));
  const isLeader = (node: NodeId): boolean => {
    const status = operator.status(node);
    return world.view(node).state === 'running' && status?.role === 'leader' && status.term >= oldTerm;
  };
  let electedAt = Number.POSITIVE_INFINITY;
  const poll = (): void => {
    if (successors.some(isLeader)) electedAt = Math.min(electedAt, clock.now());
    const hasWritten = others.some((node) => (lastWriteTimes.get(node) ?? -1) >= electedAt);
    if (hasWritten) cancel = clock.after(LINGER_NS, () => done(true));
    else if (clock.now() >= deadline) done(false);
    else cancel = clock.after(POLL_INTERVAL_NS, poll);
  };
  let cancel = clock.after(POLL_INTERVAL_NS, poll);
  return () => cancel();
}
