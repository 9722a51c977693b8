/**
 * A mark is a word in a field that says what became of an operation. The user declares it: `--columns
 * info=gave_up:true`.
 */

import { isRecord, type Json } from '../../operation.ts';
import { normalised } from '../dialect/field-names.ts';
import { functionNamed } from '../dialect/words.ts';

/** What a mark can mean. */
export const MEANINGS = {
  ok: 'succeeded',
  info: 'outcome unknown',
  fail: 'had no effect',
  absent: 'found nothing',
  refused: 'answered no',
} as const;
export type Meaning = keyof typeof MEANINGS;

export interface Mark {
  readonly meaning: Meaning;
  readonly field: string;
  /** Without it, any word that is not blank. */
  readonly word?: string | undefined;
  /** Without them, any function. */
  readonly functions?: readonly string[] | undefined;
}

/** The word of a field that is null, empty or left out. */
export const NO_WORD = 'null';
/** Go writes these into the fields that it does not use. */
export const isBlank = (word: string): boolean => word === NO_WORD || word === 'false' || word === '0';

/** After other words, a short number may be an error's code. */
const BEFORE_SERIAL = /^(?:req|request|rev|revision|version|id|seq|index|term|op|attempt|after|at|in)$/;

/**
 * A value as a flag spells it. A sentence loses its key and its serial numbers, so that one word stands for all like
 * it.
 */
export function wordOf(value: Json = null, key: Json = null): string {
  if (Array.isArray(value)) return value.length === 0 ? NO_WORD : 'list';
  if (typeof value !== 'string') return isRecord(value) ? 'object' : String(value);
  if (/^-?[a-z\d.]+$/.test(value)) return value;
  const partsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  const parts = partsOf(value);
  const ofKey = partsOf(String(key ?? ''));
  const isConstant = (part: string, at: number): boolean =>
    !ofKey.includes(part) && (!/\d/.test(part) || (part.length < 4 && !BEFORE_SERIAL.test(parts[at - 1] ?? '')));
  const kept = value.includes(' ') ? parts.filter(isConstant) : parts;
  return kept.join('-') || (value.trim() === '' ? NO_WORD : 'sign');
}

/** Parses `gave_up`, `code:3` or `acked:false@put+cas`. */
export function parseMark(meaning: Meaning, text: string): Mark {
  const [, field = text, word, functions] = /^(.[^:@]*)(?::([^@]*))?(?:@(.+))?$/.exec(text) ?? [];
  return {
    meaning,
    field,
    word: word === undefined ? word : wordOf(word),
    functions: functions?.split('+').map(functionNamed),
  };
}

/** Matching ignores the characters that this replaces. */
export const plainName = (name: string): string => name.replace(/[^\p{L}\p{N}_.-]+/gu, '_');

export const markText = ({ meaning, field, word, functions }: Mark): string =>
  `${meaning}=${plainName(field)}${word === undefined ? '' : `:${word}`}${functions ? `@${functions.join('+')}` : ''}`;

/** A nested field goes by its path, or by the end of it. */
export const isNamed = (path: string, name: string): boolean =>
  path.split('.').some((_, at, parts) => normalised(parts.slice(at).join('')) === normalised(name));

const DEPTH_MAX = 4;

/** Visits a value and those nested in it, each with its path. */
export function visitNested(
  path: string,
  value: Json | undefined,
  visit: (path: string, value: Json | undefined) => void,
  depth = 0,
): void {
  visit(path, value);
  if (depth < DEPTH_MAX && isRecord(value))
    for (const name in value) visitNested(`${path}.${name}`, value[name], visit, depth + 1);
}
