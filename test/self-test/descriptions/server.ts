/**
 * A replica as a server: `node server.mjs ID PORT LABEL PEERS`. It streams its messages to each peer in one endless
 * request.
 */

import { createSocket } from 'node:dgram';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type ClientRequest, createServer, request } from 'node:http';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';
import { serve } from '../store/http.ts';
import { note } from '../store/journal.ts';
import { isSimulatedServer, writeDiagnostics } from '../store/log-files.ts';
import { replicaInOwnProcess } from '../store/own-process.ts';
import { thisCase } from '../store/this-case.ts';
import { answersAsMember, configuredPeers } from './member.ts';
import { makes } from './mistakes.ts';
import { detachWorker, exitIfLocked, exitWithoutPrimary } from './process-habits.ts';

const [id = '', port, label, peers = configuredPeers()] = process.argv.slice(2);
const nodes = Array.from({ length: thisCase.nodes }, (_, at) => `n${at + 1}`);
const streams = new Map<string, ClientRequest>();

function connect(to: string): ClientRequest {
  const address = peers.split(',')[nodes.filter((node) => node !== id).indexOf(to)];
  const stream = request(`http://${address}/peer`, { method: 'POST', agent: false });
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

/** Puts a datagram among the stored I/O events. */
function pingSelf(): void {
  const socket = createSocket('udp4');
  socket.on('message', () => socket.close());
  socket.bind(0, '127.0.0.1', () => socket.send('ping', socket.address().port, '127.0.0.1'));
}

if (isSimulatedServer) pingSelf();
const send = makes('peers-use-udp') ? overUdp() : makes('peers-learn-addresses') ? overLinkAndOwnPort() : overLink;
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
createServer({ requestTimeout: 0 }, (incoming, response) => {
  if (answersAsMember(id, nodes, incoming, response)) return;
  if (incoming.url !== '/peer') return serve(replica, incoming, response);
  createInterface({ input: incoming })
    .on('line', (line) => replica.message(JSON.parse(line)))
    .on('error', () => {});
}).listen(makes('wrong-port') ? 0 : Number(port), '127.0.0.1');
