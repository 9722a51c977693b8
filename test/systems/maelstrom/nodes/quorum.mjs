#!/usr/bin/env node
// A Maelstrom node for lin-kv: registers whose reads and writes ask a majority (Attiya, Bar-Noy and Dolev, 1995).
// With --counts-twice, one node that answers often enough passes for a majority.
import readline from 'node:readline';

const countsTwice = process.argv.includes('--counts-twice');
const ASK_AGAIN_MS = 20;
const GIVE_UP_MS = 1000;
const entries = new Map();
const waiting = new Map();
let me = '';
let peers = [];
let messages = 0;

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body }));
const entryOf = (key) => entries.get(key) ?? { version: 0, writer: '', value: null };

function keep(key, entry) {
  const { version, writer } = entryOf(key);
  if (entry.version > version || (entry.version === version && entry.writer > writer)) entries.set(key, entry);
}

/** Sends this node's entry to the others and takes theirs, until they are a majority together with this node. */
function exchange(key) {
  const body = { type: 'exchange', key, entry: entryOf(key), msg_id: ++messages };
  const answered = [];
  const hasMajority = () => answered.length >= peers.length / 2;
  const ask = (waitMs) => {
    if (hasMajority() || waitMs > GIVE_UP_MS) return;
    for (const peer of peers) send(peer, body);
    setTimeout(() => ask(2 * waitMs), waitMs);
  };
  ask(ASK_AGAIN_MS);
  return new Promise((resolve) =>
    waiting.set(body.msg_id, (peer, { entry }) => {
      keep(key, entry);
      if (countsTwice || !answered.includes(peer)) answered.push(peer);
      if (hasMajority()) resolve();
    }),
  );
}

const HANDLERS = {
  init({ node_id, node_ids }) {
    me = node_id;
    peers = node_ids.filter((node) => node !== me);
  },
  exchange({ key, entry }) {
    keep(key, entry);
    return { entry: entryOf(key) };
  },
  async read({ key }) {
    await exchange(key);
    const { value } = entryOf(key);
    // All later reads must see what this one has seen.
    await exchange(key);
    return { value };
  },
  async write({ key, value }) {
    await exchange(key);
    keep(key, { version: entryOf(key).version + 1, writer: me, value });
    await exchange(key);
  },
};

readline.createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to !== undefined) waiting.get(body.in_reply_to)(src, body);
  else send(src, { type: `${body.type}_ok`, ...(await HANDLERS[body.type](body)), in_reply_to: body.msg_id });
});
