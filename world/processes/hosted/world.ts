/**
 * Runs hosted nodes as real processes. A hosted node does all its I/O through Ordeal's `Host` interface, so faults can
 * set its clock and disk directly, and its links carry whole messages instead of bytes.
 */

import type { HostedWorld, NodeProtocol } from '../../hosted-node.ts';
import { type HostDisks, type NodeId, requireNode, type TimerClocks, type WorldObserver } from '../../world.ts';
import type { NodeCommands } from '../node-commands.ts';
import { openTestbed, type Testbed, type TestbedPlan } from '../testbed.ts';
import { createTestbedLinks, ProcessesWorld } from '../world.ts';
import { NodeChannel } from './node-channel.ts';

export interface HostedPlan<P extends NodeProtocol> extends TestbedPlan {
  /** The initial members. Nodes that are not among them run and wait to be added. */
  readonly founders: readonly NodeId[];
  readonly settings: P['settings'];
  /** A file that plain Node can run, and that calls `runNode`. */
  readonly program: string;
  /** No node is started: the caller starts those that it needs. */
  readonly startsDown?: boolean;
}

/** Resolves when every node accepts clients; a leader need not have been elected. */
export async function startHostedProcesses<P extends NodeProtocol>(
  plan: HostedPlan<P>,
  observer: WorldObserver,
): Promise<HostedProcesses<P>> {
  const { nodes, founders } = plan;
  const unknownFounder = founders.find((id) => !nodes.includes(id));
  if (unknownFounder !== undefined)
    throw new Error(`the founder ${unknownFounder} is not among the nodes ${nodes.join(', ')}`);
  const world = new HostedProcesses(await openTestbed(plan, [], observer), plan);
  return plan.startsDown ? world : world.start();
}

export class HostedProcesses<P extends NodeProtocol> extends ProcessesWorld implements HostedWorld<P> {
  readonly #channel: (id: NodeId) => NodeChannel;

  constructor(testbed: Testbed, { nodes, founders, settings, program }: HostedPlan<P>) {
    const settingsOf = (id: NodeId) => ({ ...settings, id, founders: founders.includes(id) ? founders : [] });
    const channels = new Map(nodes.map((id) => [id, new NodeChannel(settingsOf(id), testbed)]));
    const channel = (id: NodeId): NodeChannel => requireNode(channels, id);
    const system: NodeCommands = {
      start: ({ id, directory }) => [channel(id).command(program, directory)],
      ready: ({ id }) => channel(id).client.connected(),
      status: (id) => channel(id).status,
    };
    super(testbed, system, createTestbedLinks(testbed, ['close', 'delay', 'messages', 'message-types']));
    this.#channel = channel;
  }

  readonly status: HostedWorld<P>['status'] = (node) => this.#channel(node).status;
  readonly request: HostedWorld<P>['request'] = (node, ...args) => this.#channel(node).client.request(...args);
  readonly timerClocks: TimerClocks = {
    set: (node, setting, done) => this.#channel(node).setClock(setting, this.view(node).state, done),
    reset: (node, done) => this.#channel(node).setClock(null, this.view(node).state, done),
  };
  readonly hostDisks: HostDisks = {
    set: (node, fault, done) => this.#channel(node).setDisk(fault, this.view(node).state, done),
    flipBit: (node, choice, done) => setImmediate(done, this.supervisor(node).flipBit(choice)),
  };
}
