/** The variations of a simulated trial that a step of shrinking asks for: the same scenario, with other timing. */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { varySpec } from '../repro/varied-spec.ts';
import { varyScript } from './servers/build-script.ts';
import type { StepEffort } from './steps/step.ts';

export function* listVariations(spec: CompleteSpec, { shifts = 0, seeds = 0 }: StepEffort): Iterable<CompleteSpec> {
  if (spec.script?.length) for (let shift = 1; shift <= shifts; shift++) yield varyScript(spec, shift);
  for (let seed = 1; seed <= seeds; seed++) yield varySpec(spec, seed);
}
