/** A replica as a server: `node server.mjs ID PORT LABEL PEERS`. It streams its messages to each peer in one endless request. */

import { type ClientRequest, createServer, request } from 'node:http';
import { createInterface } from 'node:readline';
import { serve } from '../store/http.ts';
import { note } from '../store/journal.ts';
import { replicaInOwnProcess } from '../store/own-process.ts';
import { thisCase } from '../store/this-case.ts';
import { makes } from './mistakes.ts';

const [id = '', port, label, peers = ''] = process.argv.slice(2);
const nodes = Array.from({ length: thisCase.nodes }, (_, at) => `n${at + 1}`);
const streams = new Map<string, ClientRequest>();

function connect(to: string): ClientRequest {
  const address = peers.split(',')[nodes.filter((node) => node !== id).indexOf(to)];
  const stream = request(`http://${address}/peer`, { method: 'POST', agent: false });
  stream.setNoDelay(true);
  streams.set(to, stream);
  return stream.on('error', () => {}).on('close', () => streams.delete(to));
}

note(`label ${label}`);
const replica = replicaInOwnProcess({
  id,
  nodes,
  infersPauses: false,
  send: (to, message) => void (streams.get(to) ?? connect(to)).write(`${JSON.stringify(message)}\n`),
});
createServer({ requestTimeout: 0 }, (incoming, response) => {
  if (incoming.url !== '/peer') return serve(replica, incoming, response);
  createInterface({ input: incoming })
    .on('line', (line) => replica.message(JSON.parse(line)))
    .on('error', () => {});
}).listen(makes('wrong-port') ? 0 : Number(port), '127.0.0.1');
