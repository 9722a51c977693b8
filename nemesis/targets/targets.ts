/** Fault targets: generated as a kind of target and an order of nodes, and resolved to nodes when the fault begins. */

import { z } from 'zod';
import { type Draw, pick, shuffle } from '../../runtime/draw.ts';
import type { Operator } from '../../world/operator.ts';
import type { Moment, NodeId, NodeState, World } from '../../world/world.ts';

/** The handles needed to observe the system's state. */
export interface ClusterView {
  readonly world: World;
  readonly operator: Operator;
  /** For a system that names no leader: the node that acts like one. */
  readonly guessLeader?: (() => NodeId | null) | undefined;
  /** The nodes among which "leader" and "minority" are meant. Default: all. */
  readonly scope?: readonly NodeId[];
  /** For a crash with an early point: the change at which its node is held. */
  readonly reachedChange?: Moment['change'];
  /** In a rerun: the fault must hit exactly these nodes, or wait. */
  readonly pinned?: readonly NodeId[] | undefined;
}

/**
 * In a system with several leaders, such as one for each shard, narrows the scope to the nodes that share a leader with
 * the first node in `order`.
 */
export function narrowToGroup(cluster: ClusterView, order: readonly NodeId[]): ClusterView {
  const { world, operator, scope = world.nodes } = cluster;
  const first = order.find((node) => scope.includes(node));
  if (operator.groupOf === undefined || first === undefined) return cluster;
  const group = scope.filter((node) => operator.groupOf?.(node) === operator.groupOf?.(first));
  return group.length === scope.length ? cluster : { ...cluster, scope: group };
}

export const TARGET_KINDS = ['one', 'minority', 'majority', 'all', 'leader'] as const;

/**
 * `order` is a permutation of all nodes: the first ones that qualify are taken. 'others' is all but the first of them.
 * It is never drawn, and serves the later faults of a pair or a round.
 */
export const targetSchema = z.object({ target: z.enum([...TARGET_KINDS, 'others']), order: z.array(z.string()) });
export type FaultTarget = z.infer<typeof targetSchema>;

/** Draws a target. `from` may repeat a kind to make it likelier. */
export function drawTarget(
  draw: Draw,
  occurrence: number,
  nodes: readonly NodeId[],
  from: readonly FaultTarget['target'][] = TARGET_KINDS,
): FaultTarget {
  // The numbers only select seeded random values. Changing them changes the schedule of every seed.
  return { target: pick(draw(occurrence, 0), from), order: shuffle(draw, occurrence * 2 + 1, nodes) };
}

/** The running node that claims leadership in the highest term, or null. */
export function currentLeader({ world, operator, scope = world.nodes }: ClusterView): NodeId | null {
  let leader: NodeId | null = null;
  let term = -1;
  for (const node of scope) {
    if (world.view(node).state !== 'running') continue;
    const status = operator.status(node);
    if (status?.role === 'leader' && status.term > term) {
      leader = node;
      term = status.term;
    }
  }
  return leader;
}

/** The reported leader, or else the guessed one. */
export function likelyLeader(cluster: ClusterView): NodeId | null {
  const leader = currentLeader(cluster) ?? cluster.guessLeader?.();
  return (cluster.scope ?? cluster.world.nodes).find((node) => node === leader) ?? null;
}

/**
 * Resolves a target to nodes that are in one of `states`. Sizes refer to the current members (all nodes before the
 * first status). Without a likely leader, 'leader' means any one node.
 */
export function resolveTargets(
  fullCluster: ClusterView,
  params: FaultTarget,
  states: readonly NodeState[] = ['running'],
): NodeId[] {
  const canHit = (node: NodeId): boolean =>
    params.order.includes(node) && states.includes(fullCluster.world.view(node).state);
  if (fullCluster.pinned !== undefined) return fullCluster.pinned.every(canHit) ? [...fullCluster.pinned] : [];
  const cluster = params.target === 'all' ? fullCluster : narrowToGroup(fullCluster, params.order);
  const members = currentMembers(cluster);
  const eligible = params.order.filter((node) => members.includes(node) && canHit(node));
  const majority = Math.floor(members.length / 2) + 1;
  switch (params.target) {
    case 'one':
      return eligible.slice(0, 1);
    case 'minority':
      return eligible.slice(0, Math.max(1, members.length - majority));
    case 'majority':
      return eligible.slice(0, majority);
    case 'all':
      return eligible;
    case 'others':
      return eligible.filter((node) => node !== params.order[0]);
    case 'leader': {
      const leader = likelyLeader(cluster);
      return leader !== null && eligible.includes(leader) ? [leader] : eligible.slice(0, 1);
    }
  }
}

/**
 * The kind of target that `nodes` really are. Call it before the fault hits them: 'leader' is only true of a node that
 * says that it leads.
 */
export function actualTargetKind(
  cluster: ClusterView,
  { target }: FaultTarget,
  nodes: readonly NodeId[],
): FaultTarget['target'] {
  return target === 'leader' && currentLeader(narrowToGroup(cluster, nodes)) !== nodes[0] ? 'one' : target;
}

/** Returns the voters according to the current leader, or all nodes if they are unknown. */
export function currentMembers(cluster: ClusterView): readonly NodeId[] {
  const voters = currentVoters(cluster);
  return voters.length > 0 ? voters : (cluster.scope ?? cluster.world.nodes);
}

/** The voters according to the leader; empty if there is no leader. */
export function currentVoters(cluster: ClusterView): readonly NodeId[] {
  const leader = currentLeader(cluster);
  return leader === null ? [] : (cluster.operator.status(leader)?.voters ?? []);
}

/** Replaces the names of nodes anywhere in a fault's parameters. */
export const renameNodes = <Params>(params: Params, newNames: ReadonlyMap<NodeId, NodeId>): Params =>
  JSON.parse(JSON.stringify(params), (_, value) => newNames.get(value) ?? value);

/** Runs `act` on every item at once; `done` gets the results in the items' order. */
export function mapConcurrently<T, R>(
  items: readonly T[],
  act: (item: T, done: (result: R) => void) => void,
  done: (results: R[]) => void,
): void {
  const results = new Array<R>(items.length);
  let pending = items.length;
  if (pending === 0) {
    done([]);
    return;
  }
  items.forEach((item, index) => {
    act(item, (result) => {
      results[index] = result;
      if (--pending === 0) done(results);
    });
  });
}
