/**
 * Detects a history that passes only vacuously. A store that discards all writes satisfies most levels, because every
 * reader can be ordered before every writer.
 */

import { OK, READ, type TransactionHistory, WRITE } from './history.ts';

/**
 * Whether no read saw another transaction's write, although some began after a write to their key had been
 * acknowledged.
 */
export const neverSeesWrites = (history: TransactionHistory): boolean => {
  const { kind, events, outcome, stepsFrom, stepsTo, stepKind, stepKey, stepValue } = history;
  const isList = kind === 'list-append';
  const initial = history.valueNumbers.get(null);
  const isWritten = new Uint8Array(history.keys.length);
  let hasMissed = false;
  for (const event of events) {
    // Each transaction occurs twice. Its reads count at its invocation (t), and its writes at its completion (~t).
    const transaction = event < 0 ? ~event : event;
    if (outcome[transaction] !== OK) continue;
    const ownWrites = new Map<number, number>();
    for (let step = stepsFrom[transaction]!; step < stepsTo[transaction]!; step++) {
      const key = stepKey[step]!;
      const ownWriteCount = ownWrites.get(key) ?? 0;
      if (stepKind[step] === WRITE) {
        ownWrites.set(key, ownWriteCount + 1);
        // A reader could not tell a write of the initial value from no write.
        const isObservable = isList || stepValue[step] !== initial;
        if (event < 0 && isObservable) isWritten[key] = 1;
      } else if (stepKind[step] === READ && event >= 0) {
        const isHiddenByOwnWrite = !isList && ownWriteCount > 0;
        if (isHiddenByOwnWrite) continue;
        // The value of a list's read is its length.
        const seesOtherWrite = isList ? stepValue[step]! > ownWriteCount : stepValue[step] !== initial;
        if (seesOtherWrite) return false;
        hasMissed ||= isWritten[key] === 1;
      }
    }
  }
  return hasMissed;
};
