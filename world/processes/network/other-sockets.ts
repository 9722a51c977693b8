/**
 * Finds out whether a node could reach another without Ordeal's links. It reads Linux's socket tables (proc_net(5)).
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { readOrEmpty } from '../supervisor/process-tree.ts';
import { listOpenSockets } from '../supervisor/tcp-table.ts';

/**
 * Whether these processes only accept TCP connections, and only on `ports`: no outgoing connection, no other port, no
 * UDP and no named Unix socket. False if their sockets cannot be seen.
 */
export function hasOnlyInboundSockets(pids: readonly number[], ports: readonly number[]): boolean {
  const inodes = new Set(pids.flatMap(socketInodesOf));
  const tcp = listOpenSockets().filter(({ inode }) => inodes.has(inode));
  // The inode is column 9 of the UDP tables, and column 6 of the Unix table, where column 7 is the socket's name.
  const udp = ['udp', 'udp6'].flatMap(readProcNetTable).map((columns) => columns[9]);
  const unix = readProcNetTable('unix').flatMap((columns) => (columns[7] === undefined ? [] : columns[6]));
  const hasOthers = [...udp, ...unix].some((inode = '') => inodes.has(inode));
  return tcp.length > 0 && tcp.every(({ localPort }) => ports.includes(localPort)) && !hasOthers;
}

const socketInodesOf = (pid: number): string[] =>
  readOrEmpty(() => readdirSync(`/proc/${pid}/fd`)).flatMap((number) =>
    readOrEmpty(() => /^socket:\[(\d+)/.exec(readlinkSync(`/proc/${pid}/fd/${number}`))?.slice(1) ?? []),
  );

const readProcNetTable = (table: string): string[][] =>
  readOrEmpty(() => readFileSync(`/proc/net/${table}`, 'latin1').split('\n')).map((row) => row.trim().split(/ +/));
