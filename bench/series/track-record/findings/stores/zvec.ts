import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = { title: 'Zvec 0.7.0', folder: 'zvec' };

export const ZVEC_FINDINGS: readonly FindingRow[] = [
  {
    name: 'zvec-sync',
    store,
    finding: 'a power cut loses acknowledged writes',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /power cut/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /openat\((?!.*SYNC).*\n(.*write\(.*\n)+ +inserted b true/,
    },
  },
  {
    name: 'zvec-tail',
    store,
    finding: 'after a kill within a record, the next crash loses all later writes',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /before the kill/ },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /inserted c true\n(.*ERROR.*\n)* +found \[ 'a' \]/,
    },
  },
  {
    name: 'zvec-header',
    store,
    finding: 'does not open after a crash that leaves an empty log',
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /before the header of the log:[\s\S]*Failed to prepare WAL file for reading/,
    },
  },
  {
    name: 'zvec-replay',
    store,
    finding: 'a kill during a flush deletes the documents that it flushes',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /needs a kill .* compaction/ },
    byHand: {
      command: ['node', 'by-hand-flush.mjs', 'kill'],
      needs: ['strace'],
      pattern: /upserted b true\n +ended by SIGKILL\n +found \[ 'c' \]/,
    },
  },
  {
    name: 'zvec-manifest',
    store,
    finding: 'does not open after a crash that leaves an empty manifest',
    symptom: { anomalies: ['crash'], message: /recovery delete store failed/ },
    byHand: {
      command: ['node', 'by-hand-flush.mjs', 'power-cut'],
      needs: EXT4_IMAGE,
      pattern: /manifest\.2 has 0 bytes\n +Zvec says: recovery delete store failed/,
    },
  },
];
