/**
 * Tells from the clients' own calls whether the store has recovered from a round of faults. It only raises a suspicion,
 * which ends the faults. The recovery phase then probes the nodes, and decides.
 */

import { MS } from '../../history/time-units.ts';
import type { OutageTimes } from '../../nemesis/scheduling/round-player.ts';
import type { NodeId } from '../../world/world.ts';
import type { TrialContext } from './clients.ts';
import type { ServingNodeCounts } from './preflight.ts';

/** A failure counts for this long beyond the clients' timeout. A node that no client asks any more is not suspected. */
const FAILURE_AGE_MAX_MS = 5000;

/** Whether calls still fail, and either no change has succeeded since the round, or fewer nodes serve than before. */
export function isInOutage(
  { spec, system: { world }, clients }: TrialContext,
  members: readonly NodeId[],
  servingBeforeFaults: ServingNodeCounts | undefined,
  { healedAt, watchedSince }: OutageTimes,
): boolean {
  const recentNs = world.clock.now() - (spec.operationTimeoutMs + FAILURE_AGE_MAX_MS) * MS;
  // A node that was allowed to exit stays down until the faults end.
  const running = members.filter((node) => world.view(node).state !== 'exited');
  const failing = running.filter((node) => (clients.failedAt.get(node) ?? -Infinity) >= recentNs);
  if (failing.length === 0) return false;
  if (clients.changedAt.size > 0 && Math.max(...clients.changedAt.values()) < healedAt) return true;
  // A node may answer a few calls before it gets stuck, so one whose latest call has failed must serve once more.
  const stuck = failing.filter(
    (node) => (clients.servedAt.get(node) ?? -Infinity) < Math.min(watchedSince, clients.failedAt.get(node) ?? 0),
  );
  return stuck.length > 0 && running.length - stuck.length < Math.max(1, ...(servingBeforeFaults?.values() ?? []));
}
