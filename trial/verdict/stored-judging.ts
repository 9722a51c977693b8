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
 * How a trial was judged, or is to be. For the verdicts of earlier versions, which do not say, it is derived from the
 * rest of the record.
 */
export function readStoredJudging(trial: TrialRow & WithDefinitions): Judging {
  const source = historySourceOf(trial);
  if (trial.verdict === null) return source ?? toStoredJudging(buildUnfinishedJudgeOptions(parseSpecForJudging(trial)));
  const { judging, model, isolation, promises } = parseStoredVerdict(trial);
  if (judging !== undefined) return judging;
  if (source !== null) return { ...source, model };
  const { model: specModel, expect: specExpect, check } = (trial.spec ?? {}) as Partial<Spec>;
  const workload = trial.workload ?? '';
  const isWorkloadModel = specModel === undefined && (isFileName(workload) || !isBuiltInModel(model));
  const expect =
    specExpect?.split(',').flatMap((name) => parseExpectation(name) ?? []) ?? (isolation ?? promises)?.expected;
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
  const judging = readStoredJudging(trial);
  // The hold time belongs to the recorded model.
  const { holdMs: _, ...withoutHoldTime } = judging;
  const kept = replaced?.model === judging.model ? judging : withoutHoldTime;
  const options = { ...(replaced?.model ? kept : resolveModelOption({ ...judging, definitions })), ...replaced };
  const source = historySourceOf(trial);
  if (source === null) return judge(operations, options);
  const { history, format, notes, notation = {} } = source;
  const initialUnknown = FORMATS.find(({ name }) => name === format)?.initialUnknown ?? false;
  const read = { operations, format, initialUnknown, notes, notation, lineOf: () => null };
  const { verdict, error } = await checkHistory(history, read, options);
  if (verdict === null) throw new InputError(error ?? `${history}: no verdict`);
  return verdict;
}
