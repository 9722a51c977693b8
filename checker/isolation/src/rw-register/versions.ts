/**
 * The versions of each register, with their writers and readers. Only a transaction's last write to a register creates
 * a version. The version order is unknown.
 */

import type { Faults } from '../faults.ts';
import { groupsOf, targetsOf } from '../groups.ts';
import { FAIL, INFO, OK, READ, type TransactionHistory, WRITE } from '../history.ts';
import type { Writes } from '../writes.ts';

/** Pseudo-version for the register's initial value. */
export const INITIAL = -1;

export interface RegisterRead {
  readonly transaction: number;
  readonly key: number;
  /** The step that wrote the version, or INITIAL. */
  readonly version: number;
  /** The step that read it. */
  readonly step: number;
}

export interface RegisterVersions {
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
  readonly strayReads: readonly RegisterRead[];
}

export const registerVersions = (
  history: TransactionHistory,
  writes: Writes,
  faults: Faults,
  initial = history.valueNumbers.get(null) ?? -1,
): RegisterVersions => {
  const { size, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys } = history;
  const { owner } = writes;
  const versionOf = versionsOfWrites(history);
  const isCommitted = new Uint8Array(size);
  const writeRead = (step: number): number => writes.find(stepKey[step]!, stepValue[step]!);
  for (let transaction = 0; transaction < size; transaction++) {
    if (outcome[transaction] !== OK) continue;
    isCommitted[transaction] = 1;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const write = stepKind[step] === READ ? writeRead(step) : -1;
      if (write >= 0 && outcome[owner[write]!] === INFO) isCommitted[owner[write]!] = 1;
    }
  }

  const reads: RegisterRead[] = [];
  const strayReads: RegisterRead[] = [];
  const touchedBy = new Int32Array(keys.length).fill(-1);
  /**
   * The value that the transaction should read, given its own earlier write or read; -1 if it has not accessed the key.
   */
  const expected = new Int32Array(keys.length);
  const found = new Int32Array(keys.length);
  /** The step that set `expected`. */
  const toldBy = new Int32Array(keys.length);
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
        found[key] = -2;
        hasWritten[key] = 0;
      }
      if (stepKind[step] === WRITE) {
        if (hasWritten[key] === 0 && found[key] !== -2) {
          const version = found[key]! < 0 ? stepKind.length + key : found[key]!;
          if (updatedBy[version]! >= 0) faults.note('lost-update', step, updatedBy[version]!);
          else updatedBy[version] = step;
        }
        expected[key] = stepValue[step]!;
        toldBy[key] = step;
        hasWritten[key] = 1;
        continue;
      }
      if (stepKind[step] !== READ) continue;
      const write = writeRead(step);
      const writer = write < 0 ? -1 : owner[write]!;
      const isFirst = expected[key] === -1;
      const isExpected = isFirst || expected[key] === stepValue[step];
      if (!isExpected) faults.note('internal', step, toldBy[key]!);
      if (isFirst) {
        expected[key] = stepValue[step]!;
        toldBy[key] = step;
      }
      if (writer === transaction) {
        if (write > step) faults.note('future-read', step, write);
        if (isFirst) found[key] = write;
        continue;
      }
      if (write < 0 && stepValue[step] !== initial) {
        faults.noteGarbage(history.values[stepValue[step]!]!, () => step);
        continue;
      }
      if (writer >= 0 && outcome[writer] === FAIL) {
        faults.note('G1a', step, write);
        continue;
      }
      if (write >= 0 && versionOf[write] !== write) faults.note('G1b', step, write);
      const version = write < 0 ? INITIAL : versionOf[write]!;
      if (isFirst) found[key] = write;
      if (hasWritten[key] === 1) strayReads.push({ transaction, key, version, step });
      else if (isFirst || !isExpected) reads.push({ transaction, key, version, step });
    }
  }
  const byKey = groupsOf(keys.length, stepKey.length, (step) =>
    versionOf[step] === step && isCommitted[owner[step]!] === 1 ? stepKey[step]! : -1,
  );
  return { isCommitted, versionOf, versions: keys.map((_, key) => targetsOf(byKey, key)), reads, strayReads };
};

const versionsOfWrites = (history: TransactionHistory): Int32Array => {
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
