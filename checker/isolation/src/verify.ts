/** Replays a certificate's order. Shares only the history and the constants with the search that produced it. */

import type { Certificate } from './certificate.ts';
import { FAIL, OK, READ, type TransactionHistory, UNKNOWN_READ, type Value, WRITE } from './history.ts';
import { SESSION, STRONG } from './levels.ts';

/** What is wrong with the certificate, or null. */
export const verify = (history: TransactionHistory, { level, strength, events }: Certificate): string | null => {
  const { size, outcome, client, stepsFrom, stepsTo, stepKind, stepKey, stepValue, keys, values, lists } = history;
  const isList = history.kind === 'list-append';
  const snapshotAt = new Int32Array(size).fill(-1);
  const commitAt = new Int32Array(size).fill(-1);
  /** Track each key's current state (list length or register value) and when it was last written. */
  const state = new Int32Array(keys.length).fill(isList ? 0 : (history.valueNumbers.get(null) ?? -1));
  const writtenAt = new Int32Array(keys.length).fill(-1);
  /** What the transaction of the event `ownAt` has made of each key. */
  const own = new Int32Array(keys.length);
  const ownAt = new Int32Array(keys.length).fill(-1);
  const isElement = (key: number, at: number, value: Value): boolean =>
    at >= lists[key]!.length || lists[key]![at] === value;

  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    const transaction = event < 0 ? ~event : event;
    (event < 0 ? commitAt : snapshotAt)[transaction] = at;
    if (outcome[transaction] === FAIL) return `transaction ${transaction} failed`;
    if (event < 0 && level === 'serializable' && snapshotAt[transaction] !== at - 1)
      return `something comes between the snapshot and the commit of transaction ${transaction}`;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const kind = stepKind[step]!;
      const key = stepKey[step]!;
      const value = stepValue[step]!;
      const found = ownAt[key] === at ? own[key]! : state[key]!;
      if (kind === WRITE) {
        if (event < 0 && level === 'snapshot-isolation' && writtenAt[key]! > snapshotAt[transaction]!)
          return `transaction ${transaction} wrote ${keys[key]} over a write that it did not see`;
        if (event < 0 && isList && !isElement(key, found, values[value]!))
          return `transaction ${transaction} appended to ${keys[key]} what nobody found there`;
        own[key] = isList ? found + 1 : value;
        ownAt[key] = at;
      } else if (event >= 0 && kind !== UNKNOWN_READ && (kind !== READ || found !== value))
        return `transaction ${transaction} did not read what was in ${keys[key]}`;
    }
    if (event >= 0) continue;
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      if (stepKind[step] !== WRITE) continue;
      state[stepKey[step]!] = own[stepKey[step]!]!;
      writtenAt[stepKey[step]!] = at;
    }
  }

  let acknowledged = -1;
  const ofClient = new Int32Array(size).fill(-1);
  for (const event of history.events) {
    const transaction = event < 0 ? ~event : event;
    if (event < 0) acknowledged = Math.max(acknowledged, commitAt[transaction]!);
    if (event < 0) ofClient[client[transaction]!] = Math.max(ofClient[client[transaction]!]!, commitAt[transaction]!);
    else if (outcome[transaction] === OK && commitAt[transaction]! < 0) return `transaction ${transaction} is missing`;
    else if (commitAt[transaction]! >= 0) {
      const before = strength === STRONG ? acknowledged : strength === SESSION ? ofClient[client[transaction]!]! : -1;
      if (snapshotAt[transaction]! < before) return `transaction ${transaction} comes too early`;
    }
  }
  return null;
};
