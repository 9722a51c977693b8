/** Decides from a spec whether its main phase renews leases. A granted renewal must extend the lease. */

import { isRenewedKey } from '../../../workload/kept-leases.ts';
import { workloadOf } from '../../spec/definitions.ts';
import { holdMsOf } from '../../spec/hold-time.ts';
import type { CompleteSpec } from '../../spec/schema.ts';
import { serviceWaitsMs } from '../../spec/time-limit.ts';

/** Two clients do nothing but renew and compete, and the workload needs two more. */
const CLIENTS_MIN = 4;
const SERVICE_WAIT_MS = 1000;

/** Why leases are not renewed, or null if they are. Undefined if the trial has no use for renewals. */
export function findRenewalObstacle(spec: CompleteSpec): string | null | undefined {
  const holdMs = holdMsOf(spec);
  if (!holdMs || workloadOf(spec).traits.expiry !== 'allowed') return undefined;
  if (spec.script !== undefined) return spec.script.some(({ key }) => isRenewedKey(key)) ? null : undefined;
  if (!spec.renewals || spec.clientsAfterMs !== null) return undefined;
  if (spec.clients < CLIENTS_MIN) return `that needs ${CLIENTS_MIN} clients`;
  return holdMs > spec.timeMs + serviceWaitsMs(spec, SERVICE_WAIT_MS) ? 'the trial is shorter than a lease' : null;
}
