/** A counter's operations, and how their amounts add up. */

export type CounterInput =
  | { readonly f: 'add'; readonly amount: number }
  | { readonly f: 'read' }
  | { readonly f: 'add-and-get'; readonly amount: number };

/** read: the count. add-and-get: the new count. add: ignored. */
export type CounterOutput = number | null;

export const amountOf = (input: CounterInput): number => (input.f === 'read' ? 0 : input.amount);

/** Adds as decimals, exactly up to 15 digits: 0.1 and 0.2 make 0.3. */
export const addExact = (a: number, b: number): number =>
  Number.isInteger(a) && Number.isInteger(b)
    ? a + b
    : Number((a + b).toFixed(Math.max(countDecimals(a), countDecimals(b))));

const countDecimals = (number: number): number => {
  const [digits = '', exponent = '0'] = String(number).split('e');
  return Math.max(0, Math.min(100, (digits.split('.')[1]?.length ?? 0) - Number(exponent)));
};
