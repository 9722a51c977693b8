/**
 * The steps that ask which kinds of fault a failure needs. Each removes or replaces faults, and leaves the calls and
 * the length of the trial as they are, so that nothing else can explain a pass.
 */

import { callOfSite, fileOfSite, isSendSite, phaseOfSite, previousCallOfSite } from '../../../history/crash-sites.ts';
import { MS } from '../../../history/time-units.ts';
import { crashPointOf, withCrashPoint } from '../../../nemesis/crash-point.ts';
import {
  crashesNodes,
  crashesOnly,
  dropsUnsynced,
  type FaultPredicate,
  faultTraits,
  findBuiltInFault,
  freezesNodes,
  stopsCleanly,
} from '../../../nemesis/lookup.ts';
import { paramsOf, planFault, withParams } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { withoutFinalFaults } from '../../../trial/spec/final-faults.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { causeOfKind, compareCauses } from '../../identity/cause.ts';
import { endOf, moveStart, withSchedule } from '../../schedules.ts';
import { selectProofCalls } from '../servers/build-script.ts';
import { type FailingRun, listAllFaults } from './step.ts';

/** With more faults than this, an experiment names only their kinds. */
export const SINGLED_OUT_MAX = 3;

const TAIL_MS = 500;

/** Some faults of a trial come after its final reads, and are not in its schedule. */
export const hasFinalFaults = (failing: FailingRun): boolean =>
  listAllFaults(failing).some(({ index }) => index >= failing.spec.schedule.length);

export function proposeNoFaults(failing: FailingRun): CompleteSpec[] {
  const { spec } = failing;
  if (failing.passesWithoutFaults) return [];
  if (spec.schedule.length === 0 && spec.simulation === null && !hasFinalFaults(failing)) return [];
  return [withSchedule({ ...withoutFinalFaults(spec), simulation: null }, [])];
}

/** Drops the final faults, or else puts them into the schedule, where the other steps can reach them. */
export function proposeNoFinalFaults(failing: FailingRun): CompleteSpec[] {
  if (!hasFinalFaults(failing)) return [];
  const spec = withoutFinalFaults(failing.spec);
  // The final failover of a quick trial stays: in the schedule, the simulator's own faults would excuse its outage.
  if (failing.form === 'quick') return [spec];
  const final = failing.faults.filter(({ index }) => index >= spec.schedule.length).map(({ fault }) => fault);
  const timeMs = Math.max(spec.timeMs, ...final.map((fault) => Math.ceil(endOf(fault) / MS)));
  return [spec, withSchedule({ ...spec, timeMs }, [...spec.schedule, ...final])];
}

/** Removes each fault of a few, or each kind of many. The harshest goes first, and the final faults go last. */
export function proposeWithoutEach(failing: FailingRun): CompleteSpec[] {
  const { spec } = failing;
  const { schedule } = spec;
  const sorted = schedule.toSorted((a, b) => compareCauses(causeOfKind(b.kind), causeOfKind(a.kind)));
  const groups = [...Map.groupBy(sorted, (fault) => (schedule.length > SINGLED_OUT_MAX ? fault.kind : fault)).values()];
  const smaller = groups.map((removed) =>
    withSchedule(
      spec,
      schedule.filter((fault) => !removed.includes(fault)),
    ),
  );
  return hasFinalFaults(failing) ? [...smaller, withoutFinalFaults(spec)] : smaller;
}

const failsDisks: FaultPredicate = (fault) => faultTraits(fault).files === 'failing';

/**
 * Replaces all faults of one kind by a plainer one. A power cut and a disk error may matter only for their restart,
 * and any stop in a cluster only for the election after it. A kill is not plainer than a clean stop: it may lose the
 * same data for another reason.
 */
export function proposePlainerKinds({ spec, faults }: FailingRun): CompleteSpec[] {
  const replacements: [from: FaultPredicate, to: FaultPredicate][] = [
    [failsDisks, crashesOnly],
    [dropsUnsynced, crashesOnly],
  ];
  if (spec.nodes > 1) replacements.push([stopsCleanly, freezesNodes], [crashesOnly, freezesNodes]);
  const waitedNs = new Map(faults.map(({ index, fault, struckNs }) => [index, struckNs - fault.at]));
  return replacements
    .filter(([from]) => spec.schedule.some(from))
    .map(([from, to]) =>
      withSchedule(
        spec,
        spec.schedule.map((fault, index) => (from(fault) ? replaceKind(fault, to, waitedNs.get(index)) : fault)),
      ),
    );
}

/**
 * A power cut undoes the last call if that was not yet synced. The kill that leaves the same files comes before that
 * call, and not at the cut's own site.
 */
export function proposeEarlierKills({ spec, sites }: FailingRun): CompleteSpec[] {
  return spec.schedule.flatMap((fault, index) => {
    const point = dropsUnsynced(fault) ? crashPointOf(fault) : undefined;
    const earlier = point?.sites?.[0] && findUndoneSite(point.sites[0], sites);
    if (!earlier) return [];
    const kill = withCrashPoint(replaceKind(fault, crashesOnly), { ...point, sites: [earlier], when: 'before' });
    return [withSchedule(spec, spec.schedule.with(index, kill))];
  });
}

function findUndoneSite(site: string, seen: readonly string[]): string | undefined {
  if (!isSendSite(site) && callOfSite(site) !== 'sync') return site;
  const { call, file = fileOfSite(site) } = previousCallOfSite(site) ?? {};
  return seen.findLast(
    (other) => callOfSite(other) === call && fileOfSite(other) === file && phaseOfSite(other) === phaseOfSite(site),
  );
}

/**
 * Drops the faults after the proof's last change, and then all but the first of them. Nothing earlier moves, so even a
 * rare race shows whether its damage was done by then.
 */
export function proposeNoLaterFaults({ spec, calls, faults, proof }: FailingRun): CompleteSpec[] {
  const change = selectProofCalls(calls, proof).findLast(({ mayHaveChanged }) => mayHaveChanged);
  const next = change && faults.find(({ struckNs }) => struckNs > change.endNs);
  if (next === undefined) return [];
  const planned = spec.schedule[next.index];
  if (planned === undefined) return [withoutFinalFaults(spec)];
  // A crash that waits for its site makes the trial longer, but only if another fault follows.
  const timeMs = Math.ceil((endOf(planned) + next.struckNs - next.fault.at) / MS) + TAIL_MS;
  // A pause of no length keeps the burst of calls before the fault.
  const harmless = { ...replaceKind(planned, freezesNodes), at: planned.at, durationNs: 0 };
  return [harmless, planned]
    .filter((last) => (last === planned ? next !== faults.at(-1) : crashesNodes(planned)))
    .map((last) =>
      withSchedule({ ...withoutFinalFaults(spec), timeMs }, [...spec.schedule.slice(0, next.index), last]),
    );
}

/** Keeps the fault's nodes, and the moment at which it hit them. `waitedNs` is how long that took. */
export function replaceKind(fault: ScheduledFault, does: FaultPredicate, waitedNs = 0): ScheduledFault {
  // A role after the colon stays.
  const kind = fault.kind.replace(/^[^:]+/, findBuiltInFault(does).name);
  const { target = 'one', order, aim, point } = paramsOf(fault);
  const plain = { ...fault, ...planFault(kind, fault.at, fault.durationNs, {}) };
  const replaced = withParams(plain, { target, order, aim, point: crashesOnly(kind) ? point : undefined });
  if (crashPointOf(replaced)) return replaced;
  return moveStart(replaced, failsDisks(fault) ? endOf(fault) : fault.at + waitedNs);
}
