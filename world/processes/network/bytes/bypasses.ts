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
  /** The TCP ports that the nodes have chosen themselves, and the node that each caller has found there. */
  readonly #ownersByUnlistedPort = new Map<number, Map<NodeId, NodeId>>();
  /** A connected UDP socket sends without naming an address again, so these count for the rest of the trial. */
  readonly #lasting = new Map<string, Bypass>();

  constructor(addresses: ReadonlyMap<number, Address>) {
    this.#addresses = addresses;
  }

  /** The bypasses among these new contacts, and those of all UDP sockets that were ever connected. */
  findInContacts(contacts: readonly Contact[]): Bypass[] {
    const brief = contacts.flatMap((contact) =>
      contact.protocol === 'udp' ? this.#findOverUdp(contact) : this.#findOverTcp(contact),
    );
    return [...brief, ...this.#lasting.values()];
  }

  /** Whether an open connection to this port may be a bypass. */
  isSuspect(port: number): boolean {
    return this.#addresses.has(port) || this.#ownersByUnlistedPort.has(port);
  }

  findInOpenSockets(sockets: readonly OwnedSocket[]): Bypass[] {
    return sockets.flatMap(({ node, remotePort }) => (node === null ? [] : this.#findAtPort(node, remotePort)));
  }

  #findOverUdp({ node, port, listeners, isLasting }: Contact): Bypass[] {
    const found = listeners.filter((to) => to !== node).map((to) => ({ node, to, how: `over UDP, at port ${port}` }));
    if (!isLasting) return found;
    for (const bypass of found) this.#lasting.set(`${node}>${bypass.to}`, bypass);
    return [];
  }

  #findOverTcp({ node, port, listeners }: Contact): Bypass[] {
    const other = listeners.find((listener) => listener !== node);
    // A node may also listen on the number of another node's port, at an address of its own.
    if (other === undefined && listeners.length > 0) return [];
    const owners = this.#ownersByUnlistedPort.get(port) ?? new Map<NodeId, NodeId>();
    if (other === undefined) owners.delete(node);
    else this.#ownersByUnlistedPort.set(port, owners.set(node, other));
    return this.#findAtPort(node, port);
  }

  #findAtPort(node: NodeId, port: number): Bypass[] {
    const address = this.#addresses.get(port);
    const to = address?.to ?? this.#ownersByUnlistedPort.get(port)?.get(node);
    if (to === undefined || to === node || address?.from === node) return [];
    if (address === undefined) return [{ node, to, how: `at port ${port}, which it opened itself` }];
    const how = address.from === null ? 'at its own port' : `at the address that was given to ${address.from} alone`;
    return [{ node, to, how }];
  }
}
