/** Checks the results of the search with none of its shortcuts: replays an order, and tries every order of a core. */

import { isRequired, NONE, type Registers, type Step } from './steps.ts';

const STATES_MAX = 20_000;

const canOccur = (step: Step, done: ReadonlySet<Step>, values: readonly number[]): boolean =>
  !done.has(step) &&
  step.after.every((earlier) => done.has(earlier)) &&
  (step.until === null || !done.has(step.until)) &&
  (step.reads === NONE || step.reads === values[step.key]);

function occur(step: Step, done: Set<Step>, values: number[]): void {
  if (step.occurs !== 'any number of times') done.add(step);
  if (step.writes !== NONE) values[step.key] = step.writes;
}

export function replays(order: readonly Step[], steps: readonly Step[], { initial }: Registers): boolean {
  const done = new Set<Step>();
  const values = [...initial];
  for (const step of order) {
    if (!canOccur(step, done, values)) return false;
    occur(step, done, values);
  }
  return steps.every((step) => done.has(step) || !isRequired(step));
}

/** Whether the steps have an order. Null if there are too many possibilities. */
export function hasOrder(steps: readonly Step[], { initial }: Registers): boolean | null {
  const required = steps.filter(isRequired);
  const keys = [...new Set(steps.map(({ key }) => key))];
  const states = new Map([['', { done: new Set<Step>(), values: initial }]]);
  for (const state of states.values()) {
    if (required.every((step) => state.done.has(step))) return true;
    if (states.size > STATES_MAX) return null;
    for (const step of steps.filter((one) => canOccur(one, state.done, state.values))) {
      const done = new Set(state.done);
      const values = [...state.values];
      occur(step, done, values);
      states.set(`${[...done].map(({ id }) => id).sort()} ${keys.map((key) => values[key])}`, { done, values });
    }
  }
  return false;
}
