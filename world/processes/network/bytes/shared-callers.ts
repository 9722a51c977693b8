/**
 * The connections to shared ports whose caller is not known yet. Only the owner of the calling socket tells it, and
 * looking that up is costly. So a connection passes without a name while no rule concerns its target, and otherwise
 * waits for the next look.
 */

import type { NodeId } from '../../../world.ts';
import type { OwnedSocket } from '../../supervisor/sockets.ts';
import type { Ports } from '../../supervisor/tcp-table.ts';
import type { LinkPair, ProxiedConnection } from './proxied-connection.ts';

/** The strictest rule on the links from and to a node. */
export type Trouble = 'none' | 'slow' | 'blocked';

interface Unnamed {
  readonly connection: ProxiedConnection;
  readonly ports: Ports;
  readonly to: NodeId;
  isWaiting: boolean;
  looks: number;
  isClient: boolean;
}

/** It takes this many looks to be sure that an open socket belongs to no node. */
const LOOKS_NEEDED = 2;

export class SharedCallers {
  readonly #unnamed = new Map<string, Unnamed>();
  readonly #pair: (from: NodeId, to: NodeId) => LinkPair | null;
  readonly #troubleAt: (node: NodeId) => Trouble;

  constructor(pair: (from: NodeId, to: NodeId) => LinkPair | null, troubleAt: (node: NodeId) => Trouble) {
    this.#pair = pair;
    this.#troubleAt = troubleAt;
  }

  get isEmpty(): boolean {
    return this.#unnamed.size === 0;
  }

  /** A node with a fault on its links that has such a connection. */
  get troubledTarget(): NodeId | undefined {
    return [...this.#unnamed.values()].find(({ to }) => this.#troubleAt(to) !== 'none')?.to;
  }

  /** Whether a connection waits that another look may name. */
  get needsLook(): boolean {
    return [...this.#unnamed.values()].some(needsLook);
  }

  /** `ports` are the caller's and the proxy's. */
  add(connection: ProxiedConnection, ports: Ports, to: NodeId): void {
    const unnamed = { connection, ports, to, isWaiting: true, looks: 0, isClient: false };
    this.#unnamed.set(keyOf(ports), unnamed);
    this.#admit(unnamed);
  }

  remove(connection: ProxiedConnection, ports: Ports): void {
    if (this.#unnamed.get(keyOf(ports))?.connection === connection) this.#unnamed.delete(keyOf(ports));
  }

  /**
   * Names the connections that `find` lists. It is told which ports to look for, and which of them wait for this look.
   */
  async name(
    find: (isWanted: (ports: Ports) => boolean, waiting: readonly Ports[]) => Promise<readonly OwnedSocket[]>,
  ): Promise<void> {
    const asked = new Map(this.#unnamed);
    const waiting = [...asked.values()].filter(needsLook).map(({ ports }) => ports);
    for (const { node, ...found } of await find((ports) => asked.has(keyOf(ports)), waiting)) {
      const ports = keyOf(found);
      const unnamed = asked.get(ports);
      if (unnamed === undefined || unnamed !== this.#unnamed.get(ports)) continue;
      if (node === null) unnamed.isClient = true;
      else {
        this.#unnamed.delete(ports);
        unnamed.connection.belongsTo(this.#pair(node, unnamed.to));
      }
    }
    for (const unnamed of asked.values()) unnamed.looks++;
    this.admitWaiting();
  }

  admitWaiting(): void {
    for (const unnamed of this.#unnamed.values()) if (unnamed.isWaiting) this.#admit(unnamed);
  }

  /**
   * A caller that closed its socket before the look may have been any node. Its data waits until no link to its target
   * is blocked.
   */
  #admit(unnamed: Unnamed): void {
    const trouble = this.#troubleAt(unnamed.to);
    if (!(unnamed.isClient || trouble === 'none' || (trouble === 'slow' && unnamed.looks > 0))) return;
    unnamed.isWaiting = false;
    unnamed.connection.belongsTo(null);
  }
}

const needsLook = ({ isWaiting, looks }: Unnamed): boolean => isWaiting && looks < LOOKS_NEEDED;
const keyOf = ({ localPort, remotePort }: Ports): string => `${localPort}>${remotePort}`;
