import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'Grafeo 0.6.0', folder: 'grafeo' };

export const GRAFEO_FINDINGS: readonly FindingRow[] = [
  {
    name: 'grafeo',
    store,
    finding: 'serializable transactions allow write skew',
    symptom: { anomalies: ['write-skew'] },
    byHand: { command: ['node', 'by-hand.mjs'], pattern: /takes Bob off, and commits\n0 left on call/ },
  },
];
