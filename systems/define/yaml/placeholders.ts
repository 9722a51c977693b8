/**
 * Expands the placeholders of a system that is described in YAML: `{port}`, `{options.reads}`, `{addressOf(db)}`. Each
 * item of a command stays one argument, whatever the values hold.
 */

import type { Node } from '../system.ts';
import { isScriptArgument, isShellSafe } from './shell-text.ts';

/** An entry of `lists` in the YAML. The template `each` is expanded once for every node of the group `of`. */
export interface NodeList {
  readonly each: string | readonly string[];
  readonly of?: string | undefined;
  readonly separator?: string | undefined;
}

/** What placeholders can refer to. */
export interface PlaceholderScope {
  readonly node: Node;
  readonly lists?: { readonly [name: string]: NodeList } | undefined;
  /**
   * The other node in a list, a join step or an admin command. In a list it has no host or port, because connecting to
   * those would bypass the links on which faults are injected.
   */
  readonly member?: (Pick<Node, 'id' | 'number'> & Partial<Node>) | undefined;
}

/** Adapts a value to the text around it, or throws. */
type ValueFilter = (value: string, placeholder: string) => string;
type ValueEntry = readonly [name: string, get: () => unknown];

/**
 * Matches `{name}`, `{name(arguments)}`, or the escape `{{name}}`, which stands for the text `{name}`. It skips
 * `${NAME}`, which belongs to a shell.
 */
const PLACEHOLDER = /\{(\{[\w.(), -]+\})\}|(?<!\$)\{([a-z][\w.-]*)(?:\(([^()]*)\))?\}/gi;
const NODE_FIELDS = ['id', 'number', 'role', 'host', 'port', 'url', 'directory'] as const;

const PLACEHOLDER_FUNCTIONS: {
  readonly [name: string]: (scope: PlaceholderScope, first: string, second?: string) => unknown;
} = {
  addressOf: (scope, other, port) => scope.node.addressOf(resolveNodeId(other, scope), port),
  hostOf: (scope, other) => scope.node.addressOf(resolveNodeId(other, scope)).replace(/:\d+$/, ''),
  portOf: (scope, other, port) => scope.node.addressOf(resolveNodeId(other, scope), port).replace(/.*:/, ''),
  sharedAddress: (scope, other, port) => scope.node.sharedAddress(resolveNodeId(other, scope), port),
  addressesOf: ({ node }, role, port) => node.addressesOf(role, port),
  peers: ({ node }, port) => listGroupNodes('peers', node).map((id) => node.addressOf(id, port)),
  firstStart: ({ node }, ifTrue, ifFalse = '') => (node.firstStart ? ifTrue : ifFalse),
  syncsMatter: ({ node }, ifTrue, ifFalse = '') => (node.syncsMatter ? ifTrue : ifFalse),
};

/** Throws an Error that names an unknown placeholder. Lists are joined with commas. */
export function expandPlaceholders(
  text: string,
  scope: PlaceholderScope,
  filter: ValueFilter = (value) => value,
): string {
  return text.replace(PLACEHOLDER, (placeholder, literal?: string, name = '', argumentList?: string) => {
    if (literal !== undefined) return literal;
    const [first = '', second] = argumentList?.split(',').map((arg) => arg.trim()) ?? [];
    const values = buildValueTable(scope);
    if (argumentList === undefined && values.has(name)) return filter(String(values.get(name)?.()), placeholder);
    if (argumentList !== undefined && Object.hasOwn(PLACEHOLDER_FUNCTIONS, name))
      return filter(String(PLACEHOLDER_FUNCTIONS[name]?.(scope, first, second)), placeholder);
    const available = [...values.keys(), ...Object.keys(PLACEHOLDER_FUNCTIONS).map((call) => `${call}(…)`)];
    throw new Error(
      `unknown placeholder ${placeholder}; available: ${available.join(', ')}; for the text itself, write {${placeholder}}`,
    );
  });
}

/**
 * Expands each argument. Only a `{lists.NAME}` that stands alone, and whose `each` is a list, becomes several
 * arguments.
 */
