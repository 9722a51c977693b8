/**
 * Lists a nightly run's gaps: what every passing trial of a system left untested, faults that never took effect, and
 * the work for which there was no time.
 */

import type { GapCode } from '../../history/gaps/catalogue.ts';
import { combineGaps, createGap, decodeGaps, expecting, findGaps, type Gap } from '../../history/gaps/gap.ts';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { truncateMiddle } from '../wording.ts';
import { systemsOf } from './systems.ts';

/** An item is shortened before it runs, and its result then replaces the codes. So it stores only this text. */
export const SHORTENED_TRIALS = expecting('items', ['trials of full length']);

export const NO_EARLIER_RUNS =
  'no earlier nightly run was read; unless this is the first, the results folder was lost, with its open failures';

/** The gaps whose remedy is a larger budget. */
const BUDGET_GAPS: readonly string[] = ['items', 'scenarios', 'shapes'] satisfies GapCode[];

/** More time would not have helped a run that was interrupted or killed, or that has such a shard. */
function dropBudgetAdviceIfStopped({ interrupted, endedAt, items }: NightlyRun, gaps: Gap[]): Gap[] {
  const isStopped = interrupted || endedAt === null || items.some(({ id, shard }) => id === `shard/${shard}`);
  return gaps.map((gap) => (isStopped && BUDGET_GAPS.includes(gap.code) ? { ...gap, remedy: '' } : gap));
}

export function listNightlyGaps(run: NightlyRun): Gap[] {
  const systems = systemsOf(run);
  const systemGaps = systems.flatMap((system) =>
    listSystemGaps(run, system).map((gap) =>
      systems.length === 1 ? gap : { ...gap, text: `in ${system}, ${gap.text}` },
    ),
  );
  const noHunt = run.noHunt === 'off' ? createGap('no-hunt') : expecting('items', ['the hunt']);
  return dropBudgetAdviceIfStopped(run, [...(run.noHunt === undefined ? [] : [noHunt]), ...systemGaps]);
}

function listSystemGaps(run: NightlyRun, system: string): Gap[] {
  const items = run.items.filter((item) => item.system === system);
  // An item that recorded no coverage has an empty list of gaps too. A regression covers too little to count.
  const covering = items.filter(
    ({ kind, outcome, gaps }) => kind !== 'corpus' && gaps !== undefined && (outcome === 'pass' || gaps.length > 0),
  );
  const hasPass = covering.some(({ kind, outcome }) => outcome === 'pass' || kind === 'hunt');
  const shared = hasPass ? covering.map(({ gaps, codedGaps }) => decodeGaps(gaps, codedGaps)).reduce(combineGaps) : [];
  const effective = items.flatMap(listTested);
  // More time would not help a fault that was injected without effect. The hunt has a gap for these.
  const injected = [...effective, ...items.flatMap(({ idleFaults = [] }) => idleFaults)];
  const possible = (run.endedAt !== null && run.possibleFaults?.[system]) || [];
  const unused = findGaps([expecting('faults', possible)], { faults: injected });
  return findGaps([...shared, ...unused], { effects: effective });
}

const listTested = ({ tested = [], faultsBeforeFailure = [] }: NightlyItem) => [...tested, ...faultsBeforeFailure];

/** What the run's items and its plan have left out. */
export function listNightlyOmissions(run: NightlyRun): Gap[] {
  const ofItems = run.items.flatMap(({ system, omissions, codedGaps = [] }) =>
    findGaps(decodeGaps(omissions, [...codedGaps, SHORTENED_TRIALS]), {
      workloads: run.items.filter((item) => item.system === system).flatMap(listTested),
    }),
  );
  const hasCanary = run.items.some(({ kind }) => kind === 'canary');
  return dropBudgetAdviceIfStopped(run, [
    ...findGaps([expecting('items', describeOmittedItems(run)), !hasCanary && createGap('no-canary')]),
    ...ofItems,
  ]);
}

/** Names the first item that did not run, and the first for which the plan had no room, and counts the others. */
export function describeOmittedItems({ items, unplanned = [] }: NightlyRun): string[] {
  const describe = ([first, ...others]: readonly string[], why: string): string[] =>
    first === undefined
      ? []
      : [`${others.length === 0 ? '' : `${others.length + 1} items such as `}${truncateMiddle(first, 60)} (${why})`];
  const skipped = items.filter(({ outcome }) => outcome === null).map(({ id }) => id);
  return [...describe(skipped, 'not run'), ...describe(unplanned, 'no room in the budget')];
}
