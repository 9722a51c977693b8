/** Turns a history into a verdict, by the model and the promise that were asked for. */

import { runInNewContext } from 'node:vm';
import type { Json, Operation } from '../history/operation.ts';
import { reasoned } from '../history/reasons/reason.ts';
import { isWeakerPromise, type RegisterPromise } from './expectations.ts';
import { DEFAULT_TIME_MS, type JudgeOptions, judgingIn, OVERTIME_MS } from './judge-options.ts';
import { judgeLinearizable, NIL_IS_ANY, tellsSomething, toCheck, withReason } from './linearizability.ts';
import { initialFor } from './models/first-values.ts';
import { type HistoryModel, ModelError } from './models/history-model.ts';
import { anyModelFor } from './models/registry.ts';
import { unusedSetting, withUsualExpect } from './models/settings.ts';
import { verdictOfFindings, type WholeModel } from './models/whole/whole-model.ts';
import { HistoryError } from './porcupine-ts/src/operation.ts';
import { untestedPromises, weakerPromises } from './sessions/promises.ts';
import { countHistory } from './statistics.ts';
import type { Verdict } from './verdict.ts';

/** Judges a history. An invalid history never throws: its verdict is `broken`, with the reason. */
export async function judge(operations: readonly Operation[], asked: JudgeOptions = {}): Promise<Verdict> {
  const found = verdictOrObjection(operations, asked);
  if (!(found instanceof Error)) return found;
  const judging = judgingIn(asked);
  const statistics = { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: 0 };
  const nothing = { anomalies: [], keys: [], statistics, ...reasoned([found.message]) };
  return { outcome: 'broken', valid: 'unknown', model: judging.model, judging, ...nothing };
}

/** Returns an error if the history makes no sense under its model. The error has the index of the operation at fault, if there is one. */
export function verdictOrObjection(
  operations: readonly Operation[],
  asked: JudgeOptions = {},
): Verdict | ModelError | HistoryError {
  const started = performance.now();
  try {
    const model = anyModelFor(asked.model ?? 'auto', operations);
    // An empty history does not show which model is meant.
    const options = operations.length === 0 ? asked : settledFor(model, asked);
    const work = (): Verdict =>
      'judge' in model ? judgeWhole(model, operations, options) : judgeObject(model, operations, options, started);
    // Only a script's timeout can end a loop in a user's model.
    const timeout = Math.min(2 ** 31, Math.ceil(asked.timeMs ?? DEFAULT_TIME_MS) + OVERTIME_MS);
    const verdict: Verdict =
      typeof asked.model === 'object' ? runInNewContext('work()', { work }, { timeout }) : work();
    return { ...verdict, judging: judgingIn(options) };
  } catch (error) {
    if (error instanceof ModelError || error instanceof HistoryError) return error;
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return new ModelError('the model was still running a minute after the time limit: look for an endless loop in it');
  }
}

/** Names the model that was detected, and the promise that applies. Throws ModelError for a setting that the model would ignore. */
function settledFor(model: HistoryModel | WholeModel, asked: JudgeOptions): JudgeOptions {
  const unused = unusedSetting(model, asked);
  if (unused !== null) throw new ModelError(unused);
  return { ...withUsualExpect(model, asked), ...(typeof asked.model !== 'object' && { model: model.name }) };
}

function judgeWhole(model: WholeModel, operations: readonly Operation[], options: JudgeOptions): Verdict {
  const named = { ...options, model: model.name };
  if (options.nilReads !== 'any') return model.judge(operations, named);
  return withReason(model.judge(operations.filter(tellsSomething), named), NIL_IS_ANY);
}

/** Adds the weaker promises of registers: as the verdict if only they are expected, or else to show what is left after a violation. */
function judgeObject(
  model: HistoryModel,
  operations: readonly Operation[],
  options: JudgeOptions,
  started: number,
): Verdict {
  const { expect = [], nilReads, timeMs = DEFAULT_TIME_MS } = options;
  const judged = nilReads === 'any' ? operations.filter(tellsSomething) : operations;
  const initialValues = (): ((key: string | null) => Json) => {
    const { initial, opening } = initialFor(model, operations, options.initial ?? options.initialOfFormat);
    const given = new Map(opening.map(({ key, value }) => [key, value]));
    return (key) => given.get(key) ?? initial;
  };
  const weaker = (expected: readonly RegisterPromise[]): ReturnType<typeof weakerPromises> =>
    weakerPromises(judged, initialValues(), expected, started + timeMs);
  if (expect.length === 0 || !expect.every(isWeakerPromise)) {
    const verdict = judgeLinearizable(model, operations, options, started);
    if (verdict.outcome !== 'violation' || !model.takes?.includes('sessions')) return verdict;
    const left = weaker(['linearizable']);
    return typeof left === 'string' ? verdict : { ...verdict, promises: left.promises };
  }
  // This refuses operations that the model does not know.
  toCheck(judged, model);
  const found = weaker(expect);
  if (typeof found !== 'string')
    return { ...verdictOfFindings(model.name, operations, found.results, started), promises: found.promises };
  const stronger = judgeLinearizable(model, operations, { ...options, onlyPass: true }, started);
  const untested = stronger.outcome === 'pass' ? untestedPromises(judged, initialValues(), expect) : [];
  if (untested.length > 0) return verdictOfFindings(model.name, operations, untested, started);
  if (stronger.outcome !== 'unknown') return stronger;
  const undecided = verdictOfFindings(
    model.name,
    operations,
    [`whether ${expect.join(' and ')} holds; ${found}`],
    started,
  );
  return { ...undecided, promises: { expected: expect, holds: [], broken: [], stalest: null } };
}
