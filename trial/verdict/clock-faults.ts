/** Tells the lease model when the nodes' clocks may have run ahead, so that an early expiry then is no violation. */

import type { ClockFault, JudgeOptions } from '../../checker/judge-options.ts';
import { findBuiltInModel } from '../../checker/models/registry.ts';
import { MS } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { shiftsClocks } from '../../nemesis/lookup.ts';
import { modelOf, type SpecNames } from '../spec/definitions.ts';
import { holdMsOf } from '../spec/hold-time.ts';
import type { Spec } from '../spec/schema.ts';

/** A node may go on for a moment with a time that it read before its clock was reset. */
const SETTLE_NS = 100 * MS;

export type SpecWithClocks = SpecNames & Partial<Pick<Spec, 'holdMs' | 'schedule' | 'simulation'>>;

/** Without the records, a planned fault may have been active at any time. */
export function clockFaultsOf(
  spec: SpecWithClocks,
  records?: readonly FaultRecord[],
): Pick<JudgeOptions, 'clockFaults'> {
  if (!findBuiltInModel(modelOf(spec))?.acceptedOptions?.includes('clockFaults')) return {};
  const isPlanned = spec.schedule?.some(shiftsClocks) === true;
  const injected = records?.filter((record) => shiftsClocks(record) && record.targets.length > 0).map(toClockFault);
  const driftMs = Math.ceil(((holdMsOf(spec) ?? 0) * (spec.simulation?.clock?.rateMaxPpm ?? 0)) / 1e6);
  const drift = driftMs > 0 ? [{ from: 0, gainMs: driftMs }] : [];
  if (!isPlanned && drift.length === 0) return {};
  return { clockFaults: [...drift, ...(injected ?? (isPlanned ? [{ from: 0 }] : []))] };
}

/**
 * `gainMs` bounds how far a clock may have run ahead. It is known only for a single jump of a wall clock. A jump
 * backwards gains as much when it is undone.
 */
function toClockFault({ startedAt, endedAt, params }: FaultRecord): ClockFault {
  const jumpMs = params.pattern === 'jump' ? params.offsetMs : undefined;
  return {
    from: startedAt,
    ...(endedAt !== null && { to: endedAt + SETTLE_NS }),
    ...(jumpMs !== undefined && { gainMs: Math.abs(jumpMs) }),
  };
}
