/**
 * Counts how many of the operations that never returned a search has linearized ("spent"), so that it uses no more than
 * were called. Operations with the same effect form a kind. An account pools the members of some kinds, and a use of
 * any of those kinds spends one. A kind without an account may repeat freely. With an account for each kind, the count
 * is exact; anything else only allows more orders.
 */

import type { UnreturnedKind } from './kinds.ts';

/** A list of the accounts charged, latest first. Configurations share its tail. */
export interface Spent {
  readonly account: number;
  readonly length: number;
  readonly earlier: Spent | null;
}

const NO_ACCOUNT = -1;
const NOTHING_SPENT: Spent = { account: NO_ACCOUNT, length: 0, earlier: null };

export class Supply {
  readonly kinds: readonly UnreturnedKind[];
  spent = NOTHING_SPENT;
  /** By kind. */
  private readonly accounts: readonly number[];
  /** By account: the events of its members' calls, and how often `spent` has it. */
  private readonly calls: readonly (readonly number[])[];
  private readonly counts: Int32Array;
  private readonly kindOf = new Map<number, number>();

  constructor(kinds: readonly UnreturnedKind[], accounts: readonly (readonly UnreturnedKind[])[]) {
    const accountOf = new Map(accounts.flatMap((pooled, account) => pooled.map((kind) => [kind, account] as const)));
    this.kinds = kinds;
    this.accounts = kinds.map((kind) => accountOf.get(kind) ?? NO_ACCOUNT);
    this.calls = accounts.map((pooled) => pooled.flatMap(({ calls }) => calls).sort((a, b) => a - b));
    this.counts = new Int32Array(accounts.length);
    for (const [kind, { members }] of kinds.entries()) for (const index of members) this.kindOf.set(index, kind);
  }

  /** Whether one more of this kind may take effect before the event. */
  canSpend(kind: number, event: number): boolean {
    if (this.kinds[kind]!.calls[0]! > event) return false;
    const account = this.accounts[kind]!;
    if (account === NO_ACCOUNT) return true;
    const firstUnspentCall = this.calls[account]![this.counts[account]!];
    return firstUnspentCall !== undefined && firstUnspentCall < event;
  }

  /** The same for the kind of an operation. */
  canSpendKindOf(index: number, event: number): boolean {
    const kind = this.kindOf.get(index);
    return kind !== undefined && this.canSpend(kind, event);
  }

  spend(kind: number): void {
    const account = this.accounts[kind]!;
    if (account !== NO_ACCOUNT) this.restore({ account, length: this.spent.length + 1, earlier: this.spent });
  }

  restore(spent: Spent): void {
    for (let from = this.spent, to = spent; from !== to;)
      if (from.length > to.length) {
        this.counts[from.account]!--;
        from = from.earlier!;
      } else {
        this.counts[to.account]!++;
        to = to.earlier!;
      }
    this.spent = spent;
  }

  /** Whether every account has been charged at least as often as in `other`. */
  hasSpentAll(other: Spent): boolean {
    const { counts, spent } = this;
    if (other === spent) return true;
    if (other.length > spent.length) return false;
    // Subtract the other list from the counts until one runs out, and then add it back.
    let rest = other;
    for (; rest !== NOTHING_SPENT && counts[rest.account]! > 0; rest = rest.earlier!) counts[rest.account]!--;
    for (let entry = other; entry !== rest; entry = entry.earlier!) counts[entry.account]!++;
    return rest === NOTHING_SPENT;
  }
}
