/**
 * Aims the second fault of a pair relative to the node that the first one hit. The aim goes into the fault's
 * parameters, so its record can be rerun or frozen into a script without the first fault.
 */

import { z } from 'zod';
import type { NodeId } from '../../world/world.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import { type ClusterView, likelyLeader, narrowToGroup } from './targets.ts';

export interface AimedParams {
  readonly asked: ScheduledFault['asked'];
  /** The fault must hit exactly these nodes, or wait. */
  readonly pinned?: readonly NodeId[];
}

const orderSchema = z.object({ order: z.array(z.string()) });

/** The parameters stay as they are if the first fault has not begun, or hit a node that the second cannot. */
export function aimPairedFault(
  cluster: ClusterView,
  { paired, recorded, asked }: ScheduledFault,
  firstNode: NodeId | undefined,
): AimedParams {
  if (paired === undefined || paired === 'any' || recorded !== undefined || firstNode === undefined) return { asked };
  const order = orderSchema.safeParse(asked).data?.order ?? [];
  if (!order.includes(firstNode)) return { asked };
  const moveToFront = (node: NodeId) => ({ ...(asked as object), order: [...new Set([node, ...order])] });
  if (paired === 'same') return { asked: moveToFront(firstNode), pinned: [firstNode] };
  if (paired !== 'leader') return { asked: moveToFront(firstNode) };
  // A leader that is cut off may still claim to lead, and not every system has terms to tell the two apart.
  const group = narrowToGroup(cluster, [firstNode]).scope ?? order;
  const peers = order.filter((node) => node !== firstNode && group.includes(node));
  const leader = likelyLeader({ ...cluster, scope: peers });
  return { asked: moveToFront(leader ?? peers[0] ?? firstNode), ...(leader !== null && { pinned: [leader] }) };
}
