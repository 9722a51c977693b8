/**
 * Chooses the environment variables for the rerun of a stored simulated trial.
 *
 * The rerun first inherits this machine's whole environment. If its trace hash differs from the recorded one, an
 * unrelated variable may be the cause, so it is tried with only the recorded variables. That result is used only if it
 * gives the recorded trace and hides no violation: changed code may read variables that the old code did not.
 */

import { rmSync } from 'node:fs';
import { because } from '../../history/reasons/reason.ts';
import type { SimulatedTrial, SimulateOptions } from '../simulated.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
import { reviseVerdict } from '../verdict/revisions.ts';
import { fingerprintSoftware } from './software.ts';
import { findMissingVariables, hashScenario, rebuildInheritedEnv } from './spec-variables.ts';

type Simulate = (options: SimulateOptions) => Promise<SimulatedTrial>;

export async function simulateInMatchingEnvironment(
  spec: CompleteSpec,
  options: SimulateOptions,
  simulate: Simulate,
): Promise<SimulatedTrial> {
  const { environment } = spec;
  if (environment === undefined || options.inherited !== undefined || options.debug) return simulate(options);
  // With another seed, schedule or set of operations, the recorded trace cannot be expected.
  if (environment.scenario !== hashScenario(spec)) return markUnknownIfEnvMissing(spec, await simulate(options));
  const current = await simulate({ ...options, listsFiles: true });
  if (current.traceHash === environment.trace) return current;
  if (current.loadedFiles === undefined || options.signal?.aborted) return markUnknownIfEnvMissing(spec, current);

  const inherited = rebuildInheritedEnv(spec, fingerprintSoftware(spec, current.loadedFiles).sources);
  const rerunOptions = { details: false, signal: options.signal, inherited };
  const recorded = await simulate(rerunOptions);
  if (current.verdict.outcome !== 'violation' && (await failsByChance(recorded, () => simulate(rerunOptions))))
    return recorded;
  const hidesViolation = current.verdict.outcome === 'violation' && recorded.verdict.outcome !== 'violation';
  if (recorded.traceHash !== environment.trace || hidesViolation) return markUnknownIfEnvMissing(spec, current);
  // The test run kept no details. Run it once more with the caller's options, replacing the first run's files.
  if (options.nodeFiles) rmSync(options.nodeFiles, { recursive: true, force: true });
  return { ...(await simulate({ ...options, inherited })), hasOnlyRecordedVariables: true, inherited };
}

/**
 * A store may need its variables, so its failure without them is not the user's. But that explains only a failure that
 * repeats.
 */
export const failsByChance = async (trial: SimulatedTrial, runAgain: () => Promise<SimulatedTrial>): Promise<boolean> =>
  trial.verdict.outcome === 'violation' && (await runAgain()).verdict.outcome !== 'violation';

/** A clean rerun proves nothing if a variable that the recorded trial needed is unset here. */
function markUnknownIfEnvMissing(spec: CompleteSpec, trial: SimulatedTrial): SimulatedTrial {
  const [name, ...others] = findMissingVariables(spec);
  if (name === undefined) return trial;
  const advice = trialTraits(spec).simulatesServers ? `export ${name}=` : `use --set env.${name}=`;
  const reason = because('variable-lacking', { name, names: [name, ...others].join(', '), advice });
  return { ...trial, verdict: reviseVerdict(trial.verdict, { missingVariable: reason }) };
}
