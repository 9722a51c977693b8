/**
 * Tracks permanently lost nodes. A node whose disk is wiped or corrupt may have forgotten its votes and
 * acknowledgements, so it cannot rejoin under the same name. Raft tolerates this like a permanent crash, as long as a
 * majority remains; an operator then replaces the node with one of a different name.
 *
 * Losses and membership changes are mutually exclusive. A requested change may need any node of either configuration.
 * Losing one midway could leave a joint configuration that can never commit, which would be the operator's fault, not
 * the cluster's.
 */

import { dependenciesOf, type NodeRole } from '../world/roles.ts';
import { type Evidence, type NodeId, requireControl, type World } from '../world/world.ts';
import { type ClusterView, currentVoters, mapConcurrently } from './targets/targets.ts';

export interface DamagedNode {
  readonly node: NodeId;
  readonly how: string;
  readonly isRunning: boolean;
}

export class LostNodes {
  /** Every node lost so far. */
  readonly lost = new Set<NodeId>();
  /** The lost nodes that are external programs with a damaged file, each with a description of its latest damage. */
  readonly damaged = new Map<NodeId, string>();
  /** Whether a membership change, or a loss and its replacement, is in progress. */
  #isChanging = false;
  readonly #roles: readonly NodeRole[];

  constructor(roles: readonly NodeRole[] = []) {
    this.#roles = roles;
  }

  get isChanging(): boolean {
    return this.#isChanging;
  }

  /** Starts a membership change; false if one is already running. */
  tryBeginChange(): boolean {
    if (this.#isChanging) return false;
    this.#isChanging = true;
    return true;
  }

  /**
   * Ends the change. If it was not seen to finish, a later leader may still complete it, so no other change may start.
   */
  endChange(hasFinished: boolean): void {
    this.#isChanging = !hasFinished;
  }

  damagedNodes(world: World): DamagedNode[] {
    return [...this.damaged].map(([node, how]) => ({ node, how, isRunning: world.view(node).state === 'running' }));
  }

  /** Filters out lost nodes, which can never be members again. */
  excludeLost(nodes: readonly NodeId[]): NodeId[] {
    return nodes.filter((node) => !this.lost.has(node));
  }

  /**
   * Restarts those of `nodes` that are down and not lost, each after those it depends on. Another fault may have
   * restarted some already.
   */
  restart(world: World, nodes: readonly NodeId[], done: (evidence: Evidence[]) => void): void {
    const down = this.excludeLost(nodes).filter((node) => ['killed', 'exited'].includes(world.view(node).state));
    const later = down.filter((node) => dependenciesOf(this.#roles, node).some((other) => down.includes(other)));
    const first = down.filter((node) => !later.includes(node));
    mapConcurrently(first, requireControl(world, 'crashes').restart, (evidence) => {
      if (later.length === 0) done(evidence);
      else this.restart(world, later, (laterEvidence) => done([...evidence, ...laterEvidence]));
    });
  }

  /** The initial members, with each lost one replaced by a spare node while spares last. */
  votersToRestore(world: World, initialMembers: readonly NodeId[]): NodeId[] {
    const kept = this.excludeLost(initialMembers);
    const others = this.excludeLost(world.nodes).filter((node) => !initialMembers.includes(node));
    return [...kept, ...others.slice(0, initialMembers.length - kept.length)];
  }

  /**
   * Returns the voters if the cluster can afford to lose one, and null otherwise. It needs a known leader and at least
   * three voters, none of them lost or exited. With exactly three, it also needs a replacement node.
   */
  votersIfLossTolerable(cluster: ClusterView): readonly NodeId[] | null {
    const { world } = cluster;
    const voters = currentVoters(cluster);
    if (voters.length < 3) return null;
    if (voters.some((node) => this.lost.has(node) || world.view(node).state === 'exited')) return null;
    return voters.length > 3 || this.findReplacement(world, voters) !== null ? voters : null;
  }

  /** A non-voter that is not lost and could become a voter. */
  findReplacement(world: World, voters: readonly NodeId[]): NodeId | null {
    const free = this.excludeLost(world.nodes).filter((node) => !voters.includes(node));
    return free.find((node) => ['running', 'exited'].includes(world.view(node).state)) ?? null;
  }
}
