/**
 * Serializes the numbers that JSON.stringify would alter: from 2^53 up it prints integer digits that may not be the
 * exact value, and it drops the sign of -0.
 */

import type { Json } from '../../operation.ts';

/** Whether all numbers in this value survive JSON.stringify and our reader unchanged. */
export function survivesStringify(value: Json): boolean {
  if (typeof value === 'number')
    return value === 0 ? !Object.is(value, -0) : Number.isSafeInteger(value) || value % 1 !== 0;
  if (typeof value !== 'object' || value === null) return true;
  return (Array.isArray(value) ? value : Object.values(value)).every(survivesStringify);
}

/** Like JSON.stringify, but writes large integers with an exponent and keeps the sign of -0. */
export function formatExactJson(value: Json): string {
  if (survivesStringify(value)) return JSON.stringify(value);
  if (typeof value === 'number') return value === 0 ? '-0' : value.toExponential();
  if (Array.isArray(value)) return `[${value.map(formatExactJson).join(',')}]`;
  const fields = Object.entries(value as { readonly [name: string]: Json });
  return `{${fields.map(([name, item]) => `${JSON.stringify(name)}:${formatExactJson(item)}`).join(',')}}`;
}
