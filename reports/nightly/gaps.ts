/**
 * Describes a nightly run's coverage gaps for its "not tested" line: what every passing trial of a system left
 * untested, faults that never took effect, and a missing hunt (the random search for failures).
 */

import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { joinWithAnd } from '../../runtime/text.ts';
import { describeGaps, intersectGaps, type SharedGaps } from '../shared-gaps.ts';
import { truncateMiddle } from '../wording.ts';
import { systemOfItem, systemsOf } from './systems.ts';

/** The largest gaps come first. Pass `earlier` oldest first. */
export function describeNightlyGaps(run: NightlyRun, earlier: readonly NightlyRun[]): string[] {
  const systems = systemsOf(run);
  const systemGaps = systems.flatMap((system) => {
    const shared = findSharedGaps(run, system) ?? {};
    const gaps = [
      ...describeUnusedFaults(run, system),
      ...describeGaps(shared),
      ...describeNewlySilentNodes(shared, system, earlier),
    ];
    return gaps.map((gap) => (systems.length === 1 ? gap : `${system}: ${gap}`));
  });
  return [...(run.noHunt === undefined ? [] : [NO_HUNT_REASONS[run.noHunt]]), ...systemGaps];
}

/** Names the first item that did not run, and the first for which the plan had no room, and counts the others. */
export function describeOmittedItems({ items, unplanned = [] }: NightlyRun): string[] {
  const describe = ([first, ...others]: readonly string[], why: string): string[] =>
    first === undefined
      ? []
      : [`${others.length === 0 ? '' : `${others.length + 1} checks such as `}${truncateMiddle(first, 60)} (${why})`];
  const skipped = items.filter(({ outcome }) => outcome === null).map(({ id }) => id);
  return [...describe(skipped, 'not run'), ...describe(unplanned, 'no room in the budget')];
}

const NO_HUNT_REASONS = {
  off: 'no hunt (hunt.share is 0)',
  'no-time': 'no hunt (too little time was left: raise --budget)',
};

const itemsOf = (run: NightlyRun, system: string): NightlyItem[] =>
  run.items.filter((item) => systemOfItem(run, item) === system);

/** The gaps that all passes and violations of a system have in common. Null if it has neither a pass nor a hunt. */
function findSharedGaps(run: NightlyRun, system: string): SharedGaps | null {
  // An item that recorded no coverage has an empty list of gaps too.
  const hasCoverage = ({ outcome, gaps, silentNodes }: NightlyItem): boolean =>
    gaps !== undefined && (outcome === 'pass' || gaps.length > 0 || silentNodes !== undefined);
  // A corpus item reruns one saved failing trial, so it covers too little to count.
  const items = itemsOf(run, system).filter((item) => item.kind !== 'corpus' && hasCoverage(item));
  const first = items.find(({ kind, outcome }) => outcome === 'pass' || kind === 'hunt');
  return first === undefined ? null : items.reduce<SharedGaps>(intersectGaps, first);
}

/** Names the nodes that answered no client in this run, but did in an earlier one. */
function describeNewlySilentNodes(
  { silentNodes = [] }: SharedGaps,
  system: string,
  earlier: readonly NightlyRun[],
): string[] {
  if (silentNodes.length === 0) return [];
  for (const run of earlier.toReversed()) {
    const before = findSharedGaps(run, system);
    const nodes = before === null ? [] : silentNodes.filter((node) => !before.silentNodes?.includes(node));
    if (nodes.length > 0) return [`${joinWithAnd(nodes)} fell silent after the nightly run of ${run.date}`];
  }
  return [];
}

function describeUnusedFaults(run: NightlyRun, system: string): string[] {
  const used = new Set(
    itemsOf(run, system).flatMap(({ tested = [], faultsBeforeFailure = [] }) => [...tested, ...faultsBeforeFailure]),
  );
  const unused = (run.possibleFaults?.[system] ?? []).filter((name) => !used.has(name));
  if (unused.length === 0 || run.endedAt === null) return [];
  return [`faults that took effect in no trial: ${unused.join(', ')}`];
}
