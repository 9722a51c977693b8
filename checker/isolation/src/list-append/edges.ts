/** Derives graph edges, and faults within and between transactions, from a list-append history. */

import type { Faults } from '../faults.ts';
import { type Edges, RW, WR, WW } from '../graph/edges.ts';
import { READ, type TransactionHistory, WRITE } from '../history.ts';
import type { Writes } from '../writes.ts';
import type { UnreadAppends } from './unread-appends.ts';
import { firstReadOf, type ListVersions, overwrittenAppends } from './versions.ts';

export const addListEdges = (
  edges: Edges,
  history: TransactionHistory,
  writes: Writes,
  versions: ListVersions,
  unread: UnreadAppends,
  faults: Faults,
): void => {
  const { lists } = history;
  const { from, appends, committedUpTo, committedFrom } = versions;
  const { owner } = writes;
  const writerOf = (element: number): number => owner[appends[element]!]!;

  for (let key = 0; key < lists.length; key++) {
    let before = -1;
    for (let element = from[key]!; element < from[key + 1]!; element++) {
      if (committedFrom[element] !== element) {
        if (appends[element] === -1 && !isRepeat(history, writes, key, element - from[key]!))
          faults.noteGarbage(lists[key]![element - from[key]!]!, () => firstReadOf(history, key, element - from[key]!));
        continue;
      }
      const writer = writerOf(element);
      if (before >= 0 && before !== writer) edges.add(before, writer, WW);
      before = writer;
    }
    unread.follow(key, before);
  }

  scanTransactions(history, writes, versions, faults, (transaction, key, length, isSnapshot) => {
    const start = from[key]!;
    const last = length === 0 ? -1 : committedUpTo[start + length - 1]!;
    if (last >= 0 && writerOf(last) !== transaction) edges.add(writerOf(last), transaction, WR);
    if (!isSnapshot) return;
    const next = start + length === from[key + 1] ? -1 : committedFrom[start + length]!;
    if (next < 0) unread.readBy(transaction, key);
    else if (writerOf(next) !== transaction) edges.add(transaction, writerOf(next), RW);
  });
  for (const step of history.contrary.keys()) {
    const key = history.stepKey[step]!;
    const isFirst = !faults.has('incompatible-order');
    faults.note('incompatible-order', step, isFirst ? firstReadOf(history, key, lists[key]!.length - 1) : -1);
  }
  unread.finish();
};

/**
 * Checks each transaction in isolation.
 * @param onRead receives the list length that a transaction read, excluding its own appends, and whether the read was a
 * full snapshot. A
 *   read that misses the transaction's own append is not: it proves which appends were visible, but not which were
 *   invisible.
 */
export const scanTransactions = (
  history: TransactionHistory,
  writes: Writes,
  versions: ListVersions,
  faults: Faults,
  onRead: (transaction: number, key: number, length: number, isSnapshot: boolean) => void,
): void => {
  const { stepsFrom, stepsTo, stepKind, stepKey, stepValue, lists } = history;
  const { isCommitted, place, from, appends } = versions;
  const { owner } = writes;
  const isOverwritten = overwrittenAppends(history);
  // Per-key state of the current transaction. A key is untouched if `touchedBy` holds another transaction.
  const touchedBy = new Int32Array(lists.length).fill(-1);
  /** The list length that the transaction read, excluding its own appends; -1 until it reads the list. */
  const external = new Int32Array(lists.length);
  const firstRead = new Int32Array(lists.length);
  const longestSeen = new Int32Array(lists.length);
  const ownCount = new Int32Array(lists.length);
  const lastOwn = new Int32Array(lists.length);
  /** Whether the transaction's own appends are adjacent in the list. */
  const isTogether = new Uint8Array(lists.length);
  /** For each version, records the append of the first transaction that both read and extended it. */
  const updatedBy = new Int32Array(appends.length + lists.length).fill(-1);

  for (let transaction = 0; transaction < history.size; transaction++) {
    if (isCommitted[transaction] === 0) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      if (touchedBy[key] !== transaction) {
        touchedBy[key] = transaction;
        external[key] = -1;
        longestSeen[key] = 0;
        ownCount[key] = 0;
        isTogether[key] = 1;
      }
      if (stepKind[step] === WRITE) {
        const at = place[step]!;
        if (at >= 0 && at < longestSeen[key]!) faults.note('future-read', step);
        if (ownCount[key]! > 0) {
          const before = place[lastOwn[key]!]!;
          if (at >= 0 && at < (before < 0 ? Number.POSITIVE_INFINITY : before))
            faults.note(
              'disordered-appends',
              step,
              lastOwn[key]!,
              faults.has('disordered-appends') ? -1 : firstReadOf(history, key, at),
            );
          if (at !== before + 1) isTogether[key] = 0;
        } else if (external[key]! >= 0) {
          const version = from[key]! + key + external[key]!;
          const other = updatedBy[version]!;
          if (other < 0) updatedBy[version] = step;
          else faults.note('lost-update', step, other);
        }
        ownCount[key]!++;
        lastOwn[key] = step;
        continue;
      }
      if (stepKind[step] !== READ) continue;
      const length = stepValue[step]!;
      if (length > longestSeen[key]!) longestSeen[key] = length;
      const last = length === 0 ? -1 : appends[from[key]! + length - 1]!;
      if (last >= 0 && owner[last] !== transaction && isOverwritten[last] === 1) faults.note('G1b', step, last);
      const own = ownCount[key]!;
      const found = length - own;
      if (own > 0 && (isTogether[key] === 0 || place[lastOwn[key]!] !== length - 1 || found < 0)) {
        faults.note('internal', step, lastOwn[key]!);
        onRead(transaction, key, length, false);
      } else if (external[key]! >= 0 && external[key] !== found) {
        faults.note('internal', step, firstRead[key]!);
        if (own === 0) onRead(transaction, key, found, true);
      } else if (external[key]! < 0) {
        external[key] = found;
        firstRead[key] = step;
        onRead(transaction, key, found, true);
      }
    }
  }
};

/** Whether the element also occurs earlier in the list. */
const isRepeat = ({ valueNumbers, lists }: TransactionHistory, writes: Writes, key: number, at: number): boolean => {
  const value = valueNumbers.get(lists[key]![at]!);
  return value !== undefined && writes.find(key, value) >= 0;
};
