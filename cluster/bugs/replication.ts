/**
 * Planted bugs in the built-in cluster's replication, commitment and log on disk. `raft` and `replica` hold the rules
 * that a bug replaces (bug.ts).
 */

import { HEADER_BYTES } from '../replica/log-format.ts';
import type { Bug } from './bug.ts';

/**
 * Parses a damaged batch without verifying checksums. Each line is a record: E (entry) or H (hard state), then JSON.
 * Keeps the intact records, and turns the first damaged entry into a no-op if its index and term are readable.
 */
function salvageRecords(bytes: Uint8Array): string | null {
  let records = '';
  for (const line of new TextDecoder().decode(bytes.subarray(HEADER_BYTES)).split('\n')) {
    const isIntact = isIntactRecord(line);
    const head = isIntact ? null : /^E\{"index":(\d+),"term":(\d+),/.exec(line);
    if (isIntact) records += `${line}\n`;
    else if (head !== null) records += `E{"index":${head[1]},"term":${head[2]},"kind":"noop"}\n`;
    if (!isIntact) break;
  }
  return records === '' ? null : records;
}

function isIntactRecord(line: string): boolean {
  try {
    JSON.parse(line.slice(1));
    return line.startsWith('E') || line.startsWith('H');
  } catch {
    return false;
  }
}

export const REPLICATION_BUGS: readonly Bug[] = [
  {
    name: 'log-volatile',
    group: 'replication',
    what: 'log entries are not persisted before they are acknowledged',
    exposedBy: 'commit on two of three nodes, restart both, elect the third',
    breaks: ['durability', 'leader completeness', 'linearizability'],
    source: 'Raft paper, figure 2 (persistent state)',
    raft: { persistedEntries: () => [] },
  },
  {
    name: 'heartbeat-skips-log-check',
    group: 'replication',
    what: 'an empty AppendEntries is acknowledged without checking the previous entry',
    exposedBy: 'a divergent follower acknowledges',
    breaks: ['leader completeness', 'state-machine safety', 'linearizability'],
    source: "Students' Guide to Raft (Gjengset 2016), incorrect RPC handlers",
    raft: { logMatches: (check) => check.entryCount === 0 || check.ownTerm === check.prevTerm },
  },
  {
    name: 'commit-past-new-entries',
    group: 'replication',
    what: "a follower's commit index goes to its last log index rather than the last entry the message covers",
    exposedBy: 'a divergent tail, and a heartbeat with a high commit index',
    breaks: ['state-machine safety', 'linearizability'],
    source: "Students' Guide to Raft (Gjengset 2016), incorrect RPC handlers",
    raft: { followerCommit: (leaderCommit, _lastNew, lastIndex) => Math.min(leaderCommit, lastIndex) },
  },
  {
    name: 'truncate-without-conflict',
    group: 'replication',
    what: 'AppendEntries always truncates the log after prevLogIndex',
    exposedBy: 'a short AppendEntries arrives late, after a longer one',
    breaks: ['leader completeness', 'linearizability'],
    source: "Students' Guide to Raft (Gjengset 2016), incorrect RPC handlers",
    raft: { truncateAt: (_conflict, prevIndex) => prevIndex + 1 },
  },
  {
    name: 'commit-previous-term',
    group: 'replication',
    what: 'entries of earlier terms commit by counting replicas',
    exposedBy: "the five servers of the paper's figure 8",
    breaks: ['leader completeness', 'linearizability'],
    source: 'Raft paper, section 5.4.2 and figure 8',
    raft: { leaderCommit: ({ quorumIndex, commit }) => Math.max(quorumIndex, commit) },
  },
  {
    name: 'commit-stops-at-old-term',
    group: 'replication',
    what: 'the commit loop never passes an entry of an old term',
    exposedBy: 'a new leader with an uncommitted old tail',
    breaks: ['liveness'],
    source: 'Raft paper, section 5.4.2 (older entries commit indirectly)',
    raft: {
      leaderCommit: ({ quorumIndex, commit, currentTerm, termAt }) => {
        let reached = commit;
        while (reached < quorumIndex && termAt(reached + 1) === currentTerm) reached++;
        return reached;
      },
    },
  },
  {
    name: 'next-not-after-match',
    group: 'replication',
    what: 'nextIndex may fall to or below matchIndex, because stale rejections are not ignored',
    exposedBy: 'lose an AppendEntries, send two more, and delay a rejection',
    breaks: ['monotonicity'],
    source: 'Raft paper, figure 2 (nextIndex, matchIndex); SandTable (EuroSys 2024) reports such bugs in real systems',
    raft: { rejectionIsStale: () => false, nextAfterRejection: (hint) => Math.max(1, hint) },
  },
  {
    name: 'send-after-stepdown',
    group: 'replication',
    what: 'pending AppendEntries are still sent after stepping down, with the new term',
    exposedBy: 'step down with messages pending',
    breaks: ['election safety', 'log matching'],
    source: "Students' Guide to Raft (Gjengset 2016), term confusion",
    raft: { sendsOnlyAsLeader: false },
  },
  {
    name: 'term-read-before-await',
    group: 'replication',
    what: 'the term of a proposal is read, control yields, and the entry is appended with the stale term',
    exposedBy: 'heal a partition during a proposal',
    breaks: ['log matching', 'leader completeness', 'state-machine safety'],
    source: 'a check-then-act race, typical of implementations that use coroutines',
    raft: { appendsAtOnce: false },
  },
  {
    name: 'first-index-ambiguous',
    group: 'replication',
    what: 'an empty log and a log with one entry have the same last index',
    exposedBy: 'lose the first AppendEntries',
    breaks: ['log matching'],
    source: 'implementations with zero-based log indexes',
    raft: {
      logMatches: (check) =>
        (check.ownTerm !== null && check.ownTerm === check.prevTerm) ||
        (check.lastIndex === 0 && check.prevIndex === 1),
      placedEntries: (entries, lastIndex) =>
        lastIndex === 0 && entries[0]?.index === 2
          ? entries.map((entry) => ({ ...entry, index: entry.index - 1 }))
          : entries,
    },
  },
  {
    name: 'catch-up-acks-commit',
    group: 'replication',
    what: 'acknowledgements of entries from earlier terms count as acknowledgements of the whole log',
    exposedBy: 'several leader changes while a follower lags',
    breaks: ['leader completeness'],
    source: 'Raft paper, section 5.3 (an entry commits only when a majority stores that entry)',
    raft: {
      countedMatch: (acked, ackedTerm, currentTerm, leaderLast) =>
        acked > 0 && ackedTerm !== currentTerm ? leaderLast : acked,
    },
  },
  {
    name: 'old-leader-commits-on-return',
    group: 'replication',
    what: 'a node skips a snapshot if its log reaches that index, without comparing terms',
    exposedBy: 'isolate a leader, commit and compact elsewhere, heal',
    breaks: ['state-machine safety', 'linearizability'],
    source: 'Raft paper, figure 13 (same index and term)',
    raft: { logHoldsSnapshot: (index, _term, _ownTerm, lastIndex) => lastIndex >= index },
  },
  {
    name: 'truncate-append-not-atomic',
    group: 'replication',
    what: 'the last batch of the log is truncated and then rewritten with the next entries, non-atomically',
    exposedBy: 'acknowledge a batch of several entries, append another, crash between the two writes',
    breaks: ['durability', 'leader completeness'],
    source: 'logs that rewrite their last, partly filled page in place',
    replica: {
      entryBatches: ([first, ...rest], entries) =>
        first === undefined || rest.length === 0 ? [entries] : [[first], [...rest, ...entries]],
    },
  },
  {
    name: 'ack-before-fsync',
    group: 'replication',
    what: 'votes and acknowledgements are sent before the log is synced',
    exposedBy: 'a majority loses power',
    breaks: ['durability', 'election safety', 'linearizability'],
    source: 'Raft paper, figure 2 (updated on stable storage before responding to RPCs)',
    replica: { promisesAwaitSync: false },
  },
  {
    name: 'unsynced-restart',
    group: 'replication',
    what: 'a restarted node takes the log that it reads as durable, without syncing it',
    exposedBy: 'in the simulator, kill a node between a write and its sync, let it acknowledge, cut its power',
    breaks: ['durability', 'leader completeness'],
    source: 'a real bug of this cluster',
    replica: { syncsAtStart: false },
  },
  {
    name: 'torn-tail-accepted',
    group: 'replication',
    what: 'a torn batch at the end of the log is accepted as valid; a partial entry keeps only its index and term',
    exposedBy: 'a node crashes while writing an entry that the others commit',
    breaks: ['log matching', 'state-machine safety', 'linearizability'],
    source:
      'logs without checksums; Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018)',
    replica: { acceptedFromBadTail: salvageRecords },
  },
  {
    name: 'corrupt-middle-truncates',
    group: 'replication',
    what: 'a node that finds a corrupt byte in its log discards everything from there on',
    exposedBy: 'flip a bit on a minority of nodes, then elect one of them',
    breaks: ['durability', 'leader completeness', 'linearizability'],
    source: 'Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage" (FAST 2018)',
    replica: { onCorruptLog: 'shorten' },
  },
  {
    name: 'large-entry-never-sent',
    group: 'replication',
    what: 'an entry that exceeds the size limit of a message is never sent',
    exposedBy: 'one command larger than a batch',
    breaks: ['liveness'],
    source: 'etcd raft, limitSize (a batch has at least one entry)',
    raft: { sendsOversizedEntry: false },
  },
];