export function expandCommand(args: readonly string[], scope: PlaceholderScope): string[] {
  const command: string[] = [];
  const add = (arg: string, argScope: PlaceholderScope) =>
    command.push(expandPlaceholders(arg, argScope, isScriptArgument(arg, command) ? requireShellSafe : undefined));
  for (const arg of args) {
    const list = scope.lists?.[/^\{lists\.([\w-]+)\}$/.exec(arg)?.[1] ?? ''];
    if (typeof list?.each !== 'object') add(arg, scope);
    else
      for (const memberScope of buildMemberScopes(list, scope.node))
        for (const part of list.each) add(part, memberScope);
  }
  return command;
}

export const requireShellSafe: ValueFilter = (value, placeholder) => {
  if (isShellSafe(value)) return value;
  throw new Error(
    `the value of ${placeholder} must not become shell text: pass it after the script and use "$1", or put it into "environment"`,
  );
};

/** A regular expression in which each placeholder matches just its value. */
export const expandPattern = (pattern: string, scope: PlaceholderScope): RegExp =>
  new RegExp(
    expandPlaceholders(pattern, scope, (value) => value.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')),
    'gm',
  );

export const hasPlaceholder = (text: string): boolean =>
  [...text.matchAll(PLACEHOLDER)].some(([, literal]) => literal === undefined);

export function buildMemberScopes({ of = 'nodes' }: NodeList, node: Node): PlaceholderScope[] {
  const nodesOfSameRole = (id: string) => Object.values(node.roles).find((ids) => ids.includes(id)) ?? node.nodes;
  return listGroupNodes(of, node).map((id) => ({ node, member: { id, number: nodesOfSameRole(id).indexOf(id) + 1 } }));
}

function listGroupNodes(group: string, node: Node): readonly string[] {
  if (group === 'nodes') return node.joins ?? node.roles[node.role] ?? node.nodes;
  if (group === 'peers') return listGroupNodes('nodes', node).filter((id) => id !== node.id);
  if (Object.hasOwn(node.roles, group)) return node.roles[group] ?? [];
  throw new Error(`unknown group "${group}"; available: ${['nodes', 'peers', ...Object.keys(node.roles)].join(', ')}`);
}

function resolveNodeId(name: string, { node, member }: PlaceholderScope): string {
  if (name === 'member') return member?.id ?? name;
  return name === 'id' ? node.id : name;
}

function buildValueTable({ node, member, lists = {} }: PlaceholderScope): ReadonlyMap<string, () => unknown> {
  const prefixEntries = (prefix: string, values: object = {}) =>
    Object.entries(values).map(([name, value]): ValueEntry => [`${prefix}.${name}`, () => value]);
  const nodeEntries = (prefix: string, fields: Partial<Node> = {}): ValueEntry[] => [
    ...NODE_FIELDS.filter((name) => name in fields).map((name): ValueEntry => [prefix + name, () => fields[name]]),
    ...prefixEntries(`${prefix}ports`, fields.ports),
  ];
  return new Map([
    ...nodeEntries('', node),
    ['nodes', () => listGroupNodes('nodes', node)],
    ['peers', () => (node.joins ? listGroupNodes('peers', node).map((id) => node.addressOf(id)) : node.peers)],
    ['firstStart', () => node.firstStart],
    ['syncsMatter', () => node.syncsMatter === true],
    ['trial', () => node.trial],
    ['workload', () => node.workload],
    ...prefixEntries('options', node.options),
    ...Object.entries(lists).map(([name, list]): ValueEntry => [`lists.${name}`, () => expandList(name, list, node)]),
    ...nodeEntries('member.', member),
  ]);
}

function expandList(name: string, list: NodeList, node: Node): string {
  const { each, separator = ',' } = list;
  if (typeof each !== 'string')
    throw new Error(`{lists.${name}} gives several words, so it must be a whole word of a command`);
  return buildMemberScopes(list, node)
    .map((memberScope) => expandPlaceholders(each, memberScope))
    .join(separator);
}
