import { DEBIAN_PYTHON, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'persist-queue 1.0.0',
  folder: 'persist-queue',
  debian: [{ name: 'python3-persist-queue', version: '1.0.0-1', release: 'trixie' }],
  links: DEBIAN_PYTHON,
};

export const PERSIST_QUEUE_FINDINGS: readonly FindingRow[] = [
  {
    name: 'persist-queue',
    store,
    finding: 'a `put` acknowledges the item that is being processed',
    symptom: { anomalies: ['job-never-done'] },
    byHand: { command: ['python3', '-B', 'by-hand.py'], pattern: /put a, get, put b, kill: \['b'\]/ },
  },
];
