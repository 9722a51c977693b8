// Three nodes, of which only n2 grants leases. Each lasts twice the stated time.
import { defineNode } from 'ordeal';

const LEASE_NS = 800e6;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'renewed-leases',
  nodes: 3,
  holdMs: 400,
  // What a second acquire by the owner does.
  options: {
    again: ['extends', 'refuses', 'hangs', 'only-confirms', 'omits-token', 'lowers-token', 'extends-five-times'],
  },
  operations: ['acquire'],
  start(host) {
    const { again } = host.options;
    const leases = new Map();
    let token = 0;
    return {
      request({ key, value: owner }, reply) {
        if (host.id !== 'n2') return reply.notDone('not the leader');
        const lease = leases.get(key);
        const until = host.now() + LEASE_NS;
        if (lease === undefined || lease.until < host.now()) {
          leases.set(key, { owner, until, token: ++token, renewals: 0 });
          return reply.ok(token);
        }
        if (lease.owner !== owner || again === 'refuses') return reply.ok(false);
        if (again === 'hangs') return;
        const renewalsMax = { 'only-confirms': 0, 'extends-five-times': 5 }[again] ?? Infinity;
        if (lease.renewals++ < renewalsMax) lease.until = until;
        if (again === 'lowers-token') return reply.ok(lease.token - 1);
        reply.ok(again === 'omits-token' || lease.token);
      },
    };
  },
});
