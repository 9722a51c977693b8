import type { Json, Operation } from '../../../operation.ts';
import { putsValue } from '../../../operation-names.ts';

/** Most files raise the question for a few words only, and a set of all values costs as much as this many scans. */
const SCANS_MAX = 8;

/** Null if the operation writes nothing. */
export function writtenBy(one: Operation): Json {
  if (one.f === 'cas') return Array.isArray(one.value) ? (one.value[1] ?? null) : one.value;
  return putsValue(one.f) ? one.value : null;
}

/** The plain values that the operations write. */
export function writtenIn(operations: readonly Operation[]): { has(value: Json): boolean } {
  const scanned = new Map<Json, boolean>([[null, false]]);
  let all: ReadonlySet<Json> | undefined;
  return {
    has(value) {
      const known = scanned.get(value) ?? all?.has(value);
      if (known !== undefined) return known;
      if (scanned.size > SCANS_MAX) all = new Set(operations.map(writtenBy));
      const isWritten = operations.some((one) => writtenBy(one) === value);
      scanned.set(value, isWritten);
      return isWritten;
    },
  };
}
