/**
 * Finds a read of a range that cannot be a snapshot, by the times of the writes alone: one of its values had been
 * replaced before another was written. Most torn reads are of this kind, and a search for an order may not end on them.
 */

import type { KnownKeys } from '../../../history/declarations/key-reads.ts';
import { isDelete, isPlainWrite } from '../../../history/declarations/questions.ts';
import { countLeading, groupBy, groupByKey } from '../../../history/lists.ts';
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
  const byValue = groupBy(changes, (change) => toMapKey(isDelete(change) ? null : change.value));
  const acknowledged = changes.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.invokedAt - b.invokedAt);
  const firstEndingFrom = [...acknowledged];
  for (let rank = acknowledged.length - 2; rank >= 0; rank--) {
    const later = firstEndingFrom[rank + 1] as Operation;
    if (endTimeOf(later) < endTimeOf(acknowledged[rank] as Operation)) firstEndingFrom[rank] = later;
  }
  return (value) => {
    const [write, another] = byValue.get(toMapKey(value)) ?? [];
    if (value === null) return write === undefined ? { replacedBy: firstEndingFrom[0] } : {};
    if (write === undefined || another !== undefined) return {};
    if (write.outcome !== 'ok') return { write };
    return {
      write,
      replacedBy: firstEndingFrom[countLeading(acknowledged, (other) => other.invokedAt <= endTimeOf(write))],
    };
  };
}

/** Check each key by itself first: a stale value also looks torn, and has a better explanation. */
export function findTornRange(operations: readonly Operation[], keys: KnownKeys): Finding | null {
  const changes = operations.filter((call) => call.outcome !== 'fail' && (isPlainWrite(call) || isDelete(call)));
  const lifetimesByKey = new Map([...groupByKey(changes)].map(([key, ofKey]) => [key, indexLifetimes(ofKey)]));
  for (const read of operations) {
    let newest: Operation | undefined;
    let oldest: Lifetime = {};
    for (const [key, value] of keys.listAnswered(read)) {
      const lifetime = lifetimesByKey.get(key)?.(value) ?? {};
      const { write, replacedBy } = lifetime;
      if (write && write.invokedAt > (newest?.invokedAt ?? -Infinity)) newest = write;
      if (replacedBy && (!oldest.replacedBy || endTimeOf(replacedBy) < endTimeOf(oldest.replacedBy))) oldest = lifetime;
    }
    const { write, replacedBy } = oldest;
    if (!newest || !replacedBy || endTimeOf(replacedBy) >= newest.invokedAt) continue;
    const premises = [...(write ? [write] : []), replacedBy, newest];
    const found = classifyAs('range-not-snapshot', { read: read.index }, { wholeRange: true });
    return {
      text: `The answer has the write to ${newest.key}, but not the change of ${replacedBy.key} that had ended before it.`,
      operations: [...premises, read],
      found: withPremises(
        found,
        premises.map(({ index }) => ({ id: index })),
      ),
    };
  }
  return null;
}
