/**
 * Finds out whether a node could reach another without Ordeal's links. It reads Linux's socket tables (proc_net(5)).
 */

import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { unlessGone } from '../supervisor/process-family.ts';
import { openSockets } from '../supervisor/tcp-table.ts';

/**
 * Whether these processes only accept TCP connections, and only on `ports`: no call of their own, no other port, no UDP
 * and no named Unix socket. False if their sockets cannot be seen.
 */
export function onlyAccept(pids: readonly number[], ports: readonly number[]): boolean {
  const inodes = new Set(pids.flatMap(socketInodesOf));
  const tcp = openSockets().filter(({ inode }) => inodes.has(inode));
  const udp = ['udp', 'udp6'].flatMap(rowsOf).map((columns) => columns[9]);
  const unix = rowsOf('unix').flatMap((columns) => (columns[7] === undefined ? [] : columns[6]));
  const hasOthers = [...udp, ...unix].some((inode = '') => inodes.has(inode));
  return tcp.length > 0 && tcp.every(({ localPort }) => ports.includes(localPort)) && !hasOthers;
}

const socketInodesOf = (pid: number): string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/fd`)).flatMap((number) =>
    unlessGone(() => /^socket:\[(\d+)/.exec(readlinkSync(`/proc/${pid}/fd/${number}`))?.slice(1) ?? []),
  );

const rowsOf = (table: string): string[][] =>
  unlessGone(() => readFileSync(`/proc/net/${table}`, 'latin1').split('\n')).map((row) => row.trim().split(/ +/));
