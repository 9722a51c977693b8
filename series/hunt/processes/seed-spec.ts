/**
 * Turns a seed of a hunt into the spec of a trial on real processes. A few seeds stand for standard scenarios
 * (standard/), and the others take one of scenarios.ts.
 */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { allowsDelaysOnly, drawScenarioSpec } from '../scenarios/draw-spec.ts';
import type { PlannedHunt } from '../scenarios/generator.ts';
import { chooseScenario, type Scenario } from '../scenarios/scenario.ts';
import { drawShapes, listShapedWorkloads, type ShapeKind } from '../scenarios/shapes.ts';
import { mixed, PROCESS_ROTATION } from './scenarios.ts';
import { buildStandardTrial, isStandardSeed, STANDARD_SEED_PERIOD } from './standard/seeds.ts';

/** By the seed modulo the period of the standard scenarios, whose slots these avoid. */
const SHAPES_BY_SLOT = new Map<number, ShapeKind>([
  [6, 'lengths'],
  [11, 'many keys'],
  [16, 'lengths'],
  [23, 'many keys'],
]);

/** Without the standard scenarios. */
export const listProcessScenarios = ({ target, plan }: PlannedHunt): Scenario[] =>
  PROCESS_ROTATION.map((scenario) =>
    scenario.faults.traits.hasOnlyDelays && !allowsDelaysOnly(target, plan) ? mixed : scenario,
  );

export function buildProcessSpec(seed: number, hunt: PlannedHunt): CompleteSpec {
  const { target, plan } = hunt;
  const standard = buildStandardTrial(seed, hunt);
  if (standard !== null) return standard.spec;
  const reserved = { period: STANDARD_SEED_PERIOD, has: isStandardSeed };
  const turn = chooseScenario(seed, listProcessScenarios(hunt), hunt.scenario, reserved);
  const kind = SHAPES_BY_SLOT.get(seed % STANDARD_SEED_PERIOD);
  // So many long values would only overload the store.
  const workloads = kind && !turn.scenario.faults.traits.hasManyWrites ? listShapedWorkloads(kind, target, plan) : [];
  const spec = drawScenarioSpec(seed, turn, workloads.length > 0 ? { ...hunt, plan: { ...plan, workloads } } : hunt);
  return kind && workloads.length > 0
    ? { ...spec, ...drawShapes(kind, spec, plan, seed < STANDARD_SEED_PERIOD) }
    : spec;
}
