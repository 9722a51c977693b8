/** A log of one node that stores every twentieth message twice. */

// biome-ignore lint/style/noDefaultExport: a system file has one
export default {
  name: 'repeating-log',
  nodes: 1,
  operations: ['append', 'poll'],
  start() {
    const logs = {};
    let appends = 0;
    return {
      request({ f, key, value }, reply) {
        logs[key] ??= [];
        const log = logs[key];
        if (f === 'poll') return reply.ok([...log.entries()].slice(value));
        if (++appends % 20 === 0) log.push(value);
        reply.ok(log.push(value) - 1);
      },
    };
  },
};
