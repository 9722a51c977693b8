/**
 * Converts a failed replay or regression to a result. Its id depends on the fault that it needs, and after a change of
 * the code only a new experiment shows that. Otherwise an expected loss in a kill would excuse one in a power cut, and
 * a bug that needs no fault would get the id of any fault that was near.
 */

import { traitsOf } from '../../../world/traits.ts';
import { addExperiment, readKeptFind } from '../../finds/kept-find.ts';
import { isLoss } from '../../identity/compare.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import { runExperiment } from '../../shrink/blame/run-experiment.ts';
import type { RecordedTrial } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import { exportTrialResult, type ItemNames } from '../trial-result.ts';
import { withoutAssumedCauses } from './assumed-causes.ts';

interface RerunContext extends ItemContext {
  /** The run repeats an expected failure, so it stays excused if the experiment proves nothing. */
  readonly isOfExpectedFailure?: boolean | undefined;
}

export async function exportRerunResult(
  names: ItemNames,
  run: RecordedTrial,
  context: RerunContext,
): Promise<ItemResult> {
  const { store: database, known } = context;
  const { spec } = run;
  const hasCauseInId = run.cause !== undefined && (known?.expectsAny || isLoss(run.symptoms?.[0]));
  if (spec === undefined || !traitsOf(run).isDeterministic || !hasCauseInId) {
    const result = exportTrialResult(names, run.stored, context);
    return traitsOf(run).isDeterministic
      ? result
      : withoutAssumedCauses(result, { find: run, trial: run.stored }, context);
  }
  const stored = readKeptFind(run, run.stored, database);
  const tally = new Tally({ isExcused: known?.createExcuseTest() });
  tally.add(run);
  // The violation stands even if the experiment fails.
  const experiment =
    stored.isReproduced && stored.blame === undefined
      ? await runExperiment(spec, run, { ...context, tally, examines: known?.expectsAny }).catch(() => undefined)
      : undefined;
  const kept = addExperiment(stored, experiment, database);
  const result = exportTrialResult(names, kept.trial, context);
  const doubt = tally.doubts[0]?.reasons[0];
  return {
    ...(context.isOfExpectedFailure ? result : await withoutAssumedCauses(result, kept, context)),
    ...(doubt && { reservation: fingerprintOfReason('unknown', doubt, spec.system) }),
  };
}
