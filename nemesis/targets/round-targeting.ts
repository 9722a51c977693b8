/**
 * Aims each fault of a round as it begins, relative to the node that the round's first fault took away. The aim goes
 * into the fault's parameters, so its record can be rerun or frozen into a script without the rest of the round.
 */

import type { NodeId } from '../../world/world.ts';
import { nodeOrderOf, paramsOf } from '../scheduling/params.ts';
import type { ScheduledFault } from '../scheduling/schedule.ts';
import type { AimedParams } from './paired.ts';
import { type ClusterView, currentMembers, likelyLeader, narrowToGroup, renameNodes } from './targets.ts';

export class RoundTargeting {
  readonly #cluster: ClusterView;
  readonly #listAwayNodes: () => readonly NodeId[];
  /** By the number of the round: the index of its first fault, and the node at which that was last aimed. */
  readonly #firstAims = new Map<number, { readonly index: number; readonly node: NodeId }>();

  constructor(cluster: ClusterView, listAwayNodes: () => readonly NodeId[]) {
    this.#cluster = cluster;
    this.#listAwayNodes = listAwayNodes;
  }

  /** Renames the nodes in the parameters, so that those which the fault should hit come first in its order. */
  aim(planned: ScheduledFault, index: number): AimedParams {
    const { asked, round, recorded } = planned;
    if (round?.hits === undefined || recorded?.nodes.length) return { asked };
    const params = paramsOf(planned);
    const drawn = nodeOrderOf(params);
    const first = this.#firstAims.get(round.number);
    // A first fault that found no target is tried again, and chooses afresh.
    const firstNode = first?.index === index ? undefined : first?.node;
    const isSame = round.hits === 'same' && firstNode !== undefined && drawn.includes(firstNode);
    const order = isSame ? [...new Set([firstNode, ...drawn])] : this.#rankNodes(drawn, round.hits, firstNode);
    if (firstNode === undefined && order[0] !== undefined) this.#firstAims.set(round.number, { index, node: order[0] });
    const newNames = new Map(drawn.map((node, position) => [node, order[position] ?? node]));
    return { asked: renameNodes(asked, newNames), ...(isSame && params.target === 'one' && { pinned: [firstNode] }) };
  }

  #rankNodes(drawn: readonly NodeId[], hits: string, firstNode: NodeId | undefined): NodeId[] {
    const cluster = narrowToGroup(
      this.#cluster,
      firstNode !== undefined && drawn.includes(firstNode) ? [firstNode] : drawn,
    );
    const members = currentMembers(cluster);
    const away = this.#listAwayNodes();
    const present = drawn.filter(
      (node) =>
        node !== firstNode &&
        members.includes(node) &&
        !away.includes(node) &&
        cluster.world.view(node).state === 'running',
    );
    // A leader that is cut off may still claim to lead, and not every system has terms to tell the two apart.
    const leader = hits === 'leader' || hits === 'follower' ? likelyLeader({ ...cluster, scope: present }) : null;
    const preferred = present.filter((node) => (node === leader) === (hits === 'leader'));
    return [...new Set([...preferred, ...present, ...drawn.filter((node) => node !== firstNode), ...drawn])];
  }
}
