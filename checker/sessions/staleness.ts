/**
 * Measures the staleness of reads of one register with unique values: how long before a read began its value had
 * certainly been overwritten. The verdict reports the stalest read. A version is certainly overwritten once a
 * compare-and-set from it is acknowledged, or a write that began after the version was known to exist.
 */

import type { Staleness } from '../verdict.ts';
import { INITIAL_VERSION, type RegisterVersions, valueRead } from './versions.ts';

/**
 * Null if no read returned a value that an acknowledged write had certainly replaced. `accesses` are in invocation
 * order, each with the number of the version that it `reads` and `writes`. `deleted` lists the versions that deletes
 * wrote.
 */
export function findStalestRead({ accesses, values, writers, deleted }: RegisterVersions): Staleness | null {
  const answered = accesses.filter(({ operation }) => operation.outcome === 'ok');
  /** By version: when it had certainly been written, and when it had certainly been replaced. */
  const writtenAt: number[] = values.map((_, version) => (version === INITIAL_VERSION ? -Infinity : Infinity));
  const replacedAt: number[] = values.map(() => Infinity);
  const lowerTo = (times: number[], version: number | null, time: number): void => {
    if (version !== null) times[version] = Math.min(times[version] as number, time);
  };
  for (const { operation, reads, writes } of answered) {
    for (const version of [reads, writes]) lowerTo(writtenAt, version, Number(operation.completedAt));
    if (writes !== null) lowerTo(replacedAt, reads, Number(operation.completedAt));
  }
  // Go back in time, keeping the first acknowledgement among the writes that began later.
  const unvisitedWrites = answered.flatMap(({ operation, writes }) => (writes === null ? [] : operation));
  let firstAcknowledgedAt = Infinity;
  for (const [version, time] of [...writtenAt.entries()].sort(([, a], [, b]) => b - a)) {
    while ((unvisitedWrites.at(-1)?.invokedAt ?? -Infinity) > time)
      firstAcknowledgedAt = Math.min(firstAcknowledgedAt, Number(unvisitedWrites.pop()?.completedAt));
    lowerTo(replacedAt, version, firstAcknowledgedAt);
  }
  let stalest = { read: -1, staleByNs: 0 };
  for (const { operation, reads } of answered) {
    const staleByNs = reads === null ? 0 : operation.invokedAt - (replacedAt[reads] as number);
    if (staleByNs > stalest.staleByNs) stalest = { read: operation.index, staleByNs };
  }
  // A read of null may have seen any delete that began before it ended.
  const nullReads =
    deleted.length === 0
      ? []
      : answered.map(({ operation }) => operation).filter((operation) => valueRead(operation) === null);
  const beganAt = (version = -1): number => writers[version]?.invokedAt ?? Infinity;
  const upcomingDeletes = deleted.toSorted((a, b) => beganAt(b) - beganAt(a));
  let emptyUntil = replacedAt[INITIAL_VERSION] as number;
  for (const { index, invokedAt, completedAt } of nullReads.sort(
    (a, b) => Number(a.completedAt) - Number(b.completedAt),
  )) {
    while (beganAt(upcomingDeletes.at(-1)) <= Number(completedAt))
      emptyUntil = Math.max(emptyUntil, replacedAt[upcomingDeletes.pop() as number] as number);
    if (invokedAt - emptyUntil > stalest.staleByNs) stalest = { read: index, staleByNs: invokedAt - emptyUntil };
  }
  return stalest.staleByNs === 0 ? null : stalest;
}
