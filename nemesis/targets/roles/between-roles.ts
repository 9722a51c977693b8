/**
 * Begins a partition or a delay on the links that lead out of a role (a kind of node, such as web or db): to other
 * roles, or to the clients.
 */

import { z } from 'zod';
import type { Json } from '../../../history/operation.ts';
import { CLIENTS } from '../../../world/roles.ts';
import type { DirectedLink, NodeId } from '../../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../../fault.ts';
import { injectClientFault } from '../../faults/machine/client-links.ts';
import { blockLinks, partitionSchema } from '../../faults/partition.ts';
import { blocksLinks } from '../../lookup.ts';
import { type FaultTarget, resolveTargets, targetSchema } from '../targets.ts';
import { formatNodeSet } from '../voters.ts';
import type { FaultAim } from './aims.ts';

/** Which of a role's nodes a partition of each shape cuts off. Shapes that need peers cut off all of them. */
const TARGET_OF_SHAPE: { readonly [shape: string]: FaultTarget['target'] } = {
  one: 'one',
  'one-way-in': 'one',
  'one-way-out': 'one',
  minority: 'minority',
  leader: 'leader',
  'leader-with-minority': 'leader',
};

const delaySchema = z.object({ target: targetSchema, parameters: z.looseObject({ delayNs: z.number().default(0) }) });

/** Begins `fault` between `others` and some of the role's nodes, which are in `context.scope`. */
export function beginBetweenRoles(
  fault: Fault,
  others: NonNullable<FaultAim['others']>,
  context: NemesisContext,
  params: Json,
  done: (active: ActiveFault | null) => void,
): void {
  const partitionParams = blocksLinks(fault) ? partitionSchema.parse(params) : null;
  const target = partitionParams
    ? { target: TARGET_OF_SHAPE[partitionParams.shape] ?? 'all', order: partitionParams.order }
    : delaySchema.parse(params).target;
  const nodes = resolveTargets(context, target);
  const otherSide =
    others === CLIENTS ? [CLIENTS] : others.filter((node) => !(partitionParams && nodes.includes(node)));
  const sides = `${formatNodeSet(nodes)} | ${formatNodeSet(otherSide)}`;
  if (nodes.length === 0 || otherSide.length === 0) done(null);
  else if (others !== CLIENTS && partitionParams)
    blockLinks(context, listLinksBetween(nodes, otherSide), partitionParams, { targets: nodes, summary: sides }, done);
  else if (others !== CLIENTS)
    fault.begin(
      context,
      { ...(params as object), links: listLinksBetween(nodes, otherSide) as unknown as Json },
      (active) =>
        // The fault reports both ends of the links as targets. A rerun needs to know which end was `chosen`.
        done(active && { ...active, facts: { chosen: nodes } }),
    );
  else if (partitionParams) done(injectClientFault(context, nodes, { kind: 'partition', sharePpm: 1e6 }, sides));
  else {
    const delayMs = Math.ceil(delaySchema.parse(params).parameters.delayNs / 1e6);
    const summary = `${CLIENTS}→${nodes.join(', ')}: ${delayMs} ms`;
    done(injectClientFault(context, nodes, { kind: 'late-request', sharePpm: 1e6, delayMs }, summary));
  }
}

const listLinksBetween = (nodes: readonly NodeId[], others: readonly NodeId[]): DirectedLink[] =>
  nodes.flatMap((node) =>
    others
      .filter((other) => other !== node)
      .flatMap((other) => [
        { from: node, to: other },
        { from: other, to: node },
      ]),
  );
