/**
 * The random settings of one trial in a simulated hunt, as plain data. draw-scenario.ts draws them from a seed, and
 * spec.ts turns them into the trial's spec.
 */

import type { ClockOptions, DiskOptions, NetworkOptions, ProcessOptions } from '../../../world/simulator/options.ts';

export interface HostedScenario {
  readonly seed: number;
  /** 'broad' is drawn from the full range of scenarios; the other kinds are described with their generators. */
  readonly kind:
    | 'broad'
    | 'chased'
    | 'gentle'
    | 'lagging'
    | 'installs'
    | 'changes'
    | 'retries'
    | 'restarts'
    | 'message-types';
  /** The trial's virtual duration, as a fraction of the usual one. */
  readonly timeShare: number;
  /**
   * If set, faults start as soon as the nodes do, and clients start after this delay. If null, faults wait until
   * clients are served.
   */
  readonly clientsAfterMs: number | null;
  /** Whether a client that is refused moves on to the next node. */
  readonly clientsMoveOn?: boolean;
  /** The numbers of initial members and of spare nodes that may be added later. */
  readonly memberCount: number;
  readonly spares: number;
  readonly clients: number;
  readonly keys: number;
  readonly ratePerSecond: number;
  readonly operationTimeoutMs: number;
  readonly attemptTimeoutMs: number;
  /** Names of the nemesis' faults that are on. */
  readonly faults: readonly string[];
  /** Speed-up factor for starting and healing faults. */
  readonly pace: number;
  /** For a user's node, which ignores `replica`: the election timeout that it is assumed to have. */
  readonly electionNs?: number;
  /** The Raft settings of each node. */
  readonly replica: {
    readonly tickNs: number;
    readonly heartbeatTicks: number;
    readonly electionTicks: number;
    readonly reads: 'read-index' | 'lease';
    readonly maxClockDriftPpm: number;
    readonly snapshotThresholdBytes: number;
    readonly snapshotChunkBytes: number;
    readonly appendEntriesMax: number;
    readonly inflightMax: number;
  };
  readonly network: NetworkOptions;
  readonly disk: DiskOptions;
  readonly process: ProcessOptions;
  readonly clock: ClockOptions;
}
