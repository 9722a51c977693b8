#!/usr/bin/env node
// A Maelstrom node that keeps everything in its own memory: `quirky.mjs QUIRK`. Some quirks are flaws, and some are
// allowed.
import readline from 'node:readline';

const [quirk] = process.argv.slice(2);
const values = new Map();
const commits = new Map();
const refusal = (code) => ({ type: 'error', code });
const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
let isStarted = false;

const HANDLERS = {
  async init({ node_id: me }) {
    if (quirk === 'starts-late' && me === 'n0') await new Promise((resolve) => setTimeout(resolve, 300));
    isStarted = true;
    if (quirk === 'starts-late' && me !== 'n0') send(me, 'n0', { type: 'hello' });
    return {};
  },
  hello() {
    if (!isStarted) throw new Error('too early');
  },
  echo: ({ echo }, src) => (quirk === 'throws' ? values.get(src).missing : { echo }),
  txn({ txn }) {
    if (quirk === 'forgets') values.clear();
    if (quirk === 'only-reads' && txn.some(([f]) => f !== 'r')) return refusal(10);
    const step = ([f, key, value]) => {
      if (f !== 'r') values.set(key, value);
      return [f, key, values.get(key) ?? (quirk === 'zero' ? 0 : null)];
    };
    return { txn: txn.map(step) };
  },
  send({ key, msg }) {
    values.set(key, [...(values.get(key) ?? []), msg]);
    return { offset: values.get(key).length - 1 };
  },
  poll({ offsets }) {
    const keys = Object.keys(offsets);
    if (quirk === 'refuses-new-keys' && keys.some((key) => !values.has(key))) return refusal(20);
    const isPast = (key) => offsets[key] >= (values.get(key) ?? []).length;
    if (quirk === 'refuses-the-end' && keys.every(isPast)) return refusal(22);
    if (quirk === 'refuses-the-middle' && keys.some((key) => offsets[key] > 0)) return refusal(22);
    const page = quirk === 'refuses-the-middle' ? 1 : 2;
    const from = (key) => [...(values.get(key) ?? []).entries()].slice(offsets[key], offsets[key] + page);
    return { msgs: Object.fromEntries(keys.map((key) => [key, from(key)]).filter(([, some]) => some.length > 0)) };
  },
  commit_offsets({ offsets }) {
    if (quirk !== 'forgets') for (const [key, offset] of Object.entries(offsets)) commits.set(key, offset);
    return {};
  },
  list_committed_offsets: ({ keys }) => ({ offsets: Object.fromEntries(keys.map((key) => [key, commits.get(key)])) }),
};

readline.createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, dest, body } = JSON.parse(line);
  console.error(`from ${src}`);
  const reply = await HANDLERS[body.type](body, src);
  if (reply !== undefined) send(dest, src, { type: `${body.type}_ok`, ...reply, in_reply_to: body.msg_id });
});
