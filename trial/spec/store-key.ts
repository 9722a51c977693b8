/** Names the store under test for the ids of its failures. The key is the same in every checkout. */

import { namedSystem, type SpecNames } from './definitions.ts';

/** The default name, and that of the starter. Many stores have them. */
const PLACEHOLDER_NAMES = ['my-system', 'my-store'];

/** A path alone would not do: many stores are `./ordeal.yaml`, and all Maelstrom programs are `maelstrom`. */
export function storeKeyOf(spec: SpecNames): string {
  const { name, program } = namedSystem(spec);
  const node = spec.system === 'maelstrom' ? spec.options?.node : undefined;
  const parts = [spec.system, name, PLACEHOLDER_NAMES.includes(name) ? program : node];
  // Where a file outside the project lies depends on the machine.
  const portable = parts.map((part) => String(part ?? '').replace(/(?<!\S)(?:\.\.|\w:)?[\\/](?:.*[\\/])?/, ''));
  return [...new Set(portable)].filter(Boolean).join(' ');
}
