/**
 * Turns a seed of a hunt into the spec of a trial on real processes. A few seeds stand for standard scenarios
 * (standard/). The others take a template (templates.ts) in rotation, and draw the workload, cluster size, faults and
 * client load within it. One template takes its faults from the pairs in ../pairs/.
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n. Probabilities are in parts
 * per million.
 */

import type { Fault } from '../../../nemesis/fault.ts';
import { changesMembers, delaysAnyLink, resizesCluster } from '../../../nemesis/lookup.ts';
import { chance, draws, pick, shuffle } from '../../../seed/draw.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { holdLimitMs } from '../../../trial/spec/timing.ts';
import type { WorldKind } from '../../../world/traits.ts';
import { choosePairs, countPairTurns, isLikely, listFaultPairs } from '../pairs/catalogue.ts';
import { drawPairSchedule, pairLengthMsOf } from '../pairs/schedule.ts';
import type { HuntTarget } from '../target.ts';
import { drawLoad } from './load.ts';
import type { ProcessPlan } from './plan.ts';
import { drawFaultSequence } from './schedule.ts';
import { buildStandardTrial, isStandardSeed, STANDARD_SEED_PERIOD } from './standard/seeds.ts';
import { type FailoverInfo, hotKeyRace, mixedFaults, type ScenarioTemplate, TEMPLATE_ROTATION } from './templates.ts';

/** A change of members comes late in a trial, which then lasts this much longer. */
const MEMBERSHIP_EXTRA_MS = 2000;
const GUESSED_FAILOVER_MS = 1000;
/** From this failover time on, a trial has one pair of faults instead of two. */
const SLOW_FAILOVER_MS = 4000;
/** How long the system serves between the steps of a pair. */
const SERVING_MS = 600;

const templateOf = (seed: number) => TEMPLATE_ROTATION[seed % TEMPLATE_ROTATION.length] as ScenarioTemplate;
const hasPairs = (seed: number): boolean => templateOf(seed).hasPairs === true && !isStandardSeed(seed);

export function buildProcessSpec(
  seed: number,
  target: HuntTarget,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): CompleteSpec {
  const rotated = templateOf(seed);
  const pairTurn = countPairTurns(seed, TEMPLATE_ROTATION.length * STANDARD_SEED_PERIOD, hasPairs);
  const template = rotated.faults === 'none' && !allowsDelaysOnly(target, plan) ? mixedFaults : rotated;
  return (
    buildStandardTrial(seed, target, plan, bugs)?.spec ??
    drawSpecFromTemplate(seed, template, pairTurn, { hunted: target, plan, bugs, world: 'processes' })
  );
}

/**
 * Whether templates with no fault but network delays may be used. A user who names the faults expects them in every
 * trial.
 */
export const allowsDelaysOnly = ({ faults }: HuntTarget, plan: ProcessPlan): boolean =>
  faults === undefined || plan.faults.some(delaysAnyLink);

export interface PlannedHunt {
  readonly hunted: HuntTarget;
  readonly plan: ProcessPlan;
  readonly bugs: readonly string[];
  readonly world: WorldKind;
}

