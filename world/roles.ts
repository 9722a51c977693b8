/** The parts of a system whose nodes are not all alike, such as web servers, a database and workers. */

import type { NodeId } from './world.ts';

export interface NodeRole {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  readonly takesClients: boolean;
  readonly keepsData: boolean;
  /** The roles that it depends on. */
  readonly after: readonly string[];
}

/** Stands for the clients where a fault names the two ends of a link. */
export const CLIENTS = 'clients';

/** The nodes that must be ready before this one starts, directly or through other roles. */
export function dependenciesOf(roles: readonly NodeRole[], node: NodeId): NodeId[] {
  const names = new Set(roles.find(({ nodes }) => nodes.includes(node))?.after);
  for (const name of names) for (const next of roles.find((role) => role.name === name)?.after ?? []) names.add(next);
  return roles.flatMap(({ name, nodes }) => (names.has(name) ? nodes : []));
}
