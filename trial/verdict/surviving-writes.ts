/**
 * Looks in the record for keys that were written once, and read back across a fault. A store can fail that test even if
 * no two operations overlap, so it keeps a trial with few overlaps from being vacuous.
 */

import { groupByKey } from '../../history/lists.ts';
import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { isReadOnlyOperation } from '../../workload/operation-kinds.ts';

const SURVIVING_WRITES_MIN = 3;

/** Only a fault that took effect counts, and added latency does not: it endangers no write. */
export function hasSurvivingWrites(operations: readonly Operation[], faults: readonly FaultRecord[]): boolean {
  const faultTimes = faults
    .filter(({ kind, bit: tookEffect }) => tookEffect && kind !== 'slow')
    .flatMap(({ startedAt, endedAt }) => [startedAt, endedAt ?? startedAt]);
  const byKey = groupByKey(operations.filter(({ outcome }) => outcome !== 'fail'));
  return [...byKey.values()].filter((ofKey) => isReadBackAcross(ofKey, faultTimes)).length >= SURVIVING_WRITES_MIN;
}

function isReadBackAcross(operations: readonly Operation[], faultTimes: readonly number[]): boolean {
  const [write, another] = operations.filter((operation) => !isReadOnlyOperation(operation));
  if (write?.outcome !== 'ok' || write.value === null || another !== undefined) return false;
  const read = operations.findLast((operation) => operation.outcome === 'ok' && isReadOnlyOperation(operation));
  return read?.result === write.value && faultTimes.some((at) => endTimeOf(write) < at && at < read.invokedAt);
}
