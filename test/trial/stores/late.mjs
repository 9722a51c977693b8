// One node that applies changes some time after it has acknowledged them, as a job queue does.
import { defineNode } from 'ordeal';

const MS = 1_000_000;
/** The change that is very late, or lost. The preflight is over by then. */
const ODD_ONE = 30;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'late',
  nodes: 1,
  options: { counts: false, lagMs: 0, lateMs: 0, flaw: ['none', 'loses', 'loses-and-invents', 'stops-serving'] },
  operations: ['submit', 'add', 'broadcast', 'inc', 'dec', 'read', 'enqueue', 'dequeue', 'append', 'poll', 'echo'],
  start(host) {
    const { counts, lagMs, lateMs, flaw } = host.options;
    const [lists, lengths] = [new Map(), new Map()];
    const listOf = (key) => lists.get(key) ?? lists.set(key, []).get(key);
    let [changes, visibleAt] = [0, 0];
    return {
      request({ f, key, value }, reply) {
        const list = listOf(key);
        if (flaw === 'stops-serving' && changes > 2 * ODD_ONE) return reply.notDone('out of order');
        if (f === 'echo') return reply.ok(value);
        if (f === 'read') return reply.ok(counts ? list.reduce((sum, one) => sum + one, 0) : list);
        if (f === 'dequeue') return reply.ok(list.shift() ?? null);
        if (f === 'poll') return reply.ok([...list.entries()].slice(value));
        const offset = lengths.get(key) ?? 0;
        lengths.set(key, offset + 1);
        reply.ok(f === 'append' ? offset : null);
        const isOdd = ++changes >= ODD_ONE && visibleAt === 0 && value !== 0;
        if (isOdd) visibleAt = host.now() + lateMs * MS;
        if (isOdd && flaw === 'loses-and-invents') return void list.push(-1);
        // A log stays in order, so all that follows the odd message shares its fate.
        const isAffected = isOdd || (f === 'append' && visibleAt > 0);
        if (isAffected && flaw === 'loses') return;
        const apply = () => list.push(f === 'dec' ? -value : value);
        const delayNs = Math.max(lagMs * MS, isAffected ? visibleAt - host.now() + changes * MS : 0);
        if (lagMs + lateMs === 0) apply();
        else host.after(delayNs, apply);
      },
    };
  },
});
