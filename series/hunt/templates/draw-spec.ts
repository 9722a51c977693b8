/** Draws the spec of a seed from its template: the workload, the cluster size, the faults and the client load. */

import type { Fault } from '../../../nemesis/fault.ts';
import { changesMembers, delaysAnyLink, resizesCluster, stopsCleanly } from '../../../nemesis/lookup.ts';
import { chance, namedDraws, pick, shuffle } from '../../../seed/draw.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import type { WorldKind } from '../../../world/traits.ts';
import { choosePairs, listFaultPairs } from '../pairs/catalogue.ts';
import { drawPairSchedule, pairLengthMsOf } from '../pairs/schedule.ts';
import type { ProcessPlan } from '../processes/plan.ts';
import { buildRoundContext } from '../rounds/context.ts';
import { drawRoundFaults, drawRoundSchedule } from '../rounds/schedule.ts';
import { drawClientCrashes } from '../scenarios/draw-scenario.ts';
import type { HuntTarget } from '../target.ts';
import { drawReplicaExamination } from './examination.ts';
import { drawCompactions, followsFeed, weighFeeds } from './feeds.ts';
import { drawLoad } from './load.ts';
import { drawFaultSequence } from './schedule.ts';
import {
  BASE_TRIAL_MS,
  type FailoverInfo,
  MIXED_KIND_COUNTS,
  type RoundSeries,
  type ScenarioTemplate,
  type TemplateTurn,
} from './template.ts';

/** A change of members comes late in a trial, which then lasts this much longer. */
const MEMBERSHIP_EXTRA_MS = 2000;
const GUESSED_FAILOVER_MS = 1000;
const PAIRS_PER_TRIAL = 2;
/** How long the system serves between the steps of a pair. */
const SERVING = { ms: 600, elections: 1.2 };

/** How often a seed takes the first workload and size outright. Rounds are long, so cheaper trials try the others. */
const DEFAULT_PPM = { rounds: { workload: 800_000, size: 750_000 }, other: { workload: 300_000, size: 500_000 } };

const CHOICES = ['workload', 'isFirstWorkload', 'size', 'isFirstSize', 'hasDelays', 'delay', 'timeout'] as const;

/**
 * Whether templates with no fault but network delays may be used. A user who names the faults expects them in every
 * trial.
 */
export const allowsDelaysOnly = ({ faults }: HuntTarget, plan: ProcessPlan): boolean =>
  faults === undefined || plan.faults.some(delaysAnyLink);

export interface PlannedHunt {
  readonly target: HuntTarget;
  readonly plan: ProcessPlan;
  readonly bugs: readonly string[];
  readonly world: WorldKind;
  /** The nodes' election timeout. If set, it replaces the system's failover time, and sets the pace of pairs. */
  readonly electionMs?: number;
}

