/** Turns a seed of a hunt into the spec of a trial of simulated servers, by one of the scenarios in scenarios.ts. */

import { isClosingSite, isRecoverySite } from '../../../history/crash-sites.ts';
import { countCrashes } from '../../../nemesis/crash-sites/counts.ts';
import { chance, draws, pick } from '../../../runtime/draw.ts';
import { namedSystem } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { buildAgedSpec } from '../aged/scenario.ts';
import type { AgedStep } from '../aged/steps.ts';
import { allowsDelaysOnly, drawScenarioSpec } from '../scenarios/draw-spec.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import { chooseScenario, hasPeers } from '../scenarios/scenario.ts';
import { drawShapes, listShapedWorkloads } from '../scenarios/shapes.ts';
import { isRegister } from '../workloads.ts';
import type { Learned } from './learned.ts';
import { CLUSTER_ROTATION, cleanStops, plainRounds, type ServerScenario, SINGLE_NODE_ROTATION } from './scenarios.ts';

const REVISIT = { belowTries: 4, ppm: 667_000 };

export function buildServerSpec(
  seed: number,
  hunt: PlannedHunt,
  learned: Learned,
  branch?: readonly AgedStep[],
): CompleteSpec {
  const turn = chooseScenario(chooseTurnSeed(seed, hunt, learned), listServerScenarios(hunt), hunt.scenario);
  const { load, faults } = turn.scenario;
  if (faults.traits.hasBranches) return buildAgedSpec(seed, turn, hunt, branch);
  const isFirstTurn = learned.trials === 0;
  // Only registers take large values.
  const registers = load.valueBytes ? hunt.plan.workloads.filter(isRegister) : [];
  const shaped = load.shapes ? listShapedWorkloads(load.shapes, hunt.target, hunt.plan) : [];
  const plan = {
    ...hunt.plan,
    ...(registers.length > 0 && { workloads: registers }),
    ...(shaped.length > 0 && { workloads: shaped }),
    ...(faults.traits.hasRounds && isFirstTurn && { sizes: hunt.plan.sizes.slice(0, 1) }),
  };
  const spec = drawScenarioSpec(seed, turn, { ...hunt, plan }, learned);
  return parseSpec({
    ...spec,
    ...(registers.length > 0 && { valueBytes: load.valueBytes }),
    ...(load.shapes && shaped.length > 0 && drawShapes(load.shapes, spec, plan, isFirstTurn)),
    ...(!isFirstTurn && { crashCounts: learned.crashCounts }),
    stopsEarly: true,
  });
}

export const hasBranches = (seed: number, hunt: PlannedHunt): boolean =>
  chooseScenario(seed, listServerScenarios(hunt), hunt.scenario).scenario.faults.traits.hasBranches === true;

/** The rotation from seed 0 on, without the scenarios that do not suit the hunt. */
export function listServerScenarios(hunt: PlannedHunt): readonly ServerScenario[] {
  const isUsable = (scenario: ServerScenario): boolean => isApplicable(scenario, hunt);
  const rotation = hasPeers(hunt.plan)
    ? CLUSTER_ROTATION.filter(isUsable).flatMap((other) => [plainRounds, other])
    : SINGLE_NODE_ROTATION;
  const usable = rotation.filter(isUsable);
  return [...usable.slice(-1), ...usable.slice(0, -1)];
}

/**
 * The seed whose scenario this one takes, which is usually itself. But often only one scenario reaches a site. So while
 * sites have had few tries, most series of crashes follow the seed that first reached the one with the fewest.
 */
export function chooseTurnSeed(seed: number, hunt: PlannedHunt, { crashCounts, firstSeeds }: Learned): number {
  const draw = draws(seed, 'hunt.revisit');
  const scenarios = listServerScenarios(hunt);
  const scenarioOf = (anySeed: number) => chooseScenario(anySeed, scenarios, hunt.scenario).scenario;
  const hasSeries = (anySeed: number) => scenarioOf(anySeed).faults.traits.hasCrashSeries;
  // A scenario that never tries a site would be taken again without end.
  const triesSite = (anySeed: number, site: string) =>
    hasSeries(anySeed) && !isRecoverySite(site) && isClosingSite(site) === (scenarioOf(anySeed) === cleanStops);
  const countTries = (site: string): number => countCrashes(crashCounts[site]) + (crashCounts[site]?.missed ?? 0);
  const sites = Object.entries(firstSeeds).filter(([site, first]) => triesSite(first, site));
  const fewest = Math.min(...sites.map(([site]) => countTries(site)));
  const candidates = sites.filter(([site]) => countTries(site) === fewest).map(([, first]) => first);
  const revisits = hasSeries(seed) && fewest < REVISIT.belowTries && chance(draw(0), REVISIT.ppm);
  return revisits ? pick(draw(1), candidates) : seed;
}

function isApplicable({ faults, suits }: ServerScenario, { target, plan }: PlannedHunt): boolean {
  // A custom fault has no traits, even if it has the name of a built-in one.
  const { ownFaults = {} } = namedSystem(target);
  const builtIn = plan.faults.filter((name) => !(name.replace(/:.*/, '') in ownFaults));
  if (suits?.({ ...plan, faults: builtIn }, target) === false) return false;
  const hasFaults = plan.faults.length > 0;
  return faults.traits.hasOnlyDelays ? !hasFaults || allowsDelaysOnly(target, plan) : hasFaults;
}
