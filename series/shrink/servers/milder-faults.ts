/**
 * The steps that make a failing trial's faults milder. A report should name a power cut, a crash point, stalled syncs
 * or several nodes only if the failure needs them, because each sends its reader to other code.
 */

import { MS } from '../../../history/time-units.ts';
import { crashPointOf } from '../../../nemesis/crash-point.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { withSchedule } from '../processes/candidates.ts';
import { moveStart, toPlainCrash } from './move-fault.ts';
import type { ShrinkStep } from './step.ts';

/** `waitedNs` is how long the fault took to hit its nodes. Returns null if the fault has no such milder form. */
type Softener = (fault: ScheduledFault, waitedNs: number) => ScheduledFault | null;

/** A crash this much later than its crash point no longer hits that system call by chance. */
const PAST_CRASH_POINT_NS = 20 * MS;

const toKill: Softener = (fault, waitedNs) => {
  if (!/^power\b/.test(fault.kind)) return null;
  const { holdNs: _hold, tearSeed: _tear, ...asked } = Object(fault.asked);
  const kill = { ...fault, kind: fault.kind.replace('power', 'kill'), asked };
  return asked.point === undefined ? moveStart(kill, fault.at + waitedNs) : kill;
};

const withoutCrashPoint: Softener = (fault, waitedNs) =>
  crashPointOf(fault) ? toPlainCrash(fault, fault.at + waitedNs + PAST_CRASH_POINT_NS) : null;

const withoutStall: Softener = (fault, waitedNs) =>
  waitedNs === 0 || crashPointOf(fault) ? null : toPlainCrash(fault, fault.at + waitedNs);

const onOneNode: Softener = (fault) => {
  const { recorded } = fault;
  const asked = Object(fault.asked);
  const nodes: string[] = recorded?.nodes ?? asked.order ?? [];
  if (!['all', 'majority'].includes(asked.target) || nodes.length < 2) return null;
  const node = recorded?.leaders?.find((leader) => nodes.includes(leader)) ?? (nodes[0] as string);
  return { ...fault, asked: { ...asked, target: 'one' }, recorded: { ...recorded, nodes: [node] } };
};

function createStep(name: string, soften: Softener, variations = 0): ShrinkStep {
  return {
    name,
    variations,
    trials: 3 * (1 + variations),
    propose: ({ spec, faults }) =>
      faults.flatMap(({ index, fault, struckNs }) => {
        const planned = spec.schedule[index];
        const milder = planned && soften(planned, struckNs - fault.at);
        return milder ? [withSchedule(spec, spec.schedule.with(index, milder))] : [];
      }),
  };
}

export const MILDER_FAULTS: readonly ShrinkStep[] = [
  // A store whose disk is no longer watched has other timing, so the very same trial may pass by chance.
  createStep('a kill for a power cut', toKill, 2),
  createStep('no crash point', withoutCrashPoint),
  createStep('no stalled syncs', withoutStall),
  createStep('faults on one node', onOneNode),
];
