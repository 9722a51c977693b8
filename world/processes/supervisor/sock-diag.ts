/**
 * Asks Linux for its TCP sockets through netlink (sock_diag(7)), which is far quicker than /proc, and leaves out closed
 * connections. Node cannot open such a socket, but it can use one that it inherits. So Perl, which Debian and Ubuntu
 * always have, opens one and starts Node.
 */

import { existsSync, readSync, writeSync } from 'node:fs';
import { endianness } from 'node:os';
import type { ProgramLaunch } from './node-process.ts';
import type { SocketPorts, TcpSocket } from './tcp-table.ts';

const PERL = '/usr/bin/perl';
const DESCRIPTOR_VARIABLE = 'ORDEAL_SOCK_DIAG';
/** AF_NETLINK, SOCK_DGRAM, NETLINK_SOCK_DIAG. `$^F` keeps the socket open across exec. */
const OPEN_SOCKET_SCRIPT = `$^F = 255; $ENV{${DESCRIPTOR_VARIABLE}} = fileno S if socket S, 16, 2, 4; exec { $ARGV[0] } @ARGV`;

const AF_INET = 2;
const AF_INET6 = 10;
const IPPROTO_TCP = 6;
const NLMSG_DONE = 3;
const SOCK_DIAG_BY_FAMILY = 20;
const NLM_F_REQUEST = 0x1;
const NLM_F_DUMP = 0x300;
const ALL_STATES_BUT_TIME_WAIT = 0xfff & ~(1 << 6);
const HEADER_BYTES = 16;
/** Offsets in `nlmsghdr`, which begins with the length of the message. */
const HEADER_OFFSETS = { type: 4, flags: 6 };
const REQUEST_BYTES = 72;
/** Offsets in `inet_diag_msg`. Ports are in network byte order. */
const REPLY_OFFSETS = { localPort: 4, remotePort: 6, inode: 68 };
/** Offsets of `inet_diag_sockid` in a request. */
const REQUEST_OFFSETS = { localPort: 24, remotePort: 26, localHost: 28, remoteHost: 44, cookie: 64 };
const LOOPBACK = [127, 0, 0, 1];
const ANY_COOKIE = 0xff;

let descriptor = Number(process.env[DESCRIPTOR_VARIABLE]);
const reply = Buffer.alloc(32_768);

/**
 * Wraps the command of one of Ordeal's programs so that it can use `listSocketsByNetlink`, where this machine allows
 * it.
 */
export function withSockDiag(command: readonly string[]): ProgramLaunch {
  if (process.platform !== 'linux' || endianness() !== 'LE' || !existsSync(PERL)) return { command };
  return {
    command: [PERL, '-e', OPEN_SOCKET_SCRIPT, '--', ...command],
    environment: { PERL5OPT: undefined, PERL_BADLANG: '0' },
  };
}

/**
 * The open sockets in this process's network. Null if the process has no netlink socket, or the kernel does not answer.
 * With `only`, the list may lack all other sockets: the kernel finds one connection at once, but walks all its hash
 * buckets for a whole list.
 */
export function listSocketsByNetlink(only?: readonly SocketPorts[]): TcpSocket[] | null {
  if (Number.isNaN(descriptor)) return null;
  try {
    const found = only?.map(lookUp);
    const sockets = found?.every((socket) => socket !== null) ? found : [...dump(AF_INET), ...dump(AF_INET6)];
    // A socket that no process holds open has inode 0.
    return sockets.filter(({ inode }) => inode !== '0');
  } catch {
    descriptor = Number.NaN;
    return null;
  }
}

/** Null unless this connection exists, with 127.0.0.1 at both ends. */
function lookUp({ localPort, remotePort }: SocketPorts): TcpSocket | null {
  const request = buildRequest(AF_INET, NLM_F_REQUEST);
  request.writeUInt16BE(localPort, REQUEST_OFFSETS.localPort);
  request.writeUInt16BE(remotePort, REQUEST_OFFSETS.remotePort);
  for (const at of [REQUEST_OFFSETS.localHost, REQUEST_OFFSETS.remoteHost]) request.set(LOOPBACK, at);
  writeSync(descriptor, request.fill(ANY_COOKIE, REQUEST_OFFSETS.cookie));
  readSync(descriptor, reply);
  const socket = reply.readUInt16LE(HEADER_OFFSETS.type) === SOCK_DIAG_BY_FAMILY ? parseSocket(HEADER_BYTES) : null;
  // Without the connection, the kernel answers with a socket that listens on its port.
  return socket?.remotePort === remotePort ? socket : null;
}

function dump(family: number): TcpSocket[] {
  writeSync(descriptor, buildRequest(family, NLM_F_REQUEST | NLM_F_DUMP));
  const sockets: TcpSocket[] = [];
  for (;;) {
    const length = readSync(descriptor, reply);
    for (let at = 0; at < length; at += reply.readUInt32LE(at)) {
      const type = reply.readUInt16LE(at + HEADER_OFFSETS.type);
      const body = at + HEADER_BYTES;
      if (type === NLMSG_DONE && reply.readInt32LE(body) === 0) return sockets;
      if (type !== SOCK_DIAG_BY_FAMILY) throw new Error('the kernel does not list TCP sockets');
      sockets.push(parseSocket(body));
    }
  }
}

function buildRequest(family: number, flags: number): Buffer {
  const request = Buffer.allocUnsafe(REQUEST_BYTES).fill(0);
  request.writeUInt32LE(REQUEST_BYTES, 0);
  request.writeUInt16LE(SOCK_DIAG_BY_FAMILY, HEADER_OFFSETS.type);
  request.writeUInt16LE(flags, HEADER_OFFSETS.flags);
  request.set([family, IPPROTO_TCP], HEADER_BYTES);
  request.writeUInt32LE(ALL_STATES_BUT_TIME_WAIT, HEADER_BYTES + 4);
  return request;
}

const parseSocket = (body: number): TcpSocket => ({
  localPort: reply.readUInt16BE(body + REPLY_OFFSETS.localPort),
  remotePort: reply.readUInt16BE(body + REPLY_OFFSETS.remotePort),
  inode: String(reply.readUInt32LE(body + REPLY_OFFSETS.inode)),
});
