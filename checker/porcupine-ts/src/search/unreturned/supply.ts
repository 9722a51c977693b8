/**
 * Counts the unreturned operations that a search has spent. An account holds the members of some kinds, and a use of
 * any of those kinds spends one. A kind without an account may repeat freely. With an account for each kind, the count
 * is exact; anything else only allows more orders.
 */

import type { Kind } from './kinds.ts';

/** A list of the accounts charged, latest first. Configurations share its tail. */
export interface Spent {
  readonly account: number;
  readonly length: number;
  readonly earlier: Spent | null;
}

const FREE = -1;
const NOTHING: Spent = { account: FREE, length: 0, earlier: null };

export class Supply {
  readonly kinds: readonly Kind[];
  spent = NOTHING;
  /** By kind. */
  private readonly accounts: readonly number[];
  /** By account: the events of its members' calls, and how often `spent` has it. */
  private readonly calls: readonly (readonly number[])[];
  private readonly counts: Int32Array;
  private readonly kindOf = new Map<number, number>();

  constructor(kinds: readonly Kind[], accounts: readonly (readonly Kind[])[]) {
    const accountOf = new Map(accounts.flatMap((own, account) => own.map((kind) => [kind, account] as const)));
    this.kinds = kinds;
    this.accounts = kinds.map((kind) => accountOf.get(kind) ?? FREE);
    this.calls = accounts.map((own) => own.flatMap(({ calls }) => calls).sort((a, b) => a - b));
    this.counts = new Int32Array(accounts.length);
    for (const [kind, { members }] of kinds.entries()) for (const index of members) this.kindOf.set(index, kind);
  }

  /** Whether one more of this kind may take effect before the event. */
  has(kind: number, event: number): boolean {
    if (this.kinds[kind]!.calls[0]! > event) return false;
    const account = this.accounts[kind]!;
    return account === FREE || (this.calls[account]![this.counts[account]!] ?? event) < event;
  }

  /** The same for the kind of an operation. */
  hasLike(index: number, event: number): boolean {
    const kind = this.kindOf.get(index);
    return kind !== undefined && this.has(kind, event);
  }

  spend(kind: number): void {
    const account = this.accounts[kind]!;
    if (account !== FREE) this.restore({ account, length: this.spent.length + 1, earlier: this.spent });
  }

  restore(spent: Spent): void {
    for (let from = this.spent, to = spent; from !== to; )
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
    let rest = other;
    for (; rest !== NOTHING && counts[rest.account]! > 0; rest = rest.earlier!) counts[rest.account]!--;
    for (let one = other; one !== rest; one = one.earlier!) counts[one.account]!++;
    return rest === NOTHING;
  }
}
