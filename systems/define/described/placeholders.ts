/**
 * Fills in the placeholders of a system that is described in YAML: `{port}`, `{options.reads}`, `{addressOf(db)}`. Each word of a command
 * stays one argument, whatever the values hold.
 */

import path from 'node:path';
import type { Node } from '../system.ts';

/** `${NAME}` belongs to a shell, and `{{port}}` stands for `{port}` itself. */
const PLACEHOLDER = /\{(\{[\w.(), -]+\})\}|(?<!\$)\{([a-z][\w.-]*)(?:\(([^()]*)\))?\}/gi;
const PLAIN = ['id', 'number', 'role', 'host', 'port', 'url', 'directory', 'peers', 'trial', 'workload'] as const;

const CALLS: { readonly [name: string]: (node: Node, other: string, port?: string) => unknown } = {
  addressOf: (node, other, port) => node.addressOf(other, port),
  hostOf: (node, other) => node.addressOf(other).replace(/:\d+$/, ''),
  portOf: (node, other, port) => node.addressOf(other, port).replace(/.*:/, ''),
  sharedAddress: (node, other, port) => node.sharedAddress(other, port),
  addressesOf: (node, role, port) => node.addressesOf(role, port),
};

/** Throws an Error that names an unknown placeholder. Lists are joined with commas. */
export function filled(text: string, node: Node): string {
  return text.replace(PLACEHOLDER, (whole, literal?: string, name = '', given?: string) => {
    if (literal !== undefined) return literal;
    const [other = '', port] = given?.split(',').map((word) => word.trim()) ?? [];
    const values = valuesOf(node);
    if (given === undefined && values.has(name)) return String(values.get(name));
    if (given !== undefined && Object.hasOwn(CALLS, name))
      return String(CALLS[name]?.(node, other === 'id' ? node.id : other, port));
    const available = [...values.keys(), ...Object.keys(CALLS).map((call) => `${call}(…)`)];
    throw new Error(`unknown placeholder ${whole}; available: ${available.join(', ')}`);
  });
}

function valuesOf(node: Node): ReadonlyMap<string, unknown> {
  const within = (field: 'ports' | 'options') =>
    Object.entries(node[field]).map(([name, value]) => [`${field}.${name}`, value] as const);
  return new Map<string, unknown>([
    ...PLAIN.map((name) => [name, node[name]] as const),
    ...within('ports'),
    ...within('options'),
  ]);
}

export const hasPlaceholder = (text: string): boolean =>
  [...text.matchAll(PLACEHOLDER)].some(([, literal]) => literal === undefined);

/** The position of a script that a shell in this command would interpret, if it has a placeholder; otherwise -1. */
export function scriptWithPlaceholder(words: readonly string[]): number {
  const shell = words.findIndex((word) => /^(?:ba|da|z|k|a)?sh$/.test(path.basename(word)));
  const flag = words.findIndex((word, at) => shell >= 0 && at > shell && /^-[a-z]*c[a-z]*$/.test(word));
  const script = words.findIndex((word, at) => flag >= 0 && at > flag && !word.startsWith('-'));
  return hasPlaceholder(words[script] ?? '') ? script : -1;
}
