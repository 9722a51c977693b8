// One node that logs and syncs each write. Its flaws show after a restart, or with large values.
import { defineNode } from 'ordeal';

const SECOND_NS = 1e9;
const LOG_BYTES_MAX = 20_000;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'fragile',
  nodes: 1,
  options: {
    flaw: [
      'none',
      'forgets',
      'corrupt',
      'slow',
      'disconnects',
      'parses',
      'truncates',
      'refuses',
      'hangs',
      'exits',
      'exits-later',
      'sticks',
      'overflows',
      'drops',
      'unsynced',
    ],
    reads: ['prompt', 'slow', 'flaky', 'flaky-if-large', 'empty-after-restart'],
  },
  operations: ['read', 'write'],
  start(host) {
    const { flaw, reads } = host.options;
    const text = Buffer.from(host.disk.read('log') ?? []).toString();
    if (flaw === 'overflows' && text.length > LOG_BYTES_MAX) throw new Error('the log does not fit the buffer');
    const lines = text
      .slice(0, flaw === 'drops' ? LOG_BYTES_MAX : undefined)
      .split('\n')
      .slice(0, -1);
    host.disk.truncate('log', text.lastIndexOf('\n') + 1);
    const values = new Map(flaw === 'forgets' ? [] : lines.map((line) => JSON.parse(line)));
    let isDown = lines.length > 0 && ['corrupt', 'slow'].includes(flaw);
    host.after(35 * SECOND_NS, () => {
      isDown &&= flaw !== 'slow';
    });
    let closedConnections = lines.length > 0 && flaw === 'disconnects' ? 4 : 0;
    let readCount = 0;
    function answerRead(value, reply) {
      const isFlaky = reads === 'flaky' || (reads === 'flaky-if-large' && typeof value === 'string');
      if (isFlaky && ++readCount % 10 === 0) return reply.notDone('busy');
      if (reads === 'empty-after-restart' && lines.length > 0) return reply.ok(null);
      if (reads === 'slow') return host.after(SECOND_NS / 8, () => reply.ok(value));
      reply.ok(value);
    }
    return {
      request({ f, key, value }, reply) {
        if (isDown) return reply.notDone('bad page');
        if (closedConnections-- > 0) return reply.notDone('connection closed');
        if (f === 'read') return answerRead(values.get(key) ?? null, reply);
        const isLarge = value?.length > 100;
        if (isLarge && flaw === 'refuses' && values.size > 3) return reply.notDone('full');
        if (isLarge && flaw === 'hangs') return;
        if (isLarge && flaw === 'exits') throw new Error('too long');
        if (isLarge && flaw === 'exits-later' && values.size > 3) throw new Error('the checkpoint failed');
        if (isLarge && flaw === 'sticks' && values.size > 3) isDown = true;
        if (typeof value === 'string' && flaw === 'parses') value = Number.parseInt(value.slice(1), 10);
        if (isLarge && flaw === 'truncates') value = value.slice(0, 255);
        if (isLarge && flaw === 'unsynced') {
          values.set(key, value);
          host.after(SECOND_NS / 2, () => {
            host.disk.append('log', Buffer.from(`${JSON.stringify([key, value])}\n`));
            host.disk.sync('log', () => {});
          });
          return reply.ok();
        }
        host.disk.append('log', Buffer.from(`${JSON.stringify([key, value])}\n`));
        host.disk.sync('log', () => {
          values.set(key, value);
          reply.ok();
        });
      },
    };
  },
});
