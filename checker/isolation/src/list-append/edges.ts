/**
 * Derives the dependency edges of a list-append history by Elle's rules, and records the non-cycle anomalies that it
 * meets. The longest read of a key gives its version order, and any other read is a prefix, identified by its length.
 *
 * - ww leads from the writer of an element to the writer of the next.
 * - wr leads from the writer of the last element of a read to the reader.
 * - rw leads from a reader to the writer of the first element that it did not see.
 *
 * An `element` is an index into the longest lists of all keys laid end to end, and a `step` is a read or an append.
 */

import type { NonCycleAnomalies } from '../anomalies/non-cycle.ts';
import { type Edges, RW, WR, WW } from '../graph/edges.ts';
import { READ, type TransactionHistory, WRITE } from '../history/history.ts';
import type { WriteIndex } from '../history/write-index.ts';
import type { UnreadAppends } from './unread-appends.ts';
import { findFirstRead, flagIntermediateAppends, type ListVersions } from './versions.ts';

export const addListEdges = (
  edges: Edges,
  history: TransactionHistory,
  writes: WriteIndex,
  versions: ListVersions,
  unread: UnreadAppends,
  anomalies: NonCycleAnomalies,
): void => {
  const { lists } = history;
  const { keyOffsets, appends, committedUpTo, committedFrom } = versions;
  const { transactionOf } = writes;
  const writerOf = (element: number): number => transactionOf[appends[element]!]!;

  for (let key = 0; key < lists.length; key++) {
    let previousWriter = -1;
    for (let element = keyOffsets[key]!; element < keyOffsets[key + 1]!; element++) {
      // `committedFrom` and `committedUpTo` give the nearest committed element in each direction, or -1.
      if (committedFrom[element] !== element) {
        const isNeverWritten =
          appends[element] === -1 && !isDuplicate(history, writes, key, element - keyOffsets[key]!);
        if (isNeverWritten)
          anomalies.recordGarbageRead(lists[key]![element - keyOffsets[key]!]!, () =>
            findFirstRead(history, key, element - keyOffsets[key]!),
          );
        continue;
      }
      const writer = writerOf(element);
      if (previousWriter >= 0 && previousWriter !== writer) edges.add(previousWriter, writer, WW);
      previousWriter = writer;
    }
    unread.addWwEdges(key, previousWriter);
  }

  scanTransactions(history, writes, versions, anomalies, (transaction, key, length, isSnapshot) => {
    const start = keyOffsets[key]!;
    const last = length === 0 ? -1 : committedUpTo[start + length - 1]!;
    if (last >= 0 && writerOf(last) !== transaction) edges.add(writerOf(last), transaction, WR);
    if (!isSnapshot) return;
    const next = start + length === keyOffsets[key + 1] ? -1 : committedFrom[start + length]!;
    if (next < 0) unread.recordFullRead(transaction, key);
    else if (writerOf(next) !== transaction) edges.add(transaction, writerOf(next), RW);
  });
  for (const step of history.incompatibleReads.keys()) {
    const key = history.stepKey[step]!;
    // Only the first example of an anomaly is kept, so later ones skip the slow search for a read and pass -1.
    const isFirst = !anomalies.has('incompatible-order');
    anomalies.record('incompatible-order', step, isFirst ? findFirstRead(history, key, lists[key]!.length - 1) : -1);
  }
  unread.addRwEdges();
};

/**
 * Replays the steps of each committed transaction, records its non-cycle anomalies, and reports its external reads.
 * @param onRead receives the list length that a transaction read, excluding its own appends, and whether the read was a
 * full snapshot. A read that misses the transaction's own append is not: it proves which appends were visible, but not
 * which were invisible.
 */
