import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'SurrealKV 0.20.2', folder: 'surrealkv' };

export const SURREALKV_FINDINGS: readonly FindingRow[] = [
  {
    name: 'surrealkv',
    store,
    finding: 'commits go to a deleted file after a repair of the log',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /a deleted file/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      pattern: /CREATE kv:after: .*"kv:⟨after⟩".*\n +SELECT \* FROM kv: \[\[\{"id":"kv:⟨before⟩"\}\]\]/,
    },
  },
  {
    name: 'surrealkv-lost-update',
    store,
    finding: 'two commits at the same time lose an update',
    symptom: { anomalies: ['lost-update'] },
    byHand: { command: ['node', 'by-hand-lost-update.mjs'], pattern: /same time: (\d+), counter: (?!\1\n)\d+\n/ },
  },
];
