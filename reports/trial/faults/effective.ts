/** The faults that a verdict counts and its table marks. A fault may act in several periods, as one for each node. */

import { diagnose } from '../../../diagnosis/diagnose.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import type { TrialData } from '../trial-data.ts';

/** Undefined for a restart that belongs to no fault, such as one after a node's own exit. */
export const faultIndexOf = (period: FaultPeriod): number | undefined =>
  (period.restart ? period.restart.partOf : period)?.index;

export function listEffectiveFaults(data: TrialData): FaultRecord[] {
  const effective = new Set(
    diagnose(data).periods.flatMap((period) => (period.tookEffect ? faultIndexOf(period) : [])),
  );
  return data.faults.filter(({ index }) => effective.has(index));
}
