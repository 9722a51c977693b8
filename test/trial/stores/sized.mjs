// One node that logs and syncs each change. Its options give it limits, and flaws that need long or many data.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'sized',
  nodes: 1,
  options: {
    // A flaw shows at the length or the count `at`.
    flaw: [
      'none',
      'confuses-keys',
      'loses-value',
      'loses-key',
      'cuts-values',
      'drops-rows',
      'revives',
      'hides-row',
      'hides-value',
      'hangs',
      'hides-long-values',
      'dies',
      'refuses-all-writes',
      'ignores-long-values',
    ],
    at: 0,
    // Ways in which a correct store is awkward.
    quirk: ['none', 'only-numbers', 'parses-keys', 'drops-replies', 'slow', 'slow-after-restart'],
    keyMax: 100_000,
    valueMax: 1_000_000,
    room: 1_000_000,
    roomBytes: 1e12,
  },
  operations: ['read', 'write', 'delete'],
  start(host) {
    const { flaw, at, quirk, keyMax, valueMax, room, roomBytes } = host.options;
    const text = Buffer.from(host.disk.read('log') ?? []).toString();
    host.disk.truncate('log', text.lastIndexOf('\n') + 1);
    const changes = text
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line));
    const rows = new Map(changes.filter(([, value]) => value !== null || flaw !== 'revives' || changes.length < at));
    const hasRestarted = changes.length > 0;
    let changeCount = 0;
    let idleAt = 0;
    let usedBytes = 0;

    function slotOf(key) {
      if (quirk === 'parses-keys') return Number(key.slice(1));
      return flaw === 'confuses-keys' ? key.slice(0, at) : key;
    }
    function toStored(key, value) {
      if (flaw === 'loses-value' && value?.length === at) return null;
      if (flaw === 'loses-key' && key.length === at) return null;
      return flaw === 'cuts-values' && value?.length > at ? value.slice(0, at) : value;
    }
    function change(key, value, reply) {
      if (flaw === 'hangs' && rows.size >= at) return;
      if (flaw === 'ignores-long-values' && value?.length >= at) return;
      if (flaw === 'refuses-all-writes' && rows.size >= at) return reply.notDone('read-only');
      if (value?.length > valueMax) return reply.notDone('value too long');
      if (quirk === 'only-numbers' && typeof value === 'string') return reply.notDone('not a number');
      if (rows.size >= room && !rows.has(slotOf(key))) return reply.notDone('full');
      usedBytes += String(value).length;
      if (usedBytes > roomBytes) return reply.notDone('timeout in the search for space');
      // Of the changes without a reply, every other one takes effect.
      const turn = quirk === 'drops-replies' ? ++changeCount % 40 : -1;
      if (turn === 0) return;
      const row = [slotOf(key), toStored(key, value)];
      host.disk.append('log', Buffer.from(`${JSON.stringify(row)}\n`));
      host.disk.sync('log', () => {
        if (flaw === 'drops-rows' && rows.size === at) rows.delete([...rows.keys()][at - 7]);
        rows.set(...row);
        if (turn !== 20) reply.ok();
      });
    }
    function execute({ f, key, value }, reply) {
      if (key.length > keyMax) return reply.notDone('key too long');
      if (flaw === 'dies' && rows.size >= at) return reply.notDone('index out of range');
      if (f !== 'read') return change(key, f === 'write' ? value : null, reply);
      if (flaw === 'hides-row' && hasRestarted && [...rows.keys()][at] === key) return reply.notDone('bad page');
      if (flaw === 'hides-value' && rows.get(key)?.length === at) return reply.notDone('bad record');
      if (flaw === 'hides-long-values' && rows.get(key)?.length >= at) return reply.notDone('bad record');
      reply.ok(rows.get(slotOf(key)) ?? null);
    }
    return {
      request(request, reply) {
        if (quirk !== 'slow' && !(quirk === 'slow-after-restart' && hasRestarted)) return execute(request, reply);
        // It serves ten calls a second.
        idleAt = Math.max(idleAt, host.now()) + 1e8;
        host.after(idleAt - host.now(), () => execute(request, reply));
      },
    };
  },
});
