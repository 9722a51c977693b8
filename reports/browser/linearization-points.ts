/**
 * Places linearization points for the timeline to draw. The checker finds only an order of a key's operations, so any
 * increasing times that lie within the operations will do.
 *
 * A backward pass gives each step a deadline: the earliest completion of that step or a later one. A forward pass then
 * spreads the steps that share a deadline evenly over the time until then.
 */

import { endTimeOf, type Operation } from '../../history/operation.ts';
import type { KeyOrder } from '../trial/page-data/page-data.ts';
import type { TimelineModel } from './model.ts';

export interface LinearizationPoint {
  readonly operation: Operation;
  readonly at: number;
}

export interface TimedOrder {
  readonly steps: readonly LinearizationPoint[];
  /** The model's state before each step, and after the last. */
  readonly states: KeyOrder['states'];
  /** If the key is not linearizable, the operation that could not extend the longest order. */
  readonly stuck: Operation | null;
}

const timedOrderCache = new WeakMap<KeyOrder, TimedOrder>();

/** Null if the page has no order for this key. A history without keys has its order under null. */
export function findTimedOrder({ page, byIndex }: TimelineModel, key: string | null): TimedOrder | null {
  const order = page.orders.find((candidate) => candidate.key === key);
  if (order === undefined) return null;
  const timedOrder = timedOrderCache.get(order) ?? placeLinearizationPoints(order, byIndex);
  timedOrderCache.set(order, timedOrder);
  return timedOrder;
}

export function placeLinearizationPoints(
  { steps, states, stuckAt }: KeyOrder,
  byIndex: TimelineModel['byIndex'],
): TimedOrder {
  const operations = steps.flatMap((index) => byIndex.get(index) ?? []);
  const stuck = byIndex.get(stuckAt ?? -1) ?? null;
  // `stepsLeft` counts a step and the later ones that have the same deadline.
  let deadline =
    stuck === null ? operations.reduce((last, operation) => Math.max(last, endTimeOf(operation)), 0) : endTimeOf(stuck);
  let stepsLeft = 0;
  const limits = operations.toReversed().map((operation) => {
    // An operation with an unknown outcome may take effect after its client gave up.
    if (operation.outcome !== 'info' && endTimeOf(operation) < deadline) {
      deadline = endTimeOf(operation);
      stepsLeft = 0;
    }
    return { operation, deadline, stepsLeft: ++stepsLeft };
  });
  let at = Number.NEGATIVE_INFINITY;
  const points = limits.reverse().map((limit) => {
    const earliest = Math.max(at, limit.operation.invokedAt);
    at = earliest + (limit.deadline - earliest) / (limit.stepsLeft + 1);
    return { operation: limit.operation, at };
  });
  return { steps: points, states, stuck };
}
