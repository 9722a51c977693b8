#!/usr/bin/env node
// A Maelstrom node for each workload: `challenges.mjs SOLUTION [FLAW]`. Without a flaw, the solution is correct.
import readline from 'node:readline';

const [solution, flaw] = process.argv.slice(2);
const RETRY_MS = 300;
const waiting = new Map();
const values = new Map();
const elements = new Set();
let [me, nodes, neighbours, ids, count] = ['', [], [], 0, 0];

/** Writes a bigint as a plain number. */
function send(dest, body) {
  const line = JSON.stringify({ src: me, dest, body }, (_, value) => (typeof value === 'bigint' ? `#${value}` : value));
  console.log(line.replace(/"#(\d+)"/g, '$1'));
}

function ask(dest, body) {
  send(dest, { ...body, msg_id: ++ids, in_reply_to: null });
  return new Promise((resolve) => waiting.set(ids, resolve));
}

function insist(dest, body) {
  const attempt = () => ask(dest, body).then(() => clearInterval(timer));
  const timer = flaw === 'no-retries' ? undefined : setInterval(attempt, RETRY_MS);
  attempt();
}

const others = () => nodes.filter((node) => node !== me);
const refusal = (code) => ({ type: 'error', code });
const atHub = (handler) => (body) => (me === 'n0' || flaw === 'alone' ? handler(body) : ask('n0', body));

function spread(body, src, element, targets) {
  if (elements.has(element)) return;
  elements.add(element);
  console.error(`learned ${element} from ${src}`);
  for (const node of targets) if (node !== src) insist(node, body);
}

/** Changes a key of a service, and returns its value before. */
async function update(service, key, initial, change) {
  for (;;) {
    const { value = initial } = await ask(service, { type: 'read', key });
    const cas = { type: 'cas', key, from: value, to: change(value), create_if_not_exists: true };
    if ((await ask(service, cas)).type === 'cas_ok' || flaw === 'ignores-conflicts') return value;
  }
}

const readKeys = async (keys, read) =>
  Object.fromEntries(await Promise.all(keys.map(async (key) => [key, await read(key)])));
const stored = async (key) => (await ask('lin-kv', { type: 'read', key })).value;

const counter = {
  add: async ({ delta }) =>
    void (await update('seq-kv', 'sum', 0, (sum) => sum + (flaw === 'ignores-sign' ? Math.abs(delta) : delta))),
  async read() {
    // Only a real change makes seq-kv show its newest state.
    await ask('seq-kv', { type: 'write', key: me, value: ++count });
    return { value: (await ask('seq-kv', { type: 'read', key: 'sum' })).value ?? 0 };
  },
};

const SOLUTIONS = {
  echo: {
    echo({ echo }) {
      if (flaw === 'stranger') send('n7', { type: 'hello' });
      return { echo: flaw === 'garbles' ? `${echo}!` : echo };
    },
  },
  'unique-ids': {
    generate({ msg_id }) {
      if (++count % 2 === 0 && flaw === 'refuses') return refusal(11);
      return { id: flaw === 'request-id' ? msg_id : (1n << 62n) + BigInt(count * nodes.length + nodes.indexOf(me)) };
    },
  },
  broadcast: {
    topology({ topology }) {
      neighbours = topology[me];
    },
    broadcast: (body, src) => spread(body, src, body.message, neighbours),
    read: () => ({ messages: elements.size === 0 ? null : [...elements] }),
  },
  'g-set': {
    add: (body, src) => spread(body, src, body.element, me === 'n0' ? others() : ['n0']),
    read: () => ({ value: [...elements] }),
  },
  'g-counter': counter,
  'pn-counter': counter,
  kafka: {
    send: async ({ key, msg }) => ({ offset: 10 * (await update('lin-kv', key, [], (log) => [...log, msg])).length }),
    async poll({ offsets }) {
      const read = async (key) =>
        ((await stored(key)) ?? [])
          .map((msg, at) => [10 * at, msg])
          .filter(([offset]) => offset >= offsets[key])
          .slice(0, 5);
      return { msgs: await readKeys(Object.keys(offsets), read) };
    },
    async commit_offsets({ offsets }) {
      for (const [key, offset] of Object.entries(offsets))
        await update('lin-kv', `committed ${key}`, 0, (old) => (flaw === 'miscommits' ? 1e6 : Math.max(old, offset)));
    },
    list_committed_offsets: async ({ keys }) => ({
      offsets: await readKeys(keys, (key) => stored(`committed ${key}`)),
    }),
  },
  'lin-kv': {
    read: (body) => ask('lin-kv', body),
    write: (body) => ask('lin-kv', body),
    async cas(body) {
      if (!Number.isInteger(body.from)) throw new Error('"from" is not an integer');
      if (flaw === 'never-matches') return refusal(22);
      const reply = await ask('lin-kv', body);
      return flaw === 'says-absent' && reply.code === 22 ? refusal(20) : reply;
    },
  },
  'txn-list-append': {
    txn: atHub(({ txn }) => ({
      txn: txn.map(([f, key, value]) => {
        if (f === 'append') values.set(key, [...(values.get(key) ?? []), value]);
        return [f, key, value ?? values.get(key) ?? null];
      }),
    })),
  },
  // Totally available: the write with the highest Lamport time wins.
  'txn-rw-register': {
    txn({ txn }) {
      const time = ++count + nodes.indexOf(me) / nodes.length;
      const steps = txn.map(([f, key, value]) => {
        if (f === 'w') values.set(key, { time, value });
        return [f, key, values.get(key)?.value ?? null];
      });
      const writes = txn.filter(([f]) => f === 'w');
      for (const node of others()) insist(node, { type: 'replicate', time, writes });
      return flaw === 'aborts-late' && count % 5 === 0 ? refusal(30) : { txn: steps };
    },
    replicate({ time, writes }) {
      count = Math.max(count, Math.floor(time));
      for (const [, key, value] of writes) if (time >= (values.get(key)?.time ?? 0)) values.set(key, { time, value });
    },
  },
};

readline.createInterface({ input: process.stdin }).on('line', async (line) => {
  const { src, body } = JSON.parse(line);
  if (body.in_reply_to) return waiting.get(body.in_reply_to)?.(body);
  if (body.type === 'init') [me, nodes] = [body.node_id, body.node_ids];
  const reply = await SOLUTIONS[solution][body.type]?.(body, src);
  send(src, { type: `${body.type}_ok`, ...reply, msg_id: null, in_reply_to: body.msg_id });
});
