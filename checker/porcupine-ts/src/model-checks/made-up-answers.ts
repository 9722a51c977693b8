/** Makes up answers for model checks: wrong ones near a recorded answer, and likely ones for a call that has none. */

import { isPlainObject } from '../value.ts';

const DEPTH_MAX = 4;
const VARIANTS_MAX = 48;
const PARTS_MAX = 24;
const NUMBERS_MAX = 4;

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Copies of a value in which one part, at any depth, is replaced. */
const replaceOnePart = (value: unknown, replace: (part: unknown) => unknown[], depth = DEPTH_MAX): unknown[] => {
  const variants = [...replace(value)];
  if (depth === 0 || !isObject(value) || !(Array.isArray(value) || isPlainObject(value))) return variants;
  const entries = Array.isArray(value) ? Object.entries(value.slice(0, 2)) : Object.entries(value).slice(0, PARTS_MAX);
  for (const [name, part] of entries)
    for (const other of replaceOnePart(part, replace, depth - 1).slice(0, VARIANTS_MAX))
      variants.push(Object.assign(Array.isArray(value) ? [...value] : { ...value }, { [name]: other }));
  return variants;
};

const spoilPart = (part: unknown): unknown[] => {
  if (typeof part === 'number') return [part + 1, part - 1, 2 * part + 100_003, -Math.abs(part) - 100_003];
  if (typeof part === 'bigint') return [part + 1n, part - 1n, 2n * part + 100_003n, -100_003n];
  if (typeof part === 'string') return [`${part}~`, `!${part}`, ''];
  if (typeof part === 'boolean') return [!part];
  if (Array.isArray(part)) return [[...part, part[0] ?? 100_003], part.slice(1), []];
  if (!isObject(part)) return [100_003, -100_003, '~', false, true];
  return isPlainObject(part) ? [] : [{}];
};

/** Answers that differ from the recorded one in one place, and keep its form where possible. */
export const spoilAnswer = (answer: unknown): unknown[] => replaceOnePart(answer, spoilPart);

/** A value and what it holds, outermost first. Of a collection, these are its size and its two ends. */
const listParts = (value: unknown): unknown[] => {
  const parts = new Set([value]);
  for (const part of parts) {
    if (parts.size >= PARTS_MAX || !isObject(part)) continue;
    const items = Array.isArray(part) || part instanceof Map || part instanceof Set ? [...part] : null;
    for (const inner of items === null ? Object.values(part) : [items[0], items.at(-1), items.length]) parts.add(inner);
  }
  return [...parts].slice(0, PARTS_MAX);
};

/**
 * What a call may have answered in this state: a part of the state or the input, a sum or difference of these, or what
 * other calls answered.
 */
export const guessAnswers = (state: unknown, input: unknown, examples: readonly unknown[]): unknown[] => {
  const numbersOf = (parts: unknown[]) => parts.filter((part) => typeof part === 'number').slice(0, NUMBERS_MAX);
  const ofState = listParts(state);
  const ofInput = listParts(input);
  const sums = numbersOf(ofState).flatMap((a) => [1, ...numbersOf(ofInput)].flatMap((b) => [a + b, a - b]));
  const values = [...new Set([null, true, false, ...ofState, ...ofInput, ...sums])];
  const valuesLike = (part: unknown) => (isObject(part) ? [] : values.filter((value) => typeof value === typeof part));
  const structured = replaceOnePart(examples.find(isObject), valuesLike).slice(0, VARIANTS_MAX);
  return [...new Set([...examples, ...values, ...structured])].filter((answer) => answer !== undefined);
};
