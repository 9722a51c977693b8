/**
 * Checks a certificate: an order of snapshots and commits that is claimed to satisfy a level. It replays the order,
 * with reads at the snapshot and writes at the commit, and then checks session and real-time order. It shares only the
 * history and the constants with the search, so that a bug there cannot produce a false pass. In a list of events, t is
 * the start of transaction t and ~t its end.
 */

import { FAIL, OK, READ, type TransactionHistory, UNKNOWN_READ, type Value, WRITE } from '../history/history.ts';
import { SESSION, STRONG } from '../levels/levels.ts';
import type { Certificate } from './certificate.ts';

/** What is wrong with the certificate, or null. */
export const whyCertificateInvalid = (
  history: TransactionHistory,
  { level, strength, events }: Certificate,
): string | null => {
  const { size, outcome, client, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys, values, lists } = history;
  const isList = history.kind === 'list-append';
  const snapshotAt = new Int32Array(size).fill(-1);
  const commitAt = new Int32Array(size).fill(-1);
  /** Track each key's current state (list length or register value) and when it was last written. */
  const state = new Int32Array(keys.length).fill(isList ? 0 : (history.valueNumbers.get(null) ?? -1));
  const writtenAt = new Int32Array(keys.length).fill(-1);
  /**
   * Each key's state after the current transaction's own writes. An entry is valid if `localStateAt` holds the current
   * event.
   */
  const localState = new Int32Array(keys.length);
  const localStateAt = new Int32Array(keys.length).fill(-1);
  /** Whether the longest list that was read from the key has this value at this index, or ends before it. */
  const agreesWithReads = (key: number, at: number, value: Value): boolean =>
    at >= lists[key]!.length || lists[key]![at] === value;

  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    const transaction = event < 0 ? ~event : event;
    const isCommit = event < 0;
    (isCommit ? commitAt : snapshotAt)[transaction] = at;
    if (outcome[transaction] === FAIL) return `transaction ${transaction} failed`;
    if (isCommit && level === 'serializable' && snapshotAt[transaction] !== at - 1)
      return `something comes between the snapshot and the commit of transaction ${transaction}`;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const kind = stepKind[step]!;
      const key = stepKey[step]!;
      const value = stepValue[step]!;
      const current = localStateAt[key] === at ? localState[key]! : state[key]!;
      if (kind === WRITE) {
        if (isCommit && level === 'snapshot-isolation' && writtenAt[key]! > snapshotAt[transaction]!)
          return `transaction ${transaction} wrote ${keys[key]} over a write that it did not see`;
        if (isCommit && isList && !agreesWithReads(key, current, values[value]!))
          return `transaction ${transaction} appended to ${keys[key]} an element that no read found there`;
        localState[key] = isList ? current + 1 : value;
        localStateAt[key] = at;
      } else if (!isCommit && kind !== UNKNOWN_READ) {
        // The only other kind is a read that contradicts its key's longest list, which no order explains.
        const isExplained = kind === READ && current === value;
        if (!isExplained) return `transaction ${transaction} did not read what was in ${keys[key]}`;
      }
    }
    if (!isCommit) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      if (stepKind[step] !== WRITE) continue;
      state[stepKey[step]!] = localState[stepKey[step]!]!;
      writtenAt[stepKey[step]!] = at;
    }
  }

  // A snapshot must follow the commits acknowledged before its invocation: all of them at STRONG, its client's at
  // SESSION.
  let lastAcknowledgedCommit = -1;
  const lastCommitOfClient = new Int32Array(size).fill(-1);
  for (const event of history.events) {
    const transaction = event < 0 ? ~event : event;
    if (event < 0) lastAcknowledgedCommit = Math.max(lastAcknowledgedCommit, commitAt[transaction]!);
    if (event < 0)
      lastCommitOfClient[client[transaction]!] = Math.max(
        lastCommitOfClient[client[transaction]!]!,
        commitAt[transaction]!,
      );
    else if (outcome[transaction] === OK && commitAt[transaction]! < 0) return `transaction ${transaction} is missing`;
    else if (commitAt[transaction]! >= 0) {
      const mustFollow =
        strength === STRONG
          ? lastAcknowledgedCommit
          : strength === SESSION
            ? lastCommitOfClient[client[transaction]!]!
            : -1;
      if (snapshotAt[transaction]! < mustFollow) return `transaction ${transaction} comes too early`;
    }
  }
  return null;
};
