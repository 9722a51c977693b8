import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'Turso 0.8.4', folder: 'turso' };

export const TURSO_FINDINGS: readonly FindingRow[] = [
  {
    name: 'turso',
    store,
    finding: 'in MVCC mode, does not open after a kill during a checkpoint',
    symptom: { anomalies: ['crash'], message: /logical log header is missing/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /WAL has committed frames but logical log header is missing/,
    },
  },
  {
    name: 'turso-failed-sync',
    store,
    finding: 'in MVCC mode, a power cut loses the commits that follow a failed sync',
    symptom: { anomalies: LOST_WRITE_ANOMALIES },
    byHand: {
      command: ['node', 'by-hand-failed-sync.mjs'],
      needs: EXT4_IMAGE,
      pattern: /insert after: ok\n.*\ncut: before\n/,
    },
  },
];
