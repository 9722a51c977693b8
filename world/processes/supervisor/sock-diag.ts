/**
 * Asks Linux for its TCP sockets through netlink (sock_diag(7)), which is far quicker than /proc, and leaves out closed connections. Node
 * cannot open such a socket, but it can use one that it inherits. So Perl, which Debian and Ubuntu always have, opens one and starts Node.
 */

import { existsSync, readSync, writeSync } from 'node:fs';
import { endianness } from 'node:os';
import type { Program } from './child.ts';
import type { TcpSocket } from './tcp-table.ts';

const PERL = '/usr/bin/perl';
const DESCRIPTOR = 'ORDEAL_SOCK_DIAG';
/** AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG. `$^F` keeps the socket open across exec. */
const OPEN = `$^F = 255; $ENV{${DESCRIPTOR}} = fileno S if socket S, 16, 2, 4; exec { $ARGV[0] } @ARGV`;

const [AF_INET, AF_INET6, IPPROTO_TCP] = [2, 10, 6];
const [NLMSG_DONE, SOCK_DIAG_BY_FAMILY, REQUEST_AND_DUMP] = [3, 20, 0x301];
const ALL_STATES_BUT_TIME_WAIT = 0xfff & ~(1 << 6);
const [HEADER_BYTES, REQUEST_BYTES] = [16, 72];
/** Offsets in `inet_diag_msg`. Ports are in network byte order. */
const AT = { localPort: 4, remotePort: 6, inode: 68 };

let descriptor = Number(process.env[DESCRIPTOR]);
const answer = Buffer.alloc(32_768);

/** Lets one of our programs use `socketsByNetlink`, where this machine allows it. */
export function withSockDiag(command: readonly string[]): Program {
  if (process.platform !== 'linux' || endianness() !== 'LE' || !existsSync(PERL)) return { command };
  return { command: [PERL, '-e', OPEN, '--', ...command], environment: { PERL5OPT: undefined, PERL_BADLANG: '0' } };
}

/** All open sockets in this process's network. Null if the process has no netlink socket, or the kernel does not answer. */
export function socketsByNetlink(): TcpSocket[] | null {
  if (Number.isNaN(descriptor)) return null;
  try {
    return [...dump(AF_INET), ...dump(AF_INET6)];
  } catch {
    descriptor = Number.NaN;
    return null;
  }
}

function dump(family: number): TcpSocket[] {
  const request = Buffer.alloc(REQUEST_BYTES);
  request.writeUInt32LE(REQUEST_BYTES, 0);
  request.writeUInt16LE(SOCK_DIAG_BY_FAMILY, 4);
  request.writeUInt16LE(REQUEST_AND_DUMP, 6);
  request.set([family, IPPROTO_TCP], HEADER_BYTES);
  request.writeUInt32LE(ALL_STATES_BUT_TIME_WAIT, HEADER_BYTES + 4);
  writeSync(descriptor, request);
  const sockets: TcpSocket[] = [];
  for (;;) {
    const length = readSync(descriptor, answer);
    for (let at = 0; at < length; at += answer.readUInt32LE(at)) {
      const [type, body] = [answer.readUInt16LE(at + 4), at + HEADER_BYTES];
      if (type === NLMSG_DONE && answer.readInt32LE(body) === 0) return sockets;
      if (type !== SOCK_DIAG_BY_FAMILY) throw new Error('the kernel does not list TCP sockets');
      const inode = answer.readUInt32LE(body + AT.inode);
      const [localPort, remotePort] = [
        answer.readUInt16BE(body + AT.localPort),
        answer.readUInt16BE(body + AT.remotePort),
      ];
      if (inode !== 0) sockets.push({ localPort, remotePort, inode: String(inode) });
    }
  }
}
