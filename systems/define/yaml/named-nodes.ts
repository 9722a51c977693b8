/**
 * Finds the nodes that a system in YAML names literally, as in `{addressOf(n1)},{addressOf(n2)}`. Such a member list
 * does not grow with `--nodes`.
 */

import type { SystemDescription } from './schema.ts';

/** Returns undefined if at most one node is named, since that is a primary or a bootstrap peer and no member list. */
export function findNamedNodes(description: SystemDescription): string[] | undefined {
  const { command, environment, files, starts, setup, prepare, join, lists, roles, urls } = description;
  if ((roles ?? urls) !== undefined) return undefined;
  const text = collectLeaves([command, environment, files, starts, setup, prepare, join, lists]).join('\n');
  const withoutComments = text.replace(/^\s*#.*/gm, '');
  // Matches n1 to n9 as whole words, but not the flag "-n1" or the escape in "\n1".
  const names = [...new Set(withoutComments.match(/(?<![\w\\-])n[1-9]\b/g))].sort();
  return names.length > 1 ? names : undefined;
}

const collectLeaves = (value: unknown): unknown[] =>
  typeof value === 'object' && value !== null ? Object.values(value).flatMap(collectLeaves) : [value];
