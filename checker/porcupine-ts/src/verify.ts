/** Verifies a linearization. It shares no code with any search, so what it accepts is a proof. */

import { guardModel } from './guard-model.ts';
import type { GivenModel, Model } from './model.ts';
import { withRejectionCheck } from './model-checks/rejects-nothing.ts';
import type { CheckOperation } from './operation.ts';

/**
 * Returns why the order is invalid, or null if it is valid. A valid order has each completed operation once and each
 * open one at most once. It must also respect real time, and the model must allow every step.
 */
export const verify = <S, I, O>(
  given: GivenModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  linearization: readonly number[],
): string | null => {
  const model = guardModel(given);
  const positionOf = createPositionFinder(operations);
  const isPlaced = new Uint8Array(operations.length);
  // A model's `replay` applies operations in place, which avoids copying a large state at each step.
  const allows = model.replay?.() ?? createStepReplay(model);
  let latestCall = Number.NEGATIVE_INFINITY;
  for (const id of linearization) {
    const at = positionOf(id);
    const operation = operations[at];
    if (operation === undefined || isPlaced[at] === 1) return `operation ${id} is not in the history, or occurs twice`;
    isPlaced[at] = 1;
    if (operation.return !== null && operation.return < latestCall)
      return `operation ${id} returned before the call of an operation that is ordered before it`;
    latestCall = Math.max(latestCall, operation.call);
    if (!allows(operation.input, operation.output)) return `operation ${id} is not allowed at its place`;
  }
  const missing = operations.find((operation, at) => isPlaced[at] === 0 && operation.return !== null);
  if (missing !== undefined) return `operation ${missing.id} returned, but is not in the order`;
  if (model !== given)
    withRejectionCheck(
      model,
      () => operations,
      () => ({ outcome: 'pass' }),
    );
  return null;
};

/**
 * Finds the position of an id, or -1. Neighbours in an order are usually neighbours in the history, so a table is
 * rarely needed.
 */
const createPositionFinder = (operations: readonly CheckOperation<unknown, unknown>[]): ((id: number) => number) => {
  let positions: Map<number, number> | undefined;
  let at = 0;
  return (id) => {
    for (let tries = 0; tries < 256 && positions === undefined; tries++) {
      const found = operations[at]?.id;
      if (found === id) return at;
      if (found === undefined) break;
      at += found < id ? 1 : -1;
    }
    positions ??= new Map(operations.map((operation, position) => [operation.id, position]));
    return positions.get(id) ?? -1;
  };
};

const createStepReplay = <S, I, O>(model: Model<S, I, O>): ((input: I, output: O | undefined) => boolean) => {
  let state: S | undefined = model.init();
  return (input, output) => {
    state = model.step(state as S, input, output);
    return state !== undefined;
  };
};
