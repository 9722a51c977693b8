// The nodes share their data in memory, so this runs only in the simulator. Its flaws need long keys or many keys.
import { defineNode } from 'ordeal';

const LONG_BYTES = 100;
const STALL_NS = 20e9;
let values;
let starts = 0;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'long-data',
  nodes: 3,
  options: {
    flaw: [
      'none',
      'limits-requests',
      'limits-answers',
      'scans-one-page',
      'n2-fails-long-keys',
      'hangs-on-long-deletes',
      'stalls-once',
    ],
  },
  operations: ['read', 'write', 'delete', 'scan'],
  start(host) {
    const { flaw } = host.options;
    if (starts++ % host.nodes.length === 0) values = new Map();
    let stalledUntil = 0;
    return {
      request({ f, key, value }, reply) {
        const isLong = key.length > LONG_BYTES;
        if (flaw === 'limits-requests' && `${key}${value}`.length > 400) return reply.notDone('request too large');
        if (flaw === 'n2-fails-long-keys' && f === 'read' && isLong && host.id === 'n2')
          return reply.notDone('bad page');
        if (flaw === 'hangs-on-long-deletes' && f === 'delete' && isLong) return;
        if (flaw === 'stalls-once' && f === 'delete' && isLong) stalledUntil ||= host.now() + STALL_NS;
        if (host.now() < stalledUntil) return;
        if (f === 'read') return reply.ok(values.get(key) ?? null);
        const isInRange = ([other]) => key <= other && other < value;
        if (f === 'scan') {
          const found = [...values].filter(isInRange).sort(([a], [b]) => (a < b ? -1 : 1));
          const isTooLarge = flaw === 'limits-answers' && JSON.stringify(found).length > 400;
          return isTooLarge
            ? reply.notDone('answer too large')
            : reply.ok(found.slice(0, flaw === 'scans-one-page' ? 8 : undefined));
        }
        if (f === 'delete') values.delete(key);
        else values.set(key, value);
        reply.ok(null);
      },
    };
  },
});
