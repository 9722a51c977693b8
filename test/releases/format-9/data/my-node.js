// A node as an event handler. Try: npx ordeal run --system ./my-node.js --world simulator
// Look for mistakes in many worlds: npx ordeal hunt --system ./my-node.js
// And with one, to answer before the disk has a write: npx ordeal hunt --system ./my-node.js --set acknowledge=early
import { defineNode } from 'ordeal';

const WAIT_NS = 1_000_000_000;

/** n1 keeps all values and answers a write when its disk has it; the others pass on what they are asked. */
export default defineNode({
  name: 'my-node',
  nodes: 3,
  options: { acknowledge: ['durable', 'early'] },
  operations: ['read', 'write'],
  start(host) {
    const values = new Map();
    // Messages may come twice, and after a restart, too: no write may be done again.
    const written = new Set();
    for (const { id, key, value } of readLog(host.disk)) {
      written.add(id);
      values.set(key, value);
    }
    const waiting = new Map();
    // Differs at each start of this node.
    const life = `${host.id}.${host.random('life', 0)}`;
    let asked = 0;

    const answer = (id, { f, key, value }, done) => {
      if (f === 'read') return done(values.get(key) ?? null);
      if (written.has(id)) return;
      written.add(id);
      const keep = () => {
        values.set(key, value);
        done(null);
      };
      host.disk.append('log', new TextEncoder().encode(`${JSON.stringify({ id, key, value })}\n`));
      if (host.options.acknowledge === 'early') keep();
      else host.disk.sync('log', keep);
    };

    return {
      message(from, { id, operation, result }) {
        if (operation !== undefined) answer(id, operation, (found) => host.send(from, { id, result: found }));
        else waiting.get(id)?.ok(result);
      },
      request(operation, reply) {
        const id = `${life}.${asked++}`;
        if (host.id === 'n1') return answer(id, operation, (result) => reply.ok(result));
        waiting.set(id, reply);
        host.after(WAIT_NS, () => waiting.delete(id));
        host.send('n1', { id, operation });
      },
      status: () => ({ role: host.id === 'n1' ? 'leader' : 'follower' }),
    };
  },
});

/** All entries. What a crash has torn was never acknowledged: it is cut off, so that later lines stand alone. */
function readLog(disk) {
  const bytes = disk.read('log');
  if (bytes === null) return [];
  const entries = [];
  let sound = 0;
  for (let end = bytes.indexOf(10); end >= 0; end = bytes.indexOf(10, sound)) {
    try {
      entries.push(JSON.parse(new TextDecoder().decode(bytes.subarray(sound, end))));
    } catch {
      break;
    }
    sound = end + 1;
  }
  disk.truncate('log', sound);
  return entries;
}
