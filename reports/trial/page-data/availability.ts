/** Measures how well the system answered: the share of answers in each time bin, and the longest time without any. */

import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import { countLeading } from '../../../history/lists.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';

const BINS_MAX = 240;
const BINS_MIN = 20;

export interface Availability {
  readonly binNs: number;
  /** One value per bin. It is 0 if clients were waiting and got no answer, and null if there were no requests. */
  readonly percent: readonly (number | null)[];
}

/** A compare-and-set that failed on a different value was answered too. */
export const isAnswered = (operation: Operation): boolean =>
  operation.outcome === 'ok' || isObservedMismatch(operation);

/** Returns a function that finds the longest time without an answer between two times. */
export function createSilenceMeasure(operations: readonly Operation[]): (from: number, to: number) => number {
  const times = operations
    .filter(isAnswered)
    .map(endTimeOf)
    .sort((a, b) => a - b);
  const countBefore = (at: number): number => countLeading(times, (time) => time < at);
  return (from, to) =>
    [...times.slice(countBefore(from), countBefore(to)), to].reduce(
      (longest, at, position, all) => Math.max(longest, at - (all[position - 1] ?? from)),
      0,
    );
}

/** `p95Ns` is the 95th percentile of latency. */
export function computeAvailability(operations: readonly Operation[], endNs: number, p95Ns: number): Availability {
  // In a bin that is shorter than a slow but ordinary answer, waiting for that answer would look like an outage.
  const binNs = Math.ceil(Math.max((endNs + 1) / BINS_MAX, Math.min(2 * p95Ns, endNs / BINS_MIN)));
  const bins = Array.from({ length: Math.floor(endNs / binNs) + 1 }, () => ({ ended: 0, answered: 0, waited: false }));
  const binOf = (at: number): number => Math.max(0, Math.floor(at / binNs));
  for (const operation of operations) {
    const bin = bins[binOf(endTimeOf(operation))];
    if (bin === undefined) continue;
    bin.ended++;
    if (isAnswered(operation)) bin.answered++;
    const first = binOf(operation.invokedAt);
    const last = operation.completedAt === null ? bins.length : binOf(operation.completedAt);
    // An operation that only crosses into the next bin has not waited long.
    if (last > first + 1) for (const waitedIn of bins.slice(first, last)) waitedIn.waited = true;
  }
  const percent = bins.map((bin) => (bin.ended > 0 ? (100 * bin.answered) / bin.ended : bin.waited ? 0 : null));
  return { binNs, percent };
}
