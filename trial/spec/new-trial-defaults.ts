/**
 * Some features are on by default in a new trial, but must stay off in a spec from before they existed, which has to
 * run as it did. Such a spec lacks their fields, just as a new one may. Two signs tell them apart, and this file has
 * all that depends on either:
 *
 * - A spec with a `version` was stored by Ordeal. It gets the legacy `date`, no `renewals`, not the system's options
 *   for leases, and in the simulator not the system's `network` (network.ts).
 * - A spec with a `schedule` repeats a certain trial, even if it is handwritten. It keeps that trial's clients, and so
 *   gets no `readers`, `bursts` or `deletes`.
 *
 * A field that the spec does have always wins. The default of a new feature belongs here, under `isStoredSpec`.
 */

import { LEGACY_DATE } from './date.ts';
import { type SpecNames, workloadOf } from './definitions.ts';
import { deletesByDefault } from './deletes.ts';
import { chooseLeaseOptions } from './hold-time.ts';
import type { Spec, SpecInput } from './schema.ts';
import { trialTraits } from './traits.ts';

/** Takes the spec as it was given, because parsing fills in the current version. */
export const isStoredSpec = (given: Pick<SpecInput, 'version'>): boolean => given.version !== undefined;

/** Undefined leaves the choice to `chooseDate`. */
export const defaultDateOf = (given: SpecInput): string | undefined => (isStoredSpec(given) ? LEGACY_DATE : undefined);

/** The options whose defaults depend on the workload. The spec's `options` must be as they were given. */
export const defaultOptionsOf = (spec: SpecNames & Pick<Spec, 'holdMs'>, given: Pick<SpecInput, 'version'>) =>
  isStoredSpec(given) ? undefined : chooseLeaseOptions(spec);

type ClientFeatures = Pick<Spec, 'readers' | 'bursts' | 'deletes' | 'renewals'>;

/** What clients do besides the plain workload. The spec's `faults` must be final. */
export function chooseClientFeatures(
  spec: SpecNames & ClientFeatures & Pick<Spec, 'world' | 'schedule' | 'faults'>,
  given: SpecInput,
): ClientFeatures {
  const { readers = true, bursts = true, deletes = true, renewals = true } = spec;
  const { recoversSlowly } = trialTraits(spec);
  const hasNewClients = spec.schedule === null;
  return {
    ...(hasNewClients && recoversSlowly && spec.faults.length > 0 && { readers }),
    ...(hasNewClients && recoversSlowly && { bursts }),
    ...(hasNewClients && deletesByDefault(spec) && { deletes }),
    ...(!isStoredSpec(given) && workloadOf(spec).traits.expiry === 'allowed' && { renewals }),
  };
}
