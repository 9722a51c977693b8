import { MS } from '../../history/time-units.ts';
import { traitsOf } from '../../world/traits.ts';
import type { CompleteSpec } from './schema.ts';

/** The preflight, the recovery and the final reads may each take `recoveryMs`. */
const WAITING_PHASES = 3;

/** What waits for service add to a trial, if the system needs `eachMs` to serve again. By default, the most that they can add. */
export function serviceWaitsMs({ schedule }: Pick<CompleteSpec, 'schedule'>, eachMs = Infinity): number {
  return schedule
    .filter(({ optional }) => !optional)
    .reduce((sum, { awaitServiceNs = 0 }) => sum + Math.min(eachMs, Math.ceil(awaitServiceNs / MS)), 0);
}

/** How long a trial's phases may take together on a slow but working system. */
export function longestMs(spec: CompleteSpec): number {
  const startMs = spec.nodes * (spec.startMs ?? spec.definitions.systems.get(spec.system)?.startMs ?? 0);
  const mainMs = spec.timeMs + (spec.overtimeMs ?? 0) + serviceWaitsMs(spec);
  return startMs + mainMs + WAITING_PHASES * spec.recoveryMs + spec.check.timeMs;
}

const SLACK_MS = 180_000;
const SIMULATED = { slackMs: 30_000, slowdown: 10, programStartMs: 10_000 };

/** A trial that takes longer than this hangs. */
export function limitMs(spec: CompleteSpec): number {
  if (traitsOf(spec).hasRealTime) return longestMs(spec) + SLACK_MS;
  const startMs = spec.definitions.systems.get(spec.system)?.runsPrograms ? spec.nodes * SIMULATED.programStartMs : 0;
  return startMs + SIMULATED.slowdown * (spec.timeMs + serviceWaitsMs(spec)) + spec.check.timeMs + SIMULATED.slackMs;
}
