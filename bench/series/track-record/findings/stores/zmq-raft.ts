import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'zmq-raft 0.5.0',
  folder: 'zmq-raft',
  isCluster: true,
  conda: { name: 'nodejs', version: '14.20.1' },
  links: { 'usr/bin/node14': 'bin/node' },
};

export const ZMQ_RAFT_FINDINGS: readonly FindingRow[] = [
  {
    name: 'zmq-raft',
    store,
    finding: 'the log does not open after a power cut during an append',
    symptom: { anomalies: ['crash'], message: /bytesRead <> expected/ },
    byHand: {
      command: ['node14', 'by-hand.cjs'],
      pattern: /^(writev? at \d+\n){2,}fdatasync\nthe log does not open: .*bytesRead <> expected/,
    },
  },
];