export function drawSpecFromTemplate(
  seed: number,
  { template, pairTurn }: TemplateTurn,
  { target, plan, bugs, world, electionMs }: PlannedHunt,
): CompleteSpec {
  const draw = namedDraws(seed, 'hunt.scenario', CHOICES);
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const defaultPpm = DEFAULT_PPM[template.rounds ? 'rounds' : 'other'];
  const workload = pick(
    draw('workload'),
    chance(draw('isFirstWorkload'), defaultPpm.workload) ? workloads.slice(0, 1) : weighFeeds(workloads),
  );
  const nodes = pick(draw('size'), chance(draw('isFirstSize'), defaultPpm.size) ? sizes.slice(0, 1) : sizes);
  const baseFields = { ...target, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const specWith = (faults: readonly Fault[]): CompleteSpec =>
    parseSpec({ ...baseFields, faults: [...new Set(faults.map(({ name }) => name))], schedule: [] });
  const faultFree = specWith([]);
  const faultsByName = faultsOf(systemOf(faultFree), world);
  // A store may never close, which would make each such trial slow and vacuous. So clean stops have their own
  // scenarios, and join the others only if the user has named them.
  const possible = plan.faults
    .flatMap((name) => faultsByName.get(name) ?? [])
    .filter((fault) => target.faults !== undefined || !stopsCleanly(fault));
  const failoverMs = electionMs ?? systemOf(faultFree).failoverMs;
  const failover = { failoverMs: failoverMs || GUESSED_FAILOVER_MS, isStated: failoverMs !== undefined };
  const servingMs = electionMs === undefined ? SERVING.ms : Math.ceil(SERVING.elections * electionMs);
  const choices = { plan, possible, faultFree, specWith, failover, servingMs };
  const timeoutMs = pick(draw('timeout'), template.timeoutsMs);
  const combined =
    template.rounds && nodes > 1
      ? drawRounds(template.rounds, timeoutMs, choices)
      : template.hasPairs
        ? drawPairFaults(pairTurn, choices)
        : null;
  const { delayMaxMs, ...faultFields } = combined ?? drawTemplateFaults(seed, template, choices);
  return parseSpec({
    ...baseFields,
    ...drawLoad(seed, template, faultFree),
    ...faultFields,
    ...(systemOf(faultFree).selfTest && drawClientCrashes(seed)),
    ...drawReplicaExamination(faultFree, plan.faults),
    deletes: target.deletes ?? true,
    operationTimeoutMs: Math.max(8 * delayMaxMs, timeoutMs),
    faults: undefined,
  });
}

interface FaultChoices {
  readonly plan: ProcessPlan;
  readonly possible: readonly Fault[];
  readonly failover: FailoverInfo;
  readonly servingMs: number;
  readonly faultFree: CompleteSpec;
  /** The trial's spec without a schedule. Some faults add spare nodes to it. */
  specWith(faults: readonly Fault[]): CompleteSpec;
}

type DrawnFaults = Pick<CompleteSpec, 'schedule' | 'timeMs' | 'spares'> & { readonly delayMaxMs: number };

/** Null if none of the hunt's faults takes a node away, or its `--time` is too short for a round. */
function drawRounds(
  series: RoundSeries,
  clientTimeoutMs: number,
  { plan, possible, failover, faultFree, specWith }: FaultChoices,
): DrawnFaults | null {
  const faults = drawRoundFaults(faultFree.seed, possible, series);
  const spec = specWith(faults.extra);
  const context = buildRoundContext(spec, failover, {
    faults,
    clientTimeoutMs,
    recoveryMs: plan.timeMs === null ? spec.recoveryMs : null,
  });
  const drawn = drawRoundSchedule(series, context, plan.timeMs);
  return drawn && { ...drawn, spares: spec.spares, delayMaxMs: 0 };
}

/** Null if the hunt's faults form no pair, or its `--time` is too short for one. */
function drawPairFaults(turn: number, choices: FaultChoices): DrawnFaults | null {
  const { plan, possible, failover, servingMs, faultFree, specWith } = choices;
  const { seed, nodes, recoveryMs } = faultFree;
  const system = systemOf(faultFree);
  const failsOver = nodes > 1 && system.failoverMs !== 0;
  const failoverMs = failsOver ? failover.failoverMs : 0;
  // Waits would make a trial longer than the user asked for.
  const waits = plan.timeMs === null && {
    serviceWaitMs: recoveryMs,
  };
  const timing = { failoverMs, servingMs, ...waits };
  const count = plan.timeMs === null ? PAIRS_PER_TRIAL : Math.floor(plan.timeMs / pairLengthMsOf(timing));
  const pairs = choosePairs(listFaultPairs(possible, nodes), turn, count);
  if (pairs.length === 0) return null;
  const spec = specWith(pairs.flatMap(({ first, second }) => [first, second]));
  const { schedule, endMs } = drawPairSchedule(pairs, { ...timing, seed, nodes: nodesOf(spec) });
  return { schedule, timeMs: plan.timeMs ?? endMs + failoverMs + servingMs, spares: spec.spares, delayMaxMs: 0 };
}

function drawTemplateFaults(seed: number, template: ScenarioTemplate, choices: FaultChoices): DrawnFaults {
  const draw = namedDraws(seed, 'hunt.scenario', CHOICES);
  const { plan, possible, failover, specWith } = choices;
  const kinds = drawFaultKinds(seed, template, possible);
  const baseSpec = specWith(kinds);
  const { nodes, spares } = baseSpec;
  const delayFault = plan.faults.find(delaysAnyLink);
  const timing = template.faultTiming(failover);
  // If the hunt allows no faults, the trial need not be as long as its template's faults would make it.
  const trialMs = kinds.length === 0 && template.faults !== 'none' ? BASE_TRIAL_MS : timing.trialMs;
  const timeMs = plan.timeMs ?? trialMs + (kinds.some(resizesCluster) ? MEMBERSHIP_EXTRA_MS : 0);
  const context = { seed, nodes: nodesOf({ ...baseSpec, nodes, schedule: null }), timeMs };
  const { delays: drawDelays, delayedPpm = 0, delaysMaxMs = [] } = template;
  const hasDelays =
    drawDelays &&
    delayFault !== undefined &&
    nodes > 1 &&
    (kinds.length === 0 || chance(draw('hasDelays'), delayedPpm));
  const delayMaxMs = hasDelays ? pick(draw('delay'), delaysMaxMs) : 0;
  // The pattern of delays changes from one period of the trial to the next.
  const periods = kinds.length === 0 ? 5 : 2;
  const delays = hasDelays ? drawDelays({ ...context, kind: delayFault, periods, delayMaxMs }) : [];
  const compactions = followsFeed(baseSpec.workload) ? drawCompactions(context, possible, kinds) : [];
  const schedule = [...delays, ...compactions, ...drawFaultSequence(context, kinds, timing)].sort(
    (a, b) => a.at - b.at,
  );
  return { schedule, timeMs, spares, delayMaxMs };
}

/** A few kinds at a time, so that each occurs often and none hides another (swarm testing). */
function drawFaultKinds(seed: number, template: ScenarioTemplate, possible: readonly Fault[]): Fault[] {
  const draw = namedDraws(seed, 'hunt.kinds', ['order', 'count', 'prefers', 'leaderCount', 'hasExtra']);
  if (template.faults === 'none') return [];
  const drawn = shuffle((_, index) => draw('order', index), 0, possible);
  // One change of members excludes the next, so a short trial has room for only one such kind.
  const membershipFaults = drawn.filter(changesMembers);
  const all = drawn.filter((fault) => !membershipFaults.slice(1).includes(fault));
  const leaderFaults = all.filter(({ leaderParams }) => leaderParams !== undefined);
  if (template.faults === 'any') return all.slice(0, pick(draw('count'), template.faultKindCounts));
  if (leaderFaults.length === 0) return all.slice(0, pick(draw('count'), MIXED_KIND_COUNTS));
  const preferred = chance(draw('prefers'), template.preferredFaultPpm ?? 0)
    ? all.filter((fault) => template.preferredFault?.(fault))
    : [];
  const chosen = [...new Set([...preferred, ...leaderFaults])].slice(
    0,
    pick(draw('leaderCount'), template.faultKindCounts),
  );
  const others = all.filter((fault) => !leaderFaults.includes(fault) && !delaysAnyLink(fault.name));
  return chance(draw('hasExtra'), template.extraFaultPpm ?? 0) ? [...chosen, ...others.slice(0, 1)] : chosen;
}
