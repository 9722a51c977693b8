import { isReadOnlyOperation, isTransaction } from '../history/declarations/questions.ts';
import type { Invocation } from '../history/operation.ts';

export const buildDelete = (key: string): Invocation => ({ f: 'delete', key, value: null, ignoresResult: true });

/**
 * The operation's name. Transactions that only read are a kind of their own, because a store may serve them and no
 * others.
 */
export function operationKindOf(invocation: Invocation): string {
  return isTransaction(invocation) && isReadOnlyOperation(invocation) ? `read-only ${invocation.f}` : invocation.f;
}
