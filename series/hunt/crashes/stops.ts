/**
 * Draws the schedule of a trial that stops a simulated store cleanly many times. The first stops run to their end, and
 * so show the crash sites of the code for closing. A kill or a power cut then interrupts each further stop at one.
 */

import { MS, SECOND } from '../../../history/time-units.ts';
import { withCrashPoint } from '../../../nemesis/crash-point.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { CLOSING_LIMIT_NS, SLOW_CLOSING_LIMIT_NS } from '../../../nemesis/faults/clean-stop.ts';
import { crashesAbruptly, isConfined, stopsCleanly } from '../../../nemesis/lookup.ts';
import { drawSeedParams, paramsOf, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { RUSH_NS } from '../draw/rushes.ts';
import { drawCrash, GAP_NS } from './series.ts';

const DOWN_NS = 100 * MS;
/** The wait for a site ends with the node, so it need only outlast the stop. */
const SITE_WAIT_NS = CLOSING_LIMIT_NS + SECOND;

export function drawStopSchedule(spec: CompleteSpec, faults: readonly Fault[], crashes: number): ScheduledFault[] {
  const nodes = nodesOf(spec);
  const stops = faults.filter(stopsCleanly);
  const schedule: ScheduledFault[] = [];
  let at = 0;
  const addTurn = (fault: ScheduledFault): void => {
    at += GAP_NS;
    const rushNs = schedule.length === 0 ? RUSH_NS.first : RUSH_NS.later;
    schedule.push({ ...fault, at, rushNs, awaitServiceNs: spec.recoveryMs * MS + SLOW_CLOSING_LIMIT_NS });
  };
  for (const stop of stops)
    for (let occurrence = 0; occurrence <= nodes.length; occurrence++)
      addTurn(planFault(stop.name, 0, DOWN_NS, drawSeedParams(stop, spec.seed, occurrence, nodes)));

  const stop = stops.find(({ name }) => !isConfined(name));
  const kinds = faults.filter(crashesAbruptly);
  if (stop === undefined || kinds.length === 0 || crashes === 0) return schedule;
  for (let number = 0; number < crashes; number++) {
    const crash = drawCrash(spec, kinds, number);
    const { tearSeed: _, ...target } = paramsOf(crash);
    addTurn(withCrashPoint(crash, { choose: 'closing', limitNs: SITE_WAIT_NS }));
    schedule.push(planFault(stop.name, at + RUSH_NS.later + 1, crash.durationNs, target));
  }
  // A store may trust a mark that its last clean stop has left. These crashes also take effect if closing has no sites.
  for (let number = crashes; number < crashes + kinds.length; number++) addTurn(drawCrash(spec, kinds, number));
  return schedule;
}
