/**
 * Long values are cut for display. Two that begin alike would then look the same, so their common beginning is left out
 * instead.
 */

import type { Json, Operation } from '../../../history/operation.ts';
import { shortened } from '../../wording.ts';

/** A common beginning up to this length leaves room for the difference in every label. */
const COMMON_MAX = 12;
/** How much of it stays. */
const KEPT = 4;
/** Shorter values are shown whole. */
const LONG = 20;

/** For display only: the operation, with its values cut to where they first differ from those of the others. */
export function cutToDifference(operation: Operation, others: readonly Operation[]): Operation {
  if (operation.f === 'txn') return operation;
  const texts = others.flatMap(valuesOf).flatMap((one) => longText(one) ?? []);
  const cut = (json: Json): Json => {
    const text = longText(json);
    if (text === null) return json;
    const common = Math.max(0, ...texts.filter((other) => other !== text).map((other) => commonLength(text, other)));
    // The cut must not part a surrogate pair.
    return common <= COMMON_MAX ? json : `…${text.slice(common - KEPT).replace(/^[\udc00-\udfff]/, '')}`;
  };
  const { f, value, result } = operation;
  return {
    ...operation,
    value: f === 'cas' && Array.isArray(value) ? value.map(cut) : cut(value),
    result: cut(result),
  };
}

/**
 * Shortens a name to about `max` characters, keeping the part in which it differs from the most similar of the others.
 */
export function tellApart(name: string, others: readonly string[], max: number): string {
  if (name.length <= max) return shortened(name, max);
  const common = Math.max(0, ...others.filter((other) => other !== name).map((other) => commonLength(name, other)));
  const from = Math.min(common - 1, name.length - max + 1);
  return shortened(common < max - 3 ? name : `…${name.slice(from).replace(/^[\udc00-\udfff]/, '')}`, max);
}

const valuesOf = ({ f, value, result }: Operation): readonly Json[] =>
  f === 'cas' && Array.isArray(value) ? value : [value, result];

/** Lists are left alone, because sentences name the element that matters. */
function longText(json: Json): string | null {
  const text = typeof json === 'string' ? json : Array.isArray(json) ? '' : JSON.stringify(json);
  return text.length > LONG ? text : null;
}

function commonLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}
