/**
 * Detects a history of Elle's list-append test that was given to another model, so that the error can name the right
 * one.
 */

import { everyStep, type StepTest } from '../../history/formats/builder/packed-steps.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { ModelError, shortJson, stripColon } from '../models/history-model.ts';
import { normaliseStepName } from './steps.ts';

const isNotAppend: StepTest = (name) => normaliseStepName(name) !== 'append';

/**
 * Throws ModelError if a transaction appends a non-string, or if the history has both appends and "r" steps. Appends of
 * strings alone are valid for the kv model. A step is a micro-operation: [function, key, value].
 */
export function requireNotListAppend(operations: readonly Operation[]): void {
  // Most histories request no append at all, and this test is faster than the loop below.
  if (operations.every((operation) => operation.f !== 'txn' || everyStep(operation, 'asked', isNotAppend))) return;
  let firstAppend: { readonly operation: Operation; readonly step: Json } | null = null;
  let hasElleRead = false;
  for (const operation of operations) {
    if (operation.f !== 'txn' || !Array.isArray(operation.value)) continue;
    for (const step of operation.value as readonly Json[]) {
      if (!Array.isArray(step) || typeof step[0] !== 'string') continue;
      const f = stripColon(step[0]);
      if (f === 'r') hasElleRead = true;
      if (f !== 'append') continue;
      if (typeof step[2] !== 'string') throw createListAppendError(operation, step);
      firstAppend ??= { operation, step };
    }
    if (firstAppend !== null && hasElleRead) throw createListAppendError(firstAppend.operation, firstAppend.step);
  }
}

function createListAppendError({ index, f }: Operation, step: Json): ModelError {
  return new ModelError(
    `operation ${index} (${f}) has the step ${shortJson(step)}: this looks like Elle's list-append, which has a model of its own: --model list-append`,
    index,
  );
}
