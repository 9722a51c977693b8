/**
 * How long the leases of a trial last. A system's own hold time stays out of the spec, because its options may change
 * it.
 */

import { builtInModel } from '../../checker/models/registry.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { InputError } from '../input-error.ts';
import { modelOf, type Named, namedSystem } from './definitions.ts';

type Timed = Named & { readonly holdMs?: number | undefined };

const takesHoldTime = (spec: Named): boolean => builtInModel(modelOf(spec))?.takes?.includes('holdMs') === true;

/** What the spec or else the system states. Throws InputError. */
export function knownHoldMs(spec: Timed): number | undefined {
  const system = namedSystem(spec);
  try {
    return spec.holdMs ?? system.holdMs?.(spec.options ?? {});
  } catch (error) {
    throw new InputError(`holdMs of the system "${system.name}" failed: ${messageOf(error)}`);
  }
}

/** Undefined if none is stated, or if the trial's model has no use for one. 0 means that a hold never expires. */
export const holdMsOf = (spec: Timed): number | undefined => (takesHoldTime(spec) ? knownHoldMs(spec) : undefined);

export const lacksHoldTime = (spec: Timed): boolean => takesHoldTime(spec) && knownHoldMs(spec) === undefined;

/** Throws InputError if all of these workloads would ignore the hold time that the user gave. */
export function refuseUnusedHoldTime(spec: Timed, workloads = [spec.workload]): void {
  if (spec.holdMs && !workloads.some((workload) => takesHoldTime({ ...spec, workload })))
    throw new InputError(`a hold time has no meaning for ${workloads.join(', ')}: it needs the workload lease`);
}
