import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import type { FindingRow, PinnedStore } from '../row.ts';

export const store: PinnedStore = {
  title: 'dqlite 1.18.7',
  folder: 'dqlite',
  isCluster: true,
  // No stable release of Debian has this version, and Debian 12's C library is too old for it.
  debian: [
    { name: 'go-dqlite', version: '3.0.4-1+b1', release: 'sid' },
    { name: 'libdqlite0', version: '1.18.7-1', release: 'sid' },
    { name: 'libsqlite3-0', version: '3.53.4-2', release: 'sid' },
    { name: 'libuv1t64', version: '1.53.0-1', release: 'sid' },
  ],
  conda: { name: 'sysroot_linux-64', version: '2.39' },
  links: { 'usr/lib/x86_64-linux-gnu/glibc': 'x86_64-conda-linux-gnu/sysroot/lib64' },
};

export const DQLITE_FINDINGS: readonly FindingRow[] = [
  {
    name: 'dqlite-lost-commit',
    store,
    finding: 'after a kill during the install of a snapshot, the next kill loses commits',
    symptom: { anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand.mjs', 'lost-commit'],
      needs: ['strace'],
      pattern: /commit x = new\n.*\nn1 reads x = old\nn2 reads x = old/,
    },
  },
  {
    name: 'dqlite-stall',
    store,
    finding: 'after a kill during the install of a snapshot, a follower does not catch up',
    byHand: {
      command: ['node', 'by-hand.mjs', 'stall'],
      needs: ['strace'],
      pattern: /n1 and n3 commit nothing.*\nn3 runs, and follows n1/,
    },
  },
  {
    name: 'dqlite-truncation',
    store,
    finding: 'a node does not start after a kill while it truncates its log',
    symptom: { anomalies: ['crash'], message: /unexpected closed segment/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'truncation'],
      needs: ['strace'],
      pattern: /n1 does not start: .*unexpected closed segment/,
    },
  },
];
