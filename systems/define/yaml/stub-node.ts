/**
 * Builds a stub node that never runs. validate.ts expands the placeholders of a system in YAML for it, to find wrong
 * names before a trial starts.
 */

import { listPortNames } from '../../../world/processes/network/control.ts';
import { buildRoleLayout } from '../roles.ts';
import type { Node } from '../system.ts';
import type { SystemDescription } from './schema.ts';

const NODES_MAX = 9;

/** The first node of a role, or of the system. It throws when asked for a node, a role or a port that cannot exist. */
export function createStubNode(description: SystemDescription, roleName?: string): Node {
  const { ports = ['main'], options = {} } = description;
  const layout = buildRoleLayout(description);
  const roles = Object.fromEntries(layout?.map(({ name, nodes }) => [name, nodes]) ?? []);
  const nodes =
    layout?.flatMap((role) => role.nodes) ?? Array.from({ length: NODES_MAX }, (_, index) => `n${index + 1}`);
  const roleOf = (node: string): string => layout?.find((role) => role.nodes.includes(node))?.name ?? '';
  const portsOf = (node: string): readonly string[] => listPortNames(description.roles?.[roleOf(node)]?.ports ?? ports);
  const addressOf = (node: string, port?: string): string => {
    const names = layout === undefined ? 'n1, n2, …' : nodes.join(', ');
    if (!nodes.includes(node))
      throw new Error(
        Object.hasOwn(roles, node)
          ? `the role ${node} has several nodes: write {addressesOf(${node})}, or name one of ${names}`
          : `there is no node "${node}"; there are: ${names}`,
      );
    const portNames = portsOf(node);
    if (portNames.length === 0) throw new Error(`the node ${node} has no port`);
    if (port !== undefined && !portNames.includes(port))
      throw new Error(`the node ${node} has no port "${port}"; available: ${portNames.join(', ')}`);
    return '';
  };
  const id = (roles[roleName ?? ''] ?? nodes)[0] as string;
  return {
    id,
    nodes,
    roles,
    role: roleOf(id),
    number: 1,
    host: '',
    port: 0,
    url: '',
    directory: '',
    peers: [],
    firstStart: true,
    output: '',
    trial: '',
    workload: '',
    ports: Object.fromEntries(portsOf(id).map((name) => [name, 0])),
    options: Object.fromEntries(Object.keys(options).map((name) => [name, ''])),
    addressOf,
    sharedAddress: addressOf,
    addressesOf(role, port) {
      if (!Object.hasOwn(roles, role))
        throw new Error(`there is no role "${role}"; there are: ${Object.keys(roles).join(', ') || 'none'}`);
      return (roles[role] ?? []).map((node) => addressOf(node, port));
    },
  };
}
