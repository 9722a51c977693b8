import { EXT4_IMAGE, type FindingRow, type PinnedStore } from '../row.ts';

const VERSIONS = {
  'libzookeeper-java': '3.9.6-2',
  'libcommons-cli-java': '1.11.0-1',
  'libcommons-io-java': '2.22.0-1',
  'libdropwizard-metrics-java': '3.2.6-2',
  'libjackson2-core-java': '2.22.4-1',
  'libslf4j-java': '1.7.36-1',
  'libsnappy-java': '1.1.10.8-1',
};

const store: PinnedStore = {
  title: 'ZooKeeper 3.9.6',
  folder: 'zookeeper',
  isCluster: true,
  debian: Object.entries(VERSIONS).map(([name, version]) => ({ name, version, release: 'sid' })),
  // The client runs from its source, so it needs a JDK.
  links: { 'usr/bin/javac': '/usr/bin/javac' },
};

export const ZOOKEEPER_FINDINGS: readonly FindingRow[] = [
  {
    name: 'zookeeper-gap',
    store,
    finding: 'a kill and a later power cut leave a gap in the log',
    symptom: { anomalies: ['crash'], message: /Committed proposal cached out of order|CRC check failed/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'power-gap'],
      needs: [...EXT4_IMAGE, 'strace'],
      pattern: /s1 has exited: .*cached out of order[\s\S]*control:[\s\S]*restarts\ns1 serves/,
    },
  },
  {
    name: 'zookeeper-epoch',
    store,
    finding: 'a server does not start after a crash while it catches up',
    symptom: { anomalies: ['crash'], message: /is older than the last zxid/ },
    byHand: {
      command: ['node', 'by-hand.mjs', 'epoch'],
      needs: ['strace'],
      pattern: /s1 has exited: .*is older than the last zxid[\s\S]*control:[\s\S]*Getting a .*\ns1 serves/,
    },
  },
  {
    name: 'zookeeper-empty-epoch',
    store,
    finding: 'a server does not start after a kill that leaves the file for its new epoch empty',
    byHand: {
      command: ['node', 'by-hand.mjs', 'empty-epoch'],
      needs: ['strace'],
      pattern: /s1 has exited: .*Found null in \S*currentEpoch.tmp[\s\S]*control:[\s\S]*Getting a .*\ns1 serves/,
    },
  },
  {
    name: 'zookeeper-snapshot',
    store,
    finding: 'a kill of a new leader erases committed data on all servers',
    byHand: {
      command: ['node', 'by-hand.mjs', 'snapshot'],
      needs: ['strace'],
      pattern: /s2: get \/x -> Node does not exist[\s\S]*control:[\s\S]*s2: get \/x -> acknowledged/,
    },
  },
];
