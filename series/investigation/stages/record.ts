/**
 * Stores a failure's trial, with its report. A search records nothing. So a simulated trial runs again, and one on
 * processes is imported from the bundle that it came with.
 */

import { discardTrials } from '../../../history/store/results-folder.ts';
import { findNondeterminism } from '../../../trial/determinism.ts';
import { isTraced } from '../../../trial/spec/world-kind.ts';
import { isSimulated } from '../../../world/name.ts';
import { describeRerun } from '../../describe-failure.ts';
import { NotRepeatable } from '../../hunt/worlds.ts';
import { importTrialBundle } from '../../import-bundle.ts';
import type { TrialEvent, TrialSummary } from '../../summary.ts';
import type { Stage } from '../find.ts';

export const NOT_REPRODUCED_MESSAGE =
  'it did not reproduce exactly: the program reads something that the simulator does not control';

/** Whether a trial came with its record, or can be run again for one. */
export const canBeRecorded = (run: TrialSummary): boolean =>
  run.bundle !== undefined || (isSimulated(run) && (run.outcome === 'violation' || run.worlds !== undefined));

export const record: Stage = async (
  { run, spec, shrunk },
  { store: database, runner, tally, signal, hardEnd, report },
) => {
  if (run === undefined || shrunk !== null) return {};
  if (run.bundle !== undefined) return { trial: importTrialBundle(database, run.bundle, spec) };
  if (!canBeRecorded(run)) throw new Error('it was too large, or one of many');
  const onEvent = (event: TrialEvent): void => {
    const activity = 'began' in event ? 'replaying it to record it' : describeRerun(event);
    if (activity !== null) report(activity);
  };
  const options = { purpose: 'recording', tally, store: database, earlier: run, onEvent } as const;
  const rerun = await runner.run(spec, { ...options, signal: hardEnd, stacksSignal: signal });
  const { stored } = rerun ?? {};
  if (hardEnd.aborted && (rerun?.outcome !== run.outcome || rerun.traceHash !== run.traceHash)) {
    if (stored) discardTrials(database, [stored.id]);
    throw new Error('the budget ended before it was recorded');
  }
  if (!rerun || !stored) throw new Error(`seed ${run.seed}: ${rerun?.summary ?? 'it was interrupted'}`);
  const reason = isTraced(spec) && rerun.outcome === 'violation' ? null : await findNondeterminism(spec, rerun, run);
  if (reason !== null) {
    const message = `seed ${run.seed} did not reproduce: ${reason.text}`;
    // The violation still counts without a record, but a trial that passed must not be stored in its place.
    discardTrials(database, [stored.id]);
    throw isTraced(spec) ? new Error(message) : new NotRepeatable(message);
  }
  const isRepeatable = rerun.reasons.every(({ code }) => code !== 'program-unrepeatable');
  return { trial: stored, isReproduced: isRepeatable && rerun.traceHash === run.traceHash };
};
