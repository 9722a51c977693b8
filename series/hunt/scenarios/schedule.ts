/** Draws the fault schedule of a scenario. */

import { chase } from '../../../nemesis/faults/chase/chase.ts';
import {
  drawHops,
  MEMBERSHIP_CHANGE_SCENARIOS,
  SNAPSHOT_INSTALL_SCENARIOS,
} from '../../../nemesis/faults/chase/hops.ts';
import { hostedPower } from '../../../nemesis/faults/machine/power.ts';
import { FAULTS } from '../../../nemesis/registry.ts';
import { drawSchedule, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { below, draws } from '../../../seed/draw.ts';
import { nodeNames } from '../../../trial/spec/spec.ts';
import type { Scenario } from './scenario.ts';

/**
 * A chase can keep a cluster from serving at all. After it, clients use the state that it left, and the other faults
 * find a leader.
 */
const CHASE_ENDS_AT = 0.75;
const OTHERS_END_AT = 0.85;

/** Schedules faults at the frequency of the scenario. In an aimed scenario, the chase is a single long one. */
export function scheduleOf({ seed, faults, founders, spares, pace, kind }: Scenario, timeMs: number): ScheduledFault[] {
  const nodes = nodeNames(founders + spares);
  const windowNs = timeMs * 1_000_000;
  const chased = kind !== 'broad' && faults.includes('chase');
  const byClock = faults.filter((name) => !chased || name !== 'chase');
  const kinds = byClock.flatMap((name) => (name === hostedPower.name ? hostedPower : (FAULTS.get(name) ?? [])));
  const schedule = drawSchedule(seed, kinds, nodes, chased ? Math.floor(windowNs * OTHERS_END_AT) : windowNs, pace);
  if (!chased) return schedule;
  const draw = draws(seed, 'nemesis.chase');
  const asked = {
    ...(chase.draw(draw, 0, nodes) as object),
    ...(kind === 'installs' && { hops: drawHops(draw, 0, SNAPSHOT_INSTALL_SCENARIOS) }),
    ...(kind === 'changes' && { hops: drawHops(draw, 0, MEMBERSHIP_CHANGE_SCENARIOS) }),
  };
  const at = Math.floor((below(draws(seed, 'nemesis.chase.time')(), 100) * windowNs) / 1250);
  return [{ kind: 'chase', at, durationNs: Math.floor(windowNs * CHASE_ENDS_AT) - at, asked }, ...schedule];
}
