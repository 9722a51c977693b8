/** Chooses the time window that the timeline shows for an anomaly or for one operation. Times are in nanoseconds. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { PageAnomaly } from '../trial/page-data/page-data.ts';
import type { TimelineModel } from './model.ts';

export interface TimeWindow {
  readonly from: number;
  readonly to: number;
}

/** How much time to show on each side of an anomaly that has no duration. It is enough for an election. */
const MARGIN_NS = 0.5e9;
/** A bar can be read and pointed at if it fills this share of the window. */
const READABLE_SHARE = 1 / 10;

/** Returns a window whose middle third holds the anomaly's core, the minimal set of operations that proves it. */
export function chooseProofWindow(
  { byIndex, end }: Pick<TimelineModel, 'byIndex' | 'end'>,
  { at, core }: Pick<PageAnomaly, 'at' | 'core'>,
): TimeWindow {
  let first = at;
  let last = at;
  for (const operation of core.flatMap((index) => byIndex.get(index) ?? [])) {
    first = Math.min(first, operation.invokedAt);
    last = Math.max(last, endTimeOf(operation));
  }
  const margin = last - first || Math.min(MARGIN_NS, end / 6);
  return { from: first - margin, to: last + margin };
}

/** Null if the bar is wide enough in this window already, or has no length to enlarge. */
export function chooseOperationWindow(operation: Operation, { from, to }: TimeWindow): TimeWindow | null {
  const span = (endTimeOf(operation) - operation.invokedAt) / READABLE_SHARE;
  if (span === 0 || span >= to - from) return null;
  const middle = (operation.invokedAt + endTimeOf(operation)) / 2;
  return { from: middle - span / 2, to: middle + span / 2 };
}
