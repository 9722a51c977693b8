/**
 * Turns a seed of a hunt into the spec of a trial on real processes. A few seeds stand for standard scenarios
 * (standard/), and the others take a template (templates.ts).
 */

import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { HuntTarget } from '../target.ts';
import { allowsDelaysOnly, drawSpecFromTemplate } from '../templates/draw-spec.ts';
import { chooseTemplate } from '../templates/template.ts';
import type { ProcessPlan } from './plan.ts';
import { buildStandardTrial, isStandardSeed, STANDARD_SEED_PERIOD } from './standard/seeds.ts';
import { mixedFaults, TEMPLATE_ROTATION } from './templates.ts';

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
  return (
    buildStandardTrial(seed, target, plan, bugs)?.spec ??
    drawSpecFromTemplate(seed, turn, { target, plan, bugs, world: 'processes' })
  );
}
