/** Chooses between today's environment and the recorded one. */

import { rmSync } from 'node:fs';
import { because, reasoned } from '../../history/reasons/reason.ts';
import type { Simulated, SimulateOptions } from '../simulated.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { trialTraits } from '../spec/traits.ts';
import { lackingVariables, recordedInheritance, scenarioOf } from './given.ts';
import { softwareOf } from './software.ts';

type Simulate = (options: SimulateOptions) => Promise<Simulated>;

export async function inFittingEnvironment(
  spec: CompleteSpec,
  options: SimulateOptions,
  simulate: Simulate,
): Promise<Simulated> {
  const { environment } = spec;
  if (environment === undefined || options.inherited !== undefined) return simulate(options);
  if (environment.scenario !== scenarioOf(spec)) return unlessLacking(spec, await simulate(options));
  const today = await simulate({ ...options, listsFiles: true });
  if (today.traceHash === environment.trace) return today;
  if (today.loadedFiles === undefined || options.signal?.aborted) return unlessLacking(spec, today);

  const inherited = recordedInheritance(spec, softwareOf(spec, today.loadedFiles).sources);
  const recorded = await simulate({ details: false, signal: options.signal, inherited });
  const hidesViolation = today.verdict.outcome === 'violation' && recorded.verdict.outcome !== 'violation';
  if (recorded.traceHash !== environment.trace || hidesViolation) return unlessLacking(spec, today);
  if (options.nodeFiles) rmSync(options.nodeFiles, { recursive: true, force: true });
  return { ...(await simulate({ ...options, inherited })), hasOnlyRecordedVariables: true };
}

/** A failure is not gone if the variable that caused it is. Some vacuous reruns would count as clean, too. */
function unlessLacking(spec: CompleteSpec, trial: Simulated): Simulated {
  const [name, ...others] = lackingVariables(spec);
  if (name === undefined || !['pass', 'vacuous'].includes(trial.verdict.outcome)) return trial;
  const advice = trialTraits(spec).simulatesServers ? `export ${name}=` : `use --set env.${name}=`;
  const reason = because('variable-lacking', { name, names: [name, ...others].join(', '), advice });
  return { ...trial, verdict: { ...trial.verdict, outcome: 'unknown', ...reasoned([reason]) } };
}
