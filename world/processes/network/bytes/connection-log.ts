/**
 * Reads the log in which the nodes' reapers say where the nodes connect to (supervisor/call-watch.pl). A line is
 * written before its system call goes on, so even the shortest connection is in the log. Clients, hooks and other
 * programs never are.
 *
 *     NODE watched                        one of its programs runs under the watch
 *     NODE hidden                         one does not, or the arguments of a call could not be read
 *     NODE owns INODE                     it listens on this socket
 *     NODE binds-udp HOST|* PORT          it binds a UDP socket
 *     NODE tcp|udp HOST PORT INODE…       it connects or sends to this address, where these sockets listen
 *     NODE connects-udp HOST PORT INODE…  it connects a UDP socket, and can from then on send there unseen
 *
 * The first line is a counter, the epoch. A reaper logs each address once in an epoch, which keeps the file small.
 */

import fs from 'node:fs';
import net from 'node:net';
import { networkInterfaces } from 'node:os';
import path from 'node:path';
import type { NodeId } from '../../../world.ts';
import type { NetworkConfig } from '../control.ts';

/** The length of the first line. */
const EPOCH_BYTES = 16;

/** A node has connected, or sent a datagram, to a port of this machine. */
export interface Contact {
  readonly node: NodeId;
  readonly protocol: 'tcp' | 'udp';
  readonly port: number;
  /** The nodes that listened there. */
  readonly listeners: readonly NodeId[];
  /** It has connected a UDP socket, so the contact may last for the rest of the trial. */
  readonly isLasting?: boolean;
}

export class ConnectionLog {
  readonly path: string;
  #file: number | null;
  readonly #localAddresses = listLocalAddresses();
  readonly #ownerByInode = new Map<string, NodeId>();
  readonly #watched = new Set<NodeId>();
  readonly #hidden = new Set<NodeId>();
  /** Where UDP sockets have been connected to, as "NODE HOST PORT". */
  readonly #udpPeers = new Set<string>();
  #position = EPOCH_BYTES;
  #epoch = 0;

  constructor({ directory, token }: NetworkConfig) {
    fs.mkdirSync(directory, { recursive: true });
    this.path = path.join(directory, `connections-${token}.log`);
    this.#file = fs.openSync(this.path, 'w+');
    this.beginEpoch();
  }

  /** Makes the reapers log the addresses again that they have already logged. */
  beginEpoch(): void {
    if (this.#file !== null) fs.writeSync(this.#file, `${String(++this.#epoch).padEnd(EPOCH_BYTES - 1)}\n`, 0);
  }

  /** The contacts since the last call. */
  readContacts(): Contact[] {
    return this.#readLines().flatMap((line): Contact[] => {
      const [node = '', kind, ...fields] = line.split(' ');
      const [host = '', port = '', ...inodes] = fields;
      if (kind === 'watched') this.#watched.add(node);
      if (kind === 'hidden') this.#hidden.add(node);
      if (kind === 'owns') this.#ownerByInode.set(fields.join(), node);
      if (kind === 'binds-udp') return this.#findEarlierUdpPeers(node, host, port);
      const isLasting = kind === 'connects-udp';
      if (kind !== 'tcp' && kind !== 'udp' && !isLasting) return [];
      // A socket that listens on all addresses does not get what is sent to the same port of another machine.
      if (!this.#localAddresses.check(host, net.isIPv6(host) ? 'ipv6' : 'ipv4')) return [];
      if (isLasting) this.#udpPeers.add(`${node} ${host} ${port}`);
      const listeners = inodes.flatMap((inode) => this.#ownerByInode.get(inode) ?? []);
      return [{ node, protocol: kind === 'tcp' ? 'tcp' : 'udp', port: Number(port), listeners, isLasting }];
    });
  }

  /** Whether the lines that have been read hold all contacts of this node. */
  isComplete(node: NodeId): boolean {
    return this.#watched.has(node) && !this.#hidden.has(node);
  }

  close(): void {
    if (this.#file !== null) fs.closeSync(this.#file);
    this.#file = null;
  }

  /** The nodes that had connected to an address before `listener` bound it. */
  #findEarlierUdpPeers(listener: NodeId, boundHost: string, boundPort: string): Contact[] {
    return [...this.#udpPeers].flatMap((peer) => {
      const [node = '', host, port] = peer.split(' ');
      if (port !== boundPort || (boundHost !== '*' && boundHost !== host)) return [];
      return { node, protocol: 'udp', port: Number(port), listeners: [listener], isLasting: true };
    });
  }

  #readLines(): string[] {
    if (this.#file === null) return [];
    const bytes = Buffer.alloc(Math.max(0, fs.fstatSync(this.#file).size - this.#position));
    const text = bytes.toString('latin1', 0, fs.readSync(this.#file, bytes, 0, bytes.length, this.#position));
    this.#position += text.lastIndexOf('\n') + 1;
    return text.split('\n').slice(0, -1);
  }
}

/** Loopback, multicast, broadcast, and the addresses of this machine's interfaces. */
function listLocalAddresses(): net.BlockList {
  const list = new net.BlockList();
  list.addSubnet('127.0.0.0', 8);
  list.addSubnet('224.0.0.0', 3);
  list.addAddress('::1', 'ipv6');
  list.addSubnet('ff00::', 8, 'ipv6');
  try {
    for (const { address, family } of Object.values(networkInterfaces()).flatMap((addresses = []) => addresses))
      list.addAddress(address, family === 'IPv6' ? 'ipv6' : 'ipv4');
  } catch {
    // Some sandboxes hide the interfaces.
  }
  return list;
}
