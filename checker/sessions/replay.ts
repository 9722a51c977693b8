/**
 * Certifies the results of the search for a legal order of steps (register reads and writes, see steps.ts), with none
 * of its pruning. An order that it found is replayed. A small subhistory that it rejected is confirmed by trying every
 * order.
 */

import { type EncodedHistory, hasBegunFor, isRequired, NO_VALUE, type OrderStep } from './steps.ts';

const STATES_MAX = 20_000;

/** By key, the step that wrote last; null before the first. */
type LastWrites = (OrderStep | null)[];

const canOccur = (
  step: OrderStep,
  done: ReadonlySet<OrderStep>,
  last: OrderStep | null,
  initial: readonly number[],
): boolean =>
  !done.has(step) &&
  step.predecessors.every((earlier) => done.has(earlier)) &&
  (step.mustPrecede === null || !done.has(step.mustPrecede)) &&
  (step.reads === NO_VALUE || (step.reads === (last?.writes ?? initial[step.key]) && hasBegunFor(last, step)));

function applyStep(step: OrderStep, done: Set<OrderStep>, lastWrites: LastWrites): void {
  if (step.occurs !== 'any number of times') done.add(step);
  if (step.writes !== NO_VALUE) lastWrites[step.key] = step;
}

export function isLegalOrder(
  order: readonly OrderStep[],
  steps: readonly OrderStep[],
  { initial }: EncodedHistory,
): boolean {
  const done = new Set<OrderStep>();
  const lastWrites: LastWrites = [];
  for (const step of order) {
    if (!canOccur(step, done, lastWrites[step.key] ?? null, initial)) return false;
    applyStep(step, done, lastWrites);
  }
  return steps.every((step) => done.has(step) || !isRequired(step));
}

/** Whether the steps have an order. Null if there are too many possibilities. */
export function hasOrderByEnumeration(steps: readonly OrderStep[], { initial }: EncodedHistory): boolean | null {
  const required = steps.filter(isRequired);
  const keys = [...new Set(steps.map(({ key }) => key))];
  const states = new Map([['', { done: new Set<OrderStep>(), lastWrites: [] as LastWrites }]]);
  // A breadth-first search: the loop also visits the states that it adds.
  for (const state of states.values()) {
    if (required.every((step) => state.done.has(step))) return true;
    if (states.size > STATES_MAX) return null;
    for (const step of steps) {
      if (!canOccur(step, state.done, state.lastWrites[step.key] ?? null, initial)) continue;
      const done = new Set(state.done);
      const lastWrites = [...state.lastWrites];
      applyStep(step, done, lastWrites);
      states.set(`${[...done].map(({ id }) => id).sort()} ${keys.map((key) => lastWrites[key]?.id)}`, {
        done,
        lastWrites,
      });
    }
  }
  return false;
}