export const scanTransactions = (
  history: TransactionHistory,
  writes: WriteIndex,
  versions: ListVersions,
  anomalies: NonCycleAnomalies,
  onRead: (transaction: number, key: number, length: number, isSnapshot: boolean) => void,
): void => {
  const { stepsFrom, stepsTo, stepKind, stepKey, stepValue, lists } = history;
  const { isCommitted, listIndexOf, keyOffsets, appends } = versions;
  const { transactionOf } = writes;
  const isIntermediate = flagIntermediateAppends(history);
  // Per-key state of the current transaction. A key is untouched if `touchedBy` holds another transaction.
  const touchedBy = new Int32Array(lists.length).fill(-1);
  /** The list length that the transaction read, excluding its own appends; -1 until it reads the list. */
  const externalLength = new Int32Array(lists.length);
  const firstReadStep = new Int32Array(lists.length);
  const longestSeen = new Int32Array(lists.length);
  const ownAppendCount = new Int32Array(lists.length);
  const lastOwnAppend = new Int32Array(lists.length);
  /** Whether the transaction's own appends are adjacent in the list. */
  const areOwnAppendsAdjacent = new Uint8Array(lists.length);
  /**
   * For each version, the append step of the first transaction that both read and extended it, or -1. A second such
   * append is a lost update.
   */
  const firstUpdateStep = new Int32Array(appends.length + lists.length).fill(-1);

  for (let transaction = 0; transaction < history.size; transaction++) {
    if (isCommitted[transaction] === 0) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      if (touchedBy[key] !== transaction) {
        touchedBy[key] = transaction;
        externalLength[key] = -1;
        longestSeen[key] = 0;
        ownAppendCount[key] = 0;
        areOwnAppendsAdjacent[key] = 1;
      }
      if (stepKind[step] === WRITE) {
        const listIndex = listIndexOf[step]!;
        if (listIndex >= 0 && listIndex < longestSeen[key]!) anomalies.record('future-read', step);
        if (ownAppendCount[key]! > 0) {
          const previousIndex = listIndexOf[lastOwnAppend[key]!]!;
          // An append that nobody read has the index -1, and comes after all that were read.
          const precedesPreviousAppend = listIndex >= 0 && (previousIndex < 0 || listIndex < previousIndex);
          if (precedesPreviousAppend)
            anomalies.record(
              'disordered-appends',
              step,
              lastOwnAppend[key]!,
              anomalies.has('disordered-appends') ? -1 : findFirstRead(history, key, listIndex),
            );
          if (listIndex !== previousIndex + 1) areOwnAppendsAdjacent[key] = 0;
        } else if (externalLength[key]! >= 0) {
          // A list of n elements has n + 1 versions, so each earlier key shifts the numbering by one.
          const version = keyOffsets[key]! + key + externalLength[key]!;
          const other = firstUpdateStep[version]!;
          if (other < 0) firstUpdateStep[version] = step;
          else anomalies.record('lost-update', step, other);
        }
        ownAppendCount[key]!++;
        lastOwnAppend[key] = step;
        continue;
      }
      if (stepKind[step] !== READ) continue;
      const length = stepValue[step]!;
      if (length > longestSeen[key]!) longestSeen[key] = length;
      const last = length === 0 ? -1 : appends[keyOffsets[key]! + length - 1]!;
      if (last >= 0 && transactionOf[last] !== transaction && isIntermediate[last] === 1)
        anomalies.record('G1b', step, last);
      const appendsSoFar = ownAppendCount[key]!;
      const lengthBeforeOwn = length - appendsSoFar;
      const missesOwnAppends =
        appendsSoFar > 0 &&
        (areOwnAppendsAdjacent[key] === 0 || listIndexOf[lastOwnAppend[key]!] !== length - 1 || lengthBeforeOwn < 0);
      if (missesOwnAppends) {
        anomalies.record('internal', step, lastOwnAppend[key]!);
        onRead(transaction, key, length, false);
      } else if (externalLength[key]! >= 0 && externalLength[key] !== lengthBeforeOwn) {
        anomalies.record('internal', step, firstReadStep[key]!);
        if (appendsSoFar === 0) onRead(transaction, key, lengthBeforeOwn, true);
      } else if (externalLength[key]! < 0) {
        externalLength[key] = lengthBeforeOwn;
        firstReadStep[key] = step;
        onRead(transaction, key, lengthBeforeOwn, true);
      }
    }
  }
};

/**
 * For an element that has no append of its own: whether it duplicates an earlier one, rather than never having been
 * written.
 */
const isDuplicate = (
  { valueNumbers, lists }: TransactionHistory,
  writes: WriteIndex,
  key: number,
  listIndex: number,
): boolean => {
  const value = valueNumbers.get(lists[key]![listIndex]!);
  return value !== undefined && writes.find(key, value) >= 0;
};
