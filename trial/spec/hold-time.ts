/**
 * Resolves the hold time: how long the leases of a trial last. The system's default is not copied into the spec,
 * because it may depend on the system's options.
 */

import { findBuiltInModel } from '../../checker/models/registry.ts';
import { messageOf } from '../../runtime/user-code/user-results.ts';
import { InputError } from '../input-error.ts';
import { modelOf, namedSystem, type SpecNames, workloadOf } from './definitions.ts';

type SpecWithHoldTime = SpecNames & { readonly holdMs?: number | undefined };

const takesHoldTime = (spec: SpecNames): boolean =>
  findBuiltInModel(modelOf(spec))?.acceptedOptions?.includes('holdMs') === true;

/** What the spec or else the system states. Throws InputError. */
export function knownHoldMs(spec: SpecWithHoldTime): number | undefined {
  const system = namedSystem(spec);
  try {
    return spec.holdMs ?? system.holdMs?.(spec.options ?? {});
  } catch (error) {
    throw new InputError(`holdMs of the system "${system.name}" failed: ${messageOf(error)}`);
  }
}

/** Undefined if none is stated, or if the trial's model has no use for one. 0 means that a hold never expires. */
export const holdMsOf = (spec: SpecWithHoldTime): number | undefined =>
  takesHoldTime(spec) ? knownHoldMs(spec) : undefined;

/**
 * The options that give a new trial of leases real ones, if the system has such options. `given` holds only what the
 * user set, because any choice of the user's about expiry wins.
 */
export function chooseLeaseOptions(given: SpecWithHoldTime): SpecNames['options'] {
  const { leaseOptions } = namedSystem(given);
  if (leaseOptions === undefined || given.holdMs !== undefined) return undefined;
  const isSet = Object.keys(leaseOptions).some((name) => given.options?.[name] !== undefined);
  return !isSet && workloadOf(given).traits.expiry === 'allowed' && takesHoldTime(given) ? leaseOptions : undefined;
}

/** Throws InputError if the trial uses a hold time, and the system's function fails to give one. */
export function requireHoldTime(spec: SpecWithHoldTime): void {
  holdMsOf(spec);
}

export const lacksHoldTime = (spec: SpecWithHoldTime): boolean =>
  takesHoldTime(spec) && knownHoldMs(spec) === undefined;

/** Throws InputError if all of these workloads would ignore the hold time that the user gave. */
export function requireHoldTimeUsed(spec: SpecWithHoldTime, workloads = [spec.workload]): void {
  if (spec.holdMs && !workloads.some((workload) => takesHoldTime({ ...spec, workload })))
    throw new InputError(`a hold time has no meaning for ${workloads.join(', ')}: it needs the workload lease`);
}
