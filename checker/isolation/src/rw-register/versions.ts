/**
 * Finds the versions of each register and the reads of each version, and records the non-cycle anomalies (G1a, G1b,
 * internal, lost update and others) on the way. Only a transaction's last write to a register creates a version. The
 * version order is unknown. A step is a read or a write, by its index in the history.
 */

import type { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { groupItems, itemsInGroup } from '../graph/groups.ts';
import { createInt32List } from '../growing-array.ts';
import { FAIL, INFO, OK, READ, type TransactionHistory, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';

/** Pseudo-version for the register's initial value. */
export const INITIAL = -1;

/**
 * In `firstReadFrom`: the transaction began with a write to the key, or with a read of an aborted or unwritten value.
 */
const NOT_READ = -2;
/**
 * No step, transaction, key or value. `writes.find` returns it for a value that nobody wrote, so it must equal INITIAL.
 */
const NONE = -1;

export interface RegisterVersions {
  /**
   * For each transaction, 1 if it committed. An indeterminate one counts as committed if one of its writes was read.
   */
  readonly isCommitted: Uint8Array;
  /**
   * For each step that writes, its version: the step of its transaction's last write to that register. NONE for a read.
   */
  readonly versionOf: Int32Array;
  /** For each key, the versions of committed transactions, as they were recorded. */
  readonly versions: readonly Int32Array[];
  /**
   * The steps of all reads that precede their transaction's own write to the key, sorted by transaction. A read
   * that repeats the transaction's first read of the key is left out.
   */
  readonly reads: Int32Array;
  /**
   * Reads that missed the transaction's own write. They prove that a version was visible, but not that later ones were
   * invisible.
   */
  readonly readsAfterOwnWrite: Int32Array;
  /** For each of these steps, the version that it read: the step that wrote it, or INITIAL. */
  readonly versionReadBy: Int32Array;
}

/** @param initialValue the history's number for null, which every register holds at first; NONE if null never occurs */
export const inferRegisterVersions = (
  history: TransactionHistory,
  writes: WriteIndex,
  anomalies: NonCycleAnomalies,
  initialValue = history.valueNumbers.get(null) ?? NONE,
): RegisterVersions => {
  const { size, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys } = history;
  const { transactionOf } = writes;
  const versionOf = mapWritesToVersions(history);
  const isCommitted = new Uint8Array(size);
  const findWriteReadBy = (step: number): number => writes.find(stepKey[step]!, stepValue[step]!);
  const hasIndeterminate = outcome.includes(INFO);
  for (let transaction = 0; transaction < size; transaction++) {
    if (outcome[transaction] !== OK) continue;
    isCommitted[transaction] = 1;
    if (!hasIndeterminate) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const write = stepKind[step] === READ ? findWriteReadBy(step) : NONE;
      if (write !== NONE && outcome[transactionOf[write]!] === INFO) isCommitted[transactionOf[write]!] = 1;
    }
  }

  const reads = createInt32List(stepKind.length);
  const readsAfterOwnWrite = createInt32List();
  const versionReadBy = new Int32Array(stepKind.length);
  /** The last transaction that accessed each key. The next four arrays hold that transaction's state for the key. */
  const touchedBy = new Int32Array(keys.length).fill(NONE);
  /** The value that the transaction should read, given its own earlier write or read; NONE before its first access. */
  const expectedValue = new Int32Array(keys.length);
  /** The write that the transaction's first access to the key read: a step, INITIAL or NOT_READ. */
  const firstReadFrom = new Int32Array(keys.length);
  /** The step that set `expectedValue`. */
  const expectedSetBy = new Int32Array(keys.length);
  const hasWritten = new Uint8Array(keys.length);
  /**
   * For each version, the write step of the first transaction that read it and then wrote the register. A second such
   * write is a lost update. The initial version of key k has the index `stepKind.length + k`.
   */
  const firstUpdateStep = new Int32Array(stepKind.length + keys.length).fill(NONE);
  for (let transaction = 0; transaction < size; transaction++) {
    if (isCommitted[transaction] === 0) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      if (touchedBy[key] !== transaction) {
        touchedBy[key] = transaction;
        expectedValue[key] = NONE;
        firstReadFrom[key] = NOT_READ;
        hasWritten[key] = 0;
      }
      if (stepKind[step] === WRITE) {
        if (hasWritten[key] === 0 && firstReadFrom[key] !== NOT_READ) {
          const version = firstReadFrom[key] === INITIAL ? stepKind.length + key : firstReadFrom[key]!;
          if (firstUpdateStep[version] !== NONE) anomalies.record('lost-update', step, firstUpdateStep[version]!);
          else firstUpdateStep[version] = step;
        }
        expectedValue[key] = stepValue[step]!;
        expectedSetBy[key] = step;
        hasWritten[key] = 1;
        continue;
      }
      if (stepKind[step] !== READ) continue;
      const write = findWriteReadBy(step);
      const writer = write === NONE ? NONE : transactionOf[write]!;
      const isFirstAccess = expectedValue[key] === NONE;
      const isExpected = isFirstAccess || expectedValue[key] === stepValue[step];
      if (!isExpected) anomalies.record('internal', step, expectedSetBy[key]!);
      if (isFirstAccess) {
        expectedValue[key] = stepValue[step]!;
        expectedSetBy[key] = step;
      }
      if (writer === transaction) {
        if (write > step) anomalies.record('future-read', step, write);
        if (isFirstAccess) firstReadFrom[key] = write;
        continue;
      }
      if (write === NONE && stepValue[step] !== initialValue) {
        anomalies.recordGarbageRead(history.values[stepValue[step]!]!, () => step);
        continue;
      }
      if (writer !== NONE && outcome[writer] === FAIL) {
        anomalies.record('G1a', step, write);
        continue;
      }
      if (write !== NONE && versionOf[write] !== write) anomalies.record('G1b', step, write);
      versionReadBy[step] = write === NONE ? INITIAL : versionOf[write]!;
      if (isFirstAccess) firstReadFrom[key] = write;
      if (hasWritten[key] === 1) readsAfterOwnWrite.push(step);
      else if (isFirstAccess || !isExpected) reads.push(step);
    }
  }
  const versionsByKey = groupItems(keys.length, stepKey.length, (step) =>
    versionOf[step] === step && isCommitted[transactionOf[step]!] === 1 ? stepKey[step]! : NONE,
  );
  const versions = keys.map((_, key) => itemsInGroup(versionsByKey, key));
  return {
    isCommitted,
    versionOf,
    versions,
    reads: reads.used,
    readsAfterOwnWrite: readsAfterOwnWrite.used,
    versionReadBy,
  };
};

const mapWritesToVersions = (history: TransactionHistory): Int32Array => {
  const { size, stepsFrom, stepsTo, stepKind, stepKey, keys } = history;
  const versionOf = new Int32Array(stepKind.length).fill(NONE);
  const lastWriteStep = new Int32Array(keys.length).fill(NONE);
  for (let transaction = 0; transaction < size; transaction++)
    for (let step = stepsTo[transaction]! - 1; step >= stepsFrom[transaction]!; step--) {
      if (stepKind[step] !== WRITE) continue;
      const key = stepKey[step]!;
      const storedStep = lastWriteStep[key]!;
      const isOutsideTransaction = storedStep < step || storedStep >= stepsTo[transaction]!;
      if (isOutsideTransaction) lastWriteStep[key] = step;
      versionOf[step] = lastWriteStep[key]!;
    }
  return versionOf;
};
