/**
 * Wraps a user's model (a state machine) or judge (a function over the whole history) in the interface of the built-in
 * models.
 */

import { decodeBigInts } from '../../../history/large-integers.ts';
import { type Invocation, isFinalRead, type Json, type Operation } from '../../../history/operation.ts';
import type { Anomaly } from '../../verdict.ts';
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
export function withBigInts(operation: Operation): Operation {
  const value = decodeBigInts(operation.value) as Json;
  const result = decodeBigInts(operation.result) as Json;
  return value === operation.value && result === operation.result ? operation : { ...operation, value, result };
}

/** The resulting model accepts every operation name in the history. */
function adaptStateMachine(name: string, userModel: Model, operations: readonly Operation[]): HistoryModel {
  const model = guardUserModel(name, userModel, operations);
  const adapted: HistoryModel = {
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
  if (model.describe === undefined) return adapted;
  const describe = (operation: Operation): string => {
    const { input, output } = adapted.translate(operation);
    return String(model.describe?.(input as Invocation, output));
  };
  return {
    ...adapted,
    reviseVerdict: (verdict, judged) => ({
      ...verdict,
      anomalies: verdict.anomalies.map((anomaly) => addDescriptions(anomaly, judged, describe)),
    }),
  };
}

/** As many as a report draws. */
const DESCRIBED_MAX = 36;

/** Stores the model's words for the core's operations, because a report is also written without the model. */
function addDescriptions(
  anomaly: Anomaly,
  operations: readonly Operation[],
  describe: (operation: Operation) => string,
): Anomaly {
  const core = new Set(anomaly.core);
  const distanceOf = ({ index, invokedAt }: Operation): number =>
    index === anomaly.culprit ? -1 : Math.abs(invokedAt - anomaly.at);
  const descriptions = operations
    .filter(({ index }) => core.has(index))
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .slice(0, DESCRIBED_MAX)
    .flatMap((operation) => {
      try {
        return { operation: operation.index, text: describe(operation) };
      } catch {
        // A mistake in a text must not hide a confirmed violation.
        return [];
      }
    });
  return { ...anomaly, facts: { ...anomaly.facts, descriptions } };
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
