/** Judges the history of a stored trial with the same model and checker options as its original verdict. */

import { checkHistory } from '../../checker/files/check-history.ts';
import { judge } from '../../checker/judge.ts';
import { type JudgeOptions, toStoredJudging } from '../../checker/judge-options.ts';
import type { Judging, Verdict } from '../../checker/verdict.ts';
import { FORMATS } from '../../history/formats/registry.ts';
import type { Operation } from '../../history/operation.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { historySourceOf } from '../imported/history-source.ts';
import { resolveModelOption } from '../imported/import-options.ts';
import { InputError } from '../input-error.ts';
import { BUILT_IN_DEFINITIONS, type WithDefinitions } from '../spec/definitions.ts';
import { parseSpecForJudging, parseStoredVerdict } from '../stored.ts';
import { buildUnfinishedJudgeOptions } from './judging.ts';

export interface TrialToJudge extends TrialRow, WithDefinitions {
  /** What the user has changed since the trial was recorded, and was told about. */
  readonly replaced?: Pick<JudgeOptions, 'model' | 'expect'>;
}

/** The model and checker options of a trial: those of its verdict, or else those of its import or its spec. */
export function readStoredJudging(trial: TrialRow & WithDefinitions): Judging {
  const stored = trial.verdict === null ? undefined : parseStoredVerdict(trial).judging;
  return stored ?? historySourceOf(trial) ?? toStoredJudging(buildUnfinishedJudgeOptions(parseSpecForJudging(trial)));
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
