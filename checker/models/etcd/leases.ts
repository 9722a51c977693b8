/**
 * Derives what is certain about each etcd lease from a history's grants and revocations. revisions.ts needs this
 * because a put with a lease takes effect only while the lease exists.
 */

import type { Json } from '../../../history/operation.ts';
import type { CheckOperation } from '../../porcupine-ts/src/operation.ts';
import type { EtcdAnswer, EtcdRequest } from './store.ts';

type Call = CheckOperation<EtcdRequest, EtcdAnswer | null>;

export interface LeaseIndex {
  /** Whether the lease was granted before the call began, and no revocation began until it had returned. */
  existedDuring(lease: Json, call: Call): boolean;
  /** A revision at which the lease was gone for good; infinite if none is known. */
  endOf(lease: Json): number;
}

const NEVER = Number.POSITIVE_INFINITY;
const isBefore = (a: Call, b: Call): boolean => (a.return ?? NEVER) < b.call;

export function indexLeases(operations: readonly Call[]): LeaseIndex {
  const byLease = (f: string) =>
    Map.groupBy(
      operations.filter(({ input }) => input.f === f && input.value),
      ({ input }) => input.value,
    );
  const grants = byLease('grant');
  const revocations = byLease('revoke');
  return {
    existedDuring: (lease, call) =>
      (grants.get(lease) ?? []).some((grant) => isBefore(grant, call)) &&
      (revocations.get(lease) ?? []).every((revocation) => isBefore(call, revocation)),
    endOf: (lease) =>
      revocations
        .get(lease)
        ?.find(
          (revocation) =>
            revocation.output?.revision != null &&
            (grants.get(lease) ?? []).every((grant) => isBefore(grant, revocation)),
        )?.output?.revision ?? NEVER,
  };
}
