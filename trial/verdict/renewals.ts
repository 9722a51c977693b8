/** Finds the renewals of leases in a trial's history. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { isGranted, isRenewedKey } from '../../workload/kept-leases.ts';

/** The acquires by an owner who has been granted that key before. */
export function listRenewals(operations: readonly Operation[]): Operation[] {
  const holds = new Set<string>();
  return operations.filter((operation) => {
    if (!isRenewedKey(operation.key)) return false;
    const hold = `${operation.key} ${operation.value}`;
    const isRenewal = holds.has(hold);
    if (isGranted(operation)) holds.add(hold);
    return isRenewal;
  });
}

export const metNoFault = (operation: Operation, faults: readonly FaultRecord[]): boolean =>
  faults.every(
    ({ startedAt, endedAt }) => endTimeOf(operation) < startedAt || (endedAt ?? Infinity) < operation.invokedAt,
  );
