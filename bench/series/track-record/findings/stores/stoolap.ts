import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'Stoolap 0.4.1',
  folder: 'stoolap',
  installScript: { package: '@stoolap/node', needs: ['python3', 'make', 'g++'] },
};

export const STOOLAP_FINDINGS: readonly FindingRow[] = [
  {
    name: 'stoolap-kill',
    store,
    finding: 'a kill during a checkpoint loses committed rows',
    symptom: {
      anomalies: LOST_WRITE_ANOMALIES,
      cause: /needs a kill at .*manifest|killed just before it wrote to \S*manifest/,
    },
    byHand: {
      command: ['node', 'by-hand.mjs'],
      needs: ['strace'],
      pattern: /within the checkpoint:\n\[ \{ id: 2, v: 'other' \} \]/,
    },
  },
  {
    name: 'stoolap-torn-log',
    store,
    finding: 'after a torn write, the next crash loses later commits',
    symptom: { anomalies: ['stale-read'] },
    byHand: {
      command: ['node', 'by-hand-torn-log.mjs'],
      pattern: /before the kill: \[1, 3, 4, 5, 6, 7\]\n(.*\n)* +after the restart: \[1\]/,
    },
  },
  {
    name: 'stoolap-lost-update',
    store,
    finding: 'a checkpoint takes an update back, without any fault',
    symptom: { anomalies: ['stale-read'] },
    byHand: { command: ['node', 'by-hand-lost-update.mjs'], pattern: /acknowledged (\d+), read (?!\1\n)\d+\n/ },
  },
  {
    name: 'stoolap-failed-update',
    store,
    finding: 'a failed update hides its row',
    symptom: { anomalies: LOST_WRITE_ANOMALIES, cause: /disk/ },
    byHand: {
      command: ['node', 'by-hand-failed-update.mjs'],
      needs: ['strace'],
      pattern: /WHERE id = 1: \[\]\n.*DELETE.*changes: 0.*\n +after a restart: \[ \{ v: \d+ \} \]/,
    },
  },
  {
    name: 'stoolap-insert',
    store,
    finding: 'two transactions insert the same primary key, and both commit',
    symptom: { anomalies: ['lost-element'], message: /append of 1 (?:to|by)/ },
    byHand: { command: ['node', 'by-hand-insert.mjs'], pattern: /SNAPSHOT, .*both succeeded in [1-9]/ },
  },
  {
    name: 'stoolap-snapshot',
    store,
    finding: 'a snapshot changes if it begins during a commit',
    symptom: { anomalies: ['internal-inconsistency'] },
    byHand: { command: ['node', 'by-hand-snapshot.mjs'], pattern: /during the update: the reads differ in [1-9]/ },
  },
  {
    name: 'stoolap-missing-row',
    store,
    finding: 'every tenth update hides its row from other transactions',
    symptom: { anomalies: ['nil-after-write'], message: /read of/ },
    byHand: { command: ['node', 'by-hand-missing-row.mjs'], pattern: /SNAPSHOT: .*\[10, 20, 30\]/ },
  },
  {
    name: 'stoolap-sealed-row',
    store,
    finding: 'after a checkpoint, a row vanishes while its update commits',
    symptom: { anomalies: ['nil-after-write'], message: /scan of/ },
    byHand: {
      command: ['node', 'by-hand-sealed-row.mjs'],
      pattern: /without a checkpoint: 0 .*\nafter a checkpoint: [1-9]/,
    },
  },
  {
    name: 'stoolap-reused-id',
    store,
    finding: 'a failed transaction takes effect after two crashes',
    symptom: { anomalies: ['aborted-read'] },
    byHand: { command: ['node', 'by-hand-reused-id.mjs'], pattern: /the commit fails: .*\n(.*\n)*.*2 refused/ },
  },
];
