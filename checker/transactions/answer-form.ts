/**
 * Validates the form of a committed transaction's answer: it must repeat the steps (Elle's micro-operations) of its
 * request, with the values read filled in. The exports are the `expectedForm` of the transaction models: they return
 * null for a well-formed answer, and otherwise describe what was expected.
 */

import { everyStep, isPacked, type StepTest } from '../../history/formats/builder/packed-steps.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { sameJson } from '../../history/same-json.ts';
import { isRead, type MicroOperation, normaliseStepName, stepName } from './steps.ts';

const EXPECTED_STEPS = "the same steps, with each read's result in place of null";

/**
 * A null result is accepted, since a file may give the steps only once. An operation that the parser stored in packed
 * form is well-formed by construction.
 */
export function checkTransactionForm(operation: Operation): string | null {
  if (isPacked(operation)) return null;
  const { value: requestedSteps, result } = operation;
  if (result === null) return null;
  if (!areSteps(result)) return EXPECTED_STEPS;
  if (!areSteps(requestedSteps)) return null;
  const isAnswered = (requested: MicroOperation, index: number): boolean =>
    isEchoOf(requested, result[index] ?? []) || result.some((step) => isEchoOf(requested, step));
  return requestedSteps.every(isAnswered) ? null : EXPECTED_STEPS;
}

export function checkListTransactionForm(operation: Operation): string | null {
  const hasNonListRead = !everyStep(operation, 'answered', isListIfRead) && areSteps(operation.result);
  return hasNonListRead ? 'a list for each read' : checkTransactionForm(operation);
}

const isListIfRead: StepTest = (name, _key, value) =>
  value === null || Array.isArray(value) || normaliseStepName(name) !== 'r';

const areSteps = (steps: Json): steps is readonly MicroOperation[] =>
  Array.isArray(steps) && steps.every((step) => Array.isArray(step) && step.length >= 2 && typeof step[0] === 'string');

function isEchoOf(requested: MicroOperation, step: MicroOperation): boolean {
  if (requested[0] !== step[0] && stepName(requested) !== stepName(step)) return false;
  return isSameItem(requested[1], step[1]) && (isSameItem(requested[2], step[2]) || isRead(requested));
}

/** Compares a key or value loosely: null in the request matches anything, and a number may come back as a string. */
function isSameItem(requested: Json = null, answered: Json = null): boolean {
  if (requested === null || requested === answered) return true;
  return typeof requested === 'object' || typeof answered === 'object'
    ? sameJson(requested, answered)
    : `${requested}` === `${answered}`;
}
