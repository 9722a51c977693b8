/** Decides which trials delete keys. */

import { findBuiltInModel } from '../../checker/models/registry.ts';
import { isDelete } from '../../history/declarations/questions.ts';
import { isSimulated } from '../../world/name.ts';
import { modelOf, type SpecNames, systemOf, workloadOf } from './definitions.ts';
import type { Spec } from './schema.ts';

/** False for a user's model, which may have been written for reads and writes alone. */
export const supportsDelete = (model: ReturnType<typeof modelOf>): boolean =>
  model === 'auto' || Object.keys(findBuiltInModel(model)?.functions ?? {}).some((f) => isDelete({ f }));

/**
 * The default of `spec.deletes`. It is off for the simulated built-in cluster, because deletes would change the
 * published seeds that expose its planted bugs.
 */
export function deletesByDefault(spec: SpecNames & Pick<Spec, 'world'>): boolean {
  const { operations, selfTest } = systemOf(spec);
  // Only the built-in cluster has `selfTest`.
  if (selfTest !== undefined && isSimulated(spec)) return false;
  return workloadOf(spec).traits.deletePercent > 0 && (operations?.has('delete') ?? true);
}

export const mayDelete = (spec: Spec): boolean => spec.deletes === true && supportsDelete(modelOf(spec));
