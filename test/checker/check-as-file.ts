/** Takes a history through all that `ordeal check` does: parsing, judging and wording. */

import { Readable } from 'node:stream';
import { checkRun } from '../../checker/files/check-run.ts';
import type { CheckedFile, FileCheckOptions } from '../../checker/files/checked-file.ts';
import type { Verdict } from '../../checker/verdict.ts';
import { readRawHistory } from '../../history/files/read-history.ts';
import type { Operation } from '../../history/operation.ts';
import { describeConsistencyLevels } from '../../reports/trial/sentence/levels.ts';
import { describeTrialVerdict } from '../../reports/trial/sentence/verdict.ts';
import { trialOfHistory } from '../../reports/trial/trial-data.ts';

export function checkAsFile(history: readonly Operation[], options: FileCheckOptions): Promise<CheckedFile> {
  const text = history.map((operation) => `${JSON.stringify(operation)}\n`).join('');
  return checkRun('history.ndjson', (flags) => readRawHistory(Readable.from([text]), flags), options);
}

/** The sentence and the levels that the command prints. */
export function describeVerdict(operations: readonly Operation[], verdict: Verdict): string {
  const data = trialOfHistory('', operations, verdict, {}, []);
  return `${describeTrialVerdict(data)}\n${describeConsistencyLevels(verdict, data) ?? ''}`;
}
