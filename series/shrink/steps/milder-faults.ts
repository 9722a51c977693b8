/**
 * The steps that change single faults. A report should name a power cut, a crash point, stalled syncs or several nodes
 * only if the failure needs them, because each sends its reader to other code.
 */

import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import { crashesOnly, dropsUnsynced, filtersMessages } from '../../../nemesis/lookup.ts';
import { hopsOf, paramsOf, planFault, withParams } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { endOf, roundDurationNs, toPlainCrash, trimToFaults, withSchedule } from '../../schedules.ts';
import { replaceKind } from './kinds-of-fault.ts';
import { resetEach } from './settings.ts';
import { type FailingRun, removeChunks } from './step.ts';

/** A crash this much later than its crash point no longer hits that system call by chance. */
const PAST_CRASH_POINT_NS = 20 * MS;
const QUICK_LENGTH_MIN_NS = 10 * MS;
const SAVING_MIN_NS = 200 * MS;

/** `soften` lists the milder forms of one fault. `waitedNs` is how long that took to hit its nodes. */
function softenEachFault(soften: (fault: ScheduledFault, waitedNs: number) => ScheduledFault[]) {
  return ({ spec, form, faults }: FailingRun): CompleteSpec[] =>
    faults
      .flatMap(({ index, fault, struckNs }) => {
        const planned = spec.schedule[index];
        return planned ? soften(planned, struckNs - fault.at).map((milder) => spec.schedule.with(index, milder)) : [];
      })
      .map((schedule) => (form === 'quick' ? { ...spec, schedule } : withSchedule(spec, schedule)));
}

export const proposeCrashesWithoutLoss = softenEachFault((fault, waitedNs) =>
  dropsUnsynced(fault) ? [replaceKind(fault, crashesOnly, waitedNs)] : [],
);

export const proposeNoCrashPoints = softenEachFault((fault, waitedNs) =>
  crashPointOf(fault) ? [toPlainCrash(fault, fault.at + waitedNs + PAST_CRASH_POINT_NS)] : [],
);

export const proposeNoStalls = softenEachFault((fault, waitedNs) =>
  paramsOf(fault).holdNs && waitedNs > 0 && !crashPointOf(fault) ? [toPlainCrash(fault, fault.at + waitedNs)] : [],
);

export const proposeFaultsOnOneNode = softenEachFault((fault) => {
  const { recorded } = fault;
  const { target, order = [] } = paramsOf(fault);
  const nodes = recorded?.nodes ?? order;
  if ((target !== 'all' && target !== 'majority') || nodes.length < 2) return [];
  const node = recorded?.leaders?.find((leader) => nodes.includes(leader)) ?? (nodes[0] as string);
  return [{ ...withParams(fault, { target: 'one' }), recorded: { ...recorded, nodes: [node] } }];
});

/** A fault may be a list of attacks on the leader, called hops. This removes hops, and simplifies the others. */
export const proposeSimplerHops = softenEachFault((fault) => {
  const hops = hopsOf(fault);
  const simplified = hops.flatMap((hop, at) =>
    resetEach(hop, { order: 'none', company: 0, lagNs: 0 }).map((simpler) => hops.with(at, simpler)),
  );
  return [...removeChunks(hops), ...simplified].map((rest) => withParams(fault, { hops: rest }));
});

const halveEachFault = softenEachFault((fault) => {
  const durationNs = Math.floor(fault.durationNs / 2 / MS) * MS;
  return durationNs < QUICK_LENGTH_MIN_NS ? [] : [{ ...fault, durationNs }];
});

/** On processes, only the two longest faults are worth runs, and later faults move forward by the time saved. */
export function proposeShorterFaults(failing: FailingRun): CompleteSpec[] {
  if (failing.form === 'quick') return halveEachFault(failing);
  const { spec } = failing;
  const longest = spec.schedule.toSorted((a, b) => b.durationNs - a.durationNs).slice(0, 2);
  return [0.25, 0.5, 0.75].flatMap((share) =>
    longest.flatMap((fault) => {
      const durationNs = roundDurationNs(share * fault.durationNs);
      const savedNs = fault.durationNs - durationNs;
      if (savedNs < SAVING_MIN_NS || fault.until !== undefined) return [];
      const shiftIfLater = (other: ScheduledFault) =>
        other.at < endOf(fault) ? other : { ...other, at: other.at - savedNs };
      const schedule = spec.schedule.map((other) => (other === fault ? { ...fault, durationNs } : shiftIfLater(other)));
      return trimToFaults(spec, schedule);
    }),
  );
}

/** Names the types that faults chose from the traffic. In a smaller trial they would choose others. */
export function proposeNamedMessageTypes({ spec, execution }: FailingRun): CompleteSpec[] {
  const schedule = spec.schedule.map((fault, index) => {
    const chosen = execution?.faultParams?.[index];
    const hasChosen = filtersMessages(fault) && paramsOf(fault).type === undefined && chosen?.type !== undefined;
    return hasChosen ? { ...fault, ...planFault(fault.kind, fault.at, fault.durationNs, chosen) } : fault;
  });
  return schedule.some((fault, index) => fault !== spec.schedule[index]) ? [{ ...spec, schedule }] : [];
}
