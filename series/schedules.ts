/** Gives a spec another schedule, and moves scheduled faults. */

import { MS } from '../history/time-units.ts';
import { withParams } from '../nemesis/scheduling/params.ts';
import { qualifiedFaultName, type ScheduledFault } from '../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../trial/spec/schema.ts';

/** Clients need some time before the first fault to write, and after the last to see the damage. */
const LEAD_NS = 500 * MS;
export const TAIL_NS = 1500 * MS;
const GAP_MAX_NS = 3000 * MS;
const LENGTH_MIN_NS = 100 * MS;
const WITHOUT_FAULTS_MS = 5000;

export const endOf = ({ at, durationNs }: ScheduledFault): number => at + durationNs;

/** Keeps a part of the schedule, and changes nothing else, so that a simulation takes the same course. */
export function keepFaults(spec: CompleteSpec, schedule: readonly ScheduledFault[]): CompleteSpec {
  const names = schedule.flatMap((fault) => [fault.kind, qualifiedFaultName(fault)]);
  return { ...spec, faults: spec.faults.filter((name) => names.includes(name)), schedule: [...schedule] };
}

/** A trial of exactly these faults: none is optional, and none is retried at the end. */
export function withSchedule(spec: CompleteSpec, schedule: readonly ScheduledFault[]): CompleteSpec {
  const required = schedule.map(({ optional: _, ...fault }) => fault);
  return { ...spec, overtimeMs: 0, faults: [...new Set(schedule.map(qualifiedFaultName))], schedule: required };
}

/**
 * A trial of only these faults. Idle time is cut to LEAD_NS before the first, GAP_MAX_NS between two, and TAIL_NS
 * after the last.
 */
export function trimToFaults(spec: CompleteSpec, faults: readonly ScheduledFault[]): CompleteSpec {
  if (faults.length === 0) return withSchedule({ ...spec, timeMs: Math.min(spec.timeMs, WITHOUT_FAULTS_MS) }, []);
  let savedNs = 0;
  // This initial value limits the first gap to LEAD_NS.
  let endNs = LEAD_NS - GAP_MAX_NS;
  const schedule = faults
    .toSorted((a, b) => a.at - b.at)
    .map((fault) => {
      savedNs += Math.max(0, fault.at - endNs - GAP_MAX_NS);
      endNs = Math.max(endNs, endOf(fault));
      return { ...fault, at: fault.at - savedNs };
    });
  return withSchedule({ ...spec, timeMs: Math.ceil((endNs - savedNs + TAIL_NS) / MS) }, schedule);
}

export function roundDurationNs(ns: number): number {
  return Math.max(1, Math.round(ns / LENGTH_MIN_NS)) * LENGTH_MIN_NS;
}

/** The fault still ends when it did before. */
export const moveStart = (fault: ScheduledFault, at: number): ScheduledFault => ({
  ...fault,
  at,
  durationNs: Math.max(0, endOf(fault) - at),
});

/** The same crash at a fixed time, without a crash point or stalled syncs. */
export const toPlainCrash = (fault: ScheduledFault, at: number): ScheduledFault =>
  moveStart(withParams(fault, { point: undefined, holdNs: undefined }), at);
