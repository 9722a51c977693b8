/**
 * Detects writes in an imported history that were read as ok, but may have got no reply. The sign is an ignored numeric
 * field that comes with each reply, such as a revision, and that falls back to 0 or -1 on these writes. The result
 * suggests the `--columns` flag that makes them indeterminate.
 */

import type { Operation } from '../../../operation.ts';
import { putsValue, returnsFoundValue } from '../../../operation-names.ts';
import { buildAlternative, findPositions, hasContent, type Suspicion } from '../doubt.ts';
import { splitIntoWords, type UnreadField } from '../unread-fields.ts';

/** The last words of field names for which 0 is an ordinary value. */
const COUNTS_FROM_ZERO = /^(?:id|seq|index|size|bytes|len|length|hops|shard|partition|ttl|[num]s)$/;

export function suspectMissingNumbers(
  { name, atCompletion }: UnreadField,
  operations: readonly Operation[],
): Suspicion | null {
  const sentinel = atCompletion.includes(-1) ? -1 : 0;
  if (sentinel === 0 && COUNTS_FROM_ZERO.test(splitIntoWords(name).at(-1) ?? '')) return null;
  const isOkWrite = ({ f, outcome }: Operation): boolean => outcome === 'ok' && putsValue(f);
  const positions = findPositions(operations, (operation, at) => atCompletion[at] === sentinel && isOkWrite(operation));
  if (positions.length === 0) return null;
  // The first write of a key may well have the number 0.
  const numberedKeys = new Set<Operation['key']>();
  let fallsBack = false;
  for (const [at, operation] of operations.entries()) {
    // A read that returned a value did get a reply, so the sentinel cannot mean "no reply".
    if (atCompletion[at] === sentinel && returnsFoundValue(operation.f) && hasContent(operation.result)) return null;
    if (!isOkWrite(operation)) continue;
    if (atCompletion[at] === sentinel) fallsBack ||= numberedKeys.has(operation.key);
    else if (Number.isInteger(atCompletion[at])) numberedKeys.add(operation.key);
    else return null;
  }
  const functions = [...new Set(positions.map((at) => `${operations[at]?.f}`))];
  const choices = [buildAlternative([{ meaning: 'info', field: name, word: String(sentinel), functions }])];
  return fallsBack ? { field: name, value: sentinel, positions, choices, countsOnlyInProof: true } : null;
}
