/** Fault targets: generated as a kind of target and an order of nodes, and resolved to nodes when the fault begins. */

import { z } from 'zod';
import { type Draw, pick, shuffle } from '../../seed/draw.ts';
import type { Operator } from '../../world/operator.ts';
import type { NodeId, NodeState, World } from '../../world/world.ts';

/** The handles needed to observe the system's state. */
export interface Sight {
  readonly world: World;
  readonly operator: Operator;
  /** For a system that names no leader: the node that acts like one. */
  readonly guessLeader?: (() => NodeId | null) | undefined;
  /** The nodes among which "leader" and "minority" are meant. Default: all. */
  readonly scope?: readonly NodeId[];
  /** In a rerun: the fault must hit exactly these nodes, or wait. */
  readonly pinned?: readonly NodeId[] | undefined;
}

/** Narrows the scope to the group of the first node in `order`, if the nodes have several leaders by design. */
export function inGroup(sight: Sight, order: readonly NodeId[]): Sight {
  const { world, operator, scope = world.nodes } = sight;
  const first = order.find((node) => scope.includes(node));
  if (operator.groupOf === undefined || first === undefined) return sight;
  const group = scope.filter((node) => operator.groupOf?.(node) === operator.groupOf?.(first));
  return group.length === scope.length ? sight : { ...sight, scope: group };
}

export const TARGETS = ['one', 'minority', 'majority', 'all', 'leader'] as const;

/** `order` is a permutation of all nodes: the first ones that qualify are taken. */
export const targetSchema = z.object({ target: z.enum(TARGETS), order: z.array(z.string()) });
export type Target = z.infer<typeof targetSchema>;

/** Draws a target. `from` may repeat a kind to make it likelier. */
export function drawTarget(
  draw: Draw,
  which: number,
  nodes: readonly NodeId[],
  from: readonly Target['target'][] = TARGETS,
): Target {
  return { target: pick(draw(which, 0), from), order: shuffle(draw, which * 2 + 1, nodes) };
}

/** The running node that claims leadership in the highest term, or null. */
export function currentLeader({ world, operator, scope = world.nodes }: Sight): NodeId | null {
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

/** Whom a fault on the leader should hit. */
export function likelyLeader(sight: Sight): NodeId | null {
  const leader = currentLeader(sight) ?? sight.guessLeader?.();
  return (sight.scope ?? sight.world.nodes).find((node) => node === leader) ?? null;
}

/**
 * Resolves a target to nodes that are in one of `states`. Sizes refer to the current members (all nodes before the
 * first status). Without a likely leader, 'leader' means any one node.
 */
export function resolveTargets(whole: Sight, asked: Target, states: readonly NodeState[] = ['running']): NodeId[] {
  const canHit = (node: NodeId): boolean => asked.order.includes(node) && states.includes(whole.world.view(node).state);
  if (whole.pinned !== undefined) return whole.pinned.every(canHit) ? [...whole.pinned] : [];
  const sight = asked.target === 'all' ? whole : inGroup(whole, asked.order);
  const members = currentMembers(sight);
  const eligible = asked.order.filter((node) => members.includes(node) && canHit(node));
  const majority = Math.floor(members.length / 2) + 1;
  switch (asked.target) {
    case 'one':
      return eligible.slice(0, 1);
    case 'minority':
      return eligible.slice(0, Math.max(1, members.length - majority));
    case 'majority':
      return eligible.slice(0, majority);
    case 'all':
      return eligible;
    case 'leader': {
      const leader = likelyLeader(sight);
      return leader !== null && eligible.includes(leader) ? [leader] : eligible.slice(0, 1);
    }
  }
}

/**
 * The kind of target that `nodes` really are. Call it before the fault hits them: 'leader' is only true of a node that
 * says that it leads.
 */
export function targetHit(sight: Sight, { target }: Target, nodes: readonly NodeId[]): Target['target'] {
  return target === 'leader' && currentLeader(inGroup(sight, nodes)) !== nodes[0] ? 'one' : target;
}

/** Returns the voters according to the current leader, or all nodes if they are unknown. */
export function currentMembers(sight: Sight): readonly NodeId[] {
  const voters = votersNow(sight);
  return voters.length > 0 ? voters : (sight.scope ?? sight.world.nodes);
}

/** The voters according to the leader; empty if there is no leader. */
export function votersNow(sight: Sight): readonly NodeId[] {
  const leader = currentLeader(sight);
  return leader === null ? [] : (sight.operator.status(leader)?.voters ?? []);
}

/** Runs `act` on every item at once; `done` gets the results in the items' order. */
export function forEachOf<T, R>(
  items: readonly T[],
  act: (item: T, done: (result: R) => void) => void,
  done: (results: R[]) => void,
): void {
  const results = new Array<R>(items.length);
  let left = items.length;
  if (left === 0) {
    done([]);
    return;
  }
  items.forEach((item, at) => {
    act(item, (result) => {
      results[at] = result;
      if (--left === 0) done(results);
    });
  });
}
