/** The versions of one register whose written values are unique, so that every read names the write that it saw. */

import type { Json, Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { found, identity } from '../explain/part.ts';
import type { Finding } from '../models/own-model.ts';

/** The version that the register had before the history began. */
export const INITIAL = 0;

/** An operation that took effect. A compare-and-set both reads and writes. */
export interface Access {
  readonly operation: Operation;
  readonly reads: number | null;
  readonly writes: number | null;
}

export interface Versions {
  /** In the order of their invocations. */
  readonly accesses: readonly Access[];
  /** By version. The initial one has no writer. */
  readonly values: readonly Json[];
  readonly writers: readonly (Operation | undefined)[];
  /** For each write of unknown outcome that counts, the operation that saw it. */
  readonly seenBy: ReadonlyMap<Operation, Operation>;
  /** Reads of values that no write explains. */
  readonly unexplained: readonly Finding[];
  /**
   * The versions that deletes wrote. If there are any, a read of null names no version. A contradiction among the other
   * reads still proves a violation, but only a search can show that there is none.
   */
  readonly deleted: readonly number[];
}

export type InitialOf = (key: string | null) => Json;

/** A delete writes null. With another initial value, the models differ in what it leaves. */
export const isOfRegister = ({ f, key }: Operation, initialOf: InitialOf): boolean =>
  f === 'delete' ? initialOf(key) === null : ['read', 'get', 'write', 'put', 'cas'].includes(f);
export const valueRead = ({ f, value, result }: Operation): Json | undefined =>
  f === 'cas' ? (value as readonly Json[])[0] : isRead(f) ? result : undefined;
export const valueWritten = ({ f, value }: Operation): Json | undefined =>
  f === 'cas' ? (value as readonly Json[])[1] : isRead(f) ? undefined : f === 'delete' ? null : value;
export const hasFailed = ({ f, outcome, result }: Operation): boolean =>
  outcome === 'fail' || (f === 'cas' && result === false);

/** Null if a value was written more than once, or the initial one again. */
export function versionsOf(operations: readonly Operation[], initial: Json): Versions | null {
  const numbers = new Map([[identity(initial), INITIAL]]);
  const values = [initial];
  const writers: (Operation | undefined)[] = [undefined];
  const failed = new Map<Json, Operation>();
  const deletes = new Map<Operation, number>();
  for (const operation of operations) {
    const value = valueWritten(operation);
    if (value === undefined) continue;
    if (hasFailed(operation)) failed.set(identity(value), operation);
    else {
      if (operation.f === 'delete') deletes.set(operation, values.length);
      else if (numbers.has(identity(value))) return null;
      else numbers.set(identity(value), values.length);
      values.push(value);
      writers.push(operation);
    }
  }
  const versionOf = (value: Json | undefined): number | null =>
    value === undefined ? null : (numbers.get(identity(value)) ?? null);
  // A write of unknown outcome counts only if it was seen. The loop also visits those that it adds.
  const effective = new Set(operations.filter((one) => one.outcome === 'ok' && !hasFailed(one)));
  const accesses: Access[] = [];
  const unexplained: Finding[] = [];
  const seenBy = new Map<Operation, Operation>();
  for (const operation of effective) {
    const value = deletes.size > 0 ? (valueRead(operation) ?? undefined) : valueRead(operation);
    const reads = versionOf(value);
    const writer = writers[reads ?? INITIAL];
    if (writer !== undefined && !effective.has(writer)) {
      effective.add(writer);
      seenBy.set(writer, operation);
    }
    if (value !== undefined && reads === null) unexplained.push(neverWritten(operation, failed.get(identity(value))));
    accesses.push({ operation, reads, writes: deletes.get(operation) ?? versionOf(valueWritten(operation)) });
  }
  accesses.sort(({ operation: a }, { operation: b }) => a.invokedAt - b.invokedAt || a.index - b.index);
  return { accesses, values, writers, seenBy, unexplained, deleted: [...deletes.values()] };
}

function neverWritten(read: Operation, write: Operation | undefined): Finding {
  const text = 'No write explains this answer.';
  return write === undefined
    ? { text, operations: [read], found: found('never-written', { read: read.index }) }
    : { text, operations: [write, read], found: found('failed-write-read', { read: read.index, write: write.index }) };
}
