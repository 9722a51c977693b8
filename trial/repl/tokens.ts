/**
 * Splits a REPL line into tokens. Unlike in a shell, nothing is expanded, and quotes and "#" count only at a token's
 * start.
 */

import type { Json } from '../../history/operation.ts';
import { InputError } from '../input-error.ts';

/** Stands for the value of a missing key, unless it is quoted. */
export const NIL = '(nil)';

export interface ReplToken {
  readonly text: string;
  readonly isQuoted: boolean;
}

/** Matches a comment, or captures a double-quoted, a single-quoted or a bare word. */
const TOKEN = /#.*|"((?:[^"\\]|\\.)*)"(?!\S)|'([^']*)'(?!\S)|(\S+)/gs;

/** Throws InputError. */
export function tokenize(line: string): ReplToken[] {
  return [...line.matchAll(TOKEN)].flatMap(([, double, single, bare]) => {
    if (bare !== undefined && /^["']/.test(bare))
      throw new InputError(`the quote in ${bare} is not closed at the end of a word`);
    const text = bare ?? single ?? double?.replace(/\\(["\\])/g, '$1');
    return text === undefined ? [] : [{ text, isQuoted: bare === undefined }];
  });
}

/** A key or value as it has to be typed. */
export function formatToken(value: Json): string {
  if (value === null) return NIL;
  const text = String(value);
  return /^[^\s"'#]\S*$/.test(text) && text !== NIL ? text : `"${text.replace(/["\\]/g, '\\$&')}"`;
}
