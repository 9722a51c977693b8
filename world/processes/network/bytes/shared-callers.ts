/**
 * Tracks the connections to shared proxy ports whose calling node is not known yet. Any node may use such a port, so
 * proxies.ts must find the process that owns the calling socket, and that scan is costly. A connection therefore passes
 * unidentified while no link of its target has a fault, and otherwise waits for the next scan.
 */

import type { NodeId } from '../../../world.ts';
import type { OwnedSocket } from '../../supervisor/sockets.ts';
import type { SocketPorts } from '../../supervisor/tcp-table.ts';
import type { LinkPair, ProxiedConnection } from './proxied-connection.ts';

/** The strictest rule on the links from and to a node. */
export type LinkCondition = 'none' | 'slow' | 'blocked';

interface UnidentifiedConnection {
  readonly connection: ProxiedConnection;
  readonly ports: SocketPorts;
  readonly to: NodeId;
  isWaiting: boolean;
  scans: number;
  isClient: boolean;
  /** Set while it waits out a delay in place of the link that it would have used. */
  delay?: NodeJS.Timeout;
}

/** It takes this many scans to be sure that an open socket belongs to no node. */
const SCANS_NEEDED = 2;

export class SharedCallers {
  readonly #unidentified = new Map<string, UnidentifiedConnection>();
  readonly #findLinkPair: (from: NodeId, to: NodeId) => LinkPair | null;
  readonly #linkConditionOf: (node: NodeId) => LinkCondition;
  readonly #longestDelayMsTo: (node: NodeId) => number;

  constructor(
    findLinkPair: (from: NodeId, to: NodeId) => LinkPair | null,
    linkConditionOf: (node: NodeId) => LinkCondition,
    longestDelayMsTo: (node: NodeId) => number,
  ) {
    this.#findLinkPair = findLinkPair;
    this.#linkConditionOf = linkConditionOf;
    this.#longestDelayMsTo = longestDelayMsTo;
  }

  get isEmpty(): boolean {
    return this.#unidentified.size === 0;
  }

  /** A node that has both a fault on its links and an unidentified connection. */
  get faultedTarget(): NodeId | undefined {
    return [...this.#unidentified.values()].find(({ to }) => this.#linkConditionOf(to) !== 'none')?.to;
  }

  /** Whether another scan may identify a waiting connection. */
  get needsScan(): boolean {
    return [...this.#unidentified.values()].some(needsScan);
  }

  /** `ports` are the caller's and the proxy's. */
  add(connection: ProxiedConnection, ports: SocketPorts, to: NodeId): void {
    const entry = { connection, ports, to, isWaiting: true, scans: 0, isClient: false };
    this.#unidentified.set(keyOf(ports), entry);
    this.#admit(entry);
  }

  remove(connection: ProxiedConnection, ports: SocketPorts): void {
    if (this.#unidentified.get(keyOf(ports))?.connection === connection) this.#unidentified.delete(keyOf(ports));
  }

  /**
   * Runs the scan `find`, and assigns each connection that it identifies to its links. `find` is told which ports to
   * look for, and which of them are waiting.
   */
  async identify(
    find: (
      isWanted: (ports: SocketPorts) => boolean,
      waiting: readonly SocketPorts[],
    ) => Promise<readonly OwnedSocket[]>,
  ): Promise<void> {
    const snapshot = new Map(this.#unidentified);
    const waiting = [...snapshot.values()].filter(needsScan).map(({ ports }) => ports);
    for (const { node, ...found } of await find((ports) => snapshot.has(keyOf(ports)), waiting)) {
      const ports = keyOf(found);
      const entry = snapshot.get(ports);
      if (entry === undefined || entry !== this.#unidentified.get(ports)) continue;
      if (node === null) entry.isClient = true;
      else {
        this.#unidentified.delete(ports);
        entry.connection.assignLinks(this.#findLinkPair(node, entry.to));
      }
    }
    for (const entry of snapshot.values()) entry.scans++;
    this.admitWaiting();
  }

  admitWaiting(): void {
    for (const entry of this.#unidentified.values()) if (entry.isWaiting) this.#admit(entry);
  }

  /**
   * Lets a connection pass unidentified, if that is safe. A caller that closed its socket before the scan may have been
   * any node, so its data waits until no link of its target is blocked, and as long as on the slowest of them.
   */
  #admit(entry: UnidentifiedConnection, wasDelayed = false): void {
    const condition = this.#linkConditionOf(entry.to);
    if (entry.isClient || condition === 'none' || (condition === 'slow' && wasDelayed)) {
      clearTimeout(entry.delay);
      entry.isWaiting = false;
      entry.connection.assignLinks(null);
    } else if (condition === 'slow' && !needsScan(entry))
      entry.delay ??= setTimeout(() => {
        delete entry.delay;
        if (this.#unidentified.get(keyOf(entry.ports)) === entry) this.#admit(entry, true);
      }, this.#longestDelayMsTo(entry.to));
  }
}

const needsScan = ({ isWaiting, scans }: UnidentifiedConnection): boolean => isWaiting && scans < SCANS_NEEDED;
const keyOf = ({ localPort, remotePort }: SocketPorts): string => `${localPort}>${remotePort}`;
