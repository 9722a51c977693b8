import type { CompleteSpec } from '../trial/spec/schema.ts';
import { trialTraits } from '../trial/spec/traits.ts';

/** Whether a trial takes seconds, so that a series can afford dozens and not thousands. */
export function runsSlowly(spec: CompleteSpec): boolean {
  const { hasRealTime, simulatesServers } = trialTraits(spec);
  return hasRealTime || simulatesServers;
}
