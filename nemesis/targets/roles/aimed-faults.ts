/**
 * Adapts faults to a system whose nodes have roles, such as web, db and cache. An "aim" is the role or pair of roles
 * that a fault targets. "kill:cache" always hits the cache, and a plain "kill" takes the roles in turn. The schedule
 * stores each occurrence's aim, so it can be reproduced and shrunk like any other. "Leader" and "minority" are meant
 * within the role.
 */

import { z } from 'zod';
import type { Json } from '../../../history/operation.ts';
import { chance, type Draw, shuffle } from '../../../runtime/draw.ts';
import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { Fault } from '../../fault.ts';
import { blocksLinks, crashesNodes } from '../../lookup.ts';
import { type FaultAim, isNetworkFault, listAims } from './aims.ts';
import { beginBetweenRoles } from './between-roles.ts';

/** The key of the seeded draws that choose the aim. No fault uses it for its own parameters. */
const AIM_DRAW_KEY = 1_000_000;

type Parameters = { readonly [name: string]: Json };

/** The fault under its own name, and under one more for each aim. */
export function createRoleVariants(fault: Fault, roles: readonly NodeRole[]): Fault[] {
  const aims = listAims(fault, roles);
  const paramsSchema = z.intersection(
    fault.paramsSchema,
    z.object({ aim: z.enum(aims.map(({ name }) => name)).optional() }),
  );
  const defaultAims = aims.filter(({ isDefault }) => isDefault);
  const drawFor = (aim: FaultAim, draw: Draw, occurrence: number): Json => ({
    ...(fault.draw(draw, occurrence, aim.nodes) as Parameters),
    aim: aim.name,
  });
  const plain: Fault = {
    ...fault,
    paramsSchema,
    draw(draw, occurrence, nodes) {
      const unaimed = fault.draw(draw, occurrence, nodes) as Parameters;
      // A crash may also hit all nodes of all roles at once.
      const isTotal =
        crashesNodes(fault) && unaimed.target === 'all' && chance(draw(occurrence, AIM_DRAW_KEY), 500_000);
      const aim = shuffle(draw, AIM_DRAW_KEY, defaultAims)[occurrence % defaultAims.length];
      return aim === undefined || isTotal ? unaimed : drawFor(aim, draw, occurrence);
    },
    begin(context, params, done) {
      const aim = aims.find(({ name }) => name === (params as Parameters).aim);
      (aim === undefined ? fault.begin : createAimedBegin(fault, aim))(context, params, done);
    },
  };
  const aimed = aims.map(
    (aim): Fault => ({
      ...fault,
      ...(aim.others === CLIENTS && { needs: ['clients'], uses: 'client-proxy' }),
      name: `${fault.name}:${aim.name}`,
      kind: fault.name,
      draw: (draw, occurrence) => drawFor(aim, draw, occurrence),
      begin: createAimedBegin(fault, aim),
    }),
  );
  return [plain, ...aimed];
}

function createAimedBegin(fault: Fault, { name, nodes, others }: FaultAim): Fault['begin'] {
  return (fullContext, params, done) => {
    const context = { ...fullContext, scope: nodes };
    const doneWithAim: typeof done = (active) => done(active && { ...active, facts: { ...active.facts, aim: name } });
    // Within a role, a delay covers the links among its nodes.
    const otherEnds = others ?? (!blocksLinks(fault) && isNetworkFault(fault) ? nodes : undefined);
    if (otherEnds === undefined) fault.begin(context, params, doneWithAim);
    else beginBetweenRoles(fault, otherEnds, context, params, doneWithAim);
  };
}
