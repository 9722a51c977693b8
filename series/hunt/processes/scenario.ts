/** Turns a seed into a trial on processes. */

import type { Fault } from '../../../nemesis/fault.ts';
import { chance, draws, pick, shuffle } from '../../../seed/draw.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import type { WorldKind } from '../../../world/traits.ts';
import type { Hunted } from '../hunted.ts';
import { classicTrial } from './classics/seeds.ts';
import { KINDS, type Kind, mixed, race, type Timing } from './kinds.ts';
import { drawLoad } from './load.ts';
import type { ProcessPlan } from './plan.ts';
import { faultSequence } from './schedule.ts';

const CHANGE_MEMBERS = ['membership', 'wipe', 'flip'];
/** A change of members comes late in a trial, which then lasts this much longer. */
const MEMBERSHIP_MS = 2000;
const GUESSED_FAILOVER_MS = 1000;

export function processSpec(
  seed: number,
  hunted: Hunted,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): CompleteSpec {
  const inTurn = KINDS[seed % KINDS.length] as Kind;
  const kind = inTurn.faults === 'none' && !allowsRaces(hunted, plan) ? mixed : inTurn;
  return (
    classicTrial(seed, hunted, plan, bugs)?.spec ?? drawnSpec(seed, kind, { hunted, plan, bugs, world: 'processes' })
  );
}

/** A race has only delays, but whoever names the faults expects them in every trial. */
export const allowsRaces = ({ faults }: Hunted, plan: ProcessPlan): boolean =>
  faults === undefined || plan.faults.includes('slow');

export interface PlannedHunt {
  readonly hunted: Hunted;
  readonly plan: ProcessPlan;
  readonly bugs: readonly string[];
  readonly world: WorldKind;
}

export function drawnSpec(seed: number, kind: Kind, { hunted, plan, bugs, world }: PlannedHunt): CompleteSpec {
  const draw = draws(seed, 'hunt.scenario');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const canDelay = plan.faults.includes('slow');
  const workload = pick(draw(0), chance(draw(1), 300_000) ? workloads.slice(0, 1) : workloads);
  const nodes = pick(draw(2), chance(draw(3), 500_000) ? sizes.slice(0, 1) : sizes);
  const given = { ...hunted, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const known = faultsOf(systemOf(parseSpec({ ...given, faults: [] })), world);
  const kinds = faultKinds(
    seed,
    kind,
    plan.faults.flatMap((name) => known.get(name) ?? []),
  );
  const usual = parseSpec({ ...given, faults: kinds.map(({ name }) => name), schedule: [] });

  const { lastsMs, ...rhythm } = (kinds.length === 0 && kind.faults !== 'none' ? race : kind).rhythm(
    timingOf(systemOf(usual), seed),
  );
  const timeMs = plan.timeMs ?? lastsMs + (kinds.some(({ name }) => name === 'membership') ? MEMBERSHIP_MS : 0);
  const stage = { seed, nodes: nodesOf({ ...usual, nodes, schedule: null }), timeMs };
  const isUneven = canDelay && nodes > 1 && (kinds.length === 0 || chance(draw(4), kind.delayedPpm));
  const delayMaxMs = isUneven ? pick(draw(5), kind.delaysMaxMs) : 0;
  const periods = kinds.length === 0 ? 5 : rhythm.holdMs === undefined ? 2 : 1;
  const delays = isUneven ? kind.delays(stage, periods, delayMaxMs) : [];
  return parseSpec({
    ...given,
    ...drawLoad(seed, kind, usual),
    deletes: hunted.deletes ?? true,
    spares: usual.spares,
    timeMs,
    operationTimeoutMs: Math.max(8 * delayMaxMs, pick(draw(6), kind.timeoutsMs)),
    faults: undefined,
    schedule: [...delays, ...faultSequence(stage, kinds, rhythm)].sort((a, b) => a.at - b.at),
  });
}

/** A few kinds at a time, so that each occurs often and none hides another (swarm testing). */
function faultKinds(seed: number, kind: Kind, possible: readonly Fault[]): Fault[] {
  if (kind.faults === 'none') return [];
  const draw = draws(seed, 'hunt.kinds');
  const drawn = shuffle(draw, 0, possible);
  // One change of members excludes the next, so a short trial has room for only one such kind.
  const changing = drawn.filter(({ name }) => CHANGE_MEMBERS.includes(name));
  const all = drawn.filter((fault) => !changing.slice(1).includes(fault));
  const removing = all.filter(({ atLeader }) => atLeader !== undefined);
  if (kind.faults === 'any' || removing.length === 0) return all.slice(0, pick(draw(1), mixed.faultKinds));
  const favourite = chance(draw(2), kind.favouritePpm ?? 0)
    ? all.filter((one) => (one.kind ?? one.name) === kind.favourite)
    : [];
  const chosen = [...new Set([...favourite, ...removing])].slice(0, pick(draw(3), kind.faultKinds));
  const others = all.filter((fault) => !removing.includes(fault) && fault.name !== 'slow');
  return chance(draw(4), kind.otherPpm ?? 0) ? [...chosen, ...others.slice(0, 1)] : chosen;
}

function timingOf({ failoverMs, hasStatus = false }: TrialSystem, seed: number): Timing {
  return {
    failoverMs: failoverMs || GUESSED_FAILOVER_MS,
    isStated: failoverMs !== undefined,
    waitsForLeader: hasStatus && failoverMs !== 0 && chance(draws(seed, 'hunt.hold')(), 600_000),
  };
}
