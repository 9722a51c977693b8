#!/usr/bin/env node
// A Maelstrom node: a set spreads by gossip, and keys are stored in the service lin-kv. With --alone the nodes share
// nothing.
import readline from 'node:readline';

const alone = process.argv.includes('--alone');
const GOSSIP_MS = 100;
let me = '';
let peers = [];
let messages = 0;
const elements = new Set();
const values = new Map();
const waiting = new Map();

const send = (dest, body) => console.log(JSON.stringify({ src: me, dest, body: { msg_id: ++messages, ...body } }));
const ask = (dest, body, then) => {
  waiting.set(messages + 1, then);
  send(dest, body);
};

function gossip() {
  for (const peer of peers) send(peer, { type: 'gossip', elements: [...elements] });
}

function own({ type, key, value, from, to }) {
  const held = values.get(key);
  if (type === 'read') return held === undefined ? { type: 'error', code: 20 } : { type: 'read_ok', value: held };
  if (type === 'cas' && held !== from) return { type: 'error', code: held === undefined ? 20 : 22 };
  values.set(key, type === 'cas' ? to : value);
  return { type: `${type}_ok` };
}

const HANDLERS = {
  init({ node_id, node_ids }) {
    me = node_id;
    peers = node_ids.filter((node) => node !== me);
    if (!alone) setInterval(gossip, GOSSIP_MS);
  },
  add: ({ element }) => void elements.add(element),
  read: () => ({ value: [...elements] }),
};

readline.createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, body } = JSON.parse(line);
  const { type, msg_id, in_reply_to } = body;
  const reply = (answer) => send(src, { type: `${type}_ok`, ...answer, in_reply_to: msg_id });
  if (in_reply_to !== undefined) {
    waiting.get(in_reply_to)?.(body);
    waiting.delete(in_reply_to);
  } else if (type === 'gossip') {
    for (const element of body.elements) elements.add(element);
  } else if (body.key !== undefined) {
    if (alone) reply(own(body));
    else
      ask('lin-kv', { ...body, msg_id: messages + 1 }, ({ type, code, text, value }) =>
        reply({ type, code, text, value }),
      );
  } else reply(HANDLERS[type](body));
});
