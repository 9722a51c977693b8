/**
 * Takes a few faults at a time out of a script with many. A failure that rounds have found often needs three or four
 * faults, so the small subsets of fewer-faults.ts would use up its runs.
 */

import { crashPointOf } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { endOf } from '../../schedules.ts';
import { buildScriptWithoutIdleTime } from '../servers/idle-time.ts';
import type { FailingRun } from './step.ts';

const FEW_FAULTS = 3;

export function* proposeWithoutOutages({ spec, calls, faults }: FailingRun): Iterable<CompleteSpec> {
  const schedule = faults.map(({ fault }) => fault);
  if (schedule.length <= FEW_FAULTS) return;
  const joined = joinRepeatedCrashes(schedule);
  if (joined.length < schedule.length) yield buildScriptWithoutIdleTime(spec, calls, joined);
  for (const outage of groupOverlapping(schedule).filter(({ length }) => length > 1 && length < schedule.length))
    yield buildScriptWithoutIdleTime(spec, calls, without(schedule, outage));
}

/** A crash at a site of rare code is the likeliest to be needed, so it is tried last. */
export function* proposeWithoutOneFault({ spec, calls, faults }: FailingRun): Iterable<CompleteSpec> {
  const schedule = faults.map(({ fault }) => fault);
  if (schedule.length <= FEW_FAULTS) return;
  const rankOf = (fault: ScheduledFault): number =>
    (crashPointOf(fault)?.during ?? 'service') === 'service' ? fault.durationNs : Number.MAX_SAFE_INTEGER;
  for (const fault of schedule.toSorted((a, b) => rankOf(a) - rankOf(b)))
    yield buildScriptWithoutIdleTime(spec, calls, without(schedule, [fault]));
}

const without = (schedule: readonly ScheduledFault[], removed: readonly ScheduledFault[]): ScheduledFault[] =>
  schedule.filter((fault) => !removed.includes(fault));

/** Faults this close belong together, such as a node's return and its next crash. */
const ADJACENT_NS = 1_000_000;

function groupOverlapping(schedule: readonly ScheduledFault[]): ScheduledFault[][] {
  const groups: ScheduledFault[][] = [];
  for (const fault of schedule) {
    const last = groups.at(-1);
    if (last?.some((earlier) => fault.at <= endOf(earlier) + ADJACENT_NS)) last.push(fault);
    else groups.push([fault]);
  }
  return groups;
}

/** Of a node's crashes in a row while it catches up, keeps the last. Until then, the node stays away. */
function joinRepeatedCrashes(schedule: readonly ScheduledFault[]): ScheduledFault[] {
  const kept: ScheduledFault[] = [];
  for (const fault of schedule) {
    const position = kept.findLastIndex((earlier) => follows(fault, earlier));
    const outage = kept[position];
    if (outage === undefined || !schedule.some((later) => follows(later, fault))) kept.push(fault);
    else kept[position] = { ...outage, durationNs: endOf(fault) - outage.at };
  }
  return kept;
}

const follows = (later: ScheduledFault, earlier: ScheduledFault): boolean =>
  crashPointOf(later)?.during === 'catch-up' &&
  later.at > earlier.at &&
  later.at <= endOf(earlier) + ADJACENT_NS &&
  later.recorded?.nodes.join() === earlier.recorded?.nodes.join();
