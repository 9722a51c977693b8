/**
 * Estimates how long clients and faults will run in a trial, so that a hunt can keep its budget. That may exceed the
 * spec's `timeMs`, because faults can wait for a failover, for a crash point or for the system to serve again.
 */

import { systemOf, workloadOf } from '../../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { BULK_LOAD_MS, countShapeCalls, crashPointWaitsMs, serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import { isSimulated } from '../../../world/name.ts';

/** The wall time of a call for a spec's shapes. In the simulator it is for each node, and nothing limits the sum. */
const SHAPE_CALL_MS = { simulated: 10, real: 1 };
/** A slow store may need this many times as long for them, without having hung. */
const SHAPES_SLOWDOWN = 4;
/** A new watcher of each node gets each range in turn, and a store may serve those only every so often. */
const FINAL_WATCHES_MS_PER_NODE = 1000;

function estimateShapesMs(spec: CompleteSpec, overheadMs: number): number {
  const calls = countShapeCalls(spec);
  if (calls === 0) return 0;
  // Their preflight starts the system once more.
  if (!isSimulated(spec)) return overheadMs + Math.min(calls * SHAPE_CALL_MS.real, 2 * BULK_LOAD_MS);
  return overheadMs + calls * SHAPE_CALL_MS.simulated * spec.nodes;
}

/** They run again after the final faults. */
function estimateFinalWatchesMs(spec: CompleteSpec): number {
  if (isSimulated(spec) || !workloadOf(spec).traits.followsFeed) return 0;
  return FINAL_WATCHES_MS_PER_NODE * spec.nodes * (spec.examineReplicas?.restart ? 2 : 1);
}

/** `overheadMs` is the time that a trial takes beyond its main phase. About half of that is a start of the system. */
export function estimateMainPhaseMs(spec: CompleteSpec, overheadMs: number): number {
  const { failoverMs } = systemOf(spec);
  // `overtimeMs` is the most by which waits for a failover may extend the trial. Expect twice the stated failover time.
  const failoverWaitMs = Math.min(spec.overtimeMs ?? 0, 2 * (failoverMs ?? Infinity));
  // After a restart, the old leader's lease may have to run out.
  return (
    spec.timeMs +
    estimateShapesMs(spec, overheadMs) +
    estimateFinalWatchesMs(spec) +
    failoverWaitMs +
    crashPointWaitsMs(spec) +
    serviceWaitsMs(spec, overheadMs / 2 + (failoverMs ?? 0))
  );
}

/** How long a trial may run by design. Beyond this, it is waiting for the store. */
export const computePlannedMs = (spec: CompleteSpec, overheadMs: number): number =>
  estimateMainPhaseMs(spec, overheadMs) + (SHAPES_SLOWDOWN - 1) * estimateShapesMs(spec, overheadMs);
