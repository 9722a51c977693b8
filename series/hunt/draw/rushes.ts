/**
 * Fits a sequence of faults to simulated servers. Their operations are expensive, so the base rate is low, and each
 * fault except a delay is preceded by a rush: a short burst of operations (`rushNs`). Most crashes happen at a crash
 * point, that is, at a chosen system call.
 */

import { MS } from '../../../history/time-units.ts';
import { addCrashPoints } from '../../../nemesis/crash-point.ts';
import { delaysAnyLink } from '../../../nemesis/lookup.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import type { DrawnFaults, FaultContext } from './generator.ts';

/** The first rush fills the store, and lets each kind of operation succeed. */
export const RUSH_NS = { first: 150 * MS, later: 40 * MS };
/** How long clients continue after the last fault. */
export const AFTERMATH_MS = 600;
/** A call of `status` costs as much as an operation, so it is rare while no fault is about to begin. */
export const POLL_MAX_MS = 5000;
export const RATE_MIN = 5;
const CRASH_POINT_PPM = 800_000;
/** Apart from rushes, a long trial has no more operations than this, as far as the lowest rate allows. */
const OPERATIONS_MAX = 200;

/** With `awaitsService`, each fault first waits until the system serves again. The trial gets longer by that. */
export function addRushes(drawn: DrawnFaults, context: FaultContext, awaitsService = false): DrawnFaults {
  const spec = context.buildSpec(drawn);
  const fixedMs = context.hunt.plan.timeMs;
  const wait = awaitsService && { awaitServiceNs: spec.recoveryMs * MS, ...(fixedMs !== null && { optional: true }) };
  const first = spec.schedule.findIndex(({ kind }) => !delaysAnyLink(kind));
  const schedule = addCrashPoints(spec.schedule, spec.seed, CRASH_POINT_PPM).map((planned, index) =>
    delaysAnyLink(planned.kind)
      ? planned
      : { ...planned, ...wait, rushNs: RUSH_NS[index === first ? 'first' : 'later'] },
  );
  const waitsMs = serviceWaitsMs({ ...spec, schedule }, systemOf(spec).failoverMs ?? 0);
  const affordableRate = Math.floor((1000 * OPERATIONS_MAX) / (spec.timeMs + waitsMs));
  return { ...drawn, schedule, ratePerSecond: Math.min(spec.ratePerSecond, Math.max(RATE_MIN, affordableRate)) };
}
