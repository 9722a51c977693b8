/** Partitions: messages between groups of nodes stop arriving, in both directions or in one. */

import { z } from 'zod';
import { type Draw, pick, shuffle } from '../../runtime/draw.ts';
import { allLinks, type DirectedLink, type NodeId } from '../../world/world.ts';
import type { ActiveFault, Fault, NemesisContext } from '../fault.ts';
import { discountIfBypassed } from '../links.ts';
import { currentMembers, likelyLeader, narrowToGroup } from '../targets/targets.ts';
import { formatNodeSet } from '../targets/voters.ts';
import { BUILT_IN_TRAITS } from '../traits.ts';
import { prepareReopening, reopenSchema } from './reopen-links.ts';

/** Each key selects an independent seeded random number. */
const DRAW_KEY = { shape: 0, mode: 1 } as const;

export const PARTITION_SHAPES = [
  'one',
  'minority',
  'halves',
  'ring',
  'bridge',
  'one-way-in',
  'one-way-out',
  'leader',
  'leader-with-minority',
] as const;
export type PartitionShape = (typeof PARTITION_SHAPES)[number];

export const partitionSchema = z.object({
  shape: z.enum(PARTITION_SHAPES),
  /** drop: messages vanish and connections stay. cut: connections are closed and refused. */
  mode: z.enum(['drop', 'cut']),
  /** A permutation of all nodes. The first ones form the smaller side. */
  order: z.array(z.string()),
  reopen: reopenSchema.optional(),
});

export const partition: Fault = {
  name: 'partition',
  summary:
    'one node, a minority or the leader is cut off; or the cluster is split into halves, a ring or a bridge; or links work in one direction only',
  traits: BUILT_IN_TRAITS.partition,
  needs: ['links'],
  hook: 'cut',
  paramsSchema: partitionSchema,
  hookRetryParams: { shape: 'one', mode: 'drop' },
  leaderParams: { shape: 'leader' },
  draw: (draw: Draw, occurrence, nodes) => ({
    shape: drawShape(draw(occurrence, DRAW_KEY.shape), nodes.length),
    mode: pick(draw(occurrence, DRAW_KEY.mode), ['drop', 'drop', 'cut'] as const),
    order: shuffle(draw, occurrence, nodes),
  }),
  begin(context, params, done) {
    const { shape, order, ...manner } = partitionSchema.parse(params);
    // In a system with several leaders, such as one for each shard, only one leader's group is partitioned.
    const cluster = narrowToGroup(context, order);
    const inScope = order.filter((node) => cluster.scope?.includes(node) ?? true);
    const candidates = sortMembersFirst(inScope, currentMembers(cluster));
    const leader = shape.startsWith('leader') ? likelyLeader(cluster) : null;
    // The isolated nodes go first: in a rerun those of the recorded trial (`pinned`), otherwise the leader if the shape
    // needs it.
    const first = context.pinned ?? (leader === null ? [] : [leader]);
    const arranged = [...first, ...candidates.filter((node) => !first.includes(node))];
    const description = { targets: listIsolatedNodes(shape, arranged), summary: describePartition(shape, arranged) };
    blockLinks(context, listBlockedLinks(shape, arranged), manner, description, done);
  },
};

/** A ring of three nodes would leave every link open, and so would a bridge between two. */
function drawShape(drawn: number, nodes: number): PartitionShape {
  const shape = pick(
    drawn,
    nodes > 3 ? PARTITION_SHAPES : PARTITION_SHAPES.filter((candidate) => candidate !== 'ring'),
  );
  return shape === 'bridge' && nodes < 3 ? 'one' : shape;
}

