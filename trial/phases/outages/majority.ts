/**
 * Finds the nodes that must serve while faults are in force, for a store that promises that a majority serves. The
 * conditions are strict, because even a correct Raft may stall behind a one-way partition or a slow disk.
 */

import type { FaultRecord } from '../../../history/trial-records.ts';
import { blocksLinks, resizesCluster, stopsNodes } from '../../../nemesis/lookup.ts';
import type { LostNodes } from '../../../nemesis/lost-nodes.ts';
import type { ClusterView } from '../../../nemesis/targets/targets.ts';
import type { NodeId } from '../../../world/world.ts';

export interface Majority {
  /** The healthy nodes through which clients can expect service. */
  readonly nodes: readonly NodeId[];
  /** The members that are down, paused or wholly cut off. */
  readonly away: readonly NodeId[];
}

export interface MajorityContext extends ClusterView {
  readonly initialMembers: readonly NodeId[];
  /** Set for a system with roles: the nodes that take clients. */
  readonly entryNodes: readonly NodeId[] | undefined;
  readonly lostNodes: LostNodes;
}

/** Null unless most voters are up, connected and undisturbed, and all other nodes are down or wholly cut off. */
export function findHealthyMajority(context: MajorityContext, faults: readonly FaultRecord[]): Majority | null {
  const { world, lostNodes, initialMembers, entryNodes } = context;
  const resize = faults.find((fault) => resizesCluster(fault) && fault.evidence.accepted);
  // During a change of members, nobody can tell which majority counts.
  if (lostNodes.lost.size > 0 || (lostNodes.isChanging && resize === undefined)) return null;
  if (!faults.every((fault) => fault === resize || takesNodesAway(fault))) return null;
  if (world.nodes.some((node) => world.view(node).state === 'starting')) return null;
  const members = resize ? world.nodes.filter((node) => !resize.targets.includes(node)) : initialMembers;
  const running = world.nodes.filter((node) => world.view(node).state === 'running');
  const healthy = listIslands(running, faults).find((island) => hasQuorums(context, members, island));
  if (healthy === undefined) return null;
  const nodes = (entryNodes ?? members).filter((node) => healthy.includes(node));
  return nodes.length === 0 ? null : { nodes, away: members.filter((node) => !healthy.includes(node)) };
}

/** A partition between clients and nodes lists no links. */
const takesNodesAway = (fault: FaultRecord): boolean =>
  stopsNodes(fault) || (blocksLinks(fault) && fault.evidence.blockedLinks !== undefined);

/** The groups of nodes that all reach each other, and exchange nothing with any other running node. */
function listIslands(running: readonly NodeId[], faults: readonly FaultRecord[]): NodeId[][] {
  const blocked = new Set(faults.flatMap(({ evidence }) => evidence.blockedLinks ?? []));
  const countBlocked = (a: NodeId, b: NodeId): number =>
    [`${a}>${b}`, `${b}>${a}`].filter((link) => blocked.has(link)).length;
  return running
    .map((node) => running.filter((other) => countBlocked(node, other) === 0))
    .filter((island) => island.every((a) => running.every((b) => countBlocked(a, b) === (island.includes(b) ? 0 : 2))));
}

/** Each role or shard needs a majority by every list of voters that one of its healthy nodes believes in. */
function hasQuorums(context: MajorityContext, members: readonly NodeId[], healthy: readonly NodeId[]): boolean {
  const { world, operator } = context;
  const isHealthy = (node: NodeId): boolean => healthy.includes(node);
  const mayLead = (node: NodeId): boolean => operator.mayLead?.(node) ?? true;
  return [...Map.groupBy(members, (node) => operator.groupOf?.(node)).values()].every((group) => {
    // Beside a role that elects a leader, one that does not may have no replicas.
    if (members.some(mayLead) && !group.some(mayLead)) return group.every(isHealthy);
    const reported = group
      .filter(isHealthy)
      .map((node) => operator.status(node)?.voters ?? [])
      .filter((voters) => voters.length > 0 && voters.every((voter) => world.nodes.includes(voter)));
    const lists = reported.length === 0 || context.lostNodes.isChanging ? [group, ...reported] : reported;
    return lists.every((voters) => 2 * voters.filter(isHealthy).length > voters.length);
  });
}
