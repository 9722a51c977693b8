/** Finds out which faults a simulated failure needs. Its id depends on that, and shrinking goes on from the result. */

import type { Blame } from '../../../checker/verdict.ts';
import type { ResultsDatabase } from '../../../history/store/results-database.ts';
import { abortAfter } from '../../../runtime/abort-after.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import { isSimulated } from '../../../world/name.ts';
import { signatureOf } from '../../failure/failure.ts';
import { needsNativeStack } from '../../identity/compare.ts';
import { findNeededFaults } from '../../shrink/blame/experiment.ts';
import type { Reproduce } from '../../shrink/simulated-test.ts';
import { chooseFailure, judgeRerun } from '../../shrink/simulated-test.ts';
import type { Find, Stage } from '../find.ts';

/** One stubborn failure must not take a whole hunt's time. */
const EXPERIMENT_MAX_MS = 60_000;

export const blame: Stage = async (find, context) => {
  const { run, spec } = find;
  if (!run?.oracle || !isSimulated(spec) || !find.isReproduced || find.blame !== undefined) return {};
  const inherited = readBlameOfSameTrace(find, context.store);
  if (inherited !== undefined) return { blame: inherited };
  const signal = abortAfter(EXPERIMENT_MAX_MS, context.signal);
  // In the record, a crash may have its native stack.
  const { symptoms } = find.trial && find.failure ? signatureOf(find.failure) : run;
  const failure = chooseFailure(spec, { oracle: run.oracle, symptoms });
  const examines = Boolean(context.source.expected?.size) || needsNativeStack(failure);
  const reproduce: Reproduce = async (candidate) => {
    context.report('trying which faults it needs');
    return judgeRerun(await context.tryRun(candidate, { tally: context.tally, signal, examines }), failure);
  };
  const trial = run.frozen ? run : await reproduce(spec, 'the same trial');
  if (typeof trial === 'string') return { isCutShort: signal.aborted };
  const limits = { signal, ...(context.isKnownCause && { isKnownCause: context.isKnownCause }) };
  const experiment = await findNeededFaults({ spec, trial }, reproduce, limits);
  return { experiment, blame: experiment.blame, isCutShort: context.signal.aborted };
};

/** A rerun with the same trace needs the same faults. */
function readBlameOfSameTrace({ trial }: Find, database: ResultsDatabase): Blame | undefined {
  if (trial === null) return undefined;
  const rerun = database.getTrial(trial.id);
  const repeated = database.findTrial(rerun.provenance.repeatOf);
  return repeated?.traceHash === rerun.traceHash ? parseStoredVerdict(repeated).blame : undefined;
}
