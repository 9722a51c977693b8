/**
 * Finds the versions of each register and the reads of each version, and records the non-cycle anomalies (G1a, G1b,
 * internal, lost update and others) on the way. Only a transaction's last write to a register creates a version. The
 * version order is unknown. A step is a read or a write, by its index in the history.
 */

import type { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { groupItems, targetsOf } from '../graph/groups.ts';
import { FAIL, INFO, OK, READ, type TransactionHistory, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';

/** Pseudo-version for the register's initial value. */
export const INITIAL = -1;

const NOT_READ = -2;

export interface RegisterRead {
  readonly transaction: number;
  readonly key: number;
  /** The step that wrote the version, or INITIAL. */
  readonly version: number;
  /** The step that read it. */
  readonly step: number;
}

export interface RegisterVersions {
  /** By transaction. An indeterminate transaction counts as committed if one of its writes was read. */
  readonly isCommitted: Uint8Array;
  /** Maps each write to its version. A version is identified by the transaction's last write to that register. */
  readonly versionOf: Int32Array;
  /** For each key, the versions of committed transactions, as they were recorded. */
  readonly versions: readonly Int32Array[];
  /** By transaction, the reads that came before its own write to the key. Repeated reads of a version count once. */
  readonly reads: readonly RegisterRead[];
  /**
   * Reads that missed the transaction's own write. They prove that a version was visible, but not that later ones were
   * invisible.
   */
  readonly readsAfterOwnWrite: readonly RegisterRead[];
}

export const inferRegisterVersions = (
  history: TransactionHistory,
  writes: WriteIndex,
  anomalies: NonCycleAnomalies,
  initial = history.valueNumbers.get(null) ?? -1,
): RegisterVersions => {
  const { size, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys } = history;
  const { transactionOf } = writes;
  const versionOf = mapWritesToVersions(history);
  const isCommitted = new Uint8Array(size);
  const findWriteReadBy = (step: number): number => writes.find(stepKey[step]!, stepValue[step]!);
  for (let transaction = 0; transaction < size; transaction++) {
    if (outcome[transaction] !== OK) continue;
    isCommitted[transaction] = 1;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const write = stepKind[step] === READ ? findWriteReadBy(step) : -1;
      if (write >= 0 && outcome[transactionOf[write]!] === INFO) isCommitted[transactionOf[write]!] = 1;
    }
  }

  const reads: RegisterRead[] = [];
  const readsAfterOwnWrite: RegisterRead[] = [];
  /** The last transaction that accessed each key. The next four arrays hold that transaction's state for the key. */
  const touchedBy = new Int32Array(keys.length).fill(-1);
  /**
   * The value that the transaction should read, given its own earlier write or read; -1 if it has not accessed the key.
   */
  const expected = new Int32Array(keys.length);
  /** The write that the transaction's first access to the key read: a step, INITIAL or NOT_READ. */
  const firstReadFrom = new Int32Array(keys.length);
  /** The step that set `expected`. */
  const expectedSetBy = new Int32Array(keys.length);
  const hasWritten = new Uint8Array(keys.length);
  /**
   * For each version, the first transaction that read it and then wrote the register. Initial versions are stored at
   * the end.
   */
  const updatedBy = new Int32Array(stepKind.length + keys.length).fill(-1);
  for (let transaction = 0; transaction < size; transaction++) {
    if (isCommitted[transaction] === 0) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      if (touchedBy[key] !== transaction) {
        touchedBy[key] = transaction;
        expected[key] = -1;
        firstReadFrom[key] = NOT_READ;
        hasWritten[key] = 0;
      }
      if (stepKind[step] === WRITE) {
        if (hasWritten[key] === 0 && firstReadFrom[key] !== NOT_READ) {
          const version = firstReadFrom[key]! < 0 ? stepKind.length + key : firstReadFrom[key]!;
          if (updatedBy[version]! >= 0) anomalies.record('lost-update', step, updatedBy[version]!);
          else updatedBy[version] = step;
        }
        expected[key] = stepValue[step]!;
        expectedSetBy[key] = step;
        hasWritten[key] = 1;
        continue;
      }
      if (stepKind[step] !== READ) continue;
      const write = findWriteReadBy(step);
      const writer = write < 0 ? -1 : transactionOf[write]!;
      const isFirstAccess = expected[key] === -1;
      const isExpected = isFirstAccess || expected[key] === stepValue[step];
      if (!isExpected) anomalies.record('internal', step, expectedSetBy[key]!);
      if (isFirstAccess) {
        expected[key] = stepValue[step]!;
        expectedSetBy[key] = step;
      }
      if (writer === transaction) {
        if (write > step) anomalies.record('future-read', step, write);
        if (isFirstAccess) firstReadFrom[key] = write;
        continue;
      }
      if (write < 0 && stepValue[step] !== initial) {
        anomalies.recordGarbageRead(history.values[stepValue[step]!]!, () => step);
        continue;
      }
      if (writer >= 0 && outcome[writer] === FAIL) {
        anomalies.record('G1a', step, write);
        continue;
      }
      if (write >= 0 && versionOf[write] !== write) anomalies.record('G1b', step, write);
      const version = write < 0 ? INITIAL : versionOf[write]!;
      if (isFirstAccess) firstReadFrom[key] = write;
      if (hasWritten[key] === 1) readsAfterOwnWrite.push({ transaction, key, version, step });
      else if (isFirstAccess || !isExpected) reads.push({ transaction, key, version, step });
    }
  }
  const byKey = groupItems(keys.length, stepKey.length, (step) =>
    versionOf[step] === step && isCommitted[transactionOf[step]!] === 1 ? stepKey[step]! : -1,
  );
  return { isCommitted, versionOf, versions: keys.map((_, key) => targetsOf(byKey, key)), reads, readsAfterOwnWrite };
};

const mapWritesToVersions = (history: TransactionHistory): Int32Array => {
  const { size, stepsFrom, stepsTo, stepKind, stepKey, keys } = history;
  const versionOf = new Int32Array(stepKind.length).fill(-1);
  const last = new Int32Array(keys.length).fill(-1);
  for (let transaction = 0; transaction < size; transaction++)
    for (let step = stepsTo[transaction]! - 1; step >= stepsFrom[transaction]!; step--) {
      if (stepKind[step] !== WRITE) continue;
      const key = stepKey[step]!;
      const later = last[key]!;
      if (later < step || later >= stepsTo[transaction]!) last[key] = step;
      versionOf[step] = last[key]!;
    }
  return versionOf;
};
