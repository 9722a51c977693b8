/** Gives the crashes of a run in memory the identity that they would have in a stored trial. */

import { buildReplayInput } from '../../trial/run.ts';
import { type SimulatedTrial, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { identifyNativeCrashes, lacksStack } from '../stacks/identify-crashes.ts';
import { limitReplay } from '../stacks/replay.ts';

/** Only a run with details notes where its processes ended. A preflight has them, and a trial runs once more. */
export async function addNativeDigests(
  spec: CompleteSpec,
  run: SimulatedTrial,
  signal?: AbortSignal,
): Promise<SimulatedTrial> {
  if (!trialTraits(spec).simulatesServers || !run.verdict.anomalies.some(lacksStack)) return run;
  const startedAt = performance.now();
  const detailed = run.preflight ? run : await simulateTrial(spec, { signal });
  const input = buildReplayInput(spec, { ...detailed, traceHash: run.traceHash });
  if (input === undefined) return run;
  return { ...run, verdict: await identifyNativeCrashes(run.verdict, input, limitReplay(startedAt, signal)) };
}
