/**
 * Lists the pairs of faults that a hunt covers, and puts them in order. A pair is a fault, a second one during it or
 * right after it, and whom the second hits. schedule.ts turns pairs into the faults of a trial.
 */

import type { Fault } from '../../../nemesis/fault.ts';
import { blocksLinks, crashesNodes, crashesOnly, stopsNodes, strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { canAim } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { draws, shuffle } from '../../../runtime/draw.ts';

export type PairTarget = NonNullable<ScheduledFault['paired']>;

export interface FaultPair {
  readonly first: Fault;
  readonly second: Fault;
  readonly when: 'during' | 'after';
  readonly target: PairTarget;
}

/** Faults that act on links or have their own limits keep the targets that they draw. */
function listTargets(fault: Fault): PairTarget[] {
  if (!canAim(fault)) return ['any'];
  return fault.traits.targeting === 'one-node' ? ['same', 'leader'] : ['same', 'leader', 'others', 'all'];
}

const cutsPeers = (fault: Fault): boolean => blocksLinks(fault) && fault.uses !== 'client-proxy';
/** Whether the fault takes its node away from the others, and so can force a failover. */
export const isOutage = (fault: Fault): boolean => stopsNodes(fault) || cutsPeers(fault);

/** Every pair has an outage. The chase fault is left out, because it is a series of faults itself. */
export function listFaultPairs(faults: readonly Fault[], nodes: number): FaultPair[] {
  const kinds = faults.filter((fault) => !strikesRepeatedly(fault));
  const combine = (first: Fault, second: Fault): FaultPair[] =>
    listTargets(second)
      .filter((target) => nodes > 1 || target === 'same' || target === 'any')
      .flatMap((target) => (['during', 'after'] as const).map((when) => ({ first, second, when, target })));
  return kinds
    .flatMap((first) => kinds.flatMap((second) => (isOutage(first) || isOutage(second) ? combine(first, second) : [])))
    .filter((pair) => isMeaningful(pair, nodes));
}

function isMeaningful({ first, second, when, target }: FaultPair, nodes: number): boolean {
  // Only an outage divides the nodes into two sides, and only an aimed fault singles out one node.
  if (!isOutage(first)) return target !== 'others' && (target !== 'same' || canAim(first) || nodes === 1);
  const hitsFirstNode = target === 'same' || target === 'all' || nodes === 1;
  if (when === 'after' || !hitsFirstNode) return true;
  // Nothing more can happen to a node that is down, and a paused one can only crash.
  return cutsPeers(first) ? !cutsPeers(second) : !crashesNodes(first) && crashesNodes(second);
}

/**
 * A leader that is cut off keeps running, so its state diverges from that of the others. The damage shows if it gets to
 * lead again, or if a restart makes either side forget what happened.
 */
export function isLikely({ first, second, when, target }: FaultPair): boolean {
  if (!cutsPeers(first)) return false;
  if (when === 'after') return target === 'leader' && second.leaderParams !== undefined;
  return target === 'others' ? crashesNodes(second) : target === 'same' && crashesOnly(second);
}

/**
 * The pairs of a hunt's trial number `turn`, counting only trials with pairs. They come from an endless sequence that
 * alternates between the few likely pairs and all the others. So a hunt soon has the likely ones wherever it starts,
 * and consecutive seeds repeat no other pair before they have had each.
 */
export function choosePairs(pairs: readonly FaultPair[], turn: number, count: number): FaultPair[] {
  // One fixed shuffle gives neighbouring seeds different kinds of fault.
  const shuffled = shuffle(draws(0, 'hunt.pairs.order'), 0, pairs);
  const lists = [shuffled.filter(isLikely), shuffled.filter((pair) => !isLikely(pair))].filter(({ length }) => length);
  return Array.from({ length: count }, (_, offset) => turn * count + offset).flatMap((position) => {
    const list = lists[position % lists.length] ?? [];
    return list[Math.floor(position / lists.length) % list.length] ?? [];
  });
}
