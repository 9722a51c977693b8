/**
 * Wraps a user's model (a state machine) or judge (a function over the whole history) in the interface of the built-in
 * models.
 */

import { decodeBigInts } from '../../../history/large-integers.ts';
import { isFinalRead, type Json, type Operation } from '../../../history/operation.ts';
import { acceptAnyForm, type HistoryModel, partitionByKey } from '../history-model.ts';
import { isObservedMismatch } from '../mismatch.ts';
import { UNKNOWN_TRAITS } from '../traits.ts';
import { buildVerdictFromFindings, type WholeModel } from '../whole/whole-model.ts';
import { guardUserModel, OPERATION_INDEX, runUserJudge } from './guarded-calls.ts';
import type { Judge, Model, UserModel } from './user-model.ts';

export function adaptUserModel(
  { name, own: definition }: UserModel,
  operations: readonly Operation[],
): HistoryModel | WholeModel {
  return typeof definition === 'function'
    ? adaptJudge(name, definition)
    : adaptStateMachine(name, definition, operations);
}

/** The types still say Json, so that users' models that never meet a large integer need not narrow it. */
function withBigInts(operation: Operation): Operation {
  const value = decodeBigInts(operation.value) as Json;
  const result = decodeBigInts(operation.result) as Json;
  return value === operation.value && result === operation.result ? operation : { ...operation, value, result };
}

/** The resulting model accepts every operation name in the history. */
function adaptStateMachine(name: string, userModel: Model, operations: readonly Operation[]): HistoryModel {
  const model = guardUserModel(name, userModel, operations);
  return {
    name,
    summary: '',
    conventions: '',
    traits: UNKNOWN_TRAITS,
    reads: 'everything',
    expectedForm: acceptAnyForm,
    functions: Object.fromEntries([...new Set(operations.map(({ f }) => f))].map((f) => [f, 'other'])),
    initial: null,
    byKey: model.partition === undefined,
    createStateMachine: () => partitionByKey(model),
    translate(operation) {
      const { f, key, value, result, outcome } = withBigInts(operation);
      // A compare-and-set that did not match is recorded as failed, but reaches the model as the result false.
      // Undefined means unknown.
      const output = outcome === 'ok' ? result : isObservedMismatch(operation) ? false : undefined;
      return {
        input: { f, key, value: isFinalRead(operation) ? null : value, [OPERATION_INDEX]: operation.index },
        output,
      };
    },
  };
}

function adaptJudge(name: string, judge: Judge): WholeModel {
  return {
    name,
    summary: '',
    conventions: '',
    traits: UNKNOWN_TRAITS,
    reads: 'everything',
    expectedForm: acceptAnyForm,
    listsEveryKind: true,
    judge(operations, options) {
      const startedMs = performance.now();
      const findings = runUserJudge(name, judge, operations.map(withBigInts));
      // We cannot tell which of a user's findings only mean that a final read lacked data. If the trial cut its final
      // reads short or retried them, all findings are treated so by default.
      const isAbsence = (options.cutShort ?? options.waitedMs) !== undefined;
      // A string is the judge's reason why the outcome is unknown.
      const marked = typeof findings === 'string' ? findings : findings.map((finding) => ({ isAbsence, ...finding }));
      return buildVerdictFromFindings(name, operations, [marked], startedMs, options);
    },
  };
}
