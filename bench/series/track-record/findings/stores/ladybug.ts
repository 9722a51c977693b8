import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'LadybugDB 0.22.0',
  folder: 'ladybug',
  installScript: { package: '@ladybugdb/core' },
};

export const LADYBUG_FINDINGS: readonly FindingRow[] = [
  {
    name: 'ladybug',
    store,
    finding: 'wrong values after a power cut during a checkpoint',
    symptom: { anomalies: ['unreadable', 'never-written', ...LOST_WRITE_ANOMALIES] },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: [...EXT4_IMAGE, 'strace'],
      pattern: /'second'.*\nAfter the power cut:\n.*'n\.k': '', 'n\.v': ''/,
    },
  },
  {
    name: 'ladybug-second-checkpoint',
    store,
    finding: 'with a reader open, a kill during a second checkpoint loses commits',
    symptom: { anomalies: ['crash'], message: /kv already exists in catalog/ },
    byHand: {
      command: ['node', 'by-hand-reader.mjs'],
      needs: ['strace'],
      pattern: /old table, with a reader:\n( +ok: .*\n)* +ok: .*'b'.*\n +rows: a\n/,
    },
  },
  {
    name: 'ladybug-marker',
    store,
    finding: 'with a reader open, a kill at the end of a checkpoint keeps it from opening',
    symptom: { anomalies: ['crash'], message: /Cannot recover checkpoint WAL/ },
    byHand: {
      command: ['node', 'by-hand-reader.mjs'],
      needs: ['strace'],
      pattern: /marker, with a reader:\n( +ok: .*\n)* +error: .*missing with no pinned-checkpoint marker/,
    },
  },
  {
    name: 'ladybug-begin',
    store,
    finding: 'a query after a refused BEGIN TRANSACTION crashes the process',
    byHand: { command: ['node', 'by-hand-begin.mjs'], pattern: /refused connection: the process ends with SIGSEGV/ },
  },
];
