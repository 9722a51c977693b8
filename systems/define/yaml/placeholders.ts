/**
 * Fills in the placeholders of a system that is described in YAML: `{port}`, `{options.reads}`, `{addressOf(db)}`. Each
 * word of a command stays one argument, whatever the values hold.
 */

import type { Node } from '../system.ts';
import { isPlainToShell, isScript } from './shell-text.ts';

/** One text, or several words, for each of some nodes. */
export interface NodeList {
  readonly each: string | readonly string[];
  readonly of?: string | undefined;
  readonly separator?: string | undefined;
}

/** What placeholders can refer to. */
export interface Scope {
  readonly node: Node;
  readonly lists?: { readonly [name: string]: NodeList } | undefined;
  /**
   * The other node in a list, a join step or an admin command. A list omits where it listens, which would bypass the
   * links.
   */
  readonly member?: (Pick<Node, 'id' | 'number'> & Partial<Node>) | undefined;
}

/** Adapts a value to the text around it, or throws. */
type Guard = (value: string, placeholder: string) => string;
type Value = readonly [name: string, get: () => unknown];

/** `${NAME}` belongs to a shell, and `{{port}}` stands for `{port}` itself. */
const PLACEHOLDER = /\{(\{[\w.(), -]+\})\}|(?<!\$)\{([a-z][\w.-]*)(?:\(([^()]*)\))?\}/gi;
const OF_NODE = ['id', 'number', 'role', 'host', 'port', 'url', 'directory'] as const;

const CALLS: { readonly [name: string]: (scope: Scope, first: string, second?: string) => unknown } = {
  addressOf: (scope, other, port) => scope.node.addressOf(idOf(other, scope), port),
  hostOf: (scope, other) => scope.node.addressOf(idOf(other, scope)).replace(/:\d+$/, ''),
  portOf: (scope, other, port) => scope.node.addressOf(idOf(other, scope), port).replace(/.*:/, ''),
  sharedAddress: (scope, other, port) => scope.node.sharedAddress(idOf(other, scope), port),
  addressesOf: ({ node }, role, port) => node.addressesOf(role, port),
  peers: ({ node }, port) => nodesIn('peers', node).map((id) => node.addressOf(id, port)),
  firstStart: ({ node }, yes, no = '') => (node.firstStart ? yes : no),
  syncsMatter: ({ node }, yes, no = '') => (node.syncsMatter ? yes : no),
};

/** Throws an Error that names an unknown placeholder. Lists are joined with commas. */
export function filled(text: string, scope: Scope, guard: Guard = (value) => value): string {
  return text.replace(PLACEHOLDER, (whole, literal?: string, name = '', given?: string) => {
    if (literal !== undefined) return literal;
    const [first = '', second] = given?.split(',').map((word) => word.trim()) ?? [];
    const values = valuesOf(scope);
    if (given === undefined && values.has(name)) return guard(String(values.get(name)?.()), whole);
    if (given !== undefined && Object.hasOwn(CALLS, name))
      return guard(String(CALLS[name]?.(scope, first, second)), whole);
    const available = [...values.keys(), ...Object.keys(CALLS).map((call) => `${call}(…)`)];
    throw new Error(
      `unknown placeholder ${whole}; available: ${available.join(', ')}; for the text itself, write {${whole}}`,
    );
  });
}

/** Only a list of words, standing alone, becomes several arguments. */
export function filledCommand(words: readonly string[], scope: Scope): string[] {
  const command: string[] = [];
  const add = (word: string, own: Scope) =>
    command.push(filled(word, own, isScript(word, command) ? inScript : undefined));
  for (const word of words) {
    const list = scope.lists?.[/^\{lists\.([\w-]+)\}$/.exec(word)?.[1] ?? ''];
    if (typeof list?.each !== 'object') add(word, scope);
    else for (const entry of entriesOf(list, scope.node)) for (const part of list.each) add(part, entry);
  }
  return command;
}

export const inScript: Guard = (value, placeholder) => {
  if (isPlainToShell(value)) return value;
  throw new Error(
    `the value of ${placeholder} must not become shell text: pass it after the script and use "$1", or put it into "environment"`,
  );
};

/** A regular expression in which each placeholder matches just its value. */
export const filledPattern = (pattern: string, scope: Scope): RegExp =>
  new RegExp(
    filled(pattern, scope, (value) => value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')),
    'gm',
  );

export const hasPlaceholder = (text: string): boolean =>
  [...text.matchAll(PLACEHOLDER)].some(([, literal]) => literal === undefined);

export function entriesOf({ of = 'nodes' }: NodeList, node: Node): Scope[] {
  const kinOf = (id: string) => Object.values(node.roles).find((ids) => ids.includes(id)) ?? node.nodes;
  return nodesIn(of, node).map((id) => ({ node, member: { id, number: kinOf(id).indexOf(id) + 1 } }));
}

function nodesIn(group: string, node: Node): readonly string[] {
  if (group === 'nodes') return node.joins ?? node.roles[node.role] ?? node.nodes;
  if (group === 'peers') return nodesIn('nodes', node).filter((id) => id !== node.id);
  if (Object.hasOwn(node.roles, group)) return node.roles[group] ?? [];
  throw new Error(`unknown group "${group}"; available: ${['nodes', 'peers', ...Object.keys(node.roles)].join(', ')}`);
}

function idOf(name: string, { node, member }: Scope): string {
  if (name === 'member') return member?.id ?? name;
  return name === 'id' ? node.id : name;
}

function valuesOf({ node, member, lists = {} }: Scope): ReadonlyMap<string, () => unknown> {
  const within = (prefix: string, values: object = {}) =>
    Object.entries(values).map(([name, value]): Value => [`${prefix}.${name}`, () => value]);
  const ofNode = (prefix: string, one: Partial<Node> = {}): Value[] => [
    ...OF_NODE.filter((name) => name in one).map((name): Value => [prefix + name, () => one[name]]),
    ...within(`${prefix}ports`, one.ports),
  ];
  return new Map([
    ...ofNode('', node),
    ['nodes', () => nodesIn('nodes', node)],
    ['peers', () => (node.joins ? nodesIn('peers', node).map((id) => node.addressOf(id)) : node.peers)],
    ['firstStart', () => node.firstStart],
    ['syncsMatter', () => node.syncsMatter === true],
    ['trial', () => node.trial],
    ['workload', () => node.workload],
    ...within('options', node.options),
    ...Object.entries(lists).map(([name, list]): Value => [`lists.${name}`, () => textOf(name, list, node)]),
    ...ofNode('member.', member),
  ]);
}

function textOf(name: string, list: NodeList, node: Node): string {
  const { each, separator = ',' } = list;
  if (typeof each !== 'string')
    throw new Error(`{lists.${name}} gives several words, so it must be a whole word of a command`);
  return entriesOf(list, node)
    .map((entry) => filled(each, entry))
    .join(separator);
}
