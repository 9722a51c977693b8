/**
 * Runs and stores a trial. If it is simulated, further runs then make sure that it can be repeated: they match the
 * environment of a recorded spec, check a violation for determinism, and find the variables that the programs need.
 */

import { rmSync } from 'node:fs';
import { nodeFilesOf } from '../../history/store/node-files.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { findNondeterminism, type TrialIdentity, toComparedRun } from '../../trial/determinism.ts';
import { RelativePaths } from '../../trial/relative-paths.ts';
import { type RunOptions, runTrial, type TrialResult } from '../../trial/run.ts';
import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { reviseVerdict } from '../../trial/verdict/revisions.ts';
import { findChanceFailure, matchEnvironment } from './matching-environment.ts';
import { recordEnvironment } from './record-environment.ts';

export interface ReproducibleRunOptions extends RunOptions {
  /** An unrecorded run of the same spec. A violation is compared with it, which spares a further run. */
  readonly earlier?: TrialIdentity;
  /** Called for each further run that only checks determinism. */
  readonly onRepeated?: () => void;
  /** Called before each rerun that tests which environment variables a simulated trial depends on. */
  readonly onEnvironmentRerun?: () => void;
}

export async function runReproducibly(spec: CompleteSpec, options: ReproducibleRunOptions): Promise<TrialResult> {
  const { store, signal, preflight } = options;
  const result = await runTrial(spec, options);
  const { id, simulated } = result;
  if (simulated === undefined) return result;
  const { inherited, ...revision } = options.inherited ? {} : await matchEnvironment(spec, simulated, options);
  if (inherited !== undefined) {
    discardTrial(store, id);
    return runReproducibly(spec, { ...options, inherited });
  }
  const nondeterminism =
    result.verdict.outcome === 'violation' ? await compareWithOtherRun(spec, simulated, options) : null;
  let verdict = reviseVerdict(result.verdict, { ...revision, nondeterminism: signal?.aborted ? null : nondeterminism });
  await recordEnvironment(options, id, spec, { ...simulated, verdict }, async (rerunOptions) => {
    options.onEnvironmentRerun?.();
    const simulate = () => simulateTrial(spec, { ...rerunOptions, preflight });
    const rerun = await simulate();
    if (verdict.outcome !== 'violation')
      verdict = reviseVerdict(verdict, { chanceFailure: await findChanceFailure(rerun, simulate) });
    return rerun;
  });
  if (verdict.reasons === result.verdict.reasons) return result;
  verdict = new RelativePaths(spec, nodeFilesOf(store.directory, id)).rewriteData(verdict);
  store.saveVerdict(id, verdict.outcome, verdict);
  return { ...result, verdict };
}

/** For a trial that another run of the same spec replaces. */
export function discardTrial(store: ResultsDatabase, id: string): void {
  store.deleteTrial(id);
  rmSync(nodeFilesOf(store.directory, id), { recursive: true, force: true });
}

/** Only real programs need a run of their own for this, and not if they have just repeated a recorded trace. */
async function compareWithOtherRun(spec: CompleteSpec, trial: SimulatedTrial, options: ReproducibleRunOptions) {
  const { earlier, signal, preflight } = options;
  if (earlier !== undefined) return findNondeterminism(spec, toComparedRun(trial), earlier);
  if (!trialTraits(spec).isTraced || trial.traceHash === spec.environment?.trace) return null;
  options.onRepeated?.();
  const rerun = await simulateTrial(spec, { details: false, listsFiles: true, signal, preflight });
  return findNondeterminism(spec, toComparedRun(rerun), toComparedRun(trial));
}
