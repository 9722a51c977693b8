/**
 * A core holds what one anomaly needs. But an answer for many keys, such as a scan or a watch, also shows other
 * writes. Without those, the core by itself would have another anomaly, which the store never had.
 */

import type { Anomaly } from '../../checker/verdict.ts';
import { KnownKeys, readsManyKeys } from '../../history/declarations/key-reads.ts';
import {
  answersWithKeys,
  type KeyValue,
  keysOf,
  listReads,
  listWrites,
} from '../../history/declarations/keys-and-values.ts';
import { isDelete, isTransaction, stepNameOf } from '../../history/declarations/questions.ts';
import { canonicalJson } from '../../history/formats/syntax/map-keys.ts';
import { isAfter, type Operation, requestedStepsOf } from '../../history/operation.ts';

/** A delete writes null. */
function listChanges(operation: Operation): KeyValue[] {
  if (isDelete(operation)) return [[operation.key, null]];
  const deletes = isTransaction(operation)
    ? requestedStepsOf(operation).filter((step) => isDelete({ f: stepNameOf(step) }))
    : [];
  return [...listWrites(operation), ...deletes.map(([, key]): KeyValue => [String(key), null])];
}

/**
 * Returns the anomaly's core, and the changes that its answers for many keys may have shown.
 * @param startsEmpty false if a key may have had an initial value
 */
export function addSourcesToCore(
  anomaly: Anomaly,
  operations: readonly Operation[],
  startsEmpty: boolean,
): Operation[] {
  const core = new Set(anomaly.core);
  const kept = new Set(operations.filter(({ index }) => core.has(index)));
  const readers = [...kept].filter(answersWithKeys);
  if (readers.length === 0) return [...kept];
  const changes = operations.flatMap((operation) => listChanges(operation).map((change) => ({ operation, change })));
  const byChange = Map.groupBy(changes, ({ change }) => canonicalJson(change));
  const keepSources = (reader: Operation, read: KeyValue): void => {
    const possible = (byChange.get(canonicalJson(read)) ?? [])
      .map(({ operation }) => operation)
      .filter((change) => change.outcome !== 'fail' && !isAfter(change, reader));
    // A register shows only the latest of equal changes, but a feed shows each.
    const latest = possible.findLast(
      (change) => readsManyKeys(reader) && change.outcome === 'ok' && isAfter(reader, change),
    );
    for (const change of possible) if (!latest || change.outcome !== 'ok' || !isAfter(latest, change)) kept.add(change);
  };
  // For the key of its anomaly, the core is complete.
  const isSettled = (reader: Operation, key: string | null): boolean =>
    readsManyKeys(reader) && key === anomaly.key && anomaly.facts.wholeRange !== true;
  for (const reader of readers)
    for (const read of listReads(reader)) if (!isSettled(reader, read[0])) keepSources(reader, read);
  // A key that an answer leaves out needs its delete only if it now has a value.
  const filled = new Set([...kept].flatMap(keysOf));
  const keys = new KnownKeys(operations);
  for (const reader of readers)
    for (const [key, value] of keys.listAnswered(reader))
      if (value === null && (filled.has(key) || !startsEmpty) && !isSettled(reader, key))
        keepSources(reader, [key, null]);
  return operations.filter((operation) => kept.has(operation));
}
