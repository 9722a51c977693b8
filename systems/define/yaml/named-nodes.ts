/**
 * Finds the members that a description writes out, such as `{addressOf(n1)},{addressOf(n2)}`. That list does not grow
 * with `--nodes`.
 */

import type { Description } from './schema.ts';

/** Undefined if it names at most one node, which is then a primary or a seed. */
export function namedNodesOf(description: Description): string[] | undefined {
  const { command, environment, files, starts, setup, prepare, join, lists, roles, urls } = description;
  if ((roles ?? urls) !== undefined) return undefined;
  const text = textsIn([command, environment, files, starts, setup, prepare, join, lists]).join('\n');
  const names = [...new Set(text.replace(/^\s*#.*/gm, '').match(/(?<![\w\\-])n[1-9]\b/g))].sort();
  return names.length > 1 ? names : undefined;
}

const textsIn = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [value];
