/**
 * Runs and stores a trial. If it is simulated, further runs then make sure that it can be repeated: they match the
 * environment of a recorded spec, check a violation for determinism, and find the variables that the programs need.
 */

import type { Verdict } from '../../checker/verdict.ts';
import { nodeFilesOf } from '../../history/store/node-files.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { findNondeterminism, isSameTrial, type TrialIdentity, toComparedRun } from '../../trial/determinism.ts';
import { buildMinimalEnv } from '../../trial/environment/minimize.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import { RelativePaths } from '../../trial/relative-paths.ts';
import { type RunOptions, runTrial, type TrialResult } from '../../trial/run.ts';
import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { isTraced } from '../../trial/spec/world-kind.ts';
import { reviseVerdict } from '../../trial/verdict/revisions.ts';
import type { EnvVariables } from '../../world/environment.ts';
import { findChanceFailure, matchEnvironment } from './matching-environment.ts';
import { recordEnvironment } from './record-environment.ts';

export interface EarlierRun extends TrialIdentity, Pick<SimulatedTrial, 'loadedFiles'> {}

export interface ReproducibleRunOptions extends RunOptions {
  /** An unrecorded run of the same spec. A violation is compared with it, which spares a further run. */
  readonly earlier?: EarlierRun;
  /** Ends what is optional once the verdict is stored: the search for environment variables, and the stacks. */
  readonly stacksSignal?: AbortSignal | undefined;
  /** Called for each further run that only checks determinism. */
  readonly onRepeated?: () => void;
  /** May add to the verdict of a simulated violation. */
  readonly identifyCrashes?: ((run: SimulatedTrial) => Promise<Verdict>) | undefined;
  /** Called once the verdict is stored, and only what `stacksSignal` ends is left. */
  readonly onJudged?: () => void;
  /** Called before each rerun that tests which environment variables a simulated trial depends on. */
  readonly onEnvironmentRerun?: () => void;
}

export async function runReproducibly(spec: CompleteSpec, options: ReproducibleRunOptions): Promise<TrialResult> {
  const { store, signal, stacksSignal, preflight } = options;
  const { result, tested } = await recordWithMinimalEnv(spec, options);
  const { id, simulated } = result;
  if (simulated === undefined) return result;
  const { inherited, ...revision } = options.inherited ? {} : await matchEnvironment(spec, simulated, options);
  if (inherited !== undefined) {
    discardTrials(store, [id]);
    return runReproducibly(spec, { ...options, inherited });
  }
  let { verdict } = result;
  const revise = (revised: Verdict): void => {
    if (revised.reasons === verdict.reasons && revised.anomalies === verdict.anomalies) return;
    verdict = new RelativePaths(spec, nodeFilesOf(store.directory, id)).rewriteData(revised);
    store.saveVerdict(id, verdict.outcome, verdict);
  };
  const nondeterminism = verdict.outcome === 'violation' ? await compareWithOtherRun(spec, simulated, options) : null;
  revise(reviseVerdict(verdict, { ...revision, nondeterminism: signal?.aborted ? null : nondeterminism }));
  // This is not optional, or a crash's id would depend on the time that is left.
  if (verdict.outcome === 'violation') revise((await options.identifyCrashes?.({ ...simulated, verdict })) ?? verdict);
  options.onJudged?.();
  const searchEnds = AbortSignal.any([signal, stacksSignal].filter((one) => one !== undefined));
  const runAgain = async (variables: EnvVariables): Promise<SimulatedTrial> => {
    options.onEnvironmentRerun?.();
    const simulate = () => simulateTrial(spec, { details: false, signal: searchEnds, inherited: variables, preflight });
    const rerun = await simulate();
    const chanceFailure = verdict.outcome === 'violation' ? undefined : await findChanceFailure(rerun, simulate);
    revise(reviseVerdict(verdict, { chanceFailure }));
    return rerun;
  };
  await recordEnvironment(id, spec, { ...simulated, verdict }, { store, signal: searchEnds, tested, runAgain });
  return { ...result, verdict };
}

/**
 * If a failure's trace and files are known, its recording can also be the first test of which variables it needs. If
 * that gives another trial, it is recorded again with all variables.
 */
async function recordWithMinimalEnv(spec: CompleteSpec, options: ReproducibleRunOptions) {
  const { store, earlier, signal } = options;
  if (earlier?.loadedFiles === undefined || spec.environment !== undefined)
    return { result: await runTrial(spec, options) };
  const inherited = buildMinimalEnv(spec, fingerprintSoftware(spec, earlier.loadedFiles).sources);
  const result = await runTrial(spec, { ...options, inherited });
  const { id, simulated } = result;
  if (simulated === undefined || signal?.aborted) return { result };
  const tested = { inherited, traceHash: simulated.traceHash };
  if (isSameTrial(toComparedRun(simulated), earlier)) return { result, tested };
  discardTrials(store, [id]);
  return { result: await runTrial(spec, options), tested };
}

/** Only real programs need a run of their own for this, and not if they have just repeated a recorded trace. */
async function compareWithOtherRun(spec: CompleteSpec, trial: SimulatedTrial, options: ReproducibleRunOptions) {
  const { earlier, signal, preflight } = options;
  if (earlier !== undefined) return findNondeterminism(spec, toComparedRun(trial), earlier);
  if (!isTraced(spec) || trial.traceHash === spec.environment?.trace) return null;
  options.onRepeated?.();
  const rerun = await simulateTrial(spec, { details: false, listsFiles: true, signal, preflight });
  return findNondeterminism(spec, toComparedRun(rerun), toComparedRun(trial));
}
