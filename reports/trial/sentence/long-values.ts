/**
 * Long values are cut for display. Two that begin alike would then look the same, so their common beginning is left out
 * instead.
 */

import { isCompareAndSet, isTransaction } from '../../../history/declarations/questions.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { truncate } from '../../../runtime/text.ts';
import { isSmallRecord } from '../../wording.ts';

/** A common prefix up to this length is kept, since the difference still fits in every label. */
const COMMON_PREFIX_MAX = 12;
/** How many characters of a longer prefix stay before the first difference. */
const CONTEXT_CHARACTERS = 4;
/** Shorter values are shown whole. */
const SHORT_VALUE_MAX = 20;

/** For display only: the operation, with its values cut to where they first differ from those of the others. */
export function trimCommonPrefixes(operation: Operation, others: readonly Operation[]): Operation {
  if (isTransaction(operation)) return operation;
  const texts = others.flatMap(valuesOf).flatMap((json) => longTextOf(json) ?? []);
  const cut = (json: Json): Json => {
    const text = longTextOf(json);
    if (text === null) return json;
    const common = Math.max(
      0,
      ...texts.filter((other) => other !== text).map((other) => commonPrefixLength(text, other)),
    );
    // The cut must not part a surrogate pair.
    return common <= COMMON_PREFIX_MAX
      ? json
      : `…${text.slice(common - CONTEXT_CHARACTERS).replace(/^[\udc00-\udfff]/, '')}`;
  };
  const { f, value, result } = operation;
  return {
    ...operation,
    value: isCompareAndSet({ f }) && Array.isArray(value) ? value.map(cut) : cut(value),
    result: cut(result),
  };
}

/**
 * Shortens a name to about `max` characters, keeping the part in which it differs from the most similar of the others.
 */
export function shortenDistinctly(name: string, others: readonly string[], max: number): string {
  if (name.length <= max) return truncate(name, max);
  const common = Math.max(
    0,
    ...others.filter((other) => other !== name).map((other) => commonPrefixLength(name, other)),
  );
  // Start one character before the difference, or earlier if the rest fits. Drop half a surrogate pair at the cut.
  const from = Math.min(common - 1, name.length - max + 1);
  return truncate(common < max - 3 ? name : `…${name.slice(from).replace(/^[\udc00-\udfff]/, '')}`, max);
}

const valuesOf = ({ f, value, result }: Operation): readonly Json[] =>
  isCompareAndSet({ f }) && Array.isArray(value) ? value : [value, result];

/** Lists are left alone, because sentences name the element that matters. */
function longTextOf(json: Json): string | null {
  if (Array.isArray(json) || isSmallRecord(json)) return null;
  const text = typeof json === 'string' ? json : JSON.stringify(json);
  return text.length > SHORT_VALUE_MAX ? text : null;
}

function commonPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
