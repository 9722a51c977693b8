/**
 * Estimates how long clients and faults will run in a trial, so that a hunt can keep its budget. That may exceed the
 * spec's `timeMs`, because faults can wait for a failover, for a crash point or for the system to serve again.
 */

import { systemOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { crashPointWaitsMs, serviceWaitsMs } from '../../../trial/spec/time-limit.ts';

/** `overheadMs` is the time that a trial takes beyond its main phase. About half of that is a start of the system. */
export function estimateMainPhaseMs(spec: CompleteSpec, overheadMs: number): number {
  const { failoverMs } = systemOf(spec);
  // `overtimeMs` is the most by which waits for a failover may extend the trial. Expect twice the stated failover time.
  const failoverWaitMs = Math.min(spec.overtimeMs ?? 0, 2 * (failoverMs ?? Infinity));
  // After a restart, the old leader's lease may have to run out.
  return (
    spec.timeMs + failoverWaitMs + crashPointWaitsMs(spec) + serviceWaitsMs(spec, overheadMs / 2 + (failoverMs ?? 0))
  );
}
