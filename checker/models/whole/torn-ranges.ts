/**
 * Finds a read of a range that cannot be a snapshot, by the times of the writes alone: one of its values had been
 * replaced before another was written. Most torn reads are of this kind, and a search for an order may not end on them.
 */

import type { KnownKeys } from '../../../history/declarations/key-reads.ts';
import { isDelete, isPlainWrite } from '../../../history/declarations/questions.ts';
import { countLeading, groupByKey } from '../../../history/lists.ts';
import { endTimeOf, type Json, type Operation } from '../../../history/operation.ts';
import { classifyAs, toMapKey, withPremises } from '../../explain/detection.ts';
import type { Finding } from '../user/user-model.ts';

/** `write` is absent for a key that was still empty, and `replacedBy` if nothing surely came later. */
interface Lifetime {
  readonly write?: Operation | undefined;
  readonly replacedBy?: Operation | undefined;
}

/** Returns the lifetime of a value of one key. It is empty unless exactly one operation can have given that value. */
function indexLifetimes(changes: readonly Operation[]): (value: Json) => Lifetime {
  const byValue = Map.groupBy(changes, (change) => toMapKey(isDelete(change) ? null : change.value));
  const acknowledged = changes.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.invokedAt - b.invokedAt);
  // At each position: of that change and all that began later, the one that ended first.
  const earliestEnding = [...acknowledged];
  for (let rank = acknowledged.length - 2; rank >= 0; rank--) {
    const later = earliestEnding[rank + 1] as Operation;
    if (endTimeOf(later) < endTimeOf(acknowledged[rank] as Operation)) earliestEnding[rank] = later;
  }
  return (value) => {
    const [write, another] = byValue.get(toMapKey(value)) ?? [];
    if (value === null) return write === undefined ? { replacedBy: earliestEnding[0] } : {};
    if (write === undefined || another !== undefined) return {};
    if (write.outcome !== 'ok') return { write };
    return {
      write,
      replacedBy: earliestEnding[countLeading(acknowledged, (other) => other.invokedAt <= endTimeOf(write))],
    };
  };
}

/**
 * Returns the first read whose answer has a new value of one key, and a value of another key that had been replaced
 * before the new one's write began. Null does not prove that every read was a snapshot.
 *
 * Call this only if no key has a violation by itself: a stale value also looks torn, and has a better explanation.
 */
export function findTornRange(operations: readonly Operation[], keys: KnownKeys): Finding | null {
  const changes = operations.filter((call) => call.outcome !== 'fail' && (isPlainWrite(call) || isDelete(call)));
  const lifetimesByKey = new Map([...groupByKey(changes)].map(([key, ofKey]) => [key, indexLifetimes(ofKey)]));
  for (const read of operations) {
    let latestWrite: Operation | undefined;
    let firstReplaced: Lifetime = {};
    for (const [key, value] of keys.listAnswered(read)) {
      const lifetime = lifetimesByKey.get(key)?.(value) ?? {};
      const { write, replacedBy } = lifetime;
      if (write && write.invokedAt > (latestWrite?.invokedAt ?? -Infinity)) latestWrite = write;
      if (replacedBy && (!firstReplaced.replacedBy || endTimeOf(replacedBy) < endTimeOf(firstReplaced.replacedBy)))
        firstReplaced = lifetime;
    }
    const { write, replacedBy } = firstReplaced;
    if (!latestWrite || !replacedBy || endTimeOf(replacedBy) >= latestWrite.invokedAt) continue;
    const premises = [...(write ? [write] : []), replacedBy, latestWrite];
    const found = classifyAs('range-not-snapshot', { read: read.index }, { wholeRange: true });
    return {
      text: `The answer has the write to ${latestWrite.key}, but not the change of ${replacedBy.key} that had ended before it.`,
      operations: [...premises, read],
      found: withPremises(
        found,
        premises.map(({ index }) => ({ id: index })),
      ),
    };
  }
  return null;
}
