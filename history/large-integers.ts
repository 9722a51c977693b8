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

export function stringifyExactly(value: Json | object, replacer?: typeof encodeBigInt): string {
  const text = JSON.stringify(value, replacer);
  return LONG_DIGITS.test(text)
    ? text.replace(STRING_OR_NUMBER, (token) => token.replace(/^"(-?\d{16,})N"$/, '$1'))
    : text;
}

/** From here on, JavaScript writes a number with an exponent, so it is taken for a float. */
const FLOAT_MIN = 1e21;

export function isLargeInteger(value: Json): boolean {
  if (typeof value === 'number') return Math.abs(value) > Number.MAX_SAFE_INTEGER && Math.abs(value) < FLOAT_MIN;
  return (
    typeof value === 'string' && /^-?[1-9]\d{15,}N$/.test(value) && !Number.isSafeInteger(Number(value.slice(0, -1)))
  );
}

const holdsLargeInteger = (value: Json): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).some(holdsLargeInteger) : isLargeInteger(value);

/** For a user's model: every integer from 2^53 on becomes a BigInt, also one that a double happens to hold exactly. */
export function decodeBigInts(value: Json): unknown {
  if (!holdsLargeInteger(value)) return value;
  if (typeof value !== 'object') return BigInt(typeof value === 'string' ? value.slice(0, -1) : value);
  if (Array.isArray(value)) return value.map(decodeBigInts);
  return Object.fromEntries(Object.entries(value as object).map(([name, part]) => [name, decodeBigInts(part)]));
}

/** A replacer for `JSON.stringify` that gives a BigInt its recorded form. */
export const encodeBigInt = (_name: string, value: unknown): unknown =>
  typeof value !== 'bigint' ? value : Number.isSafeInteger(Number(value)) ? Number(value) : `${value}N`;
