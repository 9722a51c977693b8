/**
 * Some files have one field for what was written and what was read. A user's model that looks for the latter in the
 * result would take every read for empty, so neither a pass nor a violation would mean anything.
 */

import type { Json, Operation } from '../../../history/operation.ts';
import { THREW, tryStep } from '../../porcupine-ts/src/model-checks/try-step.ts';
import type { HistoryModel } from '../history-model.ts';
import { adaptUserModel } from './adapter.ts';
import { runModelCheck, sampleOperations } from './model-check.ts';
import type { UserModel } from './user-model.ts';

const MADE_UP_VALUE = 'no-such-value';

/** In a history without results: a call with a value, although its function must answer what another one stored. */
export function findMisplacedAnswer(userModel: UserModel, operations: readonly Operation[]): Operation | undefined {
  if (typeof userModel.own === 'function' || operations.some(({ result }) => result !== null)) return undefined;
  const samples = sampleOperations(operations.filter(({ outcome, value }) => outcome === 'ok' && value !== null));
  return runModelCheck(() => {
    const historyModel = adaptUserModel(userModel, operations) as HistoryModel;
    const model = historyModel.createStateMachine(null);
    const step = (state: unknown, operation: Operation): unknown => {
      const { input, output } = historyModel.translate(operation);
      const next = state === undefined ? undefined : tryStep(model, state, input, output);
      return next === THREW ? undefined : next;
    };
    return samples.flatMap((write) => {
      const state = step(model.init(), { ...write, outcome: 'info' });
      return samples.filter((read) => {
        const accepts = (value: Json, result: Json) => step(state, { ...read, value, result }) !== undefined;
        const ignoresValue = accepts(MADE_UP_VALUE, write.value) && !accepts(write.value, null);
        return ignoresValue && !accepts(MADE_UP_VALUE, MADE_UP_VALUE);
      });
    });
  })[0];
}
