/**
 * The world of processes for hosted nodes. Their Host is ours, so their clocks and disks can be set, and their links
 * carry messages.
 */

import type { HostedWorld, NodeProtocol } from '../../hosted-node.ts';
import { type HostDisks, type NodeId, requireNode, type TimerClocks, type WorldObserver } from '../../world.ts';
import type { NodeCommands } from '../node-commands.ts';
import { openSite, type Site, type SitePlan } from '../site.ts';
import { linksOfSite, ProcessesWorld } from '../world.ts';
import { NodeChannel } from './node-channel.ts';

export interface HostedPlan<P extends NodeProtocol> extends SitePlan {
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
  const stranger = founders.find((id) => !nodes.includes(id));
  if (stranger !== undefined) throw new Error(`the founder ${stranger} is not among the nodes ${nodes.join(', ')}`);
  const world = new HostedProcesses(await openSite(plan, [], observer), plan);
  return plan.startsDown ? world : world.start();
}

export class HostedProcesses<P extends NodeProtocol> extends ProcessesWorld implements HostedWorld<P> {
  readonly #channel: (id: NodeId) => NodeChannel;

  constructor(site: Site, { nodes, founders, settings, program }: HostedPlan<P>) {
    const settingsOf = (id: NodeId) => ({ ...settings, id, founders: founders.includes(id) ? founders : [] });
    const channels = new Map(nodes.map((id) => [id, new NodeChannel(settingsOf(id), site)]));
    const channel = (id: NodeId): NodeChannel => requireNode(channels, id);
    const system: NodeCommands = {
      start: ({ id, directory }) => [channel(id).command(program, directory)],
      ready: ({ id }) => channel(id).client.connected(),
      status: (id) => channel(id).status,
    };
    super(site, system, linksOfSite(site, ['close', 'delay', 'messages']));
    this.#channel = channel;
  }

  readonly status: HostedWorld<P>['status'] = (node) => this.#channel(node).status;
  readonly request: HostedWorld<P>['request'] = (node, ...asked) => this.#channel(node).client.request(...asked);
  readonly timerClocks: TimerClocks = {
    set: (node, setting, done) => this.#channel(node).setClock(setting, this.view(node).state, done),
    reset: (node, done) => this.#channel(node).setClock(null, this.view(node).state, done),
  };
  readonly hostDisks: HostDisks = {
    set: (node, fault, done) => this.#channel(node).setDisk(fault, this.view(node).state, done),
    flipBit: (node, choice, done) => setImmediate(done, this.supervisor(node).flipBit(choice)),
  };
}
