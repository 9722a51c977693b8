/**
 * A replica as a server: `node server.mjs ID PORT LABEL PEERS`. It streams its messages to each peer in one endless
 * request.
 */

import { createSocket, type Socket } from 'node:dgram';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type ClientRequest, createServer, request } from 'node:http';
import { createConnection } from 'node:net';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { needsOwnHost } from '../case.ts';
import { HEADER_LIMIT, serve } from '../store/http.ts';
import { note } from '../store/journal.ts';
import { isSimulatedServer, writeDiagnostics } from '../store/log-files.ts';
import { replicaInOwnProcess } from '../store/own-process.ts';
import { thisCase } from '../store/this-case.ts';
import { answersAsMember, configuredPeers } from './member.ts';
import { makes } from './mistakes.ts';
import { crash, detachWorker, exitIfLocked, exitWithoutPrimary } from './process-habits.ts';

const [id = '', port, label, peers = configuredPeers()] = process.argv.slice(2);
const nodes = Array.from({ length: thisCase.nodes }, (_, at) => `n${at + 1}`);
const streams = new Map<string, ClientRequest>();
const others = nodes.filter((node) => node !== id);
/** Clients and peers reach a node with its own host from outside. */
const listenHost = needsOwnHost(thisCase) ? '0.0.0.0' : '127.0.0.1';
/** Long enough for the other nodes to start. */
const BIND_AFTER_MS = 100;

const addressOf = (peer: string): string => peers.split(',')[others.indexOf(peer)] ?? '';

function connect(to: string): ClientRequest {
  const stream = request(`http://${addressOf(to)}/peer`, { method: 'POST', agent: false });
  stream.setNoDelay(true);
  streams.set(to, stream);
  if (to === nodes[0] && thisCase.quirks.includes('needs-primary')) stream.on('close', exitWithoutPrimary);
  return stream.on('error', () => {}).on('close', () => streams.delete(to));
}

/** Each node leaves its port in its directory, where the others find it. */
function overUdp(): (to: string, text: string) => void {
  const socket = createSocket('udp4').on('error', () => {});
  socket.bind(0, '127.0.0.1', () => writeFileSync('udp', String(socket.address().port)));
  return (to, text) => {
    const theirs = existsSync(`../${to}/udp`) && Number(readFileSync(`../${to}/udp`, 'utf8'));
    if (theirs) socket.send(text, theirs, '127.0.0.1');
  };
}

function overLink(to: string, text: string): void {
  if (!thisCase.quirks.includes('independent')) (streams.get(to) ?? connect(to)).write(text);
}

/** Beside each message, a node probes the peer at its own port, in a connection that is too short to be sampled. */
function overLinkAndOwnPort(): (to: string, text: string) => void {
  writeFileSync('port', String(port));
  return (to, text) => {
    const theirs = existsSync(`../${to}/port`) && Number(readFileSync(`../${to}/port`, 'utf8'));
    if (theirs) {
      const probe = createConnection(theirs, '127.0.0.1').on('error', () => {});
      process.nextTick(() => probe.destroy());
    }
    overLink(to, text);
  };
}

const piecesByMessage = new Map<string, string[]>();
let sentMessages = 0;

/** A long value does not fit into one datagram. */
function sendInPieces(socket: Socket, text: string): void {
  const pieces = text.match(/.{1,8000}/gsu) ?? [];
  const name = `${id} ${process.pid} ${sentMessages++}`;
  for (const [index, piece] of pieces.entries()) socket.send(JSON.stringify([name, index, pieces.length, piece]));
}

function receivePiece(datagram: Buffer): void {
  const [name, index, count, piece] = JSON.parse(String(datagram)) as [string, number, number, string];
  const pieces = piecesByMessage.get(name) ?? [];
  pieces[index] = piece;
  piecesByMessage.set(name, pieces);
  if (Object.keys(pieces).length < count) return;
  piecesByMessage.delete(name);
  replica.message(JSON.parse(pieces.join('')));
}

