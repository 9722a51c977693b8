// One node in memory with operations of its own. It can confuse long keys, and cut off or refuse long values.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'copying',
  nodes: 1,
  options: {
    keysCutAt: 1e6,
    valuesCutAt: 1e6,
    valueMax: 1e6,
    readableMax: 1e6,
    answeredMax: 1e6,
    keepsHighest: false,
    returnsPrevious: false,
  },
  operations: ['store', 'copy', 'fetch'],
  start({ options }) {
    const rows = new Map();
    const slotOf = (key) => key.slice(0, options.keysCutAt);
    return {
      request({ f, key, value }, reply) {
        const held = rows.get(slotOf(key)) ?? null;
        if (f === 'fetch' && held?.length > options.readableMax) return reply.notDone('bad record');
        if (value?.length > options.answeredMax) return;
        if (f === 'fetch') return reply.ok({ key, held });
        if (value.length > options.valueMax) return reply.notDone('too long');
        if (f === 'copy') rows.set(slotOf(value.to), held);
        else if (!options.keepsHighest || held === null || value - held > 0)
          rows.set(slotOf(key), value.slice?.(0, options.valuesCutAt) ?? value);
        reply.ok(options.returnsPrevious && f === 'store' ? held : undefined);
      },
    };
  },
});
