import { LOST_WRITE_ANOMALIES } from '../../rows.ts';
import { type ByHandProgram, DEBIAN_PYTHON, type FindingRow, type PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'PySyncObj 0.3.15',
  folder: 'pysyncobj',
  isCluster: true,
  debian: [{ name: 'python3-pysyncobj', version: '0.3.15-1', release: 'sid' }],
  links: DEBIAN_PYTHON,
};

const runScript = (script: string, pattern: RegExp): ByHandProgram => ({
  command: ['python3', '-B', 'by-hand.py', script],
  pattern,
});

export const PYSYNCOBJ_FINDINGS: readonly FindingRow[] = [
  {
    name: 'pysyncobj-term',
    store,
    finding: 'a restart forgets the term, and committed writes are lost',
    symptom: { anomalies: LOST_WRITE_ANOMALIES },
    byHand: runScript('forgotten-term', /x = new in term \d+: SUCCESS\n.*\nn\d reads x = old/),
  },
  {
    name: 'pysyncobj-large-value',
    store,
    finding: 'a value of 3 KB leaves a hole in the journal, and the cluster stalls after a restart',
    symptom: { anomalies: ['broken'], message: /no answer.* bytes as its value/ },
    byHand: runScript('large-value', /(the journal of n\d lacks the entries \[\d+\]\n){3}.*\nset y = 1: (?!SUCCESS)/),
  },
  {
    name: 'pysyncobj-leader-changed',
    store,
    finding: 'a command that fails with LEADER_CHANGED is committed',
    symptom: { anomalies: ['failed-write-read', 'failed-add-seen'], message: /LEADER_CHANGED/ },
    byHand: runScript('leader-changed', /: LEADER_CHANGED\nn\d reads x = new/),
  },
  {
    name: 'pysyncobj-false-success',
    store,
    finding: 'a deposed leader acknowledges a discarded write while it receives a snapshot',
    byHand: runScript('false-success', /answers SUCCESS\nn\d reads x = None/),
  },
  {
    name: 'pysyncobj-compaction',
    store,
    finding: 'a kill during a compaction loses acknowledged writes',
    byHand: runScript('kill-in-compaction', /x = new: SUCCESS\n.*\nn\d reads x = old/),
  },
];
