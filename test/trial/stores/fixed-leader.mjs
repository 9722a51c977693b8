// The nodes share their data in memory, so this runs only in the simulator. They serve only while they hear a leader.
import { defineNode } from 'ordeal';

const HEARTBEAT_NS = 50e6;
const SILENCE_MAX_NS = 4 * HEARTBEAT_NS;
/** How long the others wait before they do without n1. */
const TAKEOVER_NS = { 'never-fails-over': Infinity, 'fails-over-slowly': 2e9, 'fails-over-late': 5e9 };
const OTHER_FLAWS = [
  'reads-need-n1',
  'writes-need-n1',
  'old-keys-unreadable',
  'cas-breaks',
  'delete-breaks',
  'hangs-after-one-restart',
];
let values;
let firstStarts = 0;

// biome-ignore lint/style/noDefaultExport: a system file has one
export default defineNode({
  name: 'fixed-leader',
  nodes: 3,
  majorityServes: true,
  options: {
    flaw: ['none', ...Object.keys(TAKEOVER_NS), ...OTHER_FLAWS],
    hasStatus: true,
  },
  operations: ['read', 'write', 'cas', 'delete'],
  start(host) {
    const { flaw, hasStatus } = host.options;
    const restarts = host.disk.read('started')?.length ?? 0;
    const isRestart = restarts > 0;
    if (!isRestart && firstStarts++ % host.nodes.length === 0) values = new Map();
    host.disk.replace('started', new Uint8Array(restarts + 1), () => {});
    const oldKeys = new Set(flaw === 'old-keys-unreadable' ? values.keys() : []);
    let heardAt = host.now();
    const beat = () => {
      for (const peer of host.nodes.filter((id) => id !== host.id)) host.send(peer, 'beat');
      host.after(HEARTBEAT_NS, beat);
    };
    if (host.id === 'n1') beat();
    const silenceNs = () => (host.id === 'n1' ? 0 : host.now() - heardAt);
    return {
      message() {
        heardAt = host.now();
      },
      ...(hasStatus && { status: () => ({ role: host.id === 'n1' ? 'leader' : 'follower', term: 1 }) }),
      request({ f, key, value }, reply) {
        if (flaw === 'hangs-after-one-restart' && restarts === 1) return;
        const lacksLeader = silenceNs() > SILENCE_MAX_NS;
        if (lacksLeader && silenceNs() < (TAKEOVER_NS[flaw] ?? 2 * SILENCE_MAX_NS)) return reply.notDone('no leader');
        if (lacksLeader && flaw === (f === 'read' ? 'reads-need-n1' : 'writes-need-n1')) return reply.notDone('no n1');
        if (f === 'read') return oldKeys.has(key) ? reply.notDone('bad page') : reply.ok(values.get(key) ?? null);
        if (isRestart && flaw === `${f}-breaks`) return;
        if (f === 'cas' && (values.get(key) ?? null) !== value[0]) return reply.ok(false);
        values.set(key, f === 'cas' ? value[1] : value);
        reply.ok(f === 'cas' ? true : null);
      },
    };
  },
});
