/**
 * Looks in the record for acknowledged writes that were read back across a fault. A store can fail that test even if no
 * two operations overlap, so it keeps a trial with few overlaps from being vacuous.
 */

import { type KeyValue, listReads, listWrites } from '../../history/declarations/keys-and-values.ts';
import { endTimeOf, type Json, type Operation } from '../../history/operation.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { crashesNodes, delaysMessages } from '../../nemesis/lookup.ts';

const SURVIVING_WRITES_MIN = 3;

/** Only a fault that took effect counts, and added latency does not: it endangers no write. */
export function hasSurvivingWrites(operations: readonly Operation[], faults: readonly FaultRecord[]): boolean {
  const hazards = faults.filter(({ kind, tookEffect }) => tookEffect && !delaysMessages(kind)).flatMap(listHazardTimes);
  if (hazards.length === 0) return false;
  const lastReadAt = new Map<string, number>();
  for (const operation of operations)
    for (const found of listFound(operation)) lastReadAt.set(JSON.stringify(found), operation.invokedAt);
  const writes = operations.flatMap((operation) =>
    listWritten(operation).map((written) => ({ id: JSON.stringify(written), operation })),
  );
  const survivors = [...Map.groupBy(writes, ({ id }) => id)].filter(([id, [write, another]]) => {
    // A second write of the same value could have repaired a loss.
    if (write?.operation.outcome !== 'ok' || another !== undefined) return false;
    return hazards.some((at) => endTimeOf(write.operation) < at && at < (lastReadAt.get(id) ?? -1));
  });
  return survivors.length >= SURVIVING_WRITES_MIN;
}

/** The moments that a write may fail to survive: a crash, or either end of another fault. */
function listHazardTimes(fault: FaultRecord): number[] {
  const { facts, params, startedAt, endedAt } = fault;
  if (!crashesNodes(fault)) return [startedAt, endedAt ?? startedAt];
  // A crash may first wait for its crash point, or stall syncs.
  return [facts.struckAt ?? startedAt + (params.holdNs ?? 0)];
}

const listWritten = (operation: Operation): KeyValue[] =>
  operation.outcome === 'fail' || operation.result === false ? [] : listWrites(operation);

const listFound = (operation: Operation): KeyValue[] => listReads(operation).flatMap((found) => listParts(...found));

/** A value, and the elements or words that were appended to make it. */
function listParts(key: string | null, value: Json): KeyValue[] {
  if (value === null) return [];
  const parts = typeof value === 'string' ? value.split(/(?<= )/) : Array.isArray(value) ? value : [];
  return [value, ...parts].map((part) => [key, part]);
}
