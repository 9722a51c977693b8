/**
 * A search with few steps, to choose between two meanings of a history's answers. The usual check gives the verdict.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { checkPartitions } from '../porcupine-ts/src/check.ts';
import type { Outcome } from '../porcupine-ts/src/outcome.ts';
import { type HistoryModel, supportsFunction } from './history-model.ts';

const STEPS_MIN = 50_000;
const STEPS_PER_OPERATION = 25;

export function tryMeaning(model: HistoryModel, initial: Json, operations: readonly Operation[]): Outcome {
  const calls = operations.flatMap((operation) => {
    const { index: id, f, outcome, invokedAt: call, completedAt } = operation;
    if (outcome === 'fail' || (outcome === 'info' && isRead(f)) || !supportsFunction(model, f)) return [];
    return { id, process: id, call, return: outcome === 'ok' ? completedAt : null, ...model.translate(operation) };
  });
  const stepsMax = Math.max(STEPS_MIN, STEPS_PER_OPERATION * calls.length);
  const limits = { stepsMax, explainMax: 0, stopAtViolation: true };
  return checkPartitions(model.createStateMachine(initial), calls, limits).result.outcome;
}
