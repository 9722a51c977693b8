/** Gives the crashes of simulated servers that printed no stack their identity, whether or not the run is stored. */

import type { Verdict } from '../../checker/verdict.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { identifyNativeCrashes, lacksStack } from '../stacks/identify-crashes.ts';
import { buildReplayInput, limitReplay } from '../stacks/replay.ts';

interface DigestOptions extends Pick<SimulateOptions, 'signal' | 'images'> {
  /** When the run began. */
  readonly startedAt: number;
}

/**
 * Only a run with details notes where its processes ended, and only a replay from the same start can stop there. So the
 * trial runs once more if it had no details, or if both can go on from an image.
 */
export async function addNativeDigests(
  spec: CompleteSpec,
  run: SimulatedTrial,
  { signal, images, startedAt }: DigestOptions,
): Promise<Verdict> {
  const { verdict, traceHash, inherited, nativeCode } = run;
  if (worldKindOf(spec) !== 'servers' || !verdict.anomalies.some(lacksStack)) return verdict;
  // The images are those of this process's environment, which also gives the trace unless the spec has its own.
  const canResume = images !== undefined && (inherited === undefined || spec.environment === undefined);
  const start = canResume ? { images } : { inherited };
  const detailed = nativeCode && !canResume ? run : await simulateTrial(spec, { signal, ...start });
  const input = buildReplayInput(spec, { ...detailed, traceHash });
  return input ? identifyNativeCrashes(verdict, { ...input, ...start }, limitReplay(startedAt, signal)) : verdict;
}
