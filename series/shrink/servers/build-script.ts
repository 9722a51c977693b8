/** Builds the spec of a script from some of a frozen run's calls and faults. */

import { MS } from '../../../history/time-units.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import { followsFault } from '../../../nemesis/faults/at-crash-point.ts';
import { isRoundStep, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { clientNodesOf } from '../../../trial/spec/spec.ts';
import { ScriptRules } from '../../../workload/script/rules.ts';
import type { FrozenCall, FrozenFault, FrozenProof } from '../../observed/freeze.ts';
import { varySpec } from '../../repro/varied-spec.ts';
import { endOf, moveStart, withSchedule } from '../../schedules.ts';

/** A crash point is moved to a change that was sent at most this long before the crash. */
const CRASH_POINT_REACH_NS = 150 * MS;
const TIMER_WAIT_MIN_NS = 4000 * MS;
const DOWNTIME_NS = 200 * MS;
const EARLY_SLACK_NS = 2000 * MS;
const TIME_MIN_MS = 100;
/** Small enough to keep the order of the steps and the store's timers, and no multiple of a usual clock tick. */
const SHIFT_NS = 137_000;
const HEAD_START_NS = 20 * MS;

/** Leaves out the calls that would now break the workload's rules, such as a release whose acquire is gone. */
export function buildScript(
  spec: CompleteSpec,
  calls: readonly Pick<FrozenCall, 'call'>[],
  schedule: readonly ScheduledFault[],
): CompleteSpec {
  const rules = new ScriptRules(workloadOf(spec), spec.options);
  const script = calls.map(({ call }) => call).filter((call) => rules.tryAdd(call));
  // The final faults were frozen with the others, so the schedule has those that are needed.
  const examineReplicas = spec.examineReplicas && {};
  // Parsing the spec extends its time to the last step.
  return {
    ...withSchedule(spec, toStepsIfEarly(schedule)),
    script,
    examineReplicas,
    operations: null,
    // A script has no rushes, in which it would find out who leads.
    statusPollMs: undefined,
    clientsAfterMs: null,
    timeMs: TIME_MIN_MS,
  };
}

/**
 * An early point needs the steps of a round, which here have no waits. Each such step is due later than it struck, in
 * case the node now takes longer. The schedule's clock jumps ahead at the point, so the steps still match the calls.
 */
function toStepsIfEarly(schedule: readonly ScheduledFault[]): readonly ScheduledFault[] {
  const earlyTimes = new Set(schedule.filter((fault) => crashPointOf(fault)?.early).map(({ at }) => at));
  if (earlyTimes.size === 0 || schedule.some(isRoundStep)) return schedule;
  const postpone = (ns: number): number => ns + EARLY_SLACK_NS * [...earlyTimes].filter((at) => at <= ns).length;
  return schedule.map(({ recorded: _, ...fault }) => {
    const at = postpone(fault.at);
    return { ...fault, at, durationNs: postpone(endOf(fault)) - at, round: { number: 1 } };
  });
}

export const buildAimedScript = (spec: CompleteSpec, calls: readonly FrozenCall[], faults: readonly FrozenFault[]) =>
  buildScript(
    spec,
    calls,
    faults.map((fault) => aimCrashPoint(fault, calls)),
  );

export const selectProofCalls = (calls: readonly FrozenCall[], { positions }: FrozenProof): FrozenCall[] =>
  calls.filter((_, position) => positions.includes(position));

/** Whether a crash waited so long for its site that one of the store's timers must have brought it there. */
export function waitedForTimer({ fault, struckNs }: FrozenFault): boolean {
  const point = crashPointOf(fault);
  return point?.sites !== undefined && !followsFault(point) && struckNs - fault.at > TIMER_WAIT_MIN_NS;
}

/**
 * "The fifth send" means nothing once calls are gone. So the crash point becomes the first after the last change.
 *
 * A timer's site keeps its count, but comes at another time once an earlier restart is gone. So it is awaited from the
 * last change on, and if no call follows, the nodes restart as soon as they have crashed.
 */
export function aimCrashPoint(frozen: FrozenFault, calls: readonly FrozenCall[]): ScheduledFault {
  const { fault, struckNs } = frozen;
  const point = crashPointOf(fault);
  const last = calls.findLast(({ call, mayHaveChanged }) => mayHaveChanged && call.at < struckNs)?.call;
  if (point === undefined || followsFault(point)) return fault;
  if (waitedForTimer(frozen)) {
    const moved = moveStart(fault, Math.max(fault.at, last?.at ?? 0));
    return calls.some(({ call }) => call.at > struckNs) ? moved : { ...moved, durationNs: DOWNTIME_NS };
  }
  if (last === undefined || last.at < struckNs - CRASH_POINT_REACH_NS) return fault;
  return withCrashPoint(moveStart(fault, last.at), { ...point, count: 1 });
}

/** The nodes stay down until the last of the calls is over, so that none overwrites what the crash has damaged. */
export function awaitSiteDuring(fault: ScheduledFault, calls: readonly FrozenCall[]): ScheduledFault {
  const point = crashPointOf(fault);
  const at = calls[0]?.call.at;
  if (point === undefined || at === undefined) return fault;
  const durationNs = (calls.at(-1)?.call.at ?? at) - at + DOWNTIME_NS;
  const limitNs = Math.max(point.limitNs, durationNs);
  return withCrashPoint({ ...fault, at, durationNs }, { ...point, count: 1, limitNs });
}

/**
 * Gives each call to the first idle client of its node, whose connection the preflight has warmed up. Calls keep their
 * clients if any has a text as its value, because that names its client.
 */
export function useFewerClients(spec: CompleteSpec, calls: readonly FrozenCall[]): readonly FrozenCall[] {
  if (workloadOf(spec).traits.hasOwnRules || calls.some(({ call }) => typeof call.value === 'string')) return calls;
  const nodes = clientNodesOf(spec);
  const busyUntil = new Map<number, number>();
  return calls.map((frozen) => {
    let client = nodes.indexOf(frozen.call.node);
    while ((busyUntil.get(client) ?? -1) > frozen.call.at) client += nodes.length;
    busyUntil.set(client, frozen.endNs);
    return client < spec.clients ? { ...frozen, call: { ...frozen.call, client } } : frozen;
  });
}

/**
 * The simulator's draws depend on the time, so a small shift gives another execution with the same first leader. Later
 * variations give the calls a head start on the faults, because their connections may now be cold. A crash point waits
 * for its call anyway, but may need a slow disk write, so it gets other seeds instead.
 */
export function varyScript(spec: CompleteSpec, variation: number): CompleteSpec {
  if (variation > 1 && spec.schedule.some(crashPointOf)) return varySpec(spec, variation);
  const shiftNs = variation * SHIFT_NS;
  const delayNs = shiftNs + (variation - 1) * HEAD_START_NS;
  return {
    ...spec,
    script: spec.script?.map((call) => ({ ...call, at: call.at + shiftNs })),
    schedule: spec.schedule.map((fault) => ({ ...fault, at: fault.at + delayNs })),
  };
}
