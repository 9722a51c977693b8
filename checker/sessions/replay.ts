/**
 * Certifies the results of the search for a legal order of steps (register reads and writes, see steps.ts), with none
 * of its pruning. An order that it found is replayed. A small subhistory that it rejected is confirmed by trying every
 * order.
 */

import { type EncodedHistory, isRequired, NO_VALUE, type OrderStep } from './steps.ts';

const STATES_MAX = 20_000;

const canOccur = (step: OrderStep, done: ReadonlySet<OrderStep>, values: readonly number[]): boolean =>
  !done.has(step) &&
  step.predecessors.every((earlier) => done.has(earlier)) &&
  (step.mustPrecede === null || !done.has(step.mustPrecede)) &&
  (step.reads === NO_VALUE || step.reads === values[step.key]);

function applyStep(step: OrderStep, done: Set<OrderStep>, values: number[]): void {
  if (step.occurs !== 'any number of times') done.add(step);
  if (step.writes !== NO_VALUE) values[step.key] = step.writes;
}

export function isLegalOrder(
  order: readonly OrderStep[],
  steps: readonly OrderStep[],
  { initial }: EncodedHistory,
): boolean {
  const done = new Set<OrderStep>();
  const values = [...initial];
  for (const step of order) {
    if (!canOccur(step, done, values)) return false;
    applyStep(step, done, values);
  }
  return steps.every((step) => done.has(step) || !isRequired(step));
}

/** Whether the steps have an order. Null if there are too many possibilities. */
export function hasOrderByEnumeration(steps: readonly OrderStep[], { initial }: EncodedHistory): boolean | null {
  const required = steps.filter(isRequired);
  const keys = [...new Set(steps.map(({ key }) => key))];
  const states = new Map([['', { done: new Set<OrderStep>(), values: initial }]]);
  // A breadth-first search: the loop also visits the states that it adds.
  for (const state of states.values()) {
    if (required.every((step) => state.done.has(step))) return true;
    if (states.size > STATES_MAX) return null;
    for (const step of steps.filter((candidate) => canOccur(candidate, state.done, state.values))) {
      const done = new Set(state.done);
      const values = [...state.values];
      applyStep(step, done, values);
      states.set(`${[...done].map(({ id }) => id).sort()} ${keys.map((key) => values[key])}`, { done, values });
    }
  }
  return false;
}
