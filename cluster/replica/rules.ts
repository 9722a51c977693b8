/**
 * Named rules for the replica decisions that implementers often get wrong. Each is a small pure function or a constant.
 * A planted bug (cluster/bugs) overrides some of CORRECT_REPLICA_RULES. No other replica code knows about planted bugs.
 */

import { CORRECT_MACHINE_RULES, type MachineRules } from '../kv/machine.ts';
import type { Entry, HardState, SnapshotMeta } from '../raft/ready.ts';
import type { RaftRole } from '../raft/types.ts';

export interface ReplicaRules extends MachineRules {
  // ── the log on disk ──
  /** Votes and acknowledgements are sent only after the state they promise has been synced. */
  readonly promisesAwaitSync: boolean;
  /** A node syncs its files before it recovers from them, because it takes all that it reads as durable. */
  readonly syncsAtStart: boolean;
  /**
   * Splits new entries into separately synced batches. Correct: a single batch. `previous` holds the previous batch's
   * entries that are still in the log. (An entry replaces the one at its index and all after it.)
   */
  readonly entryBatches: (previous: readonly Entry[], entries: readonly Entry[]) => readonly (readonly Entry[])[];
  /**
   * The records to accept from a torn or corrupt batch at the end of the log. Correct: none (null). `bytes` is the
   * file's content from the start of that batch.
   */
  readonly acceptedFromBadTail: (bytes: Uint8Array) => string | null;
  /** The response to corruption in the durable part of the log. Correct: halt rather than lose entries. */
  readonly onCorruptLog: 'halt' | 'shorten';
  /**
   * Whether a node that has lost its disk may come back under its name. Correct: false, because it may have voted, and
   * would vote again.
   */
  readonly lostDiskMayRejoin: boolean;

  // ── snapshots ──
  /** The log is compacted only after the snapshot that replaces its prefix is durable. */
  readonly logAwaitsSnapshot: boolean;
  /**
   * The base to recover from. Correct: the snapshot's own metadata, regardless of the log's base. Returns null if the
   * log begins after the snapshot, leaving a gap. A null `snapshot` counts as one at index 0.
   */
  readonly restoredBase: (snapshot: SnapshotMeta | null, logBase: SnapshotMeta) => SnapshotMeta | null;
  /** A queued snapshot is written only if it is newer than the durable one (index 0 if there is none). */
  readonly snapshotStillNeeded: (index: number, durableIndex: number) => boolean;
  /** Whether saving the term or vote also overwrites the snapshot file with an empty state. Correct: false. */
  readonly savesEmptySnapshotWith: (state: HardState) => boolean;

  // ── clients ──
  /**
   * When a command is answered. Correct: 'apply', after it commits. 'append' answers as soon as it is in the leader's
   * log.
   */
  readonly answersAt: 'apply' | 'append';
  /**
   * Whether a command whose leader stepped down is reported as a definite failure. Correct: false, as the outcome is
   * unknown.
   */
  readonly lostLeadershipIsDefinite: boolean;
  /** Whether a node in this role serves reads from local state without confirmation. Correct: false for every role. */
  readonly readsUnconfirmed: (role: RaftRole) => boolean;
  /** A refused read no longer counts as a pending request. */
  readonly refusalFreesRead: boolean;
}

export const CORRECT_REPLICA_RULES: ReplicaRules = {
  ...CORRECT_MACHINE_RULES,
  promisesAwaitSync: true,
  syncsAtStart: true,
  entryBatches: (_previous, entries) => [entries],
  acceptedFromBadTail: () => null,
  onCorruptLog: 'halt',
  lostDiskMayRejoin: false,
  logAwaitsSnapshot: true,
  restoredBase: (snapshot, logBase) => (logBase.index > (snapshot?.index ?? 0) ? null : (snapshot ?? logBase)),
  snapshotStillNeeded: (index, durableIndex) => index > durableIndex,
  savesEmptySnapshotWith: () => false,
  answersAt: 'apply',
  lostLeadershipIsDefinite: false,
  readsUnconfirmed: () => false,
  refusalFreesRead: true,
};
