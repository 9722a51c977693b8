/**
 * The simulated world for lab tests. Only its network has background faults, and every invariant is checked after every
 * event.
 */

import { rulesFor } from '../../../cluster/bugs/catalogue.ts';
import type { RaftNodeId } from '../../../cluster/raft/types.ts';
import type { RaftProtocol } from '../../../cluster/replica/host.ts';
import { DEFAULT_LIMITS, DEFAULT_TIMING } from '../../../cluster/replica/options.ts';
import { Replica } from '../../../cluster/replica/replica.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
  type NetworkOptions,
} from '../../../world/simulator/options.ts';
import { SimulatedWorld } from '../../../world/simulator/world.ts';
import { CountingChecker } from './counting-checker.ts';

/** Shows that these tests can fail: `LAB_BUGS=no-dedupe npx vitest run test/cluster/lab` must fail. */
const BUGS: readonly string[] = process.env.LAB_BUGS?.split(',') ?? [];

export interface LabOptions {
  readonly nodes: number;
  readonly network?: NetworkOptions;
  /** Bytes of log after which a snapshot is taken; by default, never. */
  readonly thresholdBytes?: number;
  /** Sessions that the machine keeps: with few of them a snapshot stays small however much was proposed. */
  readonly sessionsMax?: number;
  /** Entries per message. A low limit splits replication into many steps, each of which can be interrupted. */
  readonly entriesAtOnce?: number;
}

export function createLabWorld(
  seed: number,
  nodes: readonly RaftNodeId[],
  options: LabOptions,
  failed: (reason: string) => void,
): { readonly world: SimulatedWorld<RaftProtocol>; readonly checker: CountingChecker } {
  let checker: CountingChecker | null = null;
  const world = new SimulatedWorld<RaftProtocol>(
    {
      nodes,
      founders: nodes,
      settings: {
        ...DEFAULT_TIMING,
        reads: 'read-index',
        maxClockDriftPpm: 1000,
        snapshotThresholdBytes: options.thresholdBytes ?? 1_000_000_000,
        // Also the bytes of log retained before a snapshot; small, so that a lagging node needs the snapshot.
        snapshotChunkBytes: 500,
        limits: {
          ...DEFAULT_LIMITS,
          sessionsMax: options.sessionsMax ?? DEFAULT_LIMITS.sessionsMax,
          appendEntriesMax: options.entriesAtOnce ?? DEFAULT_LIMITS.appendEntriesMax,
        },
        bugs: BUGS,
      },
      seed,
      network: options.network ?? FAULT_FREE_NETWORK,
      disk: FAULT_FREE_DISK,
      process: FAULT_FREE_PROCESS,
      clock: EXACT_CLOCKS,
      recordMessages: false,
      frames: 'share',
    },
    {
      nodeEvent: () => {},
      logLine: () => {},
      message: () => {},
      failure: ({ text }) => failed(text),
    },
    {
      createNode: (host, replicaOptions) => new Replica(host, replicaOptions, rulesFor(replicaOptions.bugs)),
      createWatch: (core) => {
        checker = new CountingChecker(core);
        return checker;
      },
    },
  );
  return { world, checker: checker as unknown as CountingChecker };
}
