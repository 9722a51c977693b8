/** Gives a user's model or judge the form of the built-in ones. */

import { type Invocation, isFinalRead, type Json, type Operation } from '../../history/operation.ts';
import type { Model as CheckedModel } from '../porcupine-ts/src/model.ts';
import { type HistoryModel, ModelError, perKey } from './history-model.ts';
import { isObservedMismatch } from './mismatch.ts';
import type { Judge, Model, OwnModel } from './own-model.ts';
import { defaultKey } from './own-states.ts';
import { UNKNOWN_TRAITS } from './traits.ts';
import { verdictOfFindings, type WholeModel } from './whole/whole-model.ts';

export function adapted({ name, own }: OwnModel, operations: readonly Operation[]): HistoryModel | WholeModel {
  return typeof own === 'function' ? ofJudge(name, own) : ofModel(name, own, operations);
}

/** It accepts every operation name in the history. */
function ofModel(name: string, given: Model, operations: readonly Operation[]): HistoryModel {
  const keyOf = defaultKey(name, () => given.init());
  const model: CheckedModel<unknown, Invocation, Json> = {
    name,
    init: () => given.init(),
    step: (state, input, output) => given.step(state, input, output),
    key: (state) => given.key?.(state) ?? keyOf(state),
  };
  return {
    name,
    summary: '',
    conventions: '',
    traits: UNKNOWN_TRAITS,
    functions: Object.fromEntries([...new Set(operations.map(({ f }) => f))].map((f) => [f, 'other'])),
    initial: null,
    byKey: true,
    checked: () => perKey(model),
    meaning(operation) {
      const { f, key, value, result, outcome } = operation;
      const output = outcome === 'ok' ? result : isObservedMismatch(operation) ? false : undefined;
      return { input: { f, key, value: isFinalRead(operation) ? null : value }, output };
    },
  };
}

function ofJudge(name: string, judge: Judge): WholeModel {
  return {
    name,
    summary: '',
    conventions: '',
    traits: UNKNOWN_TRAITS,
    judge(operations, options) {
      const began = performance.now();
      try {
        const findings = judge(operations);
        if (typeof findings !== 'string' && !Array.isArray(findings))
          throw new TypeError('it must return a list of findings, or a sentence');
        // Nothing tells which findings of a user's judge are absences. A trial says when they may be.
        const isAbsence = (options.cutShort ?? options.waitedMs) !== undefined;
        const marked = typeof findings === 'string' ? findings : findings.map((one) => ({ isAbsence, ...one }));
        return verdictOfFindings(name, operations, [marked], began, options);
      } catch (error) {
        throw new ModelError(
          `the judge of the workload "${name}" threw: ${error instanceof Error ? error.message : error}`,
        );
      }
    },
  };
}
