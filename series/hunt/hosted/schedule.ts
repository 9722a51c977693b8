/**
 * Draws the nemesis schedule for a scenario of a simulated hunt. Most faults start and heal at random times. In
 * targeted scenarios, one long chase (nemesis/faults/chase/) also attacks each new leader in turn.
 */

import {
  drawHops,
  MEMBERSHIP_CHANGE_SCENARIOS,
  SNAPSHOT_INSTALL_SCENARIOS,
} from '../../../nemesis/faults/chase/hops.ts';
import { strikesRepeatedly } from '../../../nemesis/lookup.ts';
import { BUILT_IN_FAULTS } from '../../../nemesis/registry.ts';
import { drawParams, planFault } from '../../../nemesis/scheduling/params.ts';
import { drawSchedule, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { below, draws } from '../../../runtime/draw.ts';
import { nodeNames } from '../../../trial/spec/spec.ts';
import { drawMessageTypeRounds } from './message-types.ts';
import type { HostedScenario } from './scenario.ts';

/**
 * The shares of the trial after which the chase and the other faults end. A chase can keep a cluster from serving at
 * all. After it, clients observe the state that it left, and the other faults find a leader.
 */
const CHASE_ENDS_AT = 0.75;
const OTHERS_END_AT = 0.85;

/** The scenario's `pace` sets how often faults occur. */
export function drawScenarioSchedule(scenario: HostedScenario, timeMs: number): ScheduledFault[] {
  const { seed, faults, memberCount, spares, pace, kind } = scenario;
  const nodes = nodeNames(memberCount + spares);
  const windowNs = timeMs * 1_000_000;
  const kinds = faults.flatMap((name) => BUILT_IN_FAULTS.get(name) ?? []);
  if (kind === 'message-types') return drawMessageTypeRounds(scenario, kinds, nodes, windowNs);
  const chase = kinds.find(strikesRepeatedly);
  if (chase === undefined || kind === 'broad') return drawSchedule(seed, kinds, nodes, windowNs, pace);
  const others = kinds.filter((fault) => fault !== chase);
  const schedule = drawSchedule(seed, others, nodes, Math.floor(windowNs * OTHERS_END_AT), pace);
  const draw = draws(seed, 'nemesis.chase');
  // `hops` are the chase's attacks. Two kinds of scenario replace the random ones with attacks on their own subject.
  const parameters = {
    ...drawParams(chase, draw, 0, nodes),
    ...(kind === 'installs' && { hops: drawHops(draw, 0, SNAPSHOT_INSTALL_SCENARIOS) }),
    ...(kind === 'changes' && { hops: drawHops(draw, 0, MEMBERSHIP_CHANGE_SCENARIOS) }),
  };
  // The chase starts within the first 8 % of the trial.
  const at = Math.floor((below(draws(seed, 'nemesis.chase.time')(), 100) * windowNs) / 1250);
  return [planFault(chase.name, at, Math.floor(windowNs * CHASE_ENDS_AT) - at, parameters), ...schedule];
}
