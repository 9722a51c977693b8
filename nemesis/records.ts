/** Builds the record of a fault, in the layout in which it is stored. */

import { parseFault } from '../history/fault-record.ts';
import type { Json } from '../history/json.ts';
import type { FaultRecord } from '../history/trial-records.ts';
import { toStoredFault } from '../history/trial-records.ts';
import type { ActiveFault, FaultEffect } from './fault.ts';
import type { RecordedTargets } from './scheduling/schedule.ts';

type FaultStart = Pick<FaultRecord, 'index' | 'kind' | 'startedAt'> & { readonly params: Json };

export function buildFaultRecord(
  { params, ...start }: FaultStart,
  { summary, facts, targets, evidence }: ActiveFault,
): FaultRecord {
  const asked = { summary, ...facts, drawn: params };
  return parseFault({ ...start, asked, targets, endedAt: null, effect: evidence, bit: false });
}

export function buildTargetlessRecord({ params, ...start }: FaultStart, endedAt: number): FaultRecord {
  const effect = { atBegin: 'no suitable target node' };
  return parseFault({ ...start, asked: params, targets: [], endedAt, effect, bit: false });
}

export function addEffect(
  record: FaultRecord,
  fault: ActiveFault,
  { evidence, tookEffect, resolved }: FaultEffect,
): FaultRecord {
  return parseFault({
    ...toStoredFault(record),
    ...(resolved && { asked: { ...record.facts, summary: resolved.summary, drawn: resolved.params } }),
    effect: { atBegin: fault.evidence, whileItLasted: evidence },
    bit: tookEffect,
  });
}

/** Whom a fault hit, and who led at that time. Null if it found no target. */
export function readRecordedTargets({ facts, targets }: FaultRecord): RecordedTargets | null {
  return facts.summary === undefined ? null : { nodes: facts.chosen ?? [...targets], leaders: facts.leaders ?? [] };
}
