// One node in memory, whose compare-and-set works only for numbers, or else only for texts up to a length.
import { defineNode } from 'ordeal';

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'numeric-cas',
  nodes: 1,
  options: { textBytesMax: 0 },
  operations: ['read', 'write', 'cas'],
  start({ options }) {
    const rows = new Map();
    return {
      request({ f, key, value }, reply) {
        const held = rows.get(key) ?? null;
        if (f === 'read') return reply.ok(held);
        if (f === 'cas' && (held !== value[0] || held?.length > options.textBytesMax)) return reply.ok(false);
        rows.set(key, f === 'cas' ? value[1] : value);
        reply.ok(true);
      },
    };
  },
});
