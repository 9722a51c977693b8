/**
 * Finds the functions whose answers a user's model ignores. A built-in model declares that; here the history is
 * replayed in call order, with wrong answers on the way. A function is settled by the first one that matters.
 */

import { isRecord, type Operation } from '../../../history/operation.ts';
import { isReadOnly, returnsFoundValue } from '../../../history/operation-names.ts';
import type { Reason } from '../../../history/reasons/reason.ts';
import { sameJson } from '../../../history/same-json.ts';
import { spoilAnswer } from '../../porcupine-ts/src/model-checks/made-up-answers.ts';
import { isAcknowledgement } from '../../porcupine-ts/src/model-checks/rejects-nothing.ts';
import { isSameState, THREW, tryStep } from '../../porcupine-ts/src/model-checks/try-step.ts';
import { listUnjudged } from '../../unjudged.ts';
import type { HistoryModel } from '../history-model.ts';

/** After this many answers of one function, only every SAMPLE_INTERVAL-th is tried. */
const TRIES_PER_FUNCTION = 64;
const SAMPLE_INTERVAL = 61;

const findsValue = (f: string): boolean => isReadOnly(f) || returnsFoundValue(f);

/** The successful operations of those functions that answer more than a constant "done". */
function listAnswered(operations: readonly Operation[]): Operation[] {
  const ok = operations.filter(({ outcome }) => outcome === 'ok');
  const names = new Set<string>();
  const firstByName = new Map<string, Operation['result']>();
  for (const { f, result } of ok) {
    if (names.has(f)) continue;
    if (!firstByName.has(f)) firstByName.set(f, result);
    const varies = isRecord(result) && !sameJson(result, firstByName.get(f) ?? null);
    const isValue = result === 0 || result === false || Array.isArray(result) || !isAcknowledgement(result);
    if (isValue || varies || findsValue(f)) names.add(f);
  }
  return ok.filter(({ f }) => names.has(f));
}

/** Those of `listAnswered` for whose function no wrong answer made a difference. */
function listIgnored(historyModel: HistoryModel, operations: readonly Operation[]): Operation[] {
  const answered = listAnswered(operations);
  const suspects = new Map(answered.map(({ f }) => [f, { acceptedCount: 0 }]));
  const model = historyModel.createStateMachine(historyModel.initial);
  const isState = (next: unknown): boolean => next !== undefined && next !== THREW;
  const states = new Map<Operation['key'], unknown>();
  for (const operation of [...operations].sort((a, b) => a.invokedAt - b.invokedAt)) {
    if (suspects.size === 0) break;
    const { f, key, outcome } = operation;
    if (outcome === 'fail') continue;
    const { input, output } = historyModel.translate(operation);
    const state = states.has(key) ? states.get(key) : model.init();
    const next = tryStep(model, state, input, output);
    // The order of the calls need not explain the recorded answer.
    const reached = isState(next) ? next : tryStep(model, state, input, undefined);
    if (isState(reached)) states.set(key, reached);
    const suspect = suspects.get(f);
    if (suspect === undefined || outcome !== 'ok' || !isState(reached)) continue;
    const count = suspect.acceptedCount++;
    if (isState(next) && count >= TRIES_PER_FUNCTION && count % SAMPLE_INTERVAL !== 0) continue;
    const makesDifference = (answer: unknown): boolean => {
      const other = tryStep(model, state, input, answer);
      return !isState(other) || !isSameState(model, next, other);
    };
    if (!isState(next) || spoilAnswer(output).some(makesDifference)) suspects.delete(f);
  }
  return answered.filter(({ f }) => (suspects.get(f)?.acceptedCount ?? 0) > 0);
}

/** What a pass must mention. */
export function describeIgnoredAnswers(model: HistoryModel, operations: readonly Operation[]): Reason[] {
  const ignored = listIgnored(model, operations);
  const reads = Object.fromEntries(Object.keys(model.functions).map((f) => [f, { argument: true, answer: false }]));
  return listUnjudged({ ...model, reads }, ignored, new Set(ignored.filter(({ f }) => findsValue(f))));
}
