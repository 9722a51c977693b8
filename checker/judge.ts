/** Turns a history into a verdict, by the model and the promise that were asked for. */

import { runInNewContext } from 'node:vm';
import type { Operation } from '../history/operation.ts';
import { buildVerdictReasons } from '../history/reasons/reason.ts';
import { isWeakerPromise } from './expectations.ts';
import { DEFAULT_TIME_MS, type JudgeOptions, judgingIn, OVERTIME_MS } from './judge-options.ts';
import { judgeLinearizable, NIL_IS_ANY, tellsSomething, withReason } from './linearizability.ts';
import { MalformedAnswer, type SortedAnswers, sortAnswers, withMalformed } from './malformed.ts';
import { type HistoryModel, ModelError } from './models/history-model.ts';
import { anyModelFor } from './models/registry.ts';
import { unusedSetting, withUsualExpect } from './models/settings.ts';
import type { WholeModel } from './models/whole/whole-model.ts';
import { HistoryError } from './porcupine-ts/src/operation.ts';
import { judgeWeaker, promisesLeft } from './sessions/verdict.ts';
import { countHistory } from './statistics.ts';
import type { Verdict } from './verdict.ts';

/** Judges a history. An invalid history never throws: its verdict is `broken`, with the reason. */
export async function judge(operations: readonly Operation[], asked: JudgeOptions = {}): Promise<Verdict> {
  const found = verdictOrObjection(operations, asked);
  if (!(found instanceof Error)) return found;
  const judging = judgingIn(asked);
  const statistics = { ...countHistory(operations), concurrencyMax: 0, steps: 0, ms: 0 };
  const reason = found instanceof MalformedAnswer ? found.reason : found.message;
  const nothing = { anomalies: [], keys: [], statistics, ...buildVerdictReasons([reason]) };
  return { outcome: 'broken', valid: 'unknown', model: judging.model, judging, ...nothing };
}

/**
 * Returns an error if the history makes no sense under its model. The error has the index of the operation at fault, if
 * there is one.
 */
export function verdictOrObjection(
  operations: readonly Operation[],
  asked: JudgeOptions = {},
): Verdict | ModelError | HistoryError {
  const judged = judgeWellFormed(operations, asked);
  return judged instanceof Error ? judged : withMalformed(judged.verdict, judged.malformed, operations);
}

/** The verdict on the well-formed answers alone. It is not the history's verdict until `withMalformed` has seen it. */
export function judgeWellFormed(
  operations: readonly Operation[],
  asked: JudgeOptions,
): (SortedAnswers & { readonly verdict: Verdict }) | ModelError | HistoryError {
  const started = performance.now();
  try {
    const model = anyModelFor(asked.model ?? 'auto', operations);
    // An empty history does not show which model is meant.
    const options = operations.length === 0 ? asked : settledFor(model, asked);
    const { wellFormed, malformed } = sortAnswers(model, operations);
    const work = (): Verdict =>
      'judge' in model ? judgeWhole(model, wellFormed, options) : judgeObject(model, wellFormed, options, started);
    // Only a script's timeout can end a loop in a user's model.
    const timeout = Math.min(2 ** 31, Math.ceil(asked.timeMs ?? DEFAULT_TIME_MS) + OVERTIME_MS);
    const verdict: Verdict =
      typeof asked.model === 'object' ? runInNewContext('work()', { work }, { timeout }) : work();
    return { verdict: { ...verdict, judging: judgingIn(options) }, wellFormed, malformed };
  } catch (error) {
    if (error instanceof ModelError || error instanceof HistoryError) return error;
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return new ModelError('the model was still running a minute after the time limit: look for an endless loop in it');
  }
}

/**
 * Names the model that was detected, and the promise that applies. Throws ModelError for a setting that the model would
 * ignore.
 */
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

/**
 * Adds the weaker promises of registers: as the verdict if only they are expected, or else to show what is left after a
 * violation.
 */
function judgeObject(
  model: HistoryModel,
  operations: readonly Operation[],
  options: JudgeOptions,
  started: number,
): Verdict {
  const { expect = [], nilReads } = options;
  if (expect.length > 0 && expect.every(isWeakerPromise))
    return judgeWeaker(model, operations, expect, options, started);
  const verdict = judgeLinearizable(model, operations, options, started);
  if (model.reconsider !== undefined) return model.reconsider(verdict, operations, options);
  if (verdict.outcome !== 'violation' || !model.takes?.includes('sessions')) return verdict;
  const promises = promisesLeft(
    model,
    nilReads === 'any' ? operations.filter(tellsSomething) : operations,
    options,
    started,
  );
  return promises === null ? verdict : { ...verdict, promises };
}
