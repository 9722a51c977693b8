/**
 * Planted bugs in the built-in cluster's snapshots and log compaction. `raft` and `replica` hold the rules that a bug
 * replaces (bug.ts).
 */

import type { Bug } from './bug.ts';

export const SNAPSHOT_BUGS: readonly Bug[] = [
  {
    name: 'older-snapshot-installed',
    group: 'snapshots',
    what: 'a snapshot older than the applied state is installed',
    exposedBy: 'an InstallSnapshot arrives late',
    breaks: ['state-machine safety', 'linearizability'],
    source: 'Raft paper, section 7',
    raft: { installsSnapshot: () => true, logHoldsSnapshot: () => false },
  },
  {
    name: 'snapshot-index-regresses',
    group: 'snapshots',
    what: 'an older local snapshot overwrites one just installed from the leader',
    exposedBy: 'compact while an install is under way',
    breaks: ['monotonicity', 'state-machine safety'],
    source: 'a race between two snapshot writers',
    raft: { acceptsLocalSnapshot: () => true },
    replica: {
      snapshotStillNeeded: () => true,
      restoredBase: (snapshot, logBase) => (logBase.index > (snapshot?.index ?? 0) ? logBase : (snapshot ?? logBase)),
    },
  },
  {
    name: 'prev-zero-after-compaction',
    group: 'snapshots',
    what: 'prevLogIndex 0 is accepted although the beginning of the log was compacted',
    exposedBy: 'a duplicate of the very first AppendEntries arrives',
    breaks: ['log matching', 'state-machine safety'],
    source: 'Raft paper, section 7 (the consistency check after compaction)',
    raft: {
      logMatches: (check) => check.prevIndex === 0 || (check.ownTerm !== null && check.ownTerm === check.prevTerm),
    },
  },
  {
    name: 'install-keeps-stale-tail',
    group: 'snapshots',
    what: 'entries that conflict with an installed snapshot stay in the log after it, and are acknowledged',
    exposedBy: 'a divergent follower that is behind a snapshot',
    breaks: ['state-machine safety', 'linearizability'],
    source: 'Raft paper, figure 13 (discard the entire log)',
    // Keeping the entries is harmless by itself: their terms are older than the snapshot's, so they decide no important
    // vote, and new entries overwrite them. The damage comes from also acknowledging the last log index, which is
    // correct only if the log was emptied.
    raft: { keptAfterInstall: (tail) => tail, acknowledgedByInstall: (_index, lastIndex) => lastIndex },
  },
  {
    name: 'snapshot-and-log-not-atomic',
    group: 'snapshots',
    what: 'the log is compacted before its snapshot is durable, and the position of the snapshot is read from the log',
    exposedBy: 'a crash between the two writes',
    breaks: ['durability', 'state-machine safety', 'linearizability'],
    source: 'Raft paper, section 7; snapshot and index saved separately',
    replica: { logAwaitsSnapshot: false, restoredBase: (_snapshot, logBase) => logBase },
  },
  {
    name: 'saved-without-snapshot',
    group: 'snapshots',
    what: 'saving the term or vote also saves an empty snapshot, which erases the one on disk',
    exposedBy: 'compact, vote, restart',
    breaks: ['durability', 'state-machine safety', 'linearizability'],
    source: 'a single save call that omits the snapshot (a common mistake in student implementations)',
    replica: {
      savesEmptySnapshotWith: () => true,
      snapshotStillNeeded: (index, durableIndex) => index >= durableIndex,
    },
  },
  {
    name: 'restore-keeps-deleted-keys',
    group: 'snapshots',
    what: 'restoring a snapshot keeps the keys that the snapshot lacks',
    exposedBy: 'delete a key while a follower is cut off, then send it a snapshot',
    breaks: ['state-machine safety', 'linearizability'],
    source: 'Raft paper, figure 13, step 8 (reset the state machine)',
    replica: { restoreClearsKeys: false },
  },
];
