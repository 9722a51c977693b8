/**
 * Rare states that a replica may reach, in addition to those of the Raft core (cluster/raft/marks.ts). The replica
 * reports each through Host.mark, and their counts show what the faults have exercised.
 */

export const REPLICA_MARKS = {
  'torn-tail': 'recovery truncated a batch that a crash had left half-written',
  'torn-segment': 'a restart found a segment that a crash had left half-written, and used the one before it',
  'corrupt-tail': 'corrupt bytes were truncated (a planted bug)',
  'snapshot-ahead-of-log': 'a node crashed between writing a snapshot and compacting the log',
  'retry-answered-again': 'a retried command got the cached response',
  'own-snapshot-overtaken': 'a received snapshot superseded a local one that was waiting to be written',
} as const;

export type ReplicaMark = keyof typeof REPLICA_MARKS;
