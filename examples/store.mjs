// A key-value store to try Ordeal on. n1 keeps the data in a log and sends copies to the others a little later; they pass on
// what they are asked.
// With --reads copy they answer reads from their copies instead: quicker, and wrong.
//
// node store.mjs --id n1 --port 10001 --peers 127.0.0.1:10007,127.0.0.1:10009 --data DIRECTORY --reads primary
import { appendFileSync, fsyncSync, openSync, readFileSync } from 'node:fs';

import http from 'node:http';
import { parseArgs } from 'node:util';

const text = { type: 'string' };
const { values: given } = parseArgs({ options: { id: text, port: text, peers: text, data: text, reads: text } });
const peers = given.peers.split(',').filter((peer) => peer !== '');
const isPrimary = given.id === 'n1';
const log = openSync(`${given.data}/log`, 'a+');
fsyncSync(log);
if (process.platform !== 'win32') fsyncSync(openSync(given.data));
const data = {};
for (const line of readFileSync(log, 'utf8').split('\n'))
  try {
    Object.assign(data, JSON.parse(line));
  } catch {
    // A torn line was never acknowledged.
  }

function keep(key, value) {
  appendFileSync(log, `\n${JSON.stringify({ [key]: value })}\n`);
  if (isPrimary) fsyncSync(log);
  data[key] = value;
}

function sendCopies(key) {
  for (const peer of peers) ask(peer, `/${key}/copy`, 'PUT', JSON.stringify(data[key])).catch(() => {});
}

function ask(peer, path, method, body) {
  return fetch(`http://${peer}${path}`, { method, body, signal: AbortSignal.timeout(500) });
}

async function answer(method, path, body) {
  const [, key, isCopy] = path.split('/');
  if (isCopy !== undefined) return keep(key, JSON.parse(body));
  if (method === 'GET' && (isPrimary || given.reads === 'copy')) return data[key] ?? null;
  if (!isPrimary) {
    const response = await ask(peers[0], path, method, body);
    if (!response.ok) throw new Error(await response.text());
    return response.json();
  }
  const change = JSON.parse(body);
  if ('expected' in change && change.expected !== (data[key] ?? null)) return false;
  keep(key, change.value);
  setTimeout(sendCopies, 200, key);
  return true;
}

http
  .createServer(async (request, response) => {
    let body = '';
    for await (const part of request) body += part;
    try {
      response.end(JSON.stringify((await answer(request.method, request.url, body || undefined)) ?? null));
    } catch (error) {
      response.writeHead(503).end(error.message);
    }
  })
  .listen(Number(given.port), '127.0.0.1', () => console.log(`${given.id} listens`));
