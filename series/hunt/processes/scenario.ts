/**
 * Turns a seed of a hunt into the spec of a trial on real processes. A few seeds stand for standard scenarios
 * (standard/). The others take a template (templates.ts) in rotation, and draw the workload, cluster size, faults and
 * client load within it.
 *
 * `draw(n)` is the seed's n-th random number, so each independent choice needs its own n. Probabilities are in parts
 * per million.
 */

import type { Fault } from '../../../nemesis/fault.ts';
import { chance, draws, pick, shuffle } from '../../../seed/draw.ts';
import type { TrialSystem } from '../../../systems/running-system.ts';
import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import type { WorldKind } from '../../../world/traits.ts';
import type { HuntTarget } from '../target.ts';
import { drawLoad } from './load.ts';
import type { ProcessPlan } from './plan.ts';
import { drawFaultSequence } from './schedule.ts';
import { buildStandardTrial } from './standard/seeds.ts';
import { type FailoverInfo, hotKeyRace, mixedFaults, type ScenarioTemplate, TEMPLATE_ROTATION } from './templates.ts';

const MEMBERSHIP_FAULTS = ['membership', 'wipe', 'flip'];
/** A change of members comes late in a trial, which then lasts this much longer. */
const MEMBERSHIP_EXTRA_MS = 2000;
const GUESSED_FAILOVER_MS = 1000;

export function buildProcessSpec(
  seed: number,
  target: HuntTarget,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): CompleteSpec {
  const rotated = TEMPLATE_ROTATION[seed % TEMPLATE_ROTATION.length] as ScenarioTemplate;
  const template = rotated.faults === 'none' && !allowsDelaysOnly(target, plan) ? mixedFaults : rotated;
  return (
    buildStandardTrial(seed, target, plan, bugs)?.spec ??
    drawSpecFromTemplate(seed, template, { hunted: target, plan, bugs, world: 'processes' })
  );
}

/**
 * Whether templates with no fault but network delays may be used. A user who names the faults expects them in every
 * trial.
 */
export const allowsDelaysOnly = ({ faults }: HuntTarget, plan: ProcessPlan): boolean =>
  faults === undefined || plan.faults.includes('slow');

export interface PlannedHunt {
  readonly hunted: HuntTarget;
  readonly plan: ProcessPlan;
  readonly bugs: readonly string[];
  readonly world: WorldKind;
}

export function drawSpecFromTemplate(
  seed: number,
  template: ScenarioTemplate,
  { hunted: target, plan, bugs, world }: PlannedHunt,
): CompleteSpec {
  const draw = draws(seed, 'hunt.scenario');
  const { workloads, sizes, startMs, recoveryMs } = plan;
  const canDelay = plan.faults.includes('slow');
  const workload = pick(draw(0), chance(draw(1), 300_000) ? workloads.slice(0, 1) : workloads);
  const nodes = pick(draw(2), chance(draw(3), 500_000) ? sizes.slice(0, 1) : sizes);
  const baseFields = { ...target, seed, world, workload, nodes, bugs, startMs, recoveryMs };
  const faultsByName = faultsOf(systemOf(parseSpec({ ...baseFields, faults: [] })), world);
  const kinds = drawFaultKinds(
    seed,
    template,
    plan.faults.flatMap((name) => faultsByName.get(name) ?? []),
  );
  const baseSpec = parseSpec({ ...baseFields, faults: kinds.map(({ name }) => name), schedule: [] });

  // If the hunt allows no faults, the trial need not be as long as its template's faults would make it.
  const timingTemplate = kinds.length === 0 && template.faults !== 'none' ? hotKeyRace : template;
  const { trialMs, ...faultTiming } = timingTemplate.faultTiming(drawFailoverInfo(systemOf(baseSpec), seed));
  const timeMs = plan.timeMs ?? trialMs + (kinds.some(({ name }) => name === 'membership') ? MEMBERSHIP_EXTRA_MS : 0);
  const context = { seed, nodes: nodesOf({ ...baseSpec, nodes, schedule: null }), timeMs };
  const hasDelays = canDelay && nodes > 1 && (kinds.length === 0 || chance(draw(4), template.delayedPpm));
  const delayMaxMs = hasDelays ? pick(draw(5), template.delaysMaxMs) : 0;
  // The pattern of delays changes from one period of the trial to the next.
  const periods = kinds.length === 0 ? 5 : faultTiming.holdMs === undefined ? 2 : 1;
  const delays = hasDelays ? template.delays(context, periods, delayMaxMs) : [];
  return parseSpec({
    ...baseFields,
    ...drawLoad(seed, template, baseSpec),
    deletes: target.deletes ?? true,
    spares: baseSpec.spares,
    timeMs,
    operationTimeoutMs: Math.max(8 * delayMaxMs, pick(draw(6), template.timeoutsMs)),
    faults: undefined,
    schedule: [...delays, ...drawFaultSequence(context, kinds, faultTiming)].sort((a, b) => a.at - b.at),
  });
}

/** A few kinds at a time, so that each occurs often and none hides another (swarm testing). */
function drawFaultKinds(seed: number, template: ScenarioTemplate, possible: readonly Fault[]): Fault[] {
  if (template.faults === 'none') return [];
  const draw = draws(seed, 'hunt.kinds');
  const drawn = shuffle(draw, 0, possible);
  // One change of members excludes the next, so a short trial has room for only one such kind.
  const membershipFaults = drawn.filter(({ name }) => MEMBERSHIP_FAULTS.includes(name));
  const all = drawn.filter((fault) => !membershipFaults.slice(1).includes(fault));
  const leaderFaults = all.filter(({ leaderParams }) => leaderParams !== undefined);
  if (template.faults === 'any' || leaderFaults.length === 0)
    return all.slice(0, pick(draw(1), mixedFaults.faultKindCounts));
  const preferred = chance(draw(2), template.preferredFaultPpm ?? 0)
    ? all.filter((fault) => (fault.kind ?? fault.name) === template.preferredFault)
    : [];
  const chosen = [...new Set([...preferred, ...leaderFaults])].slice(0, pick(draw(3), template.faultKindCounts));
  const others = all.filter((fault) => !leaderFaults.includes(fault) && fault.name !== 'slow');
  return chance(draw(4), template.extraFaultPpm ?? 0) ? [...chosen, ...others.slice(0, 1)] : chosen;
}

function drawFailoverInfo({ failoverMs, hasStatus = false }: TrialSystem, seed: number): FailoverInfo {
  return {
    failoverMs: failoverMs || GUESSED_FAILOVER_MS,
    isStated: failoverMs !== undefined,
    waitsForLeader: hasStatus && failoverMs !== 0 && chance(draws(seed, 'hunt.hold')(), 600_000),
  };
}
