/** A hold time says nothing about a history whose times only count events, or have another unit than they seem to. */

import type { Notation } from '../../../history/notation.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';

export const NEEDS_REAL_TIMES =
  'a hold time needs real times, but those of this history have no known unit: write them as dates, or in nanoseconds';

export function lacksRealTimes(operations: readonly Operation[], notation?: Notation): boolean {
  const first = operations[0]?.invokedAt;
  if (first === undefined) return false;
  if (notation?.traits?.timeless) return true;
  if (notation?.clock !== undefined) return notation.clock.unitNs === null;
  // The two grants to which a violation was shrunk may well lie within a millisecond.
  const spanMinNs = operations.length > 2 ? MS : MS / 100;
  return operations.every((one) => Math.abs(endTimeOf(one) - first) < spanMinNs);
}
