/**
 * Derives "partition:clients" and "slow:clients" from the network faults. They act between all clients and some nodes,
 * instead of between nodes.
 */

import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { Fault } from '../../fault.ts';
import { beginBetweenRoles } from '../../targets/roles/between-roles.ts';

export function createClientVariant(fault: Fault, roles: readonly NodeRole[] | undefined): Fault {
  // In a system with roles, such as web and db, only the nodes that clients connect to can be targets.
  const scope = roles?.flatMap(({ nodes, takesClients }) => (takesClients ? nodes : []));
  return {
    name: `${fault.name}:${CLIENTS}`,
    kind: fault.name,
    summary: `like ${fault.name}, but between the clients and some nodes`,
    traits: fault.traits,
    needs: ['clients'],
    uses: 'client-proxy',
    paramsSchema: fault.paramsSchema,
    draw: (draw, occurrence, nodes) => fault.draw(draw, occurrence, scope ?? nodes),
    begin: (context, params, done) =>
      beginBetweenRoles(fault, CLIENTS, { ...context, ...(scope && { scope }) }, params, (active) =>
        // `aim` is stored with the fault, and holds the part of its name after the colon.
        done(active && { ...active, facts: { aim: CLIENTS } }),
      ),
  };
}
