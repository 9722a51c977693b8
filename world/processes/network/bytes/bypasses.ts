/**
 * Decides whether one node has reached another without passing the proxy of their link. That matters only while the
 * link has a fault: a node that joined through a direct connection, and closed it, can still be cut off.
 */

import type { NodeId } from '../../../world.ts';
import type { OwnedSocket } from '../../supervisor/sockets.ts';
import type { Contact } from './connection-log.ts';

/** A port that Ordeal has chosen. */
export interface Address {
  readonly to: NodeId;
  /** The node that this address was given to. Null marks a node's own port, which is meant for clients. */
  readonly from: NodeId | null;
}

export type Bypass = {
  readonly node: NodeId;
  readonly to: NodeId;
  /** Completes "n1 reached n2 …". */
  readonly how: string;
};

export class Bypasses {
  /** All ports but the shared ones. */
  readonly #addresses: ReadonlyMap<number, Address>;
  /** The TCP ports that the nodes have chosen themselves, and that another node has connected to. */
  readonly #ownerByUnlistedPort = new Map<number, NodeId>();
  /** A connected UDP socket sends without naming an address again, so these count for the rest of the trial. */
  readonly #overUdp = new Map<string, Bypass>();

  constructor(addresses: ReadonlyMap<number, Address>) {
    this.#addresses = addresses;
  }

  /** The bypasses among these new contacts, and all earlier ones over UDP. */
  findInContacts(contacts: readonly Contact[]): Bypass[] {
    const overTcp: Bypass[] = [];
    for (const { node, protocol, port, listeners } of contacts) {
      const others = listeners.filter((listener) => listener !== node);
      if (protocol === 'udp')
        for (const to of others) this.#overUdp.set(`${node}>${to}`, { node, to, how: `over UDP, at port ${port}` });
      // A node may also listen on the number of another node's port, at an address of its own.
      else if (others[0] !== undefined || listeners.length === 0) {
        if (others[0] === undefined) this.#ownerByUnlistedPort.delete(port);
        else this.#ownerByUnlistedPort.set(port, others[0]);
        overTcp.push(...this.#findAtPort(node, port));
      }
    }
    return [...overTcp, ...this.#overUdp.values()];
  }

  /** Whether an open connection to this port may be a bypass. */
  isSuspect(port: number): boolean {
    return this.#addresses.has(port) || this.#ownerByUnlistedPort.has(port);
  }

  findInOpenSockets(sockets: readonly OwnedSocket[]): Bypass[] {
    return sockets.flatMap(({ node, remotePort }) => (node === null ? [] : this.#findAtPort(node, remotePort)));
  }

  #findAtPort(node: NodeId, port: number): Bypass[] {
    const address = this.#addresses.get(port);
    const to = address?.to ?? this.#ownerByUnlistedPort.get(port);
    if (to === undefined || to === node || address?.from === node) return [];
    if (address === undefined) return [{ node, to, how: `at port ${port}, which it opened itself` }];
    const how = address.from === null ? 'at its own port' : `at the address that was given to ${address.from} alone`;
    return [{ node, to, how }];
  }
}
