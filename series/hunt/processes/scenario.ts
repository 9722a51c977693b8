/**
 * Turns a seed of a hunt into the spec of a trial on real processes. A few seeds stand for standard scenarios
 * (standard/), and the others take a template (templates.ts).
 */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { HuntTarget } from '../target.ts';
import { allowsDelaysOnly, drawSpecFromTemplate } from '../templates/draw-spec.ts';
import { drawShapes, listShapedWorkloads, type ShapeKind } from '../templates/shapes.ts';
import { chooseTemplate } from '../templates/template.ts';
import type { ProcessPlan } from './plan.ts';
import { buildStandardTrial, isStandardSeed, STANDARD_SEED_PERIOD } from './standard/seeds.ts';
import { mixedFaults, TEMPLATE_ROTATION } from './templates.ts';

/** By the seed modulo the period of the standard scenarios, whose slots these avoid. */
const SHAPES_BY_SLOT = new Map<number, ShapeKind>([
  [6, 'lengths'],
  [11, 'many keys'],
  [16, 'lengths'],
  [23, 'many keys'],
]);

export function buildProcessSpec(
  seed: number,
  target: HuntTarget,
  plan: ProcessPlan,
  bugs: readonly string[] = [],
): CompleteSpec {
  const rotation = TEMPLATE_ROTATION.map((template) =>
    template.faults === 'none' && !allowsDelaysOnly(target, plan) ? mixedFaults : template,
  );
  const turn = chooseTemplate(seed, rotation, { period: STANDARD_SEED_PERIOD, has: isStandardSeed });
  const standard = buildStandardTrial(seed, target, plan, bugs);
  if (standard !== null) return standard.spec;
  const kind = SHAPES_BY_SLOT.get(seed % STANDARD_SEED_PERIOD);
  // So many long values would only overload the store.
  const workloads = kind && !turn.template.rounds?.writes ? listShapedWorkloads(kind, target, plan) : [];
  const hunt = {
    target,
    plan: workloads.length > 0 ? { ...plan, workloads } : plan,
    bugs,
    world: 'processes',
  } as const;
  const spec = drawSpecFromTemplate(seed, turn, hunt);
  return kind && workloads.length > 0
    ? { ...spec, ...drawShapes(kind, spec, plan, seed < STANDARD_SEED_PERIOD) }
    : spec;
}
