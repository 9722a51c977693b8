/** How a fault is recorded: what was asked for, beside what took effect. */

import { z } from 'zod';
import type { FaultRecord } from '../history/trial-records.ts';
import type { ActiveFault, FaultEffect } from './fault.ts';
import type { Recorded } from './scheduling/schedule.ts';

export function begunRecord(
  base: Pick<FaultRecord, 'index' | 'kind' | 'startedAt' | 'asked'>,
  { summary, facts, targets, evidence }: ActiveFault,
): FaultRecord {
  const asked = { summary, ...facts, drawn: base.asked };
  return { ...base, asked, targets, endedAt: null, effect: evidence, bit: false };
}

const begunSchema = z.object({
  summary: z.string(),
  /** The nodes that the fault chose, if these are not all of its targets. */
  chosen: z.array(z.string()).optional(),
  leaders: z.array(z.string()).default([]),
});

/** Whom a fault hit, and who led at that time. Null if it found no target. */
export function hitBy({ asked, targets }: FaultRecord): Recorded | null {
  const { data } = begunSchema.safeParse(asked);
  return data === undefined ? null : { nodes: data.chosen ?? [...targets], leaders: data.leaders };
}

export function withEffect(record: FaultRecord, fault: ActiveFault, effect: FaultEffect): FaultRecord {
  return { ...record, effect: { atBegin: fault.evidence, whileItLasted: effect.evidence }, bit: effect.tookEffect };
}
