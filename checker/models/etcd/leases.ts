/** What the grants and revocations of a history say for certain about each lease. */

import { groupBy } from '../../../history/lists.ts';
import type { Json } from '../../../history/operation.ts';
import type { CheckOperation } from '../../porcupine-ts/src/operation.ts';
import type { Answer, Request } from './store.ts';

type Call = CheckOperation<Request, Answer | null>;

export interface Leases {
  existedDuring(lease: Json, call: Call): boolean;
  /** A revision at which the lease was gone for good; infinite if none is known. */
  endOf(lease: Json): number;
}

const NEVER = Number.POSITIVE_INFINITY;
const isBefore = (a: Call, b: Call): boolean => (a.return ?? NEVER) < b.call;

export function leasesOf(operations: readonly Call[]): Leases {
  const byLease = (f: string) =>
    groupBy(
      operations.filter(({ input }) => input.f === f && input.value),
      ({ input }) => input.value,
    );
  const grants = byLease('grant');
  const revocations = byLease('revoke');
  return {
    existedDuring: (lease, call) =>
      (grants.get(lease) ?? []).some((grant) => isBefore(grant, call)) &&
      (revocations.get(lease) ?? []).every((one) => isBefore(call, one)),
    endOf: (lease) =>
      revocations
        .get(lease)
        ?.find(
          (one) => one.output?.revision != null && (grants.get(lease) ?? []).every((grant) => isBefore(grant, one)),
        )?.output?.revision ?? NEVER,
  };
}
