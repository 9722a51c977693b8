/**
 * Groups the operations that never returned (timeouts, for example) into kinds of equal effect, such as all writes of
 * 5. The members of a kind are interchangeable once called, so a search only counts how many of each it has used
 * ("spent").
 */

import type { Timeline } from '../../timeline.ts';
import { findCallPositions } from '../decide.ts';
import type { Effects } from '../effects.ts';

export interface UnreturnedKind {
  /** In call order. In a search, the first stands for all. */
  readonly members: number[];
  /** The event of each member's call. */
  readonly calls: number[];
}

/**
 * The largest kinds come first, so that rare ones are saved. Observers (read-only operations) are left out, since no
 * order needs them.
 */
export const groupUnreturnedByEffect = <I, O>(
  timeline: Timeline<I, O>,
  effects: Effects<I, O>,
  isObserver: readonly boolean[],
): readonly UnreturnedKind[] => {
  const { events, returns, completed } = timeline;
  if (completed === returns.length) return [];
  const kinds = new Map<number, UnreturnedKind>();
  findCallPositions(timeline).forEach((call, index) => {
    const hasReturned = returns[index]! < events.length;
    if (hasReturned || isObserver[index]) return;
    const kind = kinds.get(effects.idOf(index)) ?? { members: [], calls: [] };
    kinds.set(effects.idOf(index), kind);
    kind.members.push(index);
    kind.calls.push(call);
  });
  return [...kinds.values()].sort((a, b) => b.members.length - a.members.length);
};

/**
 * Puts a kind's n-th member in the place of its n-th use. A kind is overspent if that member does not exist or was
 * called too late. The order is valid if no kind is overspent.
 */
export const assignMembers = (
  { returns, events }: Timeline<unknown, unknown>,
  kinds: readonly UnreturnedKind[],
  foundOrder: readonly number[],
): { readonly order: readonly number[]; readonly overspent: ReadonlySet<UnreturnedKind> } => {
  // An operation must be called before the earliest return among those that follow it in the order.
  const deadlines = foundOrder.map((index) => returns[index]!);
  for (let at = foundOrder.length - 2; at >= 0; at--) deadlines[at] = Math.min(deadlines[at]!, deadlines[at + 1]!);
  const uses = new Map(kinds.map((kind) => [kind.members[0]!, { kind, count: 0 }]));
  const overspent = new Set<UnreturnedKind>();
  const order = foundOrder.map((index, at) => {
    const use = uses.get(index);
    if (use === undefined) return index;
    if ((use.kind.calls[use.count] ?? events.length) >= deadlines[at]!) overspent.add(use.kind);
    return use.kind.members[use.count++] ?? index;
  });
  return { order, overspent };
};
