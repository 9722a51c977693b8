/** Exact decimal arithmetic for the counter and bank models, in which 0.1 and 0.2 must add up to 0.3. */

import Big from 'big.js';
import type { Json } from '../../history/operation.ts';

/**
 * A number as text: SQL drivers return DECIMAL columns this way, and our readers keep what a double can't hold with its
 * EDN suffix.
 */
const DECIMAL = /^(-?\d{1,100}(?:\.\d{1,100})?(?:e[+-]?\d{1,3})?)[NM]?$/i;

/**
 * Turns 0.30000000000000004 into 0.3, so that a store that adds in floating point is not blamed for its last digits.
 */
export function withoutRoundingError(number: number): number {
  if (Number.isInteger(number) || String(number).length < 16) return number;
  const rounded = Number(number.toFixed(9));
  // A long number whose decimal places 7 to 9 round to zeros is a short decimal plus floating-point error.
  const isNearShortDecimal = rounded !== 0 && rounded === Number(number.toFixed(6));
  if (isNearShortDecimal) return rounded;
  const isNearZero = Math.abs(number) < 1e-12;
  return isNearZero ? 0 : number;
}

export const countDecimalPlaces = ({ c: digits, e: exponent }: Big): number =>
  Math.max(0, digits.length - exponent - 1);

/** Whether an amount has digits that `withoutRoundingError` could mistake for an error in a sum. */
export const isHighPrecision = (amount: Big): boolean => countDecimalPlaces(amount) > 9;

/** Null if the value is not a number. Unless `isExact` is set, floating-point error is rounded away. */
export function parseDecimal(value: Json, isExact = false): Big | null {
  if (typeof value === 'number')
    return Number.isFinite(value) ? new Big(isExact ? value : withoutRoundingError(value)) : null;
  const digits = typeof value === 'string' ? DECIMAL.exec(value)?.[1] : undefined;
  return digits === undefined ? null : new Big(digits);
}

export const sumOf = (amounts: readonly Big[]): Big => amounts.reduce((sum, amount) => sum.plus(amount), new Big(0));
