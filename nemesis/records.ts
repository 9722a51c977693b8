/** How a fault is recorded: what was asked for, beside what took effect. */

import type { FaultRecord } from '../history/trial-records.ts';
import type { ActiveFault, FaultEffect } from './fault.ts';

export function begunRecord(
  base: Pick<FaultRecord, 'index' | 'kind' | 'startedAt' | 'asked'>,
  { summary, facts, targets, evidence }: ActiveFault,
): FaultRecord {
  const asked = { summary, ...facts, drawn: base.asked };
  return { ...base, asked, targets, endedAt: null, effect: evidence, bit: false };
}

export function withEffect(record: FaultRecord, fault: ActiveFault, effect: FaultEffect): FaultRecord {
  return { ...record, effect: { atBegin: fault.evidence, whileItLasted: effect.evidence }, bit: effect.tookEffect };
}
