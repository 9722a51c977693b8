/** Formats counts, lists and long texts for messages. */

import { escapeInvisible } from './escape-invisible.ts';

/** A recorded value is shortened to this many characters when it appears in a sentence. */
export const VALUE_CHARACTERS_MAX = 48;

/** Adds thousands separators, e.g. "12,345". */
export function formatCount(value: number): string {
  return String(Math.round(value)).replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** Formats a count with its noun, e.g. "3 operations". Pass `many` for an irregular plural. */
export function pluralize(value: number, noun: string, many = `${noun}s`): string {
  return `${formatCount(value)} ${value === 1 ? noun : many}`;
}

/** Formats a percentage, e.g. "12%" or "0.4%". Never rounds to "0%" or "100%". */
export function formatPercent(part: number, whole: number): string {
  if (whole === 0) return '–';
  if (part === 0) return '0%';
  if (part === whole) return '100%';
  const share = (100 * part) / whole;
  if (share < 0.1) return '<0.1%';
  if (share > 99.9) return '>99.9%';
  return `${stripTrailingZeros(share.toFixed(1))}%`;
}

/** Drops trailing zeros: "1.50" becomes "1.5", and "2.00" becomes "2". */
export function stripTrailingZeros(text: string): string {
  return text.replace(/\.?0+$/, '');
}

export function truncate(text: string, max: number = VALUE_CHARACTERS_MAX): string {
  const shown = escapeInvisible(text).replace(/\n/g, '\\n');
  return shown.length <= max ? shown : `${[...shown].slice(0, max - 1).join('')}…`;
}

/** Joins items into an English list, e.g. "a, b and c". */
export function joinWithAnd(items: readonly string[]): string {
  if (items.length <= 1) return items.join('');
  return `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}
