/** Judges the history of a stored trial with the same model and checker options as its original verdict. */

import { parseExpectation } from '../../checker/expectations.ts';
import { checkHistory } from '../../checker/files/check-history.ts';
import { judge } from '../../checker/judge.ts';
import { type JudgeOptions, toStoredJudging } from '../../checker/judge-options.ts';
import { isBuiltInModel } from '../../checker/models/registry.ts';
import type { Judging, Verdict } from '../../checker/verdict.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import type { Operation } from '../../history/operation.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { historySourceOf } from '../imported/history-source.ts';
import { resolveModelOption } from '../imported/import-options.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS, type WithDefinitions } from '../spec/definitions.ts';
import { isFileName } from '../spec/file-name.ts';
import type { Spec } from '../spec/schema.ts';
import { parseSpecForJudging, parseStoredVerdict } from '../stored.ts';
import { buildUnfinishedJudgeOptions } from './judging.ts';

export interface TrialToJudge extends TrialRow, WithDefinitions {
  /** What the user has changed since the trial was recorded, and was told about. */
  readonly replaced?: Pick<JudgeOptions, 'model' | 'expect'>;
}

/**
 * The model and checker options of a trial. They come from the first of these that applies:
 * 1. Without a verdict: the import's options, or else the spec.
 * 2. The options that are stored in the verdict.
 * 3. For a verdict of an earlier version, which stored none: its model, with the import's options or the spec.
 */
export function readStoredJudging(trial: TrialRow & WithDefinitions): Judging {
  const source = historySourceOf(trial);
  if (trial.verdict === null) return source ?? toStoredJudging(buildUnfinishedJudgeOptions(parseSpecForJudging(trial)));
  const { judging: storedOptions, model, isolation, promises: consistencyResults } = parseStoredVerdict(trial);
  if (storedOptions !== undefined) return storedOptions;
  if (source !== null) return { ...source, model };
  const { model: specModel, expect: specExpect, check } = (trial.spec ?? {}) as Partial<Spec>;
  const workload = trial.workload ?? '';
  const isWorkloadModel = specModel === undefined && (isFileName(workload) || !isBuiltInModel(model));
  const expect =
    specExpect?.split(',').flatMap((name) => parseExpectation(name) ?? []) ??
    (isolation ?? consistencyResults)?.expected;
  return {
    model: specModel === undefined || isBuiltInModel(specModel) ? model : specModel,
    ...(isWorkloadModel && { workload }),
    ...(expect && { expect }),
    ...(check && { timeMs: check.timeMs, memoryBytes: check.memoryMb * 1e6 }),
  };
}

/** Judges all or some of a trial's operations. Throws InputError if its model is a user's that is not loaded. */
export async function judgeAsStored(trial: TrialToJudge, operations: Operation[]): Promise<Verdict> {
  const { definitions = BUILT_IN_DEFINITIONS, replaced } = trial;
  const storedOptions = readStoredJudging(trial);
  // The hold time belongs to the recorded model.
  const { holdMs: _, ...withoutHoldTime } = storedOptions;
  const kept = replaced?.model === storedOptions.model ? storedOptions : withoutHoldTime;
  const options = { ...(replaced?.model ? kept : resolveModelOption({ ...storedOptions, definitions })), ...replaced };
  const source = historySourceOf(trial);
  if (source === null) return judge(operations, options);
  const { history, format, notes, notation = {} } = source;
  const initialUnknown = FORMATS.find(({ name }) => name === format)?.initialUnknown ?? false;
  const parsedHistory = { operations, format, initialUnknown, notes, notation, lineOf: () => null };
  const { verdict, error } = await checkHistory(history, parsedHistory, options);
  if (verdict === null) throw new InputError(error ?? `${history}: no verdict`);
  return verdict;
}
