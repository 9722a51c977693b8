/**
 * The nodes of the `ordeal cluster` REPL: which exist, are members or have lost their files, and which a selector such
 * as "leader" means.
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { currentLeader } from '../../nemesis/targets/targets.ts';
import { findMembers, findNewestLog, readLog } from '../../systems/raft/stored-log.ts';
import type { RunningSystem } from '../../systems/running-system.ts';
import type { HostedStatus, HostedWorld } from '../../world/hosted-node.ts';
import { type Evidence, type NodeId, type NodeState, requireControl } from '../../world/world.ts';
import { describeUnknownName, InputError } from '../input-error.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { NODE_SELECTORS } from './commands.ts';
import type { DataFolder } from './data-folder.ts';

const LEADER_POLL_MS = 20;

export class ReplNodes {
  readonly system: RunningSystem;
  /** Holds one directory per node. */
  readonly home: string;
  readonly initialMembers: readonly NodeId[];
  readonly lostNodes = new LostNodes();
  /** The targets of the latest fault. */
  lastTargets: readonly NodeId[] = [];
  readonly #started: Set<NodeId>;
  readonly #folder: DataFolder | null;
  readonly #timeoutMs: number;

  constructor(system: RunningSystem, spec: CompleteSpec, home: string, folder: DataFolder | null) {
    this.system = system;
    this.home = home;
    this.initialMembers = system.world.nodes.slice(0, spec.nodes);
    this.#folder = folder;
    this.#started = new Set(folder?.list('started'));
    this.#timeoutMs = spec.operationTimeoutMs;
    for (const node of this.#started) if (readLog(home, node).kind !== 'recovered') this.lostNodes.lost.add(node);
  }

  /** The present and former members. The world has further names for nodes to come. */
  get known(): NodeId[] {
    return this.system.world.nodes.filter((node) => this.#started.has(node) || this.initialMembers.includes(node));
  }

  /** Taken from the disks, because there may be no leader to ask. */
  members(): ReturnType<typeof findMembers> {
    return findMembers(findNewestLog(this.home, this.system.world.nodes), this.initialMembers);
  }

  isInState(node: NodeId, ...states: NodeState[]): boolean {
    return states.includes(this.system.world.view(node).state);
  }

  status(node: NodeId): HostedStatus | null {
    return (this.system.world as HostedWorld).status(node);
  }

  /** The leader, or else the best node to ask. */
  chooseContactNode(): NodeId {
    const { known } = this;
    return currentLeader(this.system) ?? known.find((node) => this.isInState(node, 'running')) ?? (known[0] as NodeId);
  }

  /** Starts those of the nodes that are down and not lost. */
  async start(nodes: readonly NodeId[]): Promise<void> {
    const { restart } = requireControl(this.system.world, 'crashes');
    const down = this.lostNodes.excludeLost(nodes).filter((node) => this.isInState(node, 'killed', 'exited'));
    await Promise.all(down.map((node) => new Promise<Evidence>((done) => restart(node, done))));
  }

  /** A node reports its status only once its identity is on disk. From then on, an empty disk means that it is lost. */
  markStarted(node: NodeId): void {
    if (!this.#started.has(node)) this.#folder?.add('started', [node]);
    this.#started.add(node);
  }

  /** Throws InputError. */
  requireNotLost(nodes: readonly NodeId[]): void {
    const lost = nodes.find((node) => this.lostNodes.lost.has(node));
    if (lost !== undefined) throw new InputError(describeLostNode(lost));
  }

  /** Waits for an election if necessary. Throws InputError. */
  async awaitLeader(): Promise<NodeId> {
    for (let waitedMs = 0; waitedMs < this.#timeoutMs; waitedMs += LEADER_POLL_MS) {
      const leader = currentLeader(this.system);
      if (leader !== null) return leader;
      await sleep(LEADER_POLL_MS);
    }
    throw new InputError('there is no leader; "status" shows the nodes');
  }

  /** The nodes that these selectors mean. Each "follower" is a different node, outside `taken`. Throws InputError. */
  async resolve(selectors: readonly string[], taken: readonly NodeId[] = []): Promise<NodeId[]> {
    const found: NodeId[] = [];
    for (const selector of selectors)
      found.push(...(await this.#resolveSelector(selector, [...taken, ...selectors, ...found])));
    return [...new Set(found)];
  }

  async resolveOne(selector: string): Promise<NodeId> {
    if (selector === 'all') throw new InputError('name one node, not all');
    return (await this.resolve([selector]))[0] as NodeId;
  }

  async #resolveSelector(selector: string, taken: readonly string[]): Promise<readonly NodeId[]> {
    switch (selector) {
      case 'leader':
        return [await this.awaitLeader()];
      case 'follower': {
        const leader = currentLeader(this.system);
        const others = [...taken, leader];
        const running = this.members().latest.filter(
          (node) => this.isInState(node, 'running') && !others.includes(node),
        );
        const follower = running.find((node) => this.status(node)?.leader === leader) ?? running[0];
        if (follower === undefined) throw new InputError('no follower is left running');
        return [follower];
      }
      case 'last':
        if (this.lastTargets.length === 0)
          throw new InputError('"last" is the target of the latest fault; there was none');
        return this.lastTargets;
      case 'all':
        return this.lostNodes.excludeLost(this.members().latest);
      default:
        if (!this.known.includes(selector))
          throw new InputError(describeUnknownName('node', selector, [...this.known, ...NODE_SELECTORS]));
        return [selector];
    }
  }
}

export const describeLostNode = (node: NodeId): string =>
  `the files of ${node} are missing or damaged, so it stays down; "add" and "remove ${node}" replace it`;
