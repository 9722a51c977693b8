/** How long the main phase of a trial on processes takes, since it may wait for the system. */

import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';

/** `overheadMs` is the time that a trial takes beyond its main phase. About half of that is a start of the system. */
export function expectedMs(spec: CompleteSpec, overheadMs: number): number {
  const { failoverMs } = systemOf(spec);
  const heldMs = Math.min(spec.overtimeMs ?? 0, 2 * (failoverMs ?? Infinity));
  // After a restart, the old leader's lease may have to run out.
  return spec.timeMs + heldMs + serviceWaitsMs(spec, overheadMs / 2 + (failoverMs ?? 0));
}
