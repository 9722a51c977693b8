/**
 * Gives each step of the checker's order a moment within its operation. The checker fixes only the order, so the
 * moments are an example.
 */

import { ended, type Operation } from '../../history/operation.ts';
import type { Order } from '../trial/page-data/orders.ts';
import type { Model } from './model.ts';

export interface Step {
  readonly operation: Operation;
  readonly at: number;
}

export interface TimedOrder {
  readonly steps: readonly Step[];
  readonly states: Order['states'];
  readonly stuck: Operation | null;
}

const timed = new WeakMap<Order, TimedOrder>();

/** Null if the page has no order for this key. A history without keys has its order under null. */
export function orderOf({ page, byIndex }: Model, key: string | null): TimedOrder | null {
  const order = page.orders.find((one) => one.key === key);
  if (order === undefined) return null;
  const made = timed.get(order) ?? withMoments(order, byIndex);
  timed.set(order, made);
  return made;
}

export function withMoments({ steps, states, stuckAt }: Order, byIndex: Model['byIndex']): TimedOrder {
  const operations = steps.flatMap((index) => byIndex.get(index) ?? []);
  const stuck = byIndex.get(stuckAt ?? -1) ?? null;
  // A step must precede its own answer and all later ones. Steps with the same deadline share the time until then
  // evenly.
  let deadline = stuck === null ? operations.reduce((last, one) => Math.max(last, ended(one)), 0) : ended(stuck);
  let sharing = 0;
  const limits = operations.toReversed().map((operation) => {
    // An operation with an unknown outcome may take effect after its client gave up.
    if (operation.outcome !== 'info' && ended(operation) < deadline) [deadline, sharing] = [ended(operation), 0];
    return { operation, deadline, sharing: ++sharing };
  });
  let at = Number.NEGATIVE_INFINITY;
  const placed = limits.reverse().map((limit) => {
    const earliest = Math.max(at, limit.operation.invokedAt);
    at = earliest + (limit.deadline - earliest) / (limit.sharing + 1);
    return { operation: limit.operation, at };
  });
  return { steps: placed, states, stuck };
}
