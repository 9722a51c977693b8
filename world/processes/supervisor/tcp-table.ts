/**
 * Reads Linux's tables of TCP sockets (proc_net(5)). The kernel writes a table as it is read, and walks all its hash
 * buckets to reach the end. That takes about 10 ms on an idle machine, and more with every closed connection, so
 * nothing is read or parsed without need.
 */

import { closeSync, openSync, readFileSync, readSync } from 'node:fs';
import { LineSplitter } from '../../../runtime/line-splitter.ts';
import type { Listener } from '../../lifecycle/listeners.ts';
import { readOrEmpty } from './process-tree.ts';

/** A listening socket has the remote port 0. */
export interface SocketPorts {
  readonly localPort: number;
  readonly remotePort: number;
}

export interface TcpSocket extends SocketPorts {
  readonly inode: string;
}

/**
 * The columns: local address:port and remote address:port in hexadecimal, the state, five others, and the inode, which
 * is 0 once closed.
 */
const OPEN_ROW = /:(\w{4}) \w+:(\w{4}) \w\w (?:\S+ +){5}([1-9]\d*) /g;
/** A row whose state is not 0A, which is TCP_LISTEN. */
const NOT_LISTENING = /:\w{4} \w+:\w{4} (?!0A)\w\w /;
const LISTENING_ROW = /: (\w+):(\w{4}) \w+:0000 0A /g;
/** 127.0.0.0/8, also as IPv6, or ::1. Each group of four bytes is written in little-endian order. */
const LOOPBACK_ADDRESS = /^((0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;
/** About one row. The kernel stops once it has written as much as was asked for. */
const SMALL_READ_BYTES = 150;

/** All open sockets in this process's network. A table that changes while it is read may repeat rows. */
export function listOpenSockets(): TcpSocket[] {
  const all = listTablePaths('self').flatMap((table) =>
    parseSockets(readOrEmpty(() => [readFileSync(table, 'latin1')]).join()),
  );
  return [...new Map(all.map((socket) => [socket.inode, socket])).values()];
}

/** Whether a wanted socket listens on this port, in the network namespace of the process `pid`. */
export function hasListener(port: number, pid: number, isWanted: (inode: string) => boolean): boolean {
  const matches = ({ localPort, remotePort, inode }: TcpSocket): boolean =>
    localPort === port && remotePort === 0 && isWanted(inode);
  return listTablePaths(pid).some((table) => {
    // Listening sockets come first.
    for (const row of readRows(table)) {
      if (NOT_LISTENING.test(row)) return false;
      if (parseSockets(row).some(matches)) return true;
    }
    return false;
  });
}

/** Each listening socket in the network namespace of the process `pid`. */
export function listListeners(pid: number): Listener[] {
  const rows = listTablePaths(pid).flatMap((table) => readOrEmpty(() => [readFileSync(table, 'latin1')]));
  return Array.from(rows.join().matchAll(LISTENING_ROW), ([, address = '', port = '']) => ({
    port: Number.parseInt(port, 16),
    isLoopback: LOOPBACK_ADDRESS.test(address),
  }));
}

function listTablePaths(pid: number | 'self'): string[] {
  const [counts = ''] = readOrEmpty(() => [readFileSync(`/proc/${pid}/net/sockstat6`, 'latin1')]);
  return (/^TCP6: inuse 0$/m.test(counts) ? ['tcp'] : ['tcp', 'tcp6']).map((name) => `/proc/${pid}/net/${name}`);
}

function parseSockets(rows: string): TcpSocket[] {
  return Array.from(rows.matchAll(OPEN_ROW), ([, local = '', remote = '', inode = '']) => ({
    localPort: Number.parseInt(local, 16),
    remotePort: Number.parseInt(remote, 16),
    inode,
  }));
}

function* readRows(table: string): Generator<string> {
  const bytes = Buffer.alloc(SMALL_READ_BYTES);
  let file: number | undefined;
  try {
    file = openSync(table, 'r');
    const splitter = new LineSplitter();
    for (let length = readSync(file, bytes); length > 0; length = readSync(file, bytes))
      yield* splitter.split(bytes.subarray(0, length));
  } catch {
    // The process has ended.
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
