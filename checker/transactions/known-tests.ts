/** Detects histories of well-known tests that were given to another model, so that the error can say what they are. */

import { everyStep, type StepTest } from '../../history/formats/builder/packed-steps.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { ModelError, plainName, shortJson } from '../models/history-model.ts';
import { standardName } from './steps.ts';

const isNoAppend: StepTest = (name) => standardName(name) !== 'append';

/** Throws ModelError if a transaction appends a non-string, or if the history has both appends and "r" steps. */
export function refuseListAppend(operations: readonly Operation[]): void {
  if (operations.every((one) => one.f !== 'txn' || everyStep(one, 'asked', isNoAppend))) return;
  let appending: { readonly operation: Operation; readonly step: Json } | null = null;
  let readsAsElle = false;
  for (const operation of operations) {
    if (operation.f !== 'txn' || !Array.isArray(operation.value)) continue;
    for (const step of operation.value as readonly Json[]) {
      if (!Array.isArray(step) || typeof step[0] !== 'string') continue;
      const f = plainName(step[0]);
      if (f === 'r') readsAsElle = true;
      if (f !== 'append') continue;
      if (typeof step[2] !== 'string') throw listAppend(operation, step);
      appending ??= { operation, step };
    }
    if (appending !== null && readsAsElle) throw listAppend(appending.operation, appending.step);
  }
}

function listAppend({ index, f }: Operation, step: Json): ModelError {
  return new ModelError(
    `operation ${index} (${f}) has the step ${shortJson(step)}: this looks like Elle's list-append, which has a model of its own: --model list-append`,
    index,
  );
}
