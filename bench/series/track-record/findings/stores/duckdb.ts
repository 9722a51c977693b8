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
  {
    name: 'duckdb-torn-block',
    store,
    finding: 'a power cut during a checkpoint corrupts the file',
    symptom: { anomalies: ['crash'], message: /Corrupt database file: computed checksum/ },
    byHand: {
      command: ['node', 'by-hand-torn-block.mjs'],
      needs: ['strace'],
      pattern: /all pages: \[.*\none page: .*Corrupt database file: computed checksum/,
    },
  },
];