/** A node connects its sockets at once, and binds its own port only later. In the simulator, no proxy lies between. */
function overConnectedUdp(): (to: string, text: string) => void {
  const senders = new Map<string, (text: string) => void>();
  for (const peer of others) {
    const { hostname: host, port: theirs } = new URL(`udp://${addressOf(peer)}`);
    const socket = createSocket('udp4').on('error', () => {});
    socket.connect(Number(theirs), host, () => senders.set(peer, (text) => sendInPieces(socket, text)));
  }
  const receiver = createSocket('udp4', receivePiece);
  setTimeout(() => receiver.bind(Number(port), listenHost), BIND_AFTER_MS);
  return (to, text) => senders.get(to)?.(text);
}

/**
 * Beside each message, a node sends a datagram that names no address. It binds its port only after all peers have
 * connected to it, so nobody listens there when they do.
 */
function overLinkAndEarlyUdp(): (to: string, text: string) => void {
  writeFileSync('port', String(port));
  const sockets = new Map<string, Socket>();
  let isBinding = false;
  return (to, text) => {
    const theirs = existsSync(`../${to}/port`) && Number(readFileSync(`../${to}/port`, 'utf8'));
    if (theirs && !sockets.has(to)) {
      const socket = createSocket('udp4').on('error', () => {});
      sockets.set(to, socket);
      socket.connect(theirs, '127.0.0.1', () => writeFileSync(`connected-to-${to}`, ''));
    }
    if (!isBinding && others.every((peer) => existsSync(`../${peer}/connected-to-${id}`))) {
      isBinding = true;
      createSocket('udp4').bind(Number(port), '127.0.0.1', () => writeFileSync('bound', ''));
    }
    if (existsSync(`../${to}/bound`)) sockets.get(to)?.send(text);
    overLink(to, text);
  };
}

function chooseTransport(): (to: string, text: string) => void {
  if (makes('peers-use-udp')) return overUdp();
  if (makes('peers-learn-addresses')) return overLinkAndOwnPort();
  if (makes('peers-connect-udp-early')) return overLinkAndEarlyUdp();
  return thisCase.quirks.includes('connects-udp') ? overConnectedUdp() : overLink;
}

/** Fails only at a request. After a failed start, the simulator might give the nodes hosts by itself. */
function requireOwnHost(): void {
  if (hostname() === id) return;
  note('shared a host');
  throw new Error('this host is not a member');
}

/** Puts a datagram among the stored I/O events. */
function pingSelf(): void {
  const socket = createSocket('udp4');
  socket.on('message', () => socket.close());
  socket.bind(0, '127.0.0.1', () => socket.send('ping', socket.address().port, '127.0.0.1'));
}

if (thisCase.flaws.includes('aborts-on-stop') || thisCase.flaws.includes('throws-on-stop'))
  process.on('SIGTERM', () => {
    replica.feel('clean-stop');
    crash(thisCase.flaws.includes('throws-on-stop'));
  });
if (isSimulatedServer) pingSelf();
const send = chooseTransport();
note(`label ${label}`);
if (thisCase.quirks.includes('detaches-worker')) detachWorker();
exitIfLocked();
writeDiagnostics();
const replica = replicaInOwnProcess({
  id,
  nodes,
  infersPauses: isSimulatedServer,
  send: (to, message) => send(to, `${JSON.stringify(message)}\n`),
});
const server = createServer({ ...HEADER_LIMIT, requestTimeout: 0 }, (incoming, response) => {
  if (needsOwnHost(thisCase)) requireOwnHost();
  if (answersAsMember(id, nodes, incoming, response)) return;
  if (incoming.url !== '/peer') return serve(replica, incoming, response);
  createInterface({ input: incoming })
    .on('line', (line) => replica.message(JSON.parse(line)))
    .on('error', () => {});
}).listen(makes('wrong-port') ? 0 : Number(port), listenHost);
if (thisCase.flaws.includes('hangs-with-port-closed'))
  process.on('SIGTERM', () => {
    server.close().closeAllConnections();
    setInterval(() => {}, 1000);
  });
