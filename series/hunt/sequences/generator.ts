/** The generators of one fault after another, and of network delays alone. Both always fit. */

import type { Fault } from '../../../nemesis/fault.ts';
import { delaysAnyLink, resizesCluster } from '../../../nemesis/lookup.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, pick } from '../../../runtime/draw.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import { drawCompactions, followsFeed } from '../draw/feeds.ts';
import type { DrawnFaults, FailoverInfo, FaultContext, FaultGenerator } from '../draw/generator.ts';
import { createScenarioDraw } from '../draw/generator.ts';
import { BASE_TRIAL_MS, paceOf } from '../draw/pace.ts';
import { addRushes } from '../draw/rushes.ts';
import type { KindChoice } from './kinds.ts';
import { drawFaultSequence, drawUnevenDelays, type FaultTiming, type ScheduleContext } from './schedule.ts';

/** A change of members comes late in a trial, which then lasts this much longer. */
const MEMBERSHIP_EXTRA_MS = 2000;

export interface Delays {
  readonly draw: typeof drawUnevenDelays;
  readonly maxMs: readonly number[];
}

export interface Sequence {
  readonly kinds: KindChoice;
  /** The lengths of the faults and of the gaps between them. `trialMs` is the length of the trial. */
  timing(failover: FailoverInfo): FaultTiming & { readonly trialMs: number };
  /** How often a trial has network delays in the background. */
  readonly delaysPpm?: number;
  /** Whether each fault of simulated servers waits until they serve again. */
  readonly awaitsService?: boolean;
}

export const sequence =
  ({ kinds: chooseKinds, timing: timingOf, delaysPpm = 0, awaitsService }: Sequence): FaultGenerator =>
  (context) => {
    const { seed, hunt, possible, failover } = context;
    const kinds = chooseKinds(seed, possible);
    const timing = timingOf(failover);
    // If the hunt allows no faults, the trial need not be as long as they would make it.
    const usualMs = kinds.length === 0 ? BASE_TRIAL_MS : timing.trialMs;
    const trialMs = usualMs + (kinds.some(resizesCluster) ? MEMBERSHIP_EXTRA_MS : 0);
    const isDelayed = chance(createScenarioDraw(seed)('hasDelays'), delaysPpm);
    const delays = isDelayed ? { draw: drawUnevenDelays, maxMs: paceOf(hunt).delaysMs } : undefined;
    return drawTrial(context, { kinds, trialMs, delays, awaitsService }, (trial) =>
      drawFaultSequence(trial, kinds, timing),
    );
  };

export const onlyDelays =
  (delays: Delays, trialMs: number): FaultGenerator =>
  (context) =>
    drawTrial(context, { kinds: [], trialMs, delays }, () => []);

interface TrialOutline {
  readonly kinds: readonly Fault[];
  readonly trialMs: number;
  readonly delays: Delays | undefined;
  readonly awaitsService?: boolean | undefined;
}

/** Adds the background to the faults: the delays, and compactions for a change feed. */
function drawTrial(
  context: FaultContext,
  { kinds, trialMs, delays, awaitsService }: TrialOutline,
  drawFaults: (trial: ScheduleContext) => ScheduledFault[],
): DrawnFaults {
  const { seed, hunt, possible, specWith } = context;
  const { plan } = hunt;
  const spec = specWith(kinds);
  const timeMs = plan.timeMs ?? trialMs;
  const trial = { seed, nodes: nodesOf(spec), timeMs };
  const kind = plan.faults.find(delaysAnyLink);
  const hasDelays = delays !== undefined && kind !== undefined && spec.nodes > 1;
  const delayMaxMs = hasDelays ? pick(createScenarioDraw(seed)('delay'), delays.maxMs) : 0;
  // The pattern of delays changes from one period of the trial to the next.
  const periods = kinds.length === 0 ? 5 : 2;
  const schedule = [
    ...(hasDelays ? delays.draw({ ...trial, kind, periods, delayMaxMs }) : []),
    ...(followsFeed(spec.workload) ? drawCompactions(trial, possible, kinds) : []),
    ...drawFaults(trial),
  ];
  schedule.sort((a, b) => a.at - b.at);
  const drawn = { schedule, timeMs, nodes: spec.nodes, spares: spec.spares, delayMaxMs };
  return hunt.kind === 'servers' ? addRushes(drawn, context, awaitsService) : drawn;
}
