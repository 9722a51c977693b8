// One node that logs and syncs each write. Its flaws show after a restart.
import { defineNode } from 'ordeal';

const SECOND_NS = 1e9;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'fragile',
  nodes: 1,
  options: { flaw: ['none', 'forgets', 'corrupt', 'slow'] },
  operations: ['read', 'write'],
  start(host) {
    const { flaw } = host.options;
    const text = Buffer.from(host.disk.read('log') ?? []).toString();
    const lines = text.split('\n').slice(0, -1);
    host.disk.truncate('log', text.lastIndexOf('\n') + 1);
    const values = new Map(flaw === 'forgets' ? [] : lines.map((line) => JSON.parse(line)));
    let isDown = lines.length > 0 && ['corrupt', 'slow'].includes(flaw);
    host.after(35 * SECOND_NS, () => {
      isDown &&= flaw !== 'slow';
    });
    return {
      request({ f, key, value }, reply) {
        if (isDown) return reply.notDone('bad page');
        if (f === 'read') return reply.ok(values.get(key) ?? null);
        host.disk.append('log', Buffer.from(`${JSON.stringify([key, value])}\n`));
        host.disk.sync('log', () => {
          values.set(key, value);
          reply.ok();
        });
      },
    };
  },
});
