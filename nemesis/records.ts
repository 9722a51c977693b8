/**
 * Builds and reads the stored record of a fault. Its `asked` field holds the parameters and a summary, `effect` holds
 * the evidence, and `bit` says whether the fault took effect.
 */

import { z } from 'zod';
import type { FaultRecord } from '../history/trial-records.ts';
import type { ActiveFault, FaultEffect } from './fault.ts';
import type { RecordedTargets } from './scheduling/schedule.ts';

export function buildFaultRecord(
  base: Pick<FaultRecord, 'index' | 'kind' | 'startedAt' | 'asked'>,
  { summary, facts, targets, evidence }: ActiveFault,
): FaultRecord {
  const asked = { summary, ...facts, drawn: base.asked };
  return { ...base, asked, targets, endedAt: null, effect: evidence, bit: false };
}

const askedSchema = z.object({
  summary: z.string(),
  /** The nodes that the fault chose, if these are not all of its targets. */
  chosen: z.array(z.string()).optional(),
  leaders: z.array(z.string()).default([]),
});

/** Whom a fault hit, and who led at that time. Null if it found no target. */
export function readRecordedTargets({ asked, targets }: FaultRecord): RecordedTargets | null {
  const { data } = askedSchema.safeParse(asked);
  return data === undefined ? null : { nodes: data.chosen ?? [...targets], leaders: data.leaders };
}

export function addEffect(record: FaultRecord, fault: ActiveFault, effect: FaultEffect): FaultRecord {
  const { resolved } = effect;
  const asked = resolved
    ? { ...(record.asked as object), summary: resolved.summary, drawn: resolved.params }
    : record.asked;
  return {
    ...record,
    asked,
    effect: { atBegin: fault.evidence, whileItLasted: effect.evidence },
    bit: effect.tookEffect,
  };
}
