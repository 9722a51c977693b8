/**
 * JSON whose integers may exceed 2^53. As in imported histories, such an integer is held as its digits followed by "N".
 */

import type { Json } from './operation.ts';

const LONG_DIGITS = /\d{16}/;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Throws SyntaxError. */
export function parseExactly(text: string): Json {
  const quoteIfUnsafe = (token: string): string =>
    /^-?\d+$/.test(token) && !Number.isSafeInteger(Number(token)) ? `"${token}N"` : token;
  return JSON.parse(LONG_DIGITS.test(text) ? text.replace(STRING_OR_NUMBER, quoteIfUnsafe) : text);
}

export function stringifyExactly(value: object): string {
  const text = JSON.stringify(value);
  return LONG_DIGITS.test(text)
    ? text.replace(STRING_OR_NUMBER, (token) => token.replace(/^"(-?\d{16,})N"$/, '$1'))
    : text;
}
