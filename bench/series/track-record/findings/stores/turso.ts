import type { FindingRow, PinnedStore } from '../row.ts';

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
];
