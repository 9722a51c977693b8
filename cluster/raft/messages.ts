/**
 * Messages between Raft nodes. Plain data, immutable once handed out. `term` is always the sender's current term. Any
 * message may be lost, duplicated, delayed or reordered; each carries enough information for the receiver to handle
 * that.
 */

import type { Entry, Membership } from './ready.ts';
import type { RaftFrame } from './types.ts';

/** "Would you vote for me in forTerm?" Changes no node's term (dissertation, section 9.6). */
export interface PreVote extends RaftFrame {
  readonly type: 'pre-vote';
  readonly forTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

export interface PreVoteReply extends RaftFrame {
  readonly type: 'pre-vote-reply';
  readonly forTerm: number;
  readonly granted: boolean;
}

/**
 * RequestVote (paper, figure 2). `transfer` means that the leader requested the election, so voters ignore recent
 * contact with it.
 */
export interface RequestVote extends RaftFrame {
  readonly type: 'vote';
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly transfer: boolean;
}

export interface RequestVoteReply extends RaftFrame {
  readonly type: 'vote-reply';
  readonly granted: boolean;
}

/**
 * AppendEntries (paper, figure 2); a heartbeat when it has no entries. `round` increases during a leader's term and is
 * echoed in the reply: an acknowledged round proves that the sender was still leader after the round began.
 */
export interface AppendEntries extends RaftFrame {
  readonly type: 'append';
  readonly prevIndex: number;
  readonly prevTerm: number;
  readonly entries: readonly Entry[];
  readonly commit: number;
  readonly round: number;
}

export interface AppendEntriesReply extends RaftFrame {
  readonly type: 'append-reply';
  readonly round: number;
  readonly accepted: boolean;
  /** The prevIndex of the request this answers. */
  readonly prevIndex: number;
  /**
   * On success, the log durably matches the leader's up to this index. On rejection, this is the highest index that may
   * match.
   */
  readonly index: number;
  /** On rejection, this node's term at `index`. It lets the leader skip all its own entries from later terms. */
  readonly indexTerm: number;
}

/** One chunk of InstallSnapshot (paper, figure 13). */
export interface SnapshotChunk extends RaftFrame {
  readonly type: 'snapshot';
  readonly index: number;
  readonly indexTerm: number;
  readonly membership: Membership;
  /** Position of this chunk in the text, and the length of the whole text. */
  readonly offset: number;
  readonly total: number;
  readonly chunk: string;
  readonly round: number;
}

export interface SnapshotReply extends RaftFrame {
  readonly type: 'snapshot-reply';
  readonly index: number;
  /** The offset of the chunk this answers. */
  readonly offset: number;
  /** The offset wanted next. */
  readonly next: number;
  /**
   * The follower's durable index. It is 0 until the snapshot is installed or found unnecessary, then at least the
   * snapshot's index.
   */
  readonly match: number;
  readonly round: number;
}

/** Leadership transfer: campaign now (dissertation, section 3.10). */
export interface TimeoutNow extends RaftFrame {
  readonly type: 'timeout-now';
}

/** A follower asks its leader for a read index; one batch covers all reads that arrived before it was sent. */
export interface ReadRequest extends RaftFrame {
  readonly type: 'read';
  /**
   * The follower's incarnation: a random id chosen at each start, to recognise replies to requests from before a
   * restart.
   */
  readonly life: number;
  readonly batch: number;
}

export interface ReadReply extends RaftFrame {
  readonly type: 'read-reply';
  readonly life: number;
  readonly batch: number;
  /** The read index. Null means that this node could not confirm the read, and the follower should ask again. */
  readonly index: number | null;
}

/**
 * "You are not a member": carries the committed membership at `index`. The receiver ignores it if its own membership is
 * newer.
 */
export interface RemovalNotice extends RaftFrame {
  readonly type: 'removed';
  readonly index: number;
  readonly indexTerm: number;
  readonly membership: Membership;
}

export type RaftMessage =
  | PreVote
  | PreVoteReply
  | RequestVote
  | RequestVoteReply
  | AppendEntries
  | AppendEntriesReply
  | SnapshotChunk
  | SnapshotReply
  | TimeoutNow
  | ReadRequest
  | ReadReply
  | RemovalNotice;