/** Begins a partition of these links. It counts as effective if at least one message is dropped. */
export function blockLinks(
  { world, links, isLinkUsed }: NemesisContext,
  blocked: readonly DirectedLink[],
  { mode, reopen }: Pick<z.output<typeof partitionSchema>, 'mode' | 'reopen'>,
  { targets, summary }: Pick<ActiveFault, 'targets' | 'summary'>,
  done: (active: ActiveFault | null) => void,
): void {
  if (isLinkUsed !== undefined && !blocked.some(isLinkUsed)) {
    done(null);
    return;
  }
  const reopenLinks = prepareReopening(world, { blocked, targets }, reopen);
  const closesConnections = mode === 'cut' && world.links?.abilities.includes('close');
  links.impose(blocked, closesConnections ? { cut: true } : { drop: true }, (removeRule, changeRule) =>
    done({
      targets,
      summary: `${summary}${closesConnections ? ' (connections cut)' : ''}`,
      ...(closesConnections && { facts: { briefSummary: summary } }),
      evidence: { blockedLinks: blocked.map((link) => `${link.from}>${link.to}`) },
      heal: (onHealed) =>
        reopenLinks(changeRule, () =>
          removeRule((traffic) => {
            const { dropped, delivered } = traffic;
            onHealed(discountIfBypassed(traffic, { evidence: { dropped, delivered }, tookEffect: dropped > 0 }));
          }),
        ),
    }),
  );
}

/** Non-members get no traffic, so isolating one would have no effect. */
function sortMembersFirst(order: readonly NodeId[], members: readonly NodeId[]): readonly NodeId[] {
  const isMember = (node: NodeId): boolean => members.includes(node);
  return [...order.filter(isMember), ...order.filter((node) => !isMember(node))];
}

/** The size of the partition's smaller side, which takes the first nodes of `order`. */
function sideSize(shape: PartitionShape, count: number): number {
  const minority = count - (Math.floor(count / 2) + 1);
  switch (shape) {
    case 'minority':
    case 'leader-with-minority':
      return Math.max(1, minority);
    case 'halves':
      return Math.max(1, Math.floor(count / 2));
    default:
      return 1;
  }
}

/** Lists the directed links to block for a partition of this shape. */
export function listBlockedLinks(shape: PartitionShape, order: readonly NodeId[]): DirectedLink[] {
  const position = new Map(order.map((node, index) => [node, index]));
  const indexOf = (node: NodeId): number => position.get(node) ?? 0;
  const links = allLinks(order);
  switch (shape) {
    case 'one-way-in':
      return links.filter((link) => indexOf(link.to) === 0);
    case 'one-way-out':
      return links.filter((link) => indexOf(link.from) === 0);
    case 'bridge': {
      // The middle node reaches both halves, which cannot reach each other (Jepsen's bridge).
      const middle = Math.floor(order.length / 2);
      const side = (node: NodeId): number => Math.sign(indexOf(node) - middle);
      return links.filter((link) => side(link.from) * side(link.to) === -1);
    }
    case 'ring': {
      // Every node reaches a majority, but no two reach the same one (Jepsen's majorities-ring).
      const reach = Math.ceil(Math.floor(order.length / 2) / 2);
      const distance = (link: DirectedLink): number => {
        const apart = Math.abs(indexOf(link.from) - indexOf(link.to));
        return Math.min(apart, order.length - apart);
      };
      return links.filter((link) => distance(link) > reach);
    }
    default: {
      const size = sideSize(shape, order.length);
      const isOnSmallerSide = (node: NodeId): boolean => indexOf(node) < size;
      return links.filter((link) => isOnSmallerSide(link.from) !== isOnSmallerSide(link.to));
    }
  }
}

function listIsolatedNodes(shape: PartitionShape, order: readonly NodeId[]): readonly NodeId[] {
  return shape === 'ring' || shape === 'bridge' ? order : order.slice(0, sideSize(shape, order.length));
}

function describePartition(shape: PartitionShape, order: readonly NodeId[]): string {
  const middle = Math.floor(order.length / 2);
  switch (shape) {
    case 'ring':
      return `ring ${order.join('-')}: each hears a majority only`;
    case 'bridge':
      return `${formatNodeSet(order.slice(0, middle))} | ${formatNodeSet(order.slice(middle + 1))} with bridge ${order[middle] ?? ''}`;
    case 'one-way-in':
      return `${order[0] ?? ''} hears nobody, others hear it`;
    case 'one-way-out':
      return `nobody hears ${order[0] ?? ''}, it hears the others`;
    default: {
      const size = sideSize(shape, order.length);
      return `${formatNodeSet(order.slice(0, size))} | ${formatNodeSet(order.slice(size))}`;
    }
  }
}
