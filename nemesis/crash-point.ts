/** Reads and sets the crash points (faults/at-crash-point.ts) of scheduled faults. */

import { MS } from '../history/time-units.ts';
import type { FaultParams, FaultRecord } from '../history/trial-records.ts';
import { chance, draws } from '../runtime/draw.ts';
import type { World } from '../world/world.ts';
import { crashPointSchema, type PlannedCrashPoint } from './faults/at-crash-point.ts';
import { crashesAbruptly } from './lookup.ts';
import { paramsOf, withParams } from './scheduling/params.ts';
import type { ScheduledFault } from './scheduling/schedule.ts';

export const crashPointOf = (fault: ScheduledFault): PlannedCrashPoint | undefined =>
  crashesAbruptly(fault) ? crashPointSchema.safeParse(paramsOf(fault).point).data : undefined;

/** Such a crash comes before the trial's other phases. On processes it is an ordinary one, as any point is ignored. */
export const crashesFirstStart = (fault: ScheduledFault, { crashPoints }: World): boolean =>
  crashPoints !== undefined && crashPointOf(fault)?.firstStart === true;

export const withCrashPoint = (fault: ScheduledFault, point: Partial<PlannedCrashPoint>): ScheduledFault =>
  withParams(fault, { point: point as FaultParams['point'] });

export function withoutCrashPoint(fault: ScheduledFault): ScheduledFault {
  const { point, ...asked } = Object(fault.asked);
  return point === undefined ? fault : { ...fault, asked };
}

/** The crash site at which a fault struck, if any. */
export const reachedSiteOf = ({ facts }: FaultRecord): string | undefined => facts.crashPoint?.site;

/** The length of the burst of client operations before the fault, which drives the node to its crash point. */
const BURST_NS = 30 * MS;
/** A fault that misses its point still strikes while clients are busy. */
const DRAWN_LIMIT_NS = 100 * MS;

/** Gives a share of the kills and power cuts a crash point, and a burst of client operations before it. */
export function addCrashPoints(schedule: readonly ScheduledFault[], seed: number, ppm: number): ScheduledFault[] {
  const draw = draws(seed, 'nemesis.point');
  return schedule.map((planned, occurrence) =>
    crashesAbruptly(planned.kind) && chance(draw(occurrence), ppm)
      ? withCrashPoint({ ...planned, rushNs: BURST_NS }, { choose: 'frequent', limitNs: DRAWN_LIMIT_NS })
      : planned,
  );
}
