/** A correct lease. A node's clock may begin anew at a restart, which only makes a hold longer. */

import type { Json } from '../../../history/operation.ts';
import { HOLD_MS } from '../case.ts';
import type { Request } from './journal.ts';

type Lease = { readonly owner: Json; readonly untilMs: number; readonly token: number };

const leaseIn = (state: Json): Lease => (state as Lease | null) ?? { owner: null, untilMs: 0, token: 0 };

export const freed = (state: Json): Json => ({ ...leaseIn(state), owner: null });

export function applyToLease(state: Json, { f, value, atMs = 0 }: Omit<Request, 'client'>): readonly [Json, Json] {
  const { owner, untilMs, token } = leaseIn(state);
  const holder = atMs < untilMs ? owner : null;
  if (f === 'release') return holder === value ? [freed(state), true] : [state, false];
  return holder === null ? [{ owner: value, untilMs: atMs + HOLD_MS, token: token + 1 }, token + 1] : [state, false];
}
