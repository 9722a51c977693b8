/**
 * Parses the numbers of EDN and JSON. Numbers with the same value are equal however they are written: 1, 1.0, 1N and 1M
 * are one number, as in JSON, although Clojure's `=` distinguishes integers from floats. A value that a double can't
 * hold exactly becomes a string with its EDN suffix, so that distinct values stay distinct: 9007199254740993 becomes
 * "9007199254740993N", and 0.10000000000000000001M keeps its text. A float without M is a double in EDN too, and stays
 * one. Every integer from 2^53 on becomes a string: even a double that holds it exactly prints other digits.
 */

/** The number of significant digits that a double always preserves. */
const DOUBLE_DIGITS = 15;
const EXPONENT_MAX = 300;

const HEXADECIMAL = /^([+-]?)(0[xX][0-9a-fA-F]+)N?$/;

/**
 * Parses a token that begins like a number. Returns null if it is invalid, as 010 is in EDN. Hexadecimal (0x1a) is not
 * EDN either, but is accepted because Clojure prints object identities that way.
 */
export function parseEdnNumber(token: string): number | string | null {
  const hexadecimal = HEXADECIMAL.exec(token);
  if (hexadecimal !== null) return parseEdnNumber(`${hexadecimal[1]}${BigInt(hexadecimal[2] ?? '')}`);
  const match = /^([+-]?)(0|[1-9]\d*)(?:(N)|(\.\d*)?(?:[eE]([+-]?\d+))?(M)?|\/(\d+))$/.exec(token);
  if (match === null) return null;
  const [, sign = '', whole = '', , fraction, exponent, exact, denominator] = match;
  const minus = sign === '-' ? '-' : '';
  if (denominator !== undefined) return `${minus}${whole}/${denominator}`;
  if (fraction === undefined && exponent === undefined && exact === undefined) {
    const integer = Number(minus + whole);
    return Number.isSafeInteger(integer) ? integer + 0 : `${minus}${whole}N`;
  }
  const number = Number(token.endsWith('M') ? token.slice(0, -1) : token);
  if (exact === undefined) return Number.isFinite(number) ? number : null;
  const digits = (whole + (fraction ?? '').slice(1)).replace(/^0+|0+$/g, '');
  // A decimal zero has no sign.
  if (digits === '') return 0;
  if (digits.length <= DOUBLE_DIGITS && Math.abs(Number(exponent ?? 0)) + whole.length < EXPONENT_MAX) return number;
  return formatDecimal(minus, whole, (fraction ?? '').slice(1), Number(exponent ?? 0));
}

/** The canonical text of a decimal, built from its significant digits and a power of ten. */
function formatDecimal(minus: string, whole: string, fraction: string, exponent: number): string {
  const all = whole + fraction;
  const digits = all.replace(/0+$/, '');
  const power = exponent - fraction.length + (all.length - digits.length);
  const significant = digits.replace(/^0+/, '');
  if (power === 0) return `${minus}${significant}M`;
  if (power > 0 || power < -significant.length - 20) return `${minus}${significant}e${power}M`;
  const padded = significant.padStart(1 - power, '0');
  return `${minus}${padded.slice(0, power)}.${padded.slice(power)}M`;
}

/** Parses a JSON number; null if it is invalid. A value that a double cannot hold exactly becomes its EDN text. */
export function parseJsonNumber(token: string): number | string | null {
  if (!/^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(token)) return null;
  const number = Number(token);
  if (/^-?\d+$/.test(token)) return Number.isSafeInteger(number) ? number : `${token}N`;
  return isExact(token, number) ? number : parseEdnNumber(`${token}M`);
}

/**
 * Whether printing the number reproduces the literal's digits. Tries equal precision and shortest form, which differ on
 * 17-digit ties.
 */
function isExact(literal: string, number: number): boolean {
  if (!Number.isFinite(number)) return false;
  const digits = significantDigits(literal);
  if (digits.length === 0) return true;
  // 17 digits are enough to identify any double.
  if (digits.length > 17 || number === 0) return false;
  return (
    significantDigits(number.toPrecision(digits.length)) === digits || significantDigits(String(number)) === digits
  );
}

const significantDigits = (literal: string): string =>
  literal
    .replace(/[eE].*$/, '')
    .replace(/[-+.]/g, '')
    .replace(/^0+|0+$/g, '');
