import type { FindingRow, PinnedStore } from '../row.ts';
import { store as dqlite } from './dqlite.ts';

const store: PinnedStore = {
  ...dqlite,
  title: 'cowsql 1.15.9',
  folder: 'cowsql',
  debian: [
    { name: 'go-cowsql', version: '1.22.0-3', release: 'sid' },
    { name: 'libcowsql0', version: '1.15.9-2', release: 'sid' },
    { name: 'libraft0', version: '0.22.1-1+b2', release: 'sid' },
    { name: 'libuv1t64', version: '1.53.0-1', release: 'sid' },
  ],
};

export const COWSQL_FINDINGS: readonly FindingRow[] = [
  {
    name: 'cowsql',
    store,
    finding: 'after a kill during the install of a snapshot, the next kill loses commits',
    byHand: {
      command: ['env', 'DEMO=cowsql-demo', 'node', '../dqlite/by-hand.mjs', 'lost-commit'],
      needs: ['strace'],
      pattern: /commit x = new\n.*\nn1 reads x = old\nn2 reads x = old/,
    },
  },
  {
    name: 'cowsql-failed-write',
    store,
    finding: 'a node crashes when it retries a failed write',
    symptom: { anomalies: ['crash'], message: /Segmentation fault/ },
    byHand: {
      command: ['env', 'DEMO=cowsql-demo', 'node', '../dqlite/by-hand.mjs', 'failed-write'],
      pattern: /fails to write it\nn3 has ended with SIGSEGV/,
    },
  },
];
