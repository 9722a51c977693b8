#!/usr/bin/env node
// A broadcast node on Node's event loop. It repeats each value to each peer until that peer acknowledges it.
// Gossip carries the time and a random id, so that the output depends on the clock and on randomness.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline';

let self;
const values = new Set();
/** The values that each peer is known to have. */
const acknowledged = new Map();

function send(dest, body) {
  console.log(JSON.stringify({ src: self, dest, body }));
}

function learn(peer, messages) {
  for (const value of messages) {
    values.add(value);
    acknowledged.get(peer).add(value);
  }
}

function handle({ src, body }) {
  const reply = (fields) => send(src, { type: `${body.type}_ok`, in_reply_to: body.msg_id, ...fields });
  switch (body.type) {
    case 'init':
      self = body.node_id;
      for (const node of body.node_ids) if (node !== self) acknowledged.set(node, new Set());
      scheduleGossip();
      return reply();
    case 'topology':
      return reply();
    case 'broadcast':
      values.add(body.message);
      return reply();
    case 'read':
      return reply({ messages: [...values] });
    case 'gossip':
      learn(src, body.messages);
      return send(src, { type: 'gossip_ok', messages: body.messages });
    case 'gossip_ok':
      return learn(src, body.messages);
  }
}

function gossip() {
  const peers = [...acknowledged.keys()];
  while (peers.length > 0) {
    const [peer] = peers.splice(Math.floor(Math.random() * peers.length), 1);
    const messages = [...values].filter((value) => !acknowledged.get(peer).has(value));
    if (messages.length > 0) send(peer, { type: 'gossip', messages, sent_at: Date.now(), id: randomUUID() });
  }
  scheduleGossip();
}

/** The timer is unreferenced so that the process ends with its input. */
function scheduleGossip() {
  setTimeout(gossip, 50 + Math.random() * 100).unref();
}

createInterface({ input: process.stdin }).on('line', (line) => handle(JSON.parse(line)));
