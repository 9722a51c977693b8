/** "partition:clients" and "slow:clients": the fault comes between all clients and some of their nodes. */

import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { Fault } from '../../fault.ts';
import { beginBetween } from '../../targets/roles/between-roles.ts';

export function toClients(fault: Fault, roles: readonly NodeRole[] | undefined): Fault {
  const scope = roles?.flatMap(({ nodes, takesClients }) => (takesClients ? nodes : []));
  return {
    name: `${fault.name}:${CLIENTS}`,
    kind: fault.name,
    summary: `like ${fault.name}, but between the clients and some nodes`,
    needs: ['clients'],
    uses: 'client-proxy',
    asked: fault.asked,
    draw: (draw, which, nodes) => fault.draw(draw, which, scope ?? nodes),
    begin: (context, asked, done) =>
      beginBetween(fault, CLIENTS, { ...context, ...(scope && { scope }) }, asked, (active) =>
        done(active && { ...active, facts: { aim: CLIENTS } }),
      ),
  };
}
