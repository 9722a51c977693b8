/**
 * The world of processes: every node is one or more programs on this machine, with real TCP, real files and real time.
 * One more process acts as the network between them. It needs no privileges and no fixed ports, so trials can run side
 * by side.
 */

import { rm } from 'node:fs/promises';
import { ReasonError, reasonFor } from '../../history/reasons/reason.ts';
import type { Capability } from '../capabilities.ts';
import {
  type Clock,
  type Crashes,
  type Evidence,
  type LinkAbility,
  type Links,
  type NodeAction,
  type NodeId,
  type Pauses,
  type Restarts,
  requireNode,
  type World,
} from '../world.ts';
import { hasOnlyInboundSockets } from './network/other-sockets.ts';
import type { NodeCommands, NodeLocation } from './node-commands.ts';
import { killStrays } from './supervisor/process-tree.ts';
import { Supervisor } from './supervisor/supervisor.ts';
import type { Testbed } from './testbed.ts';

/** What proxies can do apart from dropping. The firewall between namespaces can do neither. */
export const ONLY_WITH_PROXIES: readonly Capability[] & readonly LinkAbility[] = ['close', 'delay'];

/** The links that run through the testbed's network process. */
export function createTestbedLinks(
  { network, restarts, links }: Testbed,
  abilities: readonly LinkAbility[] = links === 'namespaces' ? [] : ONLY_WITH_PROXIES,
): Links {
  const set: Links['set'] = (rules, done) => {
    restarts.noteLinks(rules);
    network.setLinks(rules, done);
  };
  return {
    abilities,
    set,
    counts: (done) => network.counts(done),
    listUnwatchedNodes: () => network.unwatchedNodes,
    addFilter: (filter, onFirstMatch) => network.addFilter(filter, onFirstMatch),
  };
}

export class ProcessesWorld implements World {
  readonly kind = 'processes';
  readonly clock: Clock;
  readonly links: Links | undefined;
  readonly nodes: readonly NodeId[];
  readonly restarts: Restarts;
  readonly #testbed: Testbed;
  readonly #system: NodeCommands;
  readonly #supervisors: ReadonlyMap<NodeId, Supervisor>;

  constructor(testbed: Testbed, system: NodeCommands, links: Links | undefined) {
    this.clock = testbed.clock;
    this.links = links;
    this.nodes = testbed.nodes;
    this.restarts = testbed.restarts;
    this.#testbed = testbed;
    this.#system = system;
    this.#supervisors = new Map(testbed.nodes.map((id) => [id, new Supervisor(id, system, testbed)]));
  }

  /**
   * Resolves when every node is ready. On failure, stops all processes, keeps the files for inspection and rejects with
   * the cause.
   */
  async start(): Promise<this> {
    const start = async (node: NodeId): Promise<NodeLocation> => {
      const { served, reason } = await new Promise<Evidence>((resolve) => this.crashes.restart(node, resolve));
      if (served !== true)
        throw new ReasonError(this.supervisor(node).lifecycle.lastFailure ?? reasonFor(`node ${node} ${reason}`));
      return this.place(node);
    };
    try {
      await (this.#system.startAll?.(start) ?? Promise.all(this.nodes.map(start)));
    } catch (error) {
      await this.stop();
      throw error;
    }
    return this;
  }

  readonly view: World['view'] = (id) => ({ id, state: this.supervisor(id).state });
  readonly crashes: Crashes = {
    kill: (node, done) => void this.supervisor(node).kill().then(done),
    restart: (node, done) => void this.supervisor(node).start().then(done),
  };
  readonly pauses: Pauses = {
    pause: (node, done) => void this.supervisor(node).signal('SIGSTOP').then(done),
    resume: (node, done) => void this.supervisor(node).signal('SIGCONT').then(done),
  };
  readonly wipe: NodeAction = (node, done) => setImmediate(done, this.supervisor(node).wipe());

  allowExit(node: NodeId, isAllowed: boolean): void {
    this.supervisor(node).lifecycle.allowExit(isAllowed);
  }

  place(node: NodeId): NodeLocation {
    return this.supervisor(node).location;
  }

  /** Whether no running node holds a socket over which it could talk to another. */
  nodesOnlyAccept(): boolean {
    return [...this.#supervisors.values()]
      .filter(({ state }) => state === 'running')
      .every((node) => hasOnlyInboundSockets(node.allPids(), Object.values(node.location.ports)));
  }

  /** Process ids of the nodes' programs, and of the network. */
  pids(): readonly number[] {
    return [...this.#supervisors.values()].flatMap(({ pids }) => pids).concat(this.#testbed.network.pid ?? []);
  }

  /** Stops all processes and reports no further events. The nodes' files and output are kept. */
  async stop(): Promise<void> {
    await Promise.all([...this.#supervisors.values()].map((node) => node.shutDown()));
    killStrays(this.#testbed.token);
    await this.#testbed.network.end();
    const { connectionLog } = this.#testbed.addresses;
    if (connectionLog !== undefined) await rm(connectionLog, { force: true }).catch(() => {});
  }

  protected supervisor(id: NodeId): Supervisor {
    return requireNode(this.#supervisors, id);
  }
}
