/**
 * Aims faults at roles. "kill:cache" always hits the cache, and a plain "kill" takes the roles in turn. The schedule
 * names each occurrence's aim, so it repeats and shrinks like any other. "Leader" and "minority" are meant within the
 * role.
 */

import { z } from 'zod';
import type { Json } from '../../../history/operation.ts';
import { chance, type Draw, shuffle } from '../../../seed/draw.ts';
import { CLIENTS, type NodeRole } from '../../../world/roles.ts';
import type { Fault } from '../../fault.ts';
import { type Aim, aimsOf, isOnLinks } from './aims.ts';
import { beginBetween } from './between-roles.ts';

/** These may also hit all nodes of all roles at once. */
const HIT_EVERYTHING = ['kill', 'power'];
/** A component of a draw that no fault uses for its own parameters. */
const AIM = 1_000_000;

type Parameters = { readonly [name: string]: Json };

/** The fault under its own name, and under one more for each aim. */
export function withAims(fault: Fault, roles: readonly NodeRole[]): Fault[] {
  const aims = aimsOf(fault, roles);
  const asked = z.intersection(fault.asked, z.object({ aim: z.enum(aims.map(({ name }) => name)).optional() }));
  const usual = aims.filter(({ isUsual }) => isUsual);
  const drawFor = (aim: Aim, draw: Draw, which: number): Json => ({
    ...(fault.draw(draw, which, aim.nodes) as Parameters),
    aim: aim.name,
  });
  const plain: Fault = {
    ...fault,
    asked,
    draw(draw, which, nodes) {
      const everywhere = fault.draw(draw, which, nodes) as Parameters;
      const isTotal =
        HIT_EVERYTHING.includes(fault.name) && everywhere.target === 'all' && chance(draw(which, AIM), 500_000);
      const aim = shuffle(draw, AIM, usual)[which % usual.length];
      return aim === undefined || isTotal ? everywhere : drawFor(aim, draw, which);
    },
    begin(context, given, done) {
      const aim = aims.find(({ name }) => name === (given as Parameters).aim);
      (aim === undefined ? fault.begin : beginAt(fault, aim))(context, given, done);
    },
  };
  const aimed = aims.map(
    (aim): Fault => ({
      ...fault,
      ...(aim.others === CLIENTS && { needs: ['clients'], uses: 'client-proxy' }),
      name: `${fault.name}:${aim.name}`,
      kind: fault.name,
      draw: (draw, which) => drawFor(aim, draw, which),
      begin: beginAt(fault, aim),
    }),
  );
  return [plain, ...aimed];
}

function beginAt(fault: Fault, { name, nodes, others }: Aim): Fault['begin'] {
  return (whole, asked, done) => {
    const context = { ...whole, scope: nodes };
    const named: typeof done = (active) => done(active && { ...active, facts: { ...active.facts, aim: name } });
    // Within a role, a delay covers the links among its nodes.
    const ends = others ?? (fault.name !== 'partition' && isOnLinks(fault) ? nodes : undefined);
    if (ends === undefined) fault.begin(context, asked, named);
    else beginBetween(fault, ends, context, asked, named);
  };
}
