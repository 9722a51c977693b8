/** A number that comes with each answer, such as a revision, is 0 or -1 on a write that got no answer. */

import type { Operation } from '../../operation.ts';
import { putsValue, returnsFoundValue } from '../../operation-names.ts';
import { choiceOf, isSomething, positionsOf, type Suspicion } from './doubt.ts';
import { type UnreadField, wordsIn } from './sightings.ts';

const COUNTS_FROM_ZERO = /^(?:id|seq|index|size|bytes|len|length|hops|shard|partition|ttl|[num]s)$/;

export function missingNumbers({ name, answered }: UnreadField, operations: readonly Operation[]): Suspicion | null {
  const value = answered.includes(-1) ? -1 : 0;
  if (value === 0 && COUNTS_FROM_ZERO.test(wordsIn(name).at(-1) ?? '')) return null;
  const isWrite = ({ f, outcome }: Operation): boolean => outcome === 'ok' && putsValue(f);
  const positions = positionsOf(operations, (one, at) => answered[at] === value && isWrite(one));
  if (positions.length === 0) return null;
  // The first write of a key may well have the number 0.
  const numbered = new Set<Operation['key']>();
  let fallsBack = false;
  for (const [at, one] of operations.entries()) {
    if (answered[at] === value && returnsFoundValue(one.f) && isSomething(one.result)) return null;
    if (!isWrite(one)) continue;
    if (answered[at] === value) fallsBack ||= numbered.has(one.key);
    else if (Number.isInteger(answered[at])) numbered.add(one.key);
    else return null;
  }
  const functions = [...new Set(positions.map((at) => `${operations[at]?.f}`))];
  const choices = [choiceOf([{ meaning: 'info', field: name, word: String(value), functions }])];
  return fallsBack ? { field: name, value, positions, choices, needsProof: true } : null;
}
