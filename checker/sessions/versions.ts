/**
 * Numbers the versions of one register whose written values are unique, so that the value of each read identifies the
 * write that it saw. version-order.ts and staleness.ts work on the result.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { isRead } from '../../history/operation-names.ts';
import { classifyAs, toMapKey } from '../explain/detection.ts';
import type { Finding } from '../models/user/user-model.ts';

/** The version that the register had before the history began. */
export const INITIAL_VERSION = 0;

/** An operation that took effect, with the versions that it read and wrote. A compare-and-set does both. */
export interface VersionAccess {
  readonly operation: Operation;
  readonly reads: number | null;
  readonly writes: number | null;
}

export interface RegisterVersions {
  /** In the order of their invocations. */
  readonly accesses: readonly VersionAccess[];
  /** The value and the writer of each version. The initial version has no writer. */
  readonly values: readonly Json[];
  readonly writers: readonly (Operation | undefined)[];
  /** For each write of unknown outcome that counts, the operation that saw it. */
  readonly seenBy: ReadonlyMap<Operation, Operation>;
  /** Reads of values that no write explains. */
  readonly unexplained: readonly Finding[];
  /**
   * The versions that deletes wrote. If there are any, a read of null may name no version. A contradiction among the
   * other reads still proves a violation, but only a search can show that there is none.
   */
  readonly deleted: readonly number[];
}

export type InitialValueLookup = (key: string | null) => Json;

/**
 * A delete counts as a write of null, but only if the initial value is null too. Otherwise the models differ in what it
 * leaves.
 */
export const isRegisterOperation = ({ f, key }: Operation, initialOf: InitialValueLookup): boolean =>
  f === 'delete' ? initialOf(key) === null : ['read', 'get', 'write', 'put', 'cas'].includes(f);
export const valueRead = ({ f, value, result }: Operation): Json | undefined =>
  f === 'cas' ? (value as readonly Json[])[0] : isRead(f) ? result : undefined;
export const valueWritten = ({ f, value }: Operation): Json | undefined =>
  f === 'cas' ? (value as readonly Json[])[1] : isRead(f) ? undefined : f === 'delete' ? null : value;
/** A compare-and-set that did not match has no effect either, even if its outcome is 'ok'. */
export const hadNoEffect = ({ f, outcome, result }: Operation): boolean =>
  outcome === 'fail' || (f === 'cas' && result === false);

/** The time by which a write must have begun if this operation saw it. Without a clock, any write will do. */
export const readDeadlineOf = ({ outcome, completedAt }: Operation, hasClock: boolean): number =>
  hasClock && outcome === 'ok' ? (completedAt ?? Infinity) : Infinity;

/** Null if a value was written more than once, or the initial one again. */
export function buildVersions(
  operations: readonly Operation[],
  initial: Json,
  hasClock: boolean,
): RegisterVersions | null {
  const versionByValue = new Map([[toMapKey(initial), INITIAL_VERSION]]);
  const values = [initial];
  const writers: (Operation | undefined)[] = [undefined];
  const failed = new Map<Json, Operation>();
  const deletes = new Map<Operation, number>();
  for (const operation of operations) {
    const value = valueWritten(operation);
    if (value === undefined) continue;
    if (hadNoEffect(operation)) failed.set(toMapKey(value), operation);
    else {
      if (operation.f === 'delete') deletes.set(operation, values.length);
      else if (versionByValue.has(toMapKey(value))) return null;
      else versionByValue.set(toMapKey(value), values.length);
      values.push(value);
      writers.push(operation);
    }
  }
  const versionOf = (value: Json | undefined): number | null =>
    value === undefined ? null : (versionByValue.get(toMapKey(value)) ?? null);
  // A write of unknown outcome counts only if it was seen. The loop also visits those that it adds.
  const effective = new Set(operations.filter((operation) => operation.outcome === 'ok' && !hadNoEffect(operation)));
  const accesses: VersionAccess[] = [];
  const unexplained: Finding[] = [];
  const seenBy = new Map<Operation, Operation>();
  const firstDeleteAt = deletes.keys().reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
  for (const operation of effective) {
    const deadline = readDeadlineOf(operation, hasClock);
    // Once a delete has begun, a read of null could have seen several versions, so it is ignored.
    const value =
      deletes.size > 0 && firstDeleteAt <= deadline ? (valueRead(operation) ?? undefined) : valueRead(operation);
    const reads = versionOf(value);
    const writer = writers[reads ?? INITIAL_VERSION];
    if (writer !== undefined && !effective.has(writer)) {
      effective.add(writer);
      seenBy.set(writer, operation);
    }
    if (value !== undefined && reads === null)
      unexplained.push(explainUnwrittenRead(operation, failed.get(toMapKey(value))));
    if (writer !== undefined && writer.invokedAt > deadline) unexplained.push(explainUnwrittenRead(operation, writer));
    accesses.push({ operation, reads, writes: deletes.get(operation) ?? versionOf(valueWritten(operation)) });
  }
  accesses.sort(({ operation: a }, { operation: b }) => a.invokedAt - b.invokedAt || a.index - b.index);
  return { accesses, values, writers, seenBy, unexplained, deleted: [...deletes.values()] };
}

/** `write` has the value, but failed or began too late. */
function explainUnwrittenRead(read: Operation, write: Operation | undefined): Finding {
  const text = 'No write explains this answer.';
  return write === undefined
    ? { text, operations: [read], found: classifyAs('never-written', { read: read.index }) }
    : {
        text,
        operations: [write, read],
        found: classifyAs(hadNoEffect(write) ? 'failed-write-read' : 'from-the-future', {
          read: read.index,
          write: write.index,
        }),
      };
}
