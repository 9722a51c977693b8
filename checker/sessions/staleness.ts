/** Measures how long before a read began its value had certainly been replaced. */

import type { Staleness } from '../verdict.ts';
import { INITIAL, type Versions, valueRead } from './versions.ts';

/** Null if no read returned a value that an acknowledged write had certainly replaced. */
export function stalestRead({ accesses, values, writers, deleted }: Versions): Staleness | null {
  const answered = accesses.filter(({ operation }) => operation.outcome === 'ok');
  /** By version: when it had certainly been written, and when it had certainly been replaced. */
  const writtenBy: number[] = values.map((_, version) => (version === INITIAL ? -Infinity : Infinity));
  const replacedBy: number[] = values.map(() => Infinity);
  const lower = (times: number[], version: number | null, time: number): void => {
    if (version !== null) times[version] = Math.min(times[version] as number, time);
  };
  for (const { operation, reads, writes } of answered) {
    for (const version of [reads, writes]) lower(writtenBy, version, Number(operation.completedAt));
    if (writes !== null) lower(replacedBy, reads, Number(operation.completedAt));
  }
  // Go back in time, keeping the first acknowledgement among the writes that began later.
  const later = answered.flatMap(({ operation, writes }) => (writes === null ? [] : operation));
  let acknowledged = Infinity;
  for (const [version, time] of [...writtenBy.entries()].sort(([, a], [, b]) => b - a)) {
    while ((later.at(-1)?.invokedAt ?? -Infinity) > time)
      acknowledged = Math.min(acknowledged, Number(later.pop()?.completedAt));
    lower(replacedBy, version, acknowledged);
  }
  let stalest = { read: -1, staleByNs: 0 };
  for (const { operation, reads } of answered) {
    const staleByNs = reads === null ? 0 : operation.invokedAt - (replacedBy[reads] as number);
    if (staleByNs > stalest.staleByNs) stalest = { read: operation.index, staleByNs };
  }
  // A read of null may have seen any delete that began before it ended.
  const ofNull =
    deleted.length === 0 ? [] : answered.map(({ operation }) => operation).filter((one) => valueRead(one) === null);
  const beganAt = (version = -1): number => writers[version]?.invokedAt ?? Infinity;
  const toCome = deleted.toSorted((a, b) => beganAt(b) - beganAt(a));
  let emptyUntil = replacedBy[INITIAL] as number;
  for (const { index, invokedAt, completedAt } of ofNull.sort(
    (a, b) => Number(a.completedAt) - Number(b.completedAt),
  )) {
    while (beganAt(toCome.at(-1)) <= Number(completedAt))
      emptyUntil = Math.max(emptyUntil, replacedBy[toCome.pop() as number] as number);
    if (invokedAt - emptyUntil > stalest.staleByNs) stalest = { read: index, staleByNs: invokedAt - emptyUntil };
  }
  return stalest.staleByNs === 0 ? null : stalest;
}
