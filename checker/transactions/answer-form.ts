/** The form of a committed transaction's answer: the steps of its request, with the values read filled in. */

import { everyStep, isPacked, type StepTest } from '../../history/formats/builder/packed-steps.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { isRead, type Step, standardName, stepName } from './steps.ts';

const STEPS = "the same steps, with each read's result in place of null";

/** A file may give the steps only once, and so have no result. */
export function expectedSteps(operation: Operation): string | null {
  if (isPacked(operation)) return null;
  const { value, result } = operation;
  if (result === null) return null;
  if (!areSteps(result)) return STEPS;
  if (!areSteps(value)) return null;
  const isAnswered = (asked: Step, at: number): boolean =>
    repeats(asked, result[at] ?? []) || result.some((step) => repeats(asked, step));
  return value.every(isAnswered) ? null : STEPS;
}

export function expectedListSteps(operation: Operation): string | null {
  const readsNoList = !everyStep(operation, 'answered', isListIfRead) && areSteps(operation.result);
  return readsNoList ? 'a list for each read' : expectedSteps(operation);
}

const isListIfRead: StepTest = (name, _key, value) =>
  value === null || Array.isArray(value) || standardName(name) !== 'r';

const areSteps = (steps: Json): steps is readonly Step[] =>
  Array.isArray(steps) && steps.every((step) => Array.isArray(step) && step.length >= 2 && typeof step[0] === 'string');

function repeats(asked: Step, step: Step): boolean {
  if (asked[0] !== step[0] && stepName(asked) !== stepName(step)) return false;
  return isKept(asked[1], step[1]) && (isKept(asked[2], step[2]) || isRead(asked));
}

/** A request may leave a place open, and a store may return a number as text. */
function isKept(asked: Json = null, answered: Json = null): boolean {
  if (asked === null || asked === answered) return true;
  return typeof asked === 'object' || typeof answered === 'object'
    ? sameJson(asked, answered)
    : `${asked}` === `${answered}`;
}
