/** Partitions and delays on the links that lead out of a role: to other roles, or to the clients. */

import { z } from 'zod';
import type { Json } from '../../../history/operation.ts';
import { CLIENTS } from '../../../world/roles.ts';
import type { DirectedLink, NodeId } from '../../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../../fault.ts';
import { troubleClients } from '../../faults/machine/client-links.ts';
import { block, partition } from '../../faults/partition.ts';
import { resolveTargets, type Target, targetSchema } from '../targets.ts';
import { group } from '../voters.ts';
import type { Aim } from './aims.ts';

/** Which of a role's nodes a partition of each shape cuts off. Shapes that need peers cut off all of them. */
const TARGET_OF_SHAPE: { readonly [shape: string]: Target['target'] } = {
  one: 'one',
  'one-way-in': 'one',
  'one-way-out': 'one',
  minority: 'minority',
  leader: 'leader',
  'leader-with-minority': 'leader',
};

const partitionSchema = z.object({ shape: z.string(), mode: z.enum(['drop', 'cut']), order: z.array(z.string()) });
const delaySchema = z.object({ target: targetSchema, parameters: z.looseObject({ delayNs: z.number().default(0) }) });

/** `asked` has the parameters of `fault`, which is a partition or another trouble of links. */
export function beginBetween(
  fault: Fault,
  others: NonNullable<Aim['others']>,
  context: NemesisContext,
  asked: Json,
  done: (active: ActiveFault | null) => void,
): void {
  const cut = fault === partition ? partitionSchema.parse(asked) : null;
  const target = cut
    ? { target: TARGET_OF_SHAPE[cut.shape] ?? 'all', order: cut.order }
    : delaySchema.parse(asked).target;
  const nodes = resolveTargets(context, target);
  const rest = others === CLIENTS ? [CLIENTS] : others.filter((node) => !(cut && nodes.includes(node)));
  const sides = `${group(nodes)} | ${group(rest)}`;
  if (nodes.length === 0 || rest.length === 0) done(null);
  else if (others !== CLIENTS && cut)
    block(context, bothWays(nodes, rest), cut.mode, { targets: nodes, summary: sides }, done);
  else if (others !== CLIENTS)
    fault.begin(context, { ...(asked as object), links: bothWays(nodes, rest) as unknown as Json }, (active) =>
      // Its targets are both ends of the links.
      done(active && { ...active, facts: { chosen: nodes } }),
    );
  else if (cut) done(troubleClients(context, nodes, { kind: 'partition', sharePpm: 1e6 }, sides));
  else {
    const delayMs = Math.ceil(delaySchema.parse(asked).parameters.delayNs / 1e6);
    const summary = `${CLIENTS}→${nodes.join(', ')}: ${delayMs} ms`;
    done(troubleClients(context, nodes, { kind: 'late-request', sharePpm: 1e6, delayMs }, summary));
  }
}

const bothWays = (nodes: readonly NodeId[], others: readonly NodeId[]): DirectedLink[] =>
  nodes.flatMap((node) =>
    others
      .filter((other) => other !== node)
      .flatMap((other) => [
        { from: node, to: other },
        { from: other, to: node },
      ]),
  );
