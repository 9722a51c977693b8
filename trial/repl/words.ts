/** The words of a typed line. Unlike a shell, nothing is expanded, and quotes and "#" count only at a word's start. */

import type { Json } from '../../history/operation.ts';
import { InputError } from '../input-error.ts';

/** Stands for the value of a missing key, unless it is quoted. */
export const NIL = '(nil)';

export interface Word {
  readonly text: string;
  readonly isQuoted: boolean;
}

const WORD = /#.*|"((?:[^"\\]|\\.)*)"(?!\S)|'([^']*)'(?!\S)|(\S+)/gs;

/** Throws InputError. */
export function wordsOf(line: string): Word[] {
  return [...line.matchAll(WORD)].flatMap(([, double, single, bare]) => {
    if (bare !== undefined && /^["']/.test(bare))
      throw new InputError(`the quote in ${bare} is not closed at the end of a word`);
    const text = bare ?? single ?? double?.replace(/\\(["\\])/g, '$1');
    return text === undefined ? [] : [{ text, isQuoted: bare === undefined }];
  });
}

/** A key or value as it has to be typed. */
export function asWord(value: Json): string {
  if (value === null) return NIL;
  const text = String(value);
  return /^[^\s"'#]\S*$/.test(text) && text !== NIL ? text : `"${text.replace(/["\\]/g, '\\$&')}"`;
}
