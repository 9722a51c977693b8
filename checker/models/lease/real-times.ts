/**
 * Detects a history file whose timestamps cannot be compared with a lease's hold time, because they only count events
 * or their unit is unknown.
 */

import type { Notation } from '../../../history/notation.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { MS } from '../../../history/time-units.ts';

export const NEEDS_REAL_TIMES =
  'a hold time needs real times, but those of this history have no known unit: write them as dates, or in nanoseconds';

export function lacksRealTimes(operations: readonly Operation[], notation?: Notation): boolean {
  const startedAt = operations[0]?.invokedAt;
  if (startedAt === undefined) return false;
  if (notation?.traits?.timeless) return true;
  if (notation?.clock !== undefined) return notation.clock.unitNs === null;
  // If the whole history seems to take under a millisecond, its times are not nanoseconds. The bound is lower for two
  // operations, because a violation that was shrunk to two grants may really be that short.
  const spanMinNs = operations.length > 2 ? MS : MS / 100;
  return operations.every((operation) => Math.abs(endTimeOf(operation) - startedAt) < spanMinNs);
}
