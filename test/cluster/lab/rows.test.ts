import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';

/** The test names of MIT's Raft course, grouped by the file that covers them. */
const PARTS = [
  {
    title: 'A. Elections',
    file: 'elections.test.ts',
    rows: ['InitialElection', 'ReElection', 'ManyElections'],
  },
  {
    title: 'B. Log',
    file: 'log.test.ts',
    rows: [
      'BasicAgree',
      'RPCBytes',
      'FollowerFailure',
      'LeaderFailure',
      'FailAgree',
      'FailNoAgree',
      'ConcurrentStarts',
      'Rejoin',
      'Backup',
      'Count',
    ],
  },
  {
    title: 'C. Persistence',
    file: 'persistence.test.ts',
    rows: [
      'Persist1',
      'Persist2',
      'Persist3',
      'Figure8',
      'UnreliableAgree',
      'Figure8Unreliable',
      'ReliableChurn',
      'UnreliableChurn',
    ],
  },
  {
    title: 'D. Log compaction',
    file: 'compaction.test.ts',
    rows: [
      'SnapshotBasic',
      'SnapshotInstall',
      'SnapshotInstallUnreliable',
      'SnapshotInstallCrash',
      'SnapshotInstallUnCrash',
      'SnapshotAllCrash',
      'SnapshotInit',
    ],
  },
  {
    title: '4A and 4C. Replicated state machine',
    file: 'state-machine.test.ts',
    rows: [
      'Basic',
      'Concurrent',
      'LeaderFailure',
      'LeaderPartition',
      'RestartReplay',
      'Shutdown',
      'RestartSubmit',
      'Snapshot',
    ],
  },
  {
    title: '4B. Key-value service',
    file: 'key-value.test.ts',
    rows: [
      'Basic',
      'Concurrent',
      'Unreliable',
      'Speed',
      'OnePartition',
      'ManyPartitionsOneClient',
      'ManyPartitionsManyClients',
      'PersistOneClient',
      'PersistConcurrent',
      'PersistConcurrentUnreliable',
      'PersistPartition',
      'PersistPartitionUnreliable',
      'PersistPartitionUnreliableLinearizable',
      'UnreliableOneKey',
    ],
  },
  {
    title: '4C. Key-value service with snapshots',
    file: 'snapshots.test.ts',
    rows: [
      'SnapshotRPC',
      'SnapshotSize',
      'Speed',
      'SnapshotRecover',
      'SnapshotRecoverManyClients',
      'SnapshotUnreliable',
      'SnapshotUnreliableRecover',
      'SnapshotUnreliableRecoverConcurrentPartition',
      'SnapshotUnreliableRecoverConcurrentPartitionLinearizable',
    ],
  },
  {
    title: 'On real processes, with a stable leader',
    file: 'stable-leader.serial.test.ts',
    rows: ['InitialElection', 'BasicAgree', 'ReElection', 'FollowerFailure'],
  },
  {
    title: 'On real processes',
    file: 'processes.integration.test.ts',
    rows: [
      'ReElection',
      'FollowerFailure',
      'LeaderFailure',
      'Persist1',
      'Persist2',
      'Persist3',
      'SnapshotAllCrash',
      'OnePartition',
      'ManyPartitionsManyClients',
    ],
  },
] as const;

/** The tests in a file, whose names have the form "CourseName: behaviour". */
function rowsIn(file: string): readonly string[] {
  const source = readFileSync(fileURLToPath(new URL(file, import.meta.url)), 'utf8');
  return [...source.matchAll(/^ {2}it\(\s*(['"])(\w+): .*\1,/gm)].map(([, , row = '']) => row);
}

describe('the lab suite', () => {
  for (const { title, file, rows } of PARTS)
    it(`has every test of "${title}" once, and no other`, () => {
      expect([...rowsIn(file)].sort()).toEqual([...rows].sort());
    });
});
