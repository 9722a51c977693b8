/**
 * Long values are cut for display. Two that begin alike would then look the same, so their common beginning is left out
 * instead.
 */

import { commonPrefixLength } from '../../../checker/explain/differences.ts';
import { isCompareAndSet, isTransaction } from '../../../history/declarations/questions.ts';
import { isRecord, type Json, type Operation } from '../../../history/operation.ts';
import { sameJson } from '../../../history/same-json.ts';
import { truncate } from '../../../runtime/text.ts';
import { ELLIPSIS, isSmallRecord } from '../../wording.ts';

/** A common prefix up to this length is kept, since the difference still fits in every label. */
const COMMON_PREFIX_MAX = 12;
/** How many characters of a longer prefix stay before the first difference. */
const CONTEXT_CHARACTERS = 4;
/** Shorter values are shown whole. */
const SHORT_VALUE_MAX = 20;

/** For display only: the operation, with its values cut to where they first differ from those of the others. */
export function trimCommonPrefixes(operation: Operation, others: readonly Operation[]): Operation {
  if (isTransaction(operation)) return operation;
  const values = others.flatMap(valuesOf);
  const cut = (json: Json): Json => trimValue(json, values);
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
function trimValue(json: Json, others: readonly Json[]): Json {
  if (isRecord(json)) return isSmallRecord(json) ? json : trimRecord(json, others.filter(isRecord));
  if (typeof json !== 'string' || json.length <= SHORT_VALUE_MAX) return json;
  const texts = others.filter((other): other is string => typeof other === 'string' && other.length > SHORT_VALUE_MAX);
  const common = Math.max(
    0,
    ...texts.filter((other) => other !== json).map((other) => commonPrefixLength(json, other)),
  );
  // The cut must not part a surrogate pair.
  return common <= COMMON_PREFIX_MAX
    ? json
    : `…${json.slice(common - CONTEXT_CHARACTERS).replace(/^[\udc00-\udfff]/, '')}`;
}

type Fields = { readonly [name: string]: Json };

/** Leaves out the first fields, as far as a different record has them too. */
function trimRecord(record: Fields, others: readonly Fields[]): Json {
  const fields = Object.entries(record);
  const countShared = (other: Fields): number =>
    fields.findIndex(([name, value]) => !sameJson(value, other[name] ?? null));
  const shared = Math.max(-1, ...others.map(countShared));
  const [first, ...rest] = shared < 0 ? [] : fields.slice(shared);
  if (first === undefined) return record;
  const [name, value] = first;
  const siblings = others.map((other) => other[name] ?? null);
  return {
    ...(shared > 0 && { [ELLIPSIS]: ELLIPSIS }),
    [name]: trimValue(value, siblings),
    ...Object.fromEntries(rest),
  };
}
