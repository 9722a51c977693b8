import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'NATS JetStream 2.15.1',
  folder: 'nats',
  isCluster: true,
  debian: [{ name: 'nats-server', version: '2.15.1-1', release: 'sid' }],
  links: { 'usr/bin/nats-server': 'usr/sbin/nats-server' },
};

export const NATS_FINDINGS: readonly FindingRow[] = [
  {
    name: 'nats-refused-write',
    store,
    finding: 'a refused conditional write takes effect',
    symptom: { anomalies: ['failed-write-read'], message: /wrong last sequence/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'refused-write'],
      needs: ['strace'],
      pattern: /create lock = B: refused with .*wrong last sequence.*\n(.*\n)*get lock: B/,
    },
  },
  {
    name: 'nats-wildcard',
    store,
    finding: 'a condition with a wildcard ignores pending messages',
    symptom: { anomalies: ['no-order'] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'wildcard'],
      pattern: /replicas: 3, second condition on ORDER\.\*\n +[1-9]\d* of 20 orders were created twice/,
    },
  },
  {
    name: 'nats-slow-repair',
    store,
    finding: 'a former leader drops its uncommitted entries so slowly that a majority stalls',
    symptom: { anomalies: ['no-failover'] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'slow-repair'],
      pattern: /no publish succeeds for (?:[2-9]\d|1\d\d) s/,
    },
  },
  {
    name: 'nats-partial-catch-up',
    store,
    finding: 'a follower that lacks old messages counts for the quorum, but cannot lead',
    symptom: { anomalies: ['no-failover'] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'partial-catch-up'],
      pattern: /run, and no publish succeeds for 6\d s\n.* is back, and no publish succeeds for [12]?\d s/,
    },
  },
];
