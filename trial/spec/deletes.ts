/** Decides which trials delete keys. */

import { knows } from '../../checker/models/history-model.ts';
import { builtInModel, MODELS } from '../../checker/models/registry.ts';
import { traitsOf } from '../../world/traits.ts';
import { modelOf, type Named, systemOf, workloadOf } from './definitions.ts';
import type { Spec } from './schema.ts';

/** False for a user's model, which may have been written for reads and writes alone. */
export const knowsDelete = (model: ReturnType<typeof modelOf>): boolean =>
  model === 'auto' || MODELS.some((one) => one === builtInModel(model) && knows(one, 'delete'));

/** For a spec that does not say. The seeds that show planted bugs in the simulator are published, and stay the same. */
export function deletesByDefault(spec: Named & Pick<Spec, 'world'>): boolean {
  const { operations, selfTest } = systemOf(spec);
  if (selfTest !== undefined && traitsOf(spec).isDeterministic) return false;
  return workloadOf(spec).traits.deletePercent > 0 && (operations?.has('delete') ?? true);
}

export const mayDelete = (spec: Spec): boolean => spec.deletes === true && knowsDelete(modelOf(spec));
