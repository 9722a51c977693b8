/** Parses a value that a user typed. */

import { parseExactly } from '../../history/large-integers.ts';
import type { Json } from '../../history/operation.ts';

/** Takes JSON, or a bare word as a string. Returns undefined for anything else. */
export function parseLooseJson(text: string): Json | undefined {
  if (text === 'nil') return null;
  try {
    return parseExactly(text);
  } catch {
    return /^[\w.-]+$/.test(text) ? text : undefined;
  }
}
