import type { Json } from '../history/operation.ts';
import type { NodeEvent } from '../history/trial-records.ts';
import type { HostedStatus } from './hosted-node.ts';
import type { NodeId } from './world.ts';

/**
 * The record of something that happened to a node, with the node's last status if it has reported one. `mistake`
 * describes an error in the user's file that defines the node.
 */
export function buildNodeEvent(
  at: number,
  node: NodeId,
  kind: NodeEvent['kind'],
  observed: Json,
  status?: HostedStatus | null,
): NodeEvent {
  const { role = null, term = null, commitIndex = null, appliedIndex = null, mistake } = status ?? {};
  const detail = observed as NodeEvent['detail'];
  return { at, node, kind, role, term, commitIndex, appliedIndex, detail, ...(mistake !== undefined && { mistake }) };
}
