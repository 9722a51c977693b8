/**
 * Scenarios in which every message of one type is lost or held back, on an otherwise reliable network. Rare types are
 * sent only when something happens, so each such fault begins together with another fault, or with its end.
 */

import { MS } from '../../../history/time-units.ts';
import type { FaultParams } from '../../../history/trial-records.ts';
import type { Fault } from '../../../nemesis/fault.ts';
import { blocksLinks, crashesOnly, filtersMessages, handsOver, resizesCluster } from '../../../nemesis/lookup.ts';
import { drawSeedParams, planFault } from '../../../nemesis/scheduling/params.ts';
import type { ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { chance, draws, pick, shuffle } from '../../../runtime/draw.ts';
import type { HostedScenario } from './scenario.ts';
import { drawGentle } from './targeted.ts';

/** These make nodes elect a leader, hand over, change members or catch up. */
const TRIGGER_FAULTS = [blocksLinks, crashesOnly, handsOver, resizesCluster];
/** The times of one round, in election timeouts. The cluster recovers in the rest of it. */
const ROUND = { trigger: 3, filter: 4, length: 8 };
const ROUNDS_MIN = TRIGGER_FAULTS.length;
const FIRST_ROUND_AT_NS = 50 * MS;

/** `filter` is the name of the fault on one type of message. */
export function drawMessageTypes(seed: number, filter: string, faults: readonly string[]): HostedScenario {
  const base = drawGentle(seed, faults);
  const draw = draws(seed, 'swarm.message types');
  const allowed = TRIGGER_FAULTS.flatMap((does) => faults.filter(does));
  const triggers = shuffle(draw, 0, allowed);
  return {
    ...base,
    kind: 'message-types',
    timeShare: 0.7,
    attemptTimeoutMs: 40,
    operationTimeoutMs: 120,
    spares: triggers.some(resizesCluster) ? 1 : 0,
    faults: [...triggers, filter],
    replica: {
      ...base.replica,
      // Short timeouts make room for many rounds.
      tickNs: 2 * MS,
      electionTicks: 10,
      heartbeatTicks: 3,
      // Leases make safety depend on when messages arrive.
      reads: pick(draw(1), ['lease', 'read-index'] as const),
    },
    clock: { ...base.clock, rateMaxPpm: Math.min(base.clock.rateMaxPpm, base.replica.maxClockDriftPpm) },
  };
}

/** Fills the window with rounds, in which the other `kinds` take turns as the trigger. */
export function drawMessageTypeRounds(
  { seed, replica, electionNs = replica.tickNs * replica.electionTicks }: HostedScenario,
  kinds: readonly Fault[],
  nodes: readonly string[],
  windowNs: number,
): ScheduledFault[] {
  const draw = draws(seed, 'nemesis.message types');
  const filter = kinds.find(filtersMessages) as Fault;
  const triggers = kinds.filter((fault) => fault !== filter);
  const usableNs = windowNs - FIRST_ROUND_AT_NS;
  const unitNs = Math.min(electionNs, Math.floor(usableNs / (ROUNDS_MIN * ROUND.length)));
  const drawRound = (round: number): ScheduledFault[] => {
    const plan = (fault: Fault, offset: number, length: number, overrides?: FaultParams): ScheduledFault => {
      const at = FIRST_ROUND_AT_NS + (round * ROUND.length + offset) * unitNs;
      return planFault(fault.name, at, length * unitNs, { ...drawSeedParams(fault, seed, round, nodes), ...overrides });
    };
    const trigger = triggers[round % triggers.length];
    if (trigger === undefined) return [plan(filter, 0, ROUND.filter)];
    // A node that returns from a partition or a kill has to catch up.
    const startsAtHeal = trigger.leaderParams !== undefined && chance(draw(round), 300_000);
    return [
      plan(trigger, 0, ROUND.trigger, trigger.leaderParams),
      plan(filter, startsAtHeal ? ROUND.trigger : 0, ROUND.filter),
    ];
  };
  return Array.from({ length: Math.floor(usableNs / (ROUND.length * unitNs)) }, (_, round) => drawRound(round)).flat();
}
