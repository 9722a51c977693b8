/** Tells whether a history writes a value, which helps the reader to distinguish data from statuses and blanks. */

import type { Json, Operation } from '../../operation.ts';
import { putsValue } from '../../operation-names.ts';

/**
 * Most files need only a few lookups, so each scans the history. A set of all values costs as much as this many scans.
 */
const SCANS_MAX = 8;

/** Null if the operation writes nothing. */
export function writtenValueOf(operation: Operation): Json {
  if (operation.f === 'cas') return Array.isArray(operation.value) ? (operation.value[1] ?? null) : operation.value;
  return putsValue(operation.f) ? operation.value : null;
}

/** A lazily built set of the primitive values that the operations write. */
export function createWrittenValueSet(operations: readonly Operation[]): { has(value: Json): boolean } {
  const scanned = new Map<Json, boolean>([[null, false]]);
  let all: ReadonlySet<Json> | undefined;
  return {
    has(value) {
      const known = scanned.get(value) ?? all?.has(value);
      if (known !== undefined) return known;
      if (scanned.size > SCANS_MAX) all = new Set(operations.map(writtenValueOf));
      const isWritten = operations.some((operation) => writtenValueOf(operation) === value);
      scanned.set(value, isWritten);
      return isWritten;
    },
  };
}
