/**
 * What clients do besides the plain workload. A spec with a `schedule` repeats a certain trial, even if it is
 * handwritten. It keeps that trial's clients, and so has `readers`, `bursts` and `deletes` only if it says so.
 */

import { type SpecNames, workloadOf } from './definitions.ts';
import { deletesByDefault } from './deletes.ts';
import type { Spec } from './schema.ts';
import { hasServers } from './world-kind.ts';

type ClientFeatures = Pick<Spec, 'readers' | 'bursts' | 'deletes' | 'renewals'>;

/** The spec's `faults` must be final. */
export function chooseClientFeatures(
  spec: SpecNames & ClientFeatures & Pick<Spec, 'world' | 'schedule' | 'faults'>,
): ClientFeatures {
  const { readers = true, bursts = true, deletes = true, renewals = true } = spec;
  const hasNewClients = spec.schedule === null;
  return {
    ...(hasNewClients && hasServers(spec) && spec.faults.length > 0 && { readers }),
    ...(hasNewClients && hasServers(spec) && { bursts }),
    ...(hasNewClients && deletesByDefault(spec) && { deletes }),
    ...(workloadOf(spec).traits.expiry === 'allowed' && { renewals }),
  };
}
