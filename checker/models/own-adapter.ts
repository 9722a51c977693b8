/** Gives a user's model or judge the form of the built-in ones. */

import { isFinalRead, type Operation } from '../../history/operation.ts';
import { anyForm, type HistoryModel, perKey } from './history-model.ts';
import { isObservedMismatch } from './mismatch.ts';
import { checkedModel, findingsOf } from './own-calls.ts';
import type { Judge, Model, OwnModel } from './own-model.ts';
import { UNKNOWN_TRAITS } from './traits.ts';
import { verdictOfFindings, type WholeModel } from './whole/whole-model.ts';

export function adapted({ name, own }: OwnModel, operations: readonly Operation[]): HistoryModel | WholeModel {
  return typeof own === 'function' ? ofJudge(name, own) : ofModel(name, own, operations);
}

/** It accepts every operation name in the history. */
function ofModel(name: string, given: Model, operations: readonly Operation[]): HistoryModel {
  const model = checkedModel(name, given);
  return {
    name,
    summary: '',
    conventions: '',
    traits: UNKNOWN_TRAITS,
    expectedForm: anyForm,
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
    expectedForm: anyForm,
    judge(operations, options) {
      const began = performance.now();
      const findings = findingsOf(name, judge, operations);
      // Nothing tells which findings of a user's judge are absences. A trial says when they may be.
      const isAbsence = (options.cutShort ?? options.waitedMs) !== undefined;
      const marked = typeof findings === 'string' ? findings : findings.map((one) => ({ isAbsence, ...one }));
      return verdictOfFindings(name, operations, [marked], began, options);
    },
  };
}
