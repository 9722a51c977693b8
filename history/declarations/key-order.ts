/** How a store orders its keys. An operation holds its key as text, also if the history has a number there. */

import type { Json } from '../json.ts';
import { isLargeInteger } from '../large-integers.ts';

/** The empty key comes first. */
export type KeyComparator = (a: string, b: string) => number;

/** Orders keys by their bytes in UTF-8, that is, by code points. JavaScript's own order differs beyond U+FFFF. */
export const compareTexts: KeyComparator = (a, b) => {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
};

export const isNumericKey = (key: Json): boolean => typeof key === 'number' || isLargeInteger(key);

/** NaN for a key that is no number. */
export function parseNumericKey(key: string): number | bigint {
  if (key === '') return Number.NEGATIVE_INFINITY;
  return isLargeInteger(key) ? BigInt(key.slice(0, -1)) : Number(key);
}

export const compareNumbers: KeyComparator = (a, b) => {
  const first = parseNumericKey(a);
  const second = parseNumericKey(b);
  return first < second ? -1 : first > second ? 1 : 0;
};
