/** Finds the renewals of leases in a trial's history. */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { isGranted, isRenewedKey } from '../../workload/kept-leases.ts';

/** Each owner's next acquire after its first grant. A later one may come after the lease has expired. */
export function listRenewals(operations: readonly Operation[]): Operation[] {
  const holds = Map.groupBy(
    operations.filter(({ key }) => isRenewedKey(key)),
    ({ key, value }) => `${key} ${value}`,
  );
  return [...holds.values()].flatMap((calls) => (calls.some(isGranted) && calls[calls.findIndex(isGranted) + 1]) || []);
}

export const metNoFault = (operation: Operation, faults: readonly FaultRecord[]): boolean =>
  faults.every(
    ({ startedAt, endedAt }) => endTimeOf(operation) < startedAt || (endedAt ?? Infinity) < operation.invokedAt,
  );
