/** Gives the crashes of a run in memory the identity that they would have in a stored trial. */

import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { identifyNativeCrashes, lacksStack } from '../stacks/identify-crashes.ts';
import { buildReplayInput, limitReplay } from '../stacks/replay.ts';

/** Only a run with details notes where its processes ended. So the trial runs once more. */
export async function addNativeDigests(
  spec: CompleteSpec,
  run: SimulatedTrial,
  signal?: AbortSignal,
): Promise<SimulatedTrial> {
  if (!trialTraits(spec).simulatesServers || !run.verdict.anomalies.some(lacksStack)) return run;
  const startedAt = performance.now();
  const detailed = await simulateTrial(spec, { signal, inherited: run.inherited });
  const input = buildReplayInput(spec, { ...detailed, traceHash: run.traceHash });
  if (input === undefined) return run;
  return { ...run, verdict: await identifyNativeCrashes(run.verdict, input, limitReplay(startedAt, signal)) };
}
