import type { Invocation } from '../history/operation.ts';
import { isReadOnly } from '../history/operation-names.ts';
import type { WorkloadMicroOp } from './transactions.ts';

/** The micro-operations of a transaction; none for any other operation. */
export function microOpsOf({ f, value }: Invocation): readonly WorkloadMicroOp[] {
  return f === 'txn' && Array.isArray(value) && value.every(Array.isArray)
    ? (value as unknown as WorkloadMicroOp[])
    : [];
}

export const buildDelete = (key: string): Invocation => ({ f: 'delete', key, value: null, ignoresResult: true });

export function isReadOnlyOperation(invocation: Invocation): boolean {
  if (invocation.f !== 'txn') return isReadOnly(invocation.f);
  const microOps = microOpsOf(invocation);
  return microOps.length > 0 && microOps.every(([f]) => f === 'r' || isReadOnly(f));
}

/**
 * The operation's name. Transactions that only read are a kind of their own, because a store may serve them and no
 * others.
 */
export function operationKindOf(invocation: Invocation): string {
  return invocation.f === 'txn' && isReadOnlyOperation(invocation) ? 'read-only txn' : invocation.f;
}

export function keysOf(invocation: Invocation): readonly (string | null)[] {
  return invocation.f === 'txn' ? microOpsOf(invocation).map(([, key]) => key) : [invocation.key];
}
