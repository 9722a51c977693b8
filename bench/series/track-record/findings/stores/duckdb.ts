import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'DuckDB 2.0.0', folder: 'duckdb' };

export const DUCKDB_FINDINGS: readonly FindingRow[] = [
  {
    name: 'duckdb',
    store,
    finding: 'does not open after a power cut that follows two checkpoints',
    symptom: { anomalies: ['crash'], message: /WAL checkpoint iteration does not match/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: EXT4_IMAGE,
      pattern: /\ncut .*\n.*WAL checkpoint iteration does not match/,
    },
  },
];
