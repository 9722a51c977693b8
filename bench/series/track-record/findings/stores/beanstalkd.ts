import type { FindingRow, PinnedStore } from '../row.ts';

const store: PinnedStore = {
  title: 'beanstalkd 1.13',
  folder: 'beanstalkd',
  debian: [{ name: 'beanstalkd', version: '1.13-1', release: 'trixie' }],
};

export const BEANSTALKD_FINDINGS: readonly FindingRow[] = [
  {
    name: 'beanstalkd-sync',
    store,
    finding: 'a binlog file is closed without a sync',
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /<binlog\.8>, "newnew.*\n +close\(\d+<binlog\.8>.*\n(.*<binlog\.9>.*\n)+.*INSERTED/,
    },
  },
  {
    name: 'beanstalkd-zeros',
    store,
    finding: "a kill replaces a job's body with zeros",
    symptom: { anomalies: ['never-added'] },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /zeroed job: b'FOUND 1 5\\r\\n(\\x00){7}'/,
    },
  },
  {
    name: 'beanstalkd-unlink',
    store,
    finding: 'a kill during compaction loses a job',
    symptom: { anomalies: ['lost-element'] },
    byHand: {
      command: ['python3', '-B', 'by-hand.py'],
      needs: ['strace'],
      pattern: /lost job: b'FOUND 1 .* b'NOT_FOUND/,
    },
  },
];
