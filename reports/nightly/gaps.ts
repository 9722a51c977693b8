/**
 * Lists a nightly run's gaps: what every passing trial of a system left untested, faults that never took effect, and
 * the work for which there was no time.
 */

import { createGap, decodeGaps, type Gap } from '../../history/gaps/gap.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { intersectGaps, listSharedGaps, type SharedGaps } from '../shared-gaps.ts';
import { truncateMiddle } from '../wording.ts';
import { systemsOf } from './systems.ts';

/** Pass `earlier` oldest first. */
export function listNightlyGaps(run: NightlyRun, earlier: readonly NightlyRun[]): Gap[] {
  const systems = systemsOf(run);
  const systemGaps = systems.flatMap((system) => {
    const shared = findSharedGaps(run, system) ?? {};
    const gaps = [
      ...describeUnusedFaults(run, system),
      ...listSharedGaps(shared),
      ...describeNewlySilentNodes(shared, system, earlier),
    ];
    return gaps.map((gap) => (systems.length === 1 ? gap : { ...gap, text: `in ${system}, ${gap.text}` }));
  });
  return [...(run.noHunt === undefined ? [] : [createGap('no-hunt', run.noHunt === 'off')]), ...systemGaps];
}

/** What the run's items and its plan have left out. */
export function listNightlyOmissions(run: NightlyRun): Gap[] {
  // An item is shortened before it runs, and its result then replaces the codes.
  const shortened = createGap('trials-shortened');
  return [
    ...describeOmittedItems(run).map((what) => createGap('items-omitted', what)),
    ...run.items.flatMap(({ omissions, codedGaps = [] }) => decodeGaps(omissions, [...codedGaps, shortened])),
    ...(run.items.some(({ kind }) => kind === 'canary') ? [] : [createGap('no-canary')]),
  ];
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

const itemsOf = (run: NightlyRun, system: string): NightlyItem[] => run.items.filter((item) => item.system === system);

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
): Gap[] {
  if (silentNodes.length === 0) return [];
  for (const run of earlier.toReversed()) {
    const before = findSharedGaps(run, system);
    const nodes = before === null ? [] : silentNodes.filter((node) => !before.silentNodes?.includes(node));
    if (nodes.length > 0) return [createGap('newly-silent', nodes, run.date)];
  }
  return [];
}

function describeUnusedFaults(run: NightlyRun, system: string): Gap[] {
  // More time would not help a fault that was injected without effect. The hunt has a gap of its own for each of these.
  const used = new Set(
    itemsOf(run, system).flatMap(({ tested = [], faultsBeforeFailure = [], idleFaults = [] }) => [
      ...tested,
      ...faultsBeforeFailure,
      ...idleFaults,
    ]),
  );
  const unused = (run.possibleFaults?.[system] ?? []).filter((name) => !used.has(name));
  if (unused.length === 0 || run.endedAt === null) return [];
  return [createGap('faults-unused', unused)];
}
