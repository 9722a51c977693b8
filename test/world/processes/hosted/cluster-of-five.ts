/** Five real nodes, for tests and for a trial that gets killed. */

import type { RaftProtocol } from '../../../../cluster/replica/host.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../../../cluster/replica/options.ts';
import { compiledPath } from '../../../../runtime/compiled.ts';
import { type HostedProcesses, startHostedProcesses } from '../../../../world/processes/hosted/world.ts';
import type { WorldObserver } from '../../../../world/world.ts';

export const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5'];

export const SETTINGS: RaftProtocol['settings'] = {
  ...DEFAULT_TIMING,
  reads: 'read-index',
  maxClockDriftPpm: 1000,
  snapshotThresholdBytes: 4_000_000,
  snapshotChunkBytes: 65_536,
  limits: DEFAULT_LIMITS,
  bugs: [],
};

export function startFive(directory: string, observer: WorldObserver): Promise<HostedProcesses<RaftProtocol>> {
  return startHostedProcesses<RaftProtocol>(
    { nodes: FIVE, founders: FIVE, seed: 3, directory, program: compiledPath('node.cjs'), settings: SETTINGS },
    observer,
  );
}
