/**
 * Refuses a file that spells a function otherwise than the user's model does, such as `set` for `put`. The model would
 * reject or ignore those calls, or take them for others, so neither a pass nor a violation would mean anything.
 *
 * A model knows a name if it treats it otherwise than a made-up one. An unknown name alone is no mistake, because the
 * model's last `else` may be meant for it. It is one if the model knows a synonym instead.
 */

import { runInNewContext } from 'node:vm';
import { standardFunctionName } from '../../../history/formats/dialect/vocabulary.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { collectFunctionNames } from '../../../history/operation-names.ts';
import { DEFAULT_TIME_MS, OVERTIME_MS } from '../../judge-options.ts';
import { ModelContractError } from '../../porcupine-ts/src/model.ts';
import { spoilAnswer } from '../../porcupine-ts/src/model-checks/made-up-answers.ts';
import { isSameState, THREW, tryStep } from '../../porcupine-ts/src/model-checks/try-step.ts';
import { assumptionsOf } from '../../porcupine-ts/src/states/assumptions.ts';
import { type HistoryModel, ModelError } from '../history-model.ts';
import { adaptUserModel, withBigInts } from './adapter.ts';
import { runUserJudge } from './guarded-calls.ts';
import { sampleOperations } from './model-check.ts';
import type { Judge, UserModel } from './user-model.ts';

/** It has only letters, so that it passes a model's test for a well-formed name. */
const MADE_UP_NAME = 'qzqzq';
const REPLAYED_MAX = 2000;
const TWIN_NAMES = [
  ['read', 'get'],
  ['write', 'put', 'set'],
];

/** Whether the model treats the calls of `f` otherwise under this name than under the made-up one. */
type NameTest = (f: string, name: string) => boolean;

function listSynonyms(f: string): string[] {
  const standard = standardFunctionName(f);
  return (TWIN_NAMES.find((twins) => twins.includes(standard)) ?? [standard]).filter((name) => name !== f);
}

/** Call this after the check, so that it cannot change the findings of a judge that keeps state. */
export function findUnknownName(
  model: UserModel,
  operations: readonly Operation[],
  timeMs = DEFAULT_TIME_MS,
): ModelError | null {
  const functions = [...collectFunctionNames(operations)].filter((f) => listSynonyms(f).length > 0);
  if (functions.length === 0) return null;
  const find = (): ModelError | null => {
    const { own } = model;
    const knows = typeof own === 'function' ? createJudgeTest(own, operations) : createStepTest(model, operations);
    for (const f of functions) {
      const synonym = knows(f, f) ? undefined : listSynonyms(f).find((name) => knows(f, name));
      if (synonym !== undefined)
        return new ModelError(
          `the model knows "${synonym}", but not "${f}"; if they are the same, rename it in the model, or return ` +
            `"${synonym}" as "f" from a --map; if not, test for "${f}" in the model, and throw on other names`,
        );
    }
    return null;
  };
  try {
    // Only a script's timeout can end a loop in the model.
    return runInNewContext('find()', { find }, { timeout: Math.min(2 ** 31, Math.ceil(timeMs) + OVERTIME_MS) });
  } catch (error) {
    // The check itself has reported what is wrong with the model.
    if (error instanceof ModelError || error instanceof ModelContractError) return null;
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return new ModelError(
      'the model was still running a minute after the time limit: look for an endless loop in it, or raise --budget',
    );
  }
}

/** Replays the calls, and compares single steps: with the recorded answer, a wrong one and an unknown one. */
function createStepTest(userModel: UserModel, operations: readonly Operation[]): NameTest {
  const historyModel = adaptUserModel(userModel, operations) as HistoryModel;
  const model = historyModel.createStateMachine(null);
  // The check has looked for steps that change their state. Doing so again would serialize a large one at each step.
  assumptionsOf(model)?.adopt();
  const isState = (next: unknown): boolean => next !== undefined && next !== THREW;
  const done = operations.filter(({ outcome }) => outcome !== 'fail');
  const replayed = new Set([...done.slice(0, REPLAYED_MAX), ...sampleOperations(done)]);
  return (f, name) => {
    const states = new Map<Operation['key'], unknown>();
    return replayed.values().some((operation) => {
      const state = states.has(operation.key) ? states.get(operation.key) : model.init();
      const { input, output } = historyModel.translate(operation);
      const step = (spelling: string, answer: unknown): unknown =>
        tryStep(model, state, { ...(input as object), f: spelling }, answer);
      // The order of the calls need not explain the recorded answer.
      const recorded = step(operation.f, output);
      const reached = isState(recorded) ? recorded : step(operation.f, undefined);
      if (isState(reached)) states.set(operation.key, reached);
      const differs = (answer: unknown): boolean => {
        const next = step(name, answer);
        const other = step(MADE_UP_NAME, answer);
        return isState(next) && isState(other) ? !isSameState(model, next, other) : next !== other;
      };
      return operation.f === f && [output, spoilAnswer(output)[0], undefined].some(differs);
    });
  };
}

/** A judge may react to a read only if it knows the writes too, so the other functions are tried in each spelling. */
function createJudgeTest(judge: Judge, operations: readonly Operation[]): NameTest {
  const names = [...collectFunctionNames(operations)];
  const spellings = [
    names,
    names.map((f) => (listSynonyms(f).length > 0 ? MADE_UP_NAME : f)),
    ...[0, 1, 2].map((at) => names.map((f) => listSynonyms(f)[at] ?? listSynonyms(f)[0] ?? f)),
  ];
  const createTest = (history: readonly Operation[]): NameTest => {
    const summaries = new Map<string, string>();
    const summarise = (spelling: readonly string[]): string =>
      summaries.getOrInsertComputed(JSON.stringify(spelling), () =>
        summariseFindings(
          judge,
          history.map((operation) => ({ ...operation, f: spelling[names.indexOf(operation.f)] as string })),
        ),
      );
    return (f, name) => {
      const at = names.indexOf(f);
      return spellings.some((others) => summarise(others.with(at, name)) !== summarise(others.with(at, MADE_UP_NAME)));
    };
  };
  // A few calls, with right and with wrong answers, settle most names, without another run on the whole history.
  const samples = sampleOperations(operations);
  const spoiled = samples.map((operation) =>
    operation.result === null
      ? operation
      : { ...operation, result: (spoilAnswer(operation.result)[0] ?? null) as Json },
  );
  const tests = [samples, spoiled, operations].map(createTest);
  return (f, name) => tests.some((knows) => knows(f, name));
}

/** Leaves out the texts, which may quote a name. */
function summariseFindings(judge: Judge, history: readonly Operation[]): string {
  try {
    // A judge may sort or consume what it gets.
    const findings = runUserJudge('', judge, structuredClone(history).map(withBigInts));
    if (typeof findings === 'string') return 'unknown';
    return JSON.stringify(findings.map(({ operations }) => operations.map(({ index }) => index)));
  } catch {
    return 'threw';
  }
}
