/**
 * Proposes smaller versions of a failing trial on real processes: with fewer or shorter faults, fewer clients, or an
 * earlier end. Each list has the most promising candidate first. search.ts runs them and decides which to accept.
 */

import { MS } from '../../../history/time-units.ts';
import { dropRecordedTargets } from '../../../nemesis/rerun/targeting.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { faultsOf, listRoleFaultNames } from '../../../trial/spec/system-faults.ts';

/** Clients need some time before the first fault to write, and after the last to see the damage. */
const LEAD_NS = 500 * MS;
const TAIL_NS = 1500 * MS;
const GAP_MAX_NS = 3000 * MS;
const SINGLES_MAX = 4;
const LENGTH_MIN_NS = 100 * MS;
const TIME_MIN_MS = 1000;
const WITHOUT_FAULTS_MS = 5000;

const endOf = ({ at, durationNs }: ScheduledFault): number => at + durationNs;

export function withSchedule(spec: CompleteSpec, schedule: readonly ScheduledFault[]): CompleteSpec {
  const required = schedule.map(({ optional: _, ...fault }) => fault);
  return { ...spec, overtimeMs: 0, faults: [...new Set(schedule.map(qualifiedFaultName))], schedule: required };
}

/**
 * A trial of only these faults. Idle time is cut to LEAD_NS before the first, GAP_MAX_NS between two, and `tailNs`
 * after the last.
 */
export function trimToFaults(spec: CompleteSpec, faults: readonly ScheduledFault[], tailNs = TAIL_NS): CompleteSpec {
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
  return withSchedule({ ...spec, timeMs: Math.ceil((endNs - savedNs + tailNs) / MS) }, schedule);
}

/**
 * The first candidates: no fault, single faults, then the 2, 4, 8, … likeliest, and last the unchanged trial.
 * `suspects` has the likeliest cause first.
 */
export function proposeFirstGuesses(spec: CompleteSpec, suspects: readonly ScheduledFault[]): CompleteSpec[] {
  const groups: (readonly ScheduledFault[])[] = [[], ...listSingleFaultSchedules(spec, suspects)];
  for (let count = 2; count < 2 * suspects.length; count *= 2) groups.push(suspects.slice(0, count));
  return [...groups.map((faults) => trimToFaults(spec, faults)), spec];
}

/**
 * Schedules of a single fault. Earlier faults often matter only because they made some node the leader, or began a
 * timeout. So each kind is also tried alone on the leader, and for longer.
 */
function listSingleFaultSchedules(spec: CompleteSpec, faults: readonly ScheduledFault[]): ScheduledFault[][] {
  const { hasStatus, failoverMs = 0, roles } = systemOf(spec);
  const likeliest = faults.slice(0, SINGLES_MAX);
  const onePerKind = faults.filter(
    (fault, index) => faults.map(qualifiedFaultName).indexOf(qualifiedFaultName(fault)) === index,
  );
  const retargeted = onePerKind.map(dropRecordedTargets).flatMap((fault): ScheduledFault[] => {
    // `atLeader` holds the values that make a fault's parameters (`asked`) target the leader.
    const atLeader = faultsOf(systemOf(spec), spec.world).get(fault.kind)?.leaderParams;
    // A fault that names no role ("kill") is tried on each role ("kill:cache").
    if (roles !== undefined && atLeader !== undefined && !qualifiedFaultName(fault).includes(':'))
      return listRoleFaultNames(systemOf(spec), fault.kind).map((kind) => ({ ...fault, kind }));
    if (atLeader === undefined || faults.length === 1) return [];
    const nodes = nodesOf(spec);
    // If the nodes do not say who leads, it is usually the first or the last.
    return (hasStatus ? [nodes] : [nodes, nodes.toReversed()]).map((order) => ({
      ...fault,
      durationNs: Math.max(roundDurationNs(1.5 * fault.durationNs), 2 * failoverMs * MS),
      asked: { ...(fault.asked as object), ...atLeader, order },
    }));
  });
  return [...likeliest.slice(0, 1), ...retargeted, ...likeliest.slice(1)].map((fault) => [fault]);
}

/** Delta debugging: single faults, then the schedule without each kind, each half, each quarter, and so on. */
export function proposeFewerFaults(spec: CompleteSpec): CompleteSpec[] {
  const { schedule } = spec;
  if (schedule.length === 0) return [];
  const subsets = [...new Set(schedule.map(qualifiedFaultName))].map((name) =>
    schedule.filter((fault) => qualifiedFaultName(fault) !== name),
  );
  for (let parts = 2; parts < 2 * schedule.length && parts <= 16; parts *= 2) {
    const size = Math.ceil(schedule.length / parts);
    for (let from = 0; from < schedule.length; from += size) subsets.push(schedule.toSpliced(from, size));
  }
  // A schedule is smaller if it has fewer faults, or narrows its only fault to one role.
  const smaller = [...listSingleFaultSchedules(spec, schedule), ...subsets]
    .filter((subset) => subset.length > 0 && (subset.length < schedule.length || subset[0]?.kind !== schedule[0]?.kind))
    .sort((a, b) => a.length - b.length);
  // A store may need the idle time, for example to fill its log.
  const untrimmed = smaller.filter(
    (subset) => subsets.includes(subset) && trimToFaults(spec, subset).timeMs < spec.timeMs / 2,
  );
  return [
    withSchedule(spec, []),
    ...smaller.map((subset) => trimToFaults(spec, subset)),
    ...untrimmed.map((subset) => withSchedule(spec, subset)),
  ];
}

/** Shortens one of the two longest faults, and moves the later faults forward by the time saved. */
export function proposeShorterFaults(spec: CompleteSpec): CompleteSpec[] {
  const longest = spec.schedule.toSorted((a, b) => b.durationNs - a.durationNs).slice(0, 2);
  return [0.25, 0.5, 0.75].flatMap((share) =>
    longest.flatMap((fault) => {
      const durationNs = roundDurationNs(share * fault.durationNs);
      const savedNs = fault.durationNs - durationNs;
      if (savedNs < 2 * LENGTH_MIN_NS || fault.until !== undefined) return [];
      const shiftIfLater = (other: ScheduledFault) =>
        other.at < endOf(fault) ? other : { ...other, at: other.at - savedNs };
      return trimToFaults(
        spec,
        spec.schedule.map((other) => (other === fault ? { ...fault, durationNs } : shiftIfLater(other))),
      );
    }),
  );
}

/** Each client keeps its own rate. */
export function proposeFewerClients(spec: CompleteSpec): CompleteSpec[] {
  return [2, spec.nodes, Math.max(spec.nodes, Math.ceil(spec.clients / 2))]
    .filter((clients) => clients < spec.clients)
    .sort((a, b) => a - b)
    .map((clients) => ({ ...spec, clients, ratePerSecond: Math.ceil((spec.ratePerSecond * clients) / spec.clients) }));
}

export function proposeEarlierEnds(spec: CompleteSpec): CompleteSpec[] {
  const leastMs = Math.max(TIME_MIN_MS, ...spec.schedule.map((fault) => Math.ceil((endOf(fault) + TAIL_NS) / MS)));
  return [leastMs, Math.max(leastMs, Math.ceil(spec.timeMs / 2))]
    .filter((timeMs) => timeMs < 0.8 * spec.timeMs)
    .map((timeMs) => ({ ...spec, timeMs }));
}

function roundDurationNs(ns: number): number {
  return Math.max(1, Math.round(ns / LENGTH_MIN_NS)) * LENGTH_MIN_NS;
}
