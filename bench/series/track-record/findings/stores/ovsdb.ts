import type { FindingRow, PinnedStore } from '../row.ts';

const VERSIONS = {
  'openvswitch-common': '4.0.0-2+b1',
  'openvswitch-switch': '4.0.0-2+b1',
  // Unlike libc6, this unpacks outside the library path, so only the store's programs load it.
  'libc6-amd64-cross': '2.43-3cross8',
  libbpf1: '1:1.7.0-1',
  'libcap-ng0': '0.9.6-1+b1',
  libelf1t64: '0.196-1',
  'libevent-2.1-7t64': '2.1.13-stable-1',
  libnuma1: '2.0.19-1+b2',
  libssl3t64: '3.6.5-1',
  libunbound8: '1.26.2-1',
  libxdp1: '1.6.3-1',
};

const store: PinnedStore = {
  title: 'ovsdb-server 4.0.0',
  folder: 'ovsdb',
  isCluster: true,
  debian: Object.entries(VERSIONS).map(([name, version]) => ({ name, version, release: 'sid' })),
};

export const OVSDB_FINDINGS: readonly FindingRow[] = [
  {
    name: 'ovsdb-stale-read',
    store,
    finding: 'a deposed leader serves stale reads',
    symptom: { anomalies: ['stale-read'] },
    byHand: {
      command: ['node', 'by-hand.mjs', 'stale-read'],
      pattern: /acknowledges x = (new\d)\nn\d reads x = (?!\1)\w+, and claims to lead before and after/,
    },
  },
  {
    name: 'ovsdb-failed-write',
    store,
    finding: 'a follower confirms an entry that it failed to write, and then cannot start',
    symptom: { anomalies: ['crash'], message: /failed to open database/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'failed-write'],
      pattern: /acknowledges x = new\nfiles that hold x = new: 1 of 3\nn\d does not start: error reading record/,
    },
  },
  {
    name: 'ovsdb-crash',
    store,
    finding: 'a former leader aborts on a late reply to its snapshot',
    byHand: { command: ['node', 'by-hand.mjs', 'late-reply'], pattern: /aborts: assertion raft->role == RAFT_LEADER/ },
  },
];
