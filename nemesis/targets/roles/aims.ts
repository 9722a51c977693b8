/**
 * What each kind of fault can aim at in a system with roles: a role, the links between two roles, or those between
 * clients and a role.
 */

import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { NodeId } from '../../../world/world.ts';
import type { Fault } from '../../fault.ts';

export interface Aim {
  /** As it follows the kind: "cache", "web-db". */
  readonly name: string;
  /** The fault's targets are chosen among these. */
  readonly nodes: readonly NodeId[];
  /** For links that leave the role: their other ends. */
  readonly others?: readonly NodeId[] | typeof CLIENTS;
  /** Whether a fault that names no role takes it. Links that may carry nothing are not usual. */
  readonly isUsual: boolean;
}

/** A chase also cuts links, but aims at a node. */
export const isOnLinks = ({ needs }: Fault): boolean => needs.includes('links') && !needs.includes('kill');

export function aimsOf(fault: Fault, roles: readonly NodeRole[]): Aim[] {
  if (isOnLinks(fault)) return roles.flatMap((role) => linksOf(role, roles));
  const fits = ({ name, nodes, keepsData, takesClients }: NodeRole): boolean =>
    nodes.length >= (fault.name === 'chase' ? 2 : (fault.nodesMin ?? 1)) &&
    (keepsData || !(fault.uses === 'mount' || fault.name === 'flip' || fault.name === 'chase')) &&
    (takesClients || fault.uses !== 'client-proxy') &&
    name === (fault.role ?? name);
  return roles.filter(fits).map(({ name, nodes }) => ({ name, nodes, isUsual: true }));
}

function linksOf(role: NodeRole, roles: readonly NodeRole[]): Aim[] {
  const { name, nodes, after } = role;
  const isAlone = roles.length === 1;
  const toClients = role.takesClients ? [`${CLIENTS}-${name}`, `${name}-${CLIENTS}`] : [];
  return [
    { name, nodes, others: roles.flatMap((one) => one.nodes), isUsual: !isAlone },
    // Two or three web servers do not talk to each other. Three nodes that keep data most likely do.
    ...(nodes.length > 1
      ? [{ name: `${name}-${name}`, nodes, isUsual: isAlone || (nodes.length > 2 && role.keepsData) }]
      : []),
    ...roles
      .filter((other) => other !== role)
      .map((other) => ({
        name: `${name}-${other.name}`,
        nodes,
        others: other.nodes,
        isUsual: after.includes(other.name),
      })),
    ...toClients.map((both): Aim => ({ name: both, nodes, others: CLIENTS, isUsual: false })),
  ];
}
