/**
 * Chooses the environment variables for the rerun of a stored simulated trial.
 *
 * The rerun first inherits this machine's whole environment. If its trace hash differs from the recorded one, an
 * unrelated variable may be the cause, so it is tried with only the recorded variables. That result is used only if it
 * gives the recorded trace and hides no violation: changed code may read variables that the old code did not.
 */

import { because } from '../../history/reasons/reason.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import { findMissingVariables, hashScenario, rebuildInheritedEnv } from '../../trial/environment/spec-variables.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import type { SimulatedTrial, SimulateOptions } from '../../trial/simulated.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { type Revision, reviseVerdict } from '../../trial/verdict/revisions.ts';
import type { EnvVariables } from '../../world/environment.ts';

/** Either the variables with which the trial must run again, or what its verdict must say. */
export type EnvironmentMatch = { readonly inherited?: EnvVariables } & Revision;

/** `current` is a run with this process's environment, which has listed its files. */
export async function matchEnvironment(
  spec: CompleteSpec,
  current: SimulatedTrial,
  { signal, preflight }: SimulateOptions,
): Promise<EnvironmentMatch> {
  const { environment } = spec;
  if (environment === undefined) return {};
  // With another seed, schedule or set of operations, the recorded trace cannot be expected.
  if (environment.scenario !== hashScenario(spec)) return findMissingVariable(spec);
  if (current.traceHash === environment.trace) return {};
  if (current.loadedFiles === undefined || signal?.aborted) return findMissingVariable(spec);

  const inherited = rebuildInheritedEnv(spec, fingerprintSoftware(spec, current.loadedFiles).sources);
  const simulate = () => simulateTrial(spec, { details: false, signal, preflight, inherited });
  const recorded = await simulate();
  const hasFailed = current.verdict.outcome === 'violation';
  const chanceFailure = hasFailed ? undefined : await findChanceFailure(recorded, simulate);
  if (chanceFailure !== undefined) return { chanceFailure };
  const hidesViolation = hasFailed && recorded.verdict.outcome !== 'violation';
  return recorded.traceHash !== environment.trace || hidesViolation ? findMissingVariable(spec) : { inherited };
}

export async function simulateInMatchingEnvironment(
  spec: CompleteSpec,
  options: SimulateOptions = {},
): Promise<SimulatedTrial> {
  const current = await simulateTrial(spec, spec.environment ? { ...options, listsFiles: true } : options);
  const { inherited, ...revision } = await matchEnvironment(spec, current, options);
  if (inherited !== undefined) return simulateTrial(spec, { ...options, inherited });
  return spec.environment ? { ...current, verdict: reviseVerdict(current.verdict, revision) } : current;
}

/**
 * A store may need its variables, so its failure without them is not the user's. But that explains only a failure that
 * repeats.
 */
export async function findChanceFailure(trial: SimulatedTrial, runAgain: () => Promise<SimulatedTrial>) {
  if (trial.verdict.outcome !== 'violation' || (await runAgain()).verdict.outcome === 'violation') return undefined;
  return because('program-unrepeatable', { difference: 'a violation in only one of them' });
}

/** A clean rerun proves nothing if a variable that the recorded trial needed is unset here. */
function findMissingVariable(spec: CompleteSpec): Revision {
  const [name, ...others] = findMissingVariables(spec);
  if (name === undefined) return {};
  const advice = worldKindOf(spec) === 'servers' ? `export ${name}=` : `use --set env.${name}=`;
  return { missingVariable: because('variable-lacking', { name, names: [name, ...others].join(', '), advice }) };
}
