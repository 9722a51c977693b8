/**
 * Parses and formats marks. With a mark, the user declares that a word (a normalised value) in a field of an imported
 * history stands for an outcome. `--columns info=gave_up:true` makes the operations whose `gave_up` is true
 * indeterminate.
 */

import { isRecord, type Json } from '../../operation.ts';
import { normaliseName } from '../dialect/field-names.ts';
import { standardFunctionName } from '../dialect/vocabulary.ts';

/** What a mark can mean. */
export const MEANINGS = {
  ok: 'succeeded',
  info: 'outcome unknown',
  fail: 'had no effect',
  absent: 'found nothing',
  refused: 'answered no',
} as const;
export type MarkMeaning = keyof typeof MEANINGS;

export interface OutcomeMark {
  readonly meaning: MarkMeaning;
  readonly field: string;
  /** If absent, the mark matches any word that is not blank. */
  readonly word?: string | undefined;
  /** If absent, the mark applies to all functions. */
  readonly functions?: readonly string[] | undefined;
}

/** The word of a field that is null, empty or left out. */
export const NO_WORD = 'null';
/** Go writes these into the fields that it does not use. */
export const isBlankWord = (word: string): boolean => word === NO_WORD || word === 'false' || word === '0';

/** A number after one of these words is a serial number. After any other, a short number may be an error code. */
const BEFORE_SERIAL = /^(?:req|request|rev|revision|version|id|seq|index|term|op|attempt|after|at|in)$/;

/**
 * Normalises a value to the word by which `--columns` names it. A sentence loses the operation's key and its serial
 * numbers, so that all messages of one kind give the same word.
 */
export function toMarkWord(value: Json = null, key: Json = null): string {
  if (Array.isArray(value)) return value.length === 0 ? NO_WORD : 'list';
  if (typeof value !== 'string') return isRecord(value) ? 'object' : String(value);
  if (/^-?[a-z\d.]+$/.test(value)) return value;
  const tokenise = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
  const parts = tokenise(value);
  const keyParts = tokenise(String(key ?? ''));
  const isConstant = (part: string, at: number): boolean =>
    !keyParts.includes(part) && (!/\d/.test(part) || (part.length < 4 && !BEFORE_SERIAL.test(parts[at - 1] ?? '')));
  const kept = value.includes(' ') ? parts.filter(isConstant) : parts;
  // A value of which nothing is left, such as "✓", gets the word "sign".
  return kept.join('-') || (value.trim() === '' ? NO_WORD : 'sign');
}

/** Whether a mark applies to a call of `f`, by its standard name, that has this word in the mark's field. */
export const isMarkOf = (mark: OutcomeMark, word: string, f: string): boolean =>
  (mark.word === undefined ? !isBlankWord(word) : word === mark.word) && (mark.functions?.includes(f) ?? true);

/** Parses `gave_up`, `code:3` or `acked:false@put+cas`. */
export function parseMark(meaning: MarkMeaning, text: string): OutcomeMark {
  const [, field = text, word, functions] = /^(.[^:@]*)(?::([^@]*))?(?:@(.+))?$/.exec(text) ?? [];
  return {
    meaning,
    field,
    word: word === undefined ? word : toMarkWord(word),
    functions: functions?.split('+').map(standardFunctionName),
  };
}

/** Matching ignores the characters that this replaces. */
export const sanitiseFieldName = (name: string): string => name.replace(/[^\p{L}\p{N}_.-]+/gu, '_');

export const formatMark = ({ meaning, field, word, functions }: OutcomeMark): string =>
  `${meaning}=${sanitiseFieldName(field)}${word === undefined ? '' : `:${word}`}${functions ? `@${functions.join('+')}` : ''}`;

/** A nested field goes by its path, or by the end of it. */
export const matchesFieldName = (path: string, name: string): boolean =>
  path.split('.').some((_, at, parts) => normaliseName(parts.slice(at).join('')) === normaliseName(name));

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
