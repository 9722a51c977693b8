/** Draws the pairs of a trial. There are none if the hunt's faults form no pair, or its `--time` is too short. */

import { systemOf } from '../../../trial/spec/definitions.ts';
import { nodesOf } from '../../../trial/spec/spec.ts';
import type { DrawnFaults, FaultContext } from '../draw/generator.ts';
import { choosePairs, listFaultPairs } from './catalogue.ts';
import { drawPairSchedule, pairLengthMsOf } from './schedule.ts';

const PAIRS_PER_TRIAL = 2;
/** How long the system serves between the steps of a pair. */
const SERVING = { ms: 600, elections: 1.2 };

export function drawPairs(context: FaultContext): DrawnFaults | null {
  const { seed, number, hunt, possible, failover, faultFree, specWith } = context;
  const { plan } = hunt;
  const { electionMs } = plan;
  const { nodes, recoveryMs } = faultFree;
  const failsOver = nodes > 1 && systemOf(faultFree).failoverMs !== 0;
  const failoverMs = failsOver ? failover.failoverMs : 0;
  const servingMs = electionMs === undefined ? SERVING.ms : Math.ceil(SERVING.elections * electionMs);
  // Waits would make a trial longer than the user asked for.
  const timing = { failoverMs, servingMs, ...(plan.timeMs === null && { serviceWaitMs: recoveryMs }) };
  const count = plan.timeMs === null ? PAIRS_PER_TRIAL : Math.floor(plan.timeMs / pairLengthMsOf(timing));
  const chosen = choosePairs(listFaultPairs(possible, nodes), number, count);
  if (chosen.length === 0) return null;
  const spec = specWith(chosen.flatMap(({ first, second }) => [first, second]));
  const { schedule, endMs } = drawPairSchedule(chosen, { ...timing, seed, nodes: nodesOf(spec) });
  return { schedule, timeMs: plan.timeMs ?? endMs + failoverMs + servingMs, nodes: spec.nodes, spares: spec.spares };
}
