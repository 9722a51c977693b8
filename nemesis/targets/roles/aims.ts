/**
 * Lists the aims of a fault in a system whose nodes have roles, such as web, db and cache. An aim is the part of the
 * system that the fault targets: a role, the links between two roles, or those between clients and a role.
 */

import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { NodeId } from '../../../world/world.ts';
import type { Fault } from '../../fault.ts';
import { strikesRepeatedly } from '../../lookup.ts';

export interface FaultAim {
  /** What follows the colon in a fault's name: "cache" in "kill:cache", or "web-db" in "partition:web-db". */
  readonly name: string;
  /** The fault's targets are chosen among these. */
  readonly nodes: readonly NodeId[];
  /** For links that leave the role: their other ends. */
  readonly others?: readonly NodeId[] | typeof CLIENTS;
  /** Whether a fault that names no role may choose this aim. False for links that may carry no traffic. */
  readonly isDefault: boolean;
}

/** False for the chase fault, which also cuts links but targets a node. */
export const isNetworkFault = ({ needs }: Fault): boolean => needs.includes('links') && !needs.includes('kill');

export function listAims(fault: Fault, roles: readonly NodeRole[]): FaultAim[] {
  if (isNetworkFault(fault)) return roles.flatMap((role) => listLinkAims(role, roles));
  const nodesMin = strikesRepeatedly(fault) ? 2 : (fault.nodesMin ?? 1);
  const needsData = fault.uses === 'mount' || fault.traits.files === 'corrupted' || strikesRepeatedly(fault);
  const needsClients = fault.uses === 'client-proxy';
  const canTarget = ({ name, nodes, keepsData, takesClients }: NodeRole): boolean =>
    nodes.length >= nodesMin &&
    (keepsData || !needsData) &&
    (takesClients || !needsClients) &&
    name === (fault.role ?? name);
  return roles.filter(canTarget).map(({ name, nodes }) => ({ name, nodes, isDefault: true }));
}

function listLinkAims(role: NodeRole, roles: readonly NodeRole[]): FaultAim[] {
  const { name, nodes, after: dependencies } = role;
  const isOnlyRole = roles.length === 1;
  const toClients = role.takesClients ? [`${CLIENTS}-${name}`, `${name}-${CLIENTS}`] : [];
  return [
    { name, nodes, others: roles.flatMap((other) => other.nodes), isDefault: !isOnlyRole },
    // Two or three web servers do not talk to each other. Three nodes that keep data most likely do.
    ...(nodes.length > 1
      ? [{ name: `${name}-${name}`, nodes, isDefault: isOnlyRole || (nodes.length > 2 && role.keepsData) }]
      : []),
    ...roles
      .filter((other) => other !== role)
      .map((other) => ({
        name: `${name}-${other.name}`,
        nodes,
        others: other.nodes,
        isDefault: dependencies.includes(other.name),
      })),
    ...toClients.map((pairName): FaultAim => ({ name: pairName, nodes, others: CLIENTS, isDefault: false })),
  ];
}
