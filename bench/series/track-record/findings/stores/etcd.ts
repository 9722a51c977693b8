import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'etcd 3.5.30',
  folder: 'etcd',
  isCluster: true,
  debian: [{ name: 'etcd-server', version: '3.5.30-2', release: 'sid' }],
};

export const ETCD_FINDINGS: readonly FindingRow[] = [
  {
    name: 'etcd-replayed-entry',
    store,
    finding: 'after a kill and a power cut, a follower panics at each start',
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: [...EXT4_IMAGE, 'strace'],
      pattern: /e3 exits: panic: tocommit.*\nits next start: panic[\s\S]*control:\ne3 serves after each/,
    },
  },
];
