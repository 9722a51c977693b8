/** Builds the spec of a script from some of a frozen run's calls and faults. */

import { MS } from '../../../history/time-units.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { ScriptRules } from '../../../workload/script/rules.ts';
import { withSchedule } from '../processes/candidates.ts';
import type { FrozenCall, FrozenFault } from './freeze.ts';

/** A crash point is moved to a change that was sent at most this long before the crash. */
const CRASH_POINT_REACH_NS = 150 * MS;
const TIME_MIN_MS = 100;
/** Small enough to keep the order of the steps and the store's timers, and no multiple of a usual clock tick. */
const SHIFT_NS = 137_000;

/** Leaves out the calls that would now break the workload's rules, such as a release whose acquire is gone. */
export function buildScript(
  spec: CompleteSpec,
  calls: readonly Pick<FrozenCall, 'call'>[],
  schedule: readonly ScheduledFault[],
): CompleteSpec {
  const rules = new ScriptRules(workloadOf(spec), spec.options);
  const script = calls.map(({ call }) => call).filter((call) => rules.tryAdd(call));
  // Parsing the spec extends its time to the last step.
  return { ...withSchedule(spec, schedule), script, operations: null, clientsAfterMs: null, timeMs: TIME_MIN_MS };
}

/** "The fifth send" means nothing once calls are gone. So the crash point becomes the first after the last change. */
export function aimCrashPoint({ fault, struckNs }: FrozenFault, calls: readonly FrozenCall[]): ScheduledFault {
  const { point } = Object(fault.asked);
  const last = calls.findLast(({ call, mayHaveChanged }) => mayHaveChanged && call.at < struckNs)?.call;
  if (point === undefined || last === undefined || last.at < struckNs - CRASH_POINT_REACH_NS) return fault;
  return { ...moveStart(fault, last.at), asked: { ...Object(fault.asked), point: { ...point, count: 1 } } };
}

/** The fault ends when it did before. */
export function moveStart(fault: ScheduledFault, at: number): ScheduledFault {
  return { ...fault, at, durationNs: Math.max(0, fault.at + fault.durationNs - at) };
}

/** The simulator's draws depend on the time. So a small shift gives another execution, with the same first leader. */
export function shiftScript(spec: CompleteSpec, times: number): CompleteSpec {
  const shift = <Step extends { at: number }>(step: Step): Step => ({ ...step, at: step.at + times * SHIFT_NS });
  return { ...spec, script: spec.script?.map(shift), schedule: spec.schedule.map(shift) };
}
