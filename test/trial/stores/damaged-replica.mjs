// The nodes share their data and their leader in memory, so this runs only in the simulator. Only n2 has the flaw.
import { defineNode } from 'ordeal';

const HEARTBEAT_NS = 50e6;
const MISSED_HEARTBEATS_MAX = { n1: 4, n2: 8, n3: 12 };
const REFUSAL_NS = { 'stuck-after-pause': Infinity, 'slow-after-pause': 2e9 };
let shared;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'damaged-replica',
  nodes: 3,
  options: {
    flaw: [
      'none',
      'lacks-key',
      'undeletes-at-restart',
      'stuck-until-restart',
      'stuck-after-restart',
      'stuck-after-pause',
      'slow-after-pause',
      'read-only-after-pause',
    ],
    serves: ['all', 'leader'],
  },
  operations: ['read', 'write', 'delete'],
  start(host) {
    const isRestart = host.disk.read('started') !== null;
    if (!isRestart) shared = { values: new Map(), deleted: new Map(), leader: 'n1', heartbeats: 0 };
    host.disk.replace('started', new Uint8Array(1), () => {});
    const flaw = host.id === 'n2' ? host.options.flaw : 'none';
    let beatAt = host.now();
    let resumedAt = Infinity;
    const beat = (seen, missed) => {
      if (host.now() - beatAt > 8 * HEARTBEAT_NS) resumedAt = host.now();
      beatAt = host.now();
      if (flaw === 'read-only-after-pause') shared.isReadOnly = resumedAt <= beatAt;
      if (missed > MISSED_HEARTBEATS_MAX[host.id]) shared.leader = host.id;
      if (shared.leader === host.id) shared.heartbeats++;
      const { heartbeats } = shared;
      host.after(HEARTBEAT_NS, () => beat(heartbeats, heartbeats === seen ? missed + 1 : 0));
    };
    beat(0, 0);
    const isStuck = () =>
      isRestart ? flaw === 'stuck-after-restart' : flaw === 'stuck-until-restart' && shared.values.has('k77');
    const read = (key) => {
      if (flaw === 'lacks-key' && key === 'k77') return null;
      const hasReturned = flaw === 'undeletes-at-restart' && isRestart && key.startsWith('k9000');
      return shared.values.get(key) ?? (hasReturned ? shared.deleted.get(key) : null) ?? null;
    };
    return {
      request({ f, key, value }, reply) {
        if (isStuck() || (host.options.serves === 'leader' && shared.leader !== host.id)) return reply.notDone('no');
        if (resumedAt <= beatAt && beatAt < resumedAt + (REFUSAL_NS[flaw] ?? 0)) return reply.notDone('behind');
        if (f === 'read') return reply.ok(read(key));
        if (shared.isReadOnly) return reply.notDone('read-only');
        if (f === 'delete') shared.deleted.set(key, shared.values.get(key));
        shared.values.set(key, value);
        reply.ok();
      },
    };
  },
});
