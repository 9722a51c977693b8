/** The verdict on a trial whose process ended in the middle, for example because its client called `process.exit`. */

import { judgeOrError } from '../../checker/judge.ts';
import type { Verdict } from '../../checker/verdict.ts';
import type { Operation } from '../../history/operation.ts';
import { buildVerdictReasons, type Reason, reasonsOf } from '../../history/reasons/reason.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { buildUnfinishedJudgeOptions } from './judging.ts';

/** The violation among the answers that were recorded until then; null if there is none that can be trusted. */
export function findViolationBeforeExit(
  spec: CompleteSpec,
  operations: readonly Operation[],
  exitReason: Reason,
): Verdict | null {
  const judgeOptions = buildUnfinishedJudgeOptions(spec);
  // Native code that crashes may have recorded anything, and a user's model may be what ended the process.
  if (exitReason.code === 'process-crashed' || typeof judgeOptions.model === 'object') return null;
  const verdict = judgeOrError(operations, judgeOptions);
  if (verdict instanceof Error || verdict.outcome !== 'violation') return null;
  // Without overlap, the trial may still have been in its sequential preflight, where the client itself is unproven.
  if (verdict.statistics.overlappingPairs === 0) return null;
  return { ...verdict, ...buildVerdictReasons([...reasonsOf(verdict), exitReason]) };
}
