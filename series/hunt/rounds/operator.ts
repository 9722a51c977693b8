/**
 * An operator's requests in rounds: transfers of leadership and changes of members. Each kind has a round of its own in
 * a healthy cluster. It also comes during some outages, where it may fail, and the cluster must serve on all the same.
 */

import { strikesRepeatedly } from '../../../nemesis/lookup.ts';
import type { RoundContext } from './context.ts';
import type { RoundFaults } from './faults.ts';
import { RoundSteps } from './steps.ts';
import type { OpenFault, RoundTimeline } from './timeline.ts';

export type OperatorRequest = 'handover' | 'resize';

/** In failover times. */
const CHASE_LENGTH = 4;

export const listRequests = (faults: RoundFaults): OperatorRequest[] =>
  (['handover', 'resize'] as const).filter((request) => faults[request].length > 0);

/** Several handovers in a row. The last leader may crash as soon as it has taken over. */
export function addTransferRound(timeline: RoundTimeline, context: RoundContext): void {
  const steps = new RoundSteps(context, timeline);
  for (let left = steps.pick([1, 2, 3]); left > 0; left--) {
    const transfer = steps.transfer();
    steps.rushBefore(transfer);
    timeline.heal(transfer);
    if (steps.chance(60)) steps.serve();
  }
  if (steps.chance(30)) steps.restart(steps.crash('leader', 'one'));
  steps.serve();
}

/** The cluster takes another size and gets its members back, once or twice. A restart shows what it has stored. */
export function addResizeRound(timeline: RoundTimeline, context: RoundContext): void {
  const steps = new RoundSteps(context, timeline);
  for (let left = steps.pick([1, 1, 2]); left > 0; left--) {
    // With 'follower', the leader is the first to lose its vote.
    const change = steps.resize(steps.pick(['leader', 'follower', undefined]));
    steps.rushBefore(change);
    steps.serve();
    if (steps.chance(30)) {
      steps.restart(steps.crash('leader', steps.pick(['one', 'all'])));
      steps.serve();
    }
    timeline.heal(change);
    steps.recover();
  }
}

/** A chase is a series of faults itself. */
export function addChaseRound(timeline: RoundTimeline, context: RoundContext): void {
  const chase = new RoundSteps(context, timeline).beginExtra(context.faults.extra.find(strikesRepeatedly));
  timeline.sleep(CHASE_LENGTH * context.failoverMs);
  timeline.heal(chase);
}

/**
 * Asks the leader that has just been cut off, and does not know it yet. It could serve beside the others if it removed
 * them all. Returns what heals after the outage.
 */
export function askAwayNode(
  steps: RoundSteps,
  timeline: RoundTimeline,
  request: OperatorRequest,
): OpenFault | undefined {
  if (request === 'resize') return steps.resize('same', (via) => ({ via, hurried: true, size: 1 }));
  timeline.heal(steps.transfer((via) => ({ via })));
  return undefined;
}

/** Asks the nodes that serve during an outage. Returns what heals after it. */
export function askOthers(steps: RoundSteps, timeline: RoundTimeline, request: OperatorRequest): OpenFault | undefined {
  // With 'same', the node that is away stays a voter, and the new quorum may need it.
  const change = request === 'resize' ? steps.resize(steps.pick(['leader', 'leader', 'follower', 'same'])) : undefined;
  if (request === 'handover') timeline.heal(steps.chance(70) ? steps.transfer((to) => ({ to })) : steps.transfer());
  // Otherwise the node returns while the request is still under way.
  if (steps.chance(70)) steps.serve();
  return change;
}