/** `pairTurn` is the number of lower seeds that have pairs of faults. */
export function drawSpecFromTemplate(
  seed: number,
  template: ScenarioTemplate,
  pairTurn: number,
  { hunted: target, plan, bugs, world }: PlannedHunt,
): CompleteSpec {
  const draw = draws(seed, 'hunt.scenario');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const workload = pick(draw(0), chance(draw(1), 300_000) ? workloads.slice(0, 1) : workloads);
  const nodes = pick(draw(2), chance(draw(3), 500_000) ? sizes.slice(0, 1) : sizes);
  const baseFields = { ...target, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const specWith = (faults: readonly Fault[]): CompleteSpec =>
    parseSpec({ ...baseFields, faults: [...new Set(faults.map(({ name }) => name))], schedule: [] });
  const faultFree = specWith([]);
  const faultsByName = faultsOf(systemOf(faultFree), world);
  const possible = plan.faults.flatMap((name) => faultsByName.get(name) ?? []);
  const choices = { plan, possible, faultFree, specWith, failover: readFailoverInfo(systemOf(faultFree)) };
  const { delayMaxMs, ...faultFields } =
    (template.hasPairs ? drawPairFaults(pairTurn, choices) : null) ?? drawTemplateFaults(seed, template, choices);
  return parseSpec({
    ...baseFields,
    ...drawLoad(seed, template, faultFree),
    ...faultFields,
    deletes: target.deletes ?? true,
    operationTimeoutMs: Math.max(8 * delayMaxMs, pick(draw(6), template.timeoutsMs)),
    faults: undefined,
  });
}

interface FaultChoices {
  readonly plan: ProcessPlan;
  readonly possible: readonly Fault[];
  readonly failover: FailoverInfo;
  readonly faultFree: CompleteSpec;
  /** The trial's spec without a schedule. Some faults add spare nodes to it. */
  specWith(faults: readonly Fault[]): CompleteSpec;
}

type DrawnFaults = Pick<CompleteSpec, 'schedule' | 'timeMs' | 'spares'> & { readonly delayMaxMs: number };

/** Null if the hunt's faults form no pair, or its `--time` is too short for one. */
function drawPairFaults(turn: number, choices: FaultChoices): DrawnFaults | null {
  const { plan, possible, failover, faultFree, specWith } = choices;
  const { seed, nodes, recoveryMs } = faultFree;
  const system = systemOf(faultFree);
  const failsOver = nodes > 1 && system.failoverMs !== 0;
  const failoverMs = failsOver ? failover.failoverMs : 0;
  // Waits would make a trial longer than the user asked for.
  const waits = plan.timeMs === null && {
    serviceWaitMs: recoveryMs,
    failoverWaitMs: failsOver && system.hasStatus ? holdLimitMs({ ...system, failoverMs }) : undefined,
  };
  const timing = { failoverMs, servingMs: SERVING_MS, ...waits };
  const isQuick = failoverMs < SLOW_FAILOVER_MS;
  const usualCount = isQuick ? 2 : 1;
  const count = plan.timeMs === null ? usualCount : Math.floor(plan.timeMs / pairLengthMsOf(timing));
  // Two failovers show the old leader's state only if it wins the second election, so they get another try.
  const pairs = choosePairs(listFaultPairs(possible, nodes), turn, count).flatMap((pair) =>
    waits && isQuick && isLikely(pair) && pair.when === 'after' ? [pair, pair] : pair,
  );
  if (pairs.length === 0) return null;
  const spec = specWith(pairs.flatMap(({ first, second }) => [first, second]));
  const { schedule, endMs } = drawPairSchedule(pairs, { ...timing, seed, nodes: nodesOf(spec) });
  return { schedule, timeMs: plan.timeMs ?? endMs + failoverMs + SERVING_MS, spares: spec.spares, delayMaxMs: 0 };
}

function drawTemplateFaults(seed: number, template: ScenarioTemplate, choices: FaultChoices): DrawnFaults {
  const { plan, possible, failover, specWith } = choices;
  const draw = draws(seed, 'hunt.scenario');
  const kinds = drawFaultKinds(seed, template, possible);
  const baseSpec = specWith(kinds);
  const { nodes, spares } = baseSpec;
  const delayFault = plan.faults.find(delaysAnyLink);
  // If the hunt allows no faults, the trial need not be as long as its template's faults would make it.
  const timingTemplate = kinds.length === 0 && template.faults !== 'none' ? hotKeyRace : template;
  const { trialMs, ...faultTiming } = timingTemplate.faultTiming(failover);
  const timeMs = plan.timeMs ?? trialMs + (kinds.some(resizesCluster) ? MEMBERSHIP_EXTRA_MS : 0);
  const context = { seed, nodes: nodesOf({ ...baseSpec, nodes, schedule: null }), timeMs };
  const hasDelays =
    delayFault !== undefined && nodes > 1 && (kinds.length === 0 || chance(draw(4), template.delayedPpm));
  const delayMaxMs = hasDelays ? pick(draw(5), template.delaysMaxMs) : 0;
  // The pattern of delays changes from one period of the trial to the next.
  const periods = kinds.length === 0 ? 5 : 2;
  const delays = hasDelays ? template.delays({ ...context, kind: delayFault, periods, delayMaxMs }) : [];
  const schedule = [...delays, ...drawFaultSequence(context, kinds, faultTiming)].sort((a, b) => a.at - b.at);
  return { schedule, timeMs, spares, delayMaxMs };
}

/** A few kinds at a time, so that each occurs often and none hides another (swarm testing). */
function drawFaultKinds(seed: number, template: ScenarioTemplate, possible: readonly Fault[]): Fault[] {
  if (template.faults === 'none') return [];
  const draw = draws(seed, 'hunt.kinds');
  const drawn = shuffle(draw, 0, possible);
  // One change of members excludes the next, so a short trial has room for only one such kind.
  const membershipFaults = drawn.filter(changesMembers);
  const all = drawn.filter((fault) => !membershipFaults.slice(1).includes(fault));
  const leaderFaults = all.filter(({ leaderParams }) => leaderParams !== undefined);
  if (template.faults === 'any' || leaderFaults.length === 0)
    return all.slice(0, pick(draw(1), mixedFaults.faultKindCounts));
  const preferred = chance(draw(2), template.preferredFaultPpm ?? 0)
    ? all.filter((fault) => template.preferredFault?.(fault))
    : [];
  const chosen = [...new Set([...preferred, ...leaderFaults])].slice(0, pick(draw(3), template.faultKindCounts));
  const others = all.filter((fault) => !leaderFaults.includes(fault) && !delaysAnyLink(fault.name));
  return chance(draw(4), template.extraFaultPpm ?? 0) ? [...chosen, ...others.slice(0, 1)] : chosen;
}

function readFailoverInfo({ failoverMs }: TrialSystem): FailoverInfo {
  return { failoverMs: failoverMs || GUESSED_FAILOVER_MS, isStated: failoverMs !== undefined };
}
