/**
 * Handles systems with roles, that is, several kinds of nodes such as `db` and `web`. It names the nodes, validates the
 * roles, and starts them in the order of their `after` dependencies.
 */

import { listPortNames } from '../../world/processes/network/control.ts';
import { CLIENTS, type NodeRole as RoleLayout } from '../../world/roles.ts';
import type { NodeId } from '../../world/world.ts';
import type { AnySystem, Node, Role } from './system.ts';

export const NODES_OF_ROLES_MAX = 24;
/** The names under which Ordeal logs its own processes. */
const RESERVED_NAMES = [CLIENTS, 'client', 'network'];

/** What system files and descriptions in YAML have in common. */
interface SystemOutline extends Partial<Record<'command' | 'nodes' | 'urls' | 'urlsGiven' | 'admin', unknown>> {
  readonly roles?: { readonly [name: string]: RoleOutline } | undefined;
}

type RoleOutline = { readonly command?: unknown } & {
  readonly [field in 'count' | 'after' | 'clients' | 'disk' | 'ports']?: Role[field] | undefined;
};

export function buildRoleLayout({ roles }: SystemOutline): RoleLayout[] | undefined {
  const entries = Object.entries(roles ?? {});
  if (entries.length === 0) return undefined;
  return entries.map(([name, { count = 1, clients = entries.length === 1, disk = true, after = [] }]) => {
    const nameNode = (_: unknown, index: number): string => `${name}${/\d$/.test(name) ? '-' : ''}${index + 1}`;
    const nodes = count === 1 ? [name] : Array.from({ length: count }, nameNode);
    return { name, nodes, takesClients: clients, keepsData: disk, after };
  });
}

/** A function of the node's role, or else of the system. */
export function findRoleFunction<Name extends 'command' | 'ready' | 'status' | 'time'>(
  system: AnySystem,
  role: string,
  name: Name,
): Role[Name] | undefined {
  const roleDefinition = system.roles?.[role];
  const owner: Role = roleDefinition?.[name] === undefined ? system : roleDefinition;
  return owner[name]?.bind(owner) as Role[Name];
}

/** What is wrong with the roles as a whole; null if nothing is. */
export function whyInvalidRoles(system: SystemOutline): string | null {
  const layout = buildRoleLayout(system);
  if (layout === undefined) return system.roles === undefined ? null : 'there must be at least one role';
  const excluded = (['nodes', 'urls', 'urlsGiven', 'admin'] as const).find((field) => system[field] !== undefined);
  if (excluded !== undefined) return `a system with roles cannot have "${excluded}"`;
  const names = layout.map(({ name }) => name);
  for (const { name, after, takesClients } of layout) {
    const role = system.roles?.[name] as RoleOutline;
    if (!/^[a-z][\w-]{0,23}$/i.test(name) || RESERVED_NAMES.includes(name))
      return `"${name}" cannot name a role: use letters, digits, - and _, but not ${RESERVED_NAMES.join(', ')}`;
    if ((role.command ?? system.command) === undefined) return `the role ${name} has no "command"`;
    if (takesClients && role.ports !== undefined && listPortNames(role.ports).length === 0)
      return `the role ${name} takes clients, so it needs a port`;
    const unknown = after.find((other) => !names.includes(other));
    if (unknown !== undefined) return `${name} starts after "${unknown}", but the roles are ${names.join(', ')}`;
  }
  const nodes = layout.flatMap((role) => role.nodes);
  const duplicate = nodes.find((node, index) => nodes.indexOf(node) !== index);
  if (duplicate !== undefined) return `two nodes would be called ${duplicate}`;
  if (nodes.length > NODES_OF_ROLES_MAX)
    return `they have ${nodes.length} nodes; at most ${NODES_OF_ROLES_MAX} are possible`;
  if (!layout.some(({ takesClients }) => takesClients)) return 'no role takes clients: give one "clients: true"';
  const waiting = findDeadlockedRoles(layout);
  return waiting.length === 0 ? null : `${waiting.join(' and ')} could never start, because "after" forms a cycle`;
}

/** Repeatedly removes the roles that wait for no remaining role. Those left are in a cycle, or wait for one. */
function findDeadlockedRoles(layout: readonly RoleLayout[]): string[] {
  const names = layout.map(({ name }) => name);
  const waiting = layout.filter(({ after }) => after.some((other) => names.includes(other)));
  return waiting.length === layout.length ? names : findDeadlockedRoles(waiting);
}

/**
 * Starts each role once those before it are ready and prepared. A system without roles is one role with an empty name.
 */
export function startInOrder(
  system: AnySystem,
  layout: readonly Pick<RoleLayout, 'name' | 'nodes' | 'after'>[],
  start: (node: NodeId) => Promise<Node>,
  prepare: (role: string, nodes: readonly Node[]) => Promise<unknown>,
): Promise<unknown> {
  const started = new Map<string, Promise<void>>();
  const startRole = async ({ name, nodes: ids, after }: (typeof layout)[number]): Promise<void> => {
    await Promise.all(layout.filter((other) => after.includes(other.name)).map(startRoleOnce));
    const nodes: Node[] = [];
    if ((system.roles?.[name]?.startOrder ?? system.startOrder) === 'one-by-one')
      for (const id of ids) nodes.push(await start(id));
    else nodes.push(...(await Promise.all(ids.map(start))));
    await prepare(name, nodes);
  };
  const startRoleOnce = (role: (typeof layout)[number]): Promise<void> => {
    const starting = started.get(role.name) ?? startRole(role);
    started.set(role.name, starting);
    return starting;
  };
  return Promise.all(layout.map(startRoleOnce));
}
