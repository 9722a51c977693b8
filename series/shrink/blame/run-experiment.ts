/** Runs the first steps of shrinking by themselves, for a find that may not be shrunk any further. */

import { abortAfter } from '../../../runtime/abort-after.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { needsNativeStack } from '../../identity/compare.ts';
import type { Identity } from '../../identity/identity.ts';
import type { Runner } from '../../runner.ts';
import type { TrialSummary } from '../../summary.ts';
import type { Tally } from '../../tally.ts';
import { chooseFailure, judgeRerun, type Reproduce } from '../simulated-test.ts';
import { type Experiment, type ExperimentLimits, findNeededFaults } from './experiment.ts';

export interface ExperimentOptions extends ExperimentLimits {
  readonly runner: Runner;
  readonly tally: Tally;
  /** Those of the stored trial, in which a crash may have its native stack. */
  readonly symptoms?: readonly Identity[] | undefined;
  /** Set if the tally must know whether the reruns' violations are expected. */
  readonly examines?: boolean | undefined;
  readonly onExperimenting?: (find: TrialSummary, stepName: string) => void;
}

/** One stubborn failure must not take a whole hunt's time. */
const EXPERIMENT_MAX_MS = 60_000;

/** Undefined if the find does not recur. */
export async function runExperiment(
  spec: CompleteSpec,
  find: TrialSummary,
  options: ExperimentOptions,
): Promise<Experiment | undefined> {
  const { runner, tally, symptoms = find.symptoms } = options;
  const signal = abortAfter(EXPERIMENT_MAX_MS, options.signal);
  const failure = chooseFailure(spec, { oracle: find.oracle, symptoms });
  const examines = options.examines || needsNativeStack(failure);
  const reproduce: Reproduce = async (candidate, stepName) => {
    options.onExperimenting?.(find, stepName);
    const trial = await runner.run(candidate, { purpose: 'shrinking', tally, signal, withExecution: true, examines });
    return judgeRerun(trial, failure);
  };
  const trial = find.frozen ? find : await reproduce(spec, 'the same trial');
  return typeof trial === 'string' ? undefined : findNeededFaults({ spec, trial }, reproduce, { ...options, signal });
}
