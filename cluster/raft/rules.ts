/**
 * The decisions of Raft that people get wrong, each a named rule: a small pure function or a constant that the core
 * reads. A planted bug (cluster/bugs) replaces some of them. The core never checks which bug is on; it only calls its
 * rules, and CORRECT_RULES are the algorithm as published: Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm" (2014; "the paper"), Ongaro, "Consensus: Bridging Theory and Practice" (2014; "the
 * dissertation").
 */

import type { Entry, HardState, Membership } from './ready.ts';
import type { RaftNodeId, RaftRole } from './types.ts';

/** Inputs to a leader's commit decision. */
export interface CommitInputs {
  /** The highest index that a quorum has made durable. A joint configuration needs both majorities. */
  readonly quorumIndex: number;
  readonly commit: number;
  readonly currentTerm: number;
  readonly termAt: (index: number) => number | null;
}

/** Inputs to the AppendEntries consistency check: does the follower's log hold the entry before the new ones? */
export interface LogCheck {
  readonly prevIndex: number;
  /** The leader's term of that entry. */
  readonly prevTerm: number;
  /** This node's term of that entry, or null if its log does not hold it. */
  readonly ownTerm: number | null;
  readonly entryCount: number;
  readonly lastIndex: number;
}

export interface RaftRules {
  // ── quorums ──
  /** Smallest number of members that is a majority of n. */
  readonly majority: (n: number) => number;
  /**
   * A decision needs a majority of every set returned: one set, or the old and the new voters while joint (paper,
   * section 6).
   */
  readonly votingSets: (membership: Membership) => readonly (readonly RaftNodeId[])[];

  // ── what survives a crash ──
  /** Chooses the hard state to persist. */
  readonly persistedHardState: (state: HardState) => HardState;
  /** Chooses the entries to persist. */
  readonly persistedEntries: (entries: readonly Entry[]) => readonly Entry[];

  // ── replies ──
  /** Whether a reply ends this node's term. Correct: any higher term does (paper, figure 2, rules for all servers). */
  readonly replyEndsTerm: (replyTerm: number, term: number) => boolean;
  /** Whether a vote or an acknowledgement counts. Correct: only in the term in which it was sent. */
  readonly replyIsCurrent: (replyTerm: number, term: number) => boolean;
  /** The voter for which a granted vote is counted. Correct: its sender, so that a duplicate adds nothing. */
  readonly creditedVoter: (
    from: RaftNodeId,
    votes: ReadonlyMap<RaftNodeId, boolean>,
    voters: readonly RaftNodeId[],
  ) => RaftNodeId;

  // ── elections ──
  /** A new leader sends its first AppendEntries without waiting for the heartbeat timer (paper, figure 2). */
  readonly announcesVictoryAtOnce: boolean;
  /** The vote after yielding to a leader of the same term. Correct: unchanged, whatever the node's previous role. */
  readonly voteAfterYielding: (vote: RaftNodeId | null, role: RaftRole) => RaftNodeId | null;
  /** A candidate's vote after it wins. Correct: still its vote for itself. */
  readonly voteAfterWinning: (self: RaftNodeId) => RaftNodeId | null;
  /**
   * A candidate's log must be at least as up to date as the voter's: first the last term counts, then the length
   * (paper, 5.4.1).
   */
  readonly logUpToDate: (lastTerm: number, lastIndex: number, ownLastTerm: number, ownLastIndex: number) => boolean;
  /** The last term of a fully compacted log. Correct: the snapshot's term. */
  readonly lastTermOfSnapshot: (term: number) => number;
  /** Whether a vote request resets the election timer. Correct: only a granted real vote does (paper, 5.2). */
  readonly voteRequestResetsTimer: (granted: boolean, isPreVote: boolean) => boolean;
  /** Whether an AppendEntries of an earlier term resets the election timer. */
  readonly staleAppendResetsTimer: boolean;
  /** Whether the leader's AppendEntries resets the election timer even if the logs do not match (paper, 5.2). */
  readonly rejectedAppendResetsTimer: boolean;
  /** Turns a random 32-bit number into an election timeout between electionTicks and 2 * electionTicks - 1. */
  readonly electionTimeout: (electionTicks: number, random: number) => number;
  /** A node asks whether it could win before it raises its term (dissertation, section 9.6). */
  readonly preVote: boolean;
  /** A candidate whose election times out asks again before it raises its term again. */
  readonly candidateRepeatsPreVote: boolean;
  /** A leader that has not heard from a quorum for an election timeout steps down (dissertation, section 6.2). */
  readonly checkQuorum: boolean;
  /**
   * A node that heard from a leader within the minimum election timeout ignores requests for votes (dissertation,
   * 4.2.3).
   */
  readonly ignoresVotesNearLeader: boolean;
  /** Whether a node in this role becomes follower on hearing from a leader of its own term. */
  readonly yieldsToLeader: (role: RaftRole) => boolean;
  /** Whether a learner campaigns while its membership is uncommitted. Correct: only if it was a voter before. */
  readonly campaignsDuringChange: (wasVoter: boolean) => boolean;

  // ── replication and commit ──
  /**
   * A leader begins its term with an entry of its own, so that earlier entries can commit (dissertation, section 6.4).
   */
  readonly beginsTermWithNoop: boolean;
  /**
   * Whether the log holds the entry before the new ones (paper, figure 2, AppendEntries 2). Applies to heartbeats too.
   */
  readonly logMatches: (check: LogCheck) => boolean;
  /** The entries of an AppendEntries to store in a log that ends at lastIndex. Correct: exactly those received. */
  readonly placedEntries: (entries: readonly Entry[], lastIndex: number) => readonly Entry[];
  /**
   * Where a follower truncates its log, or null to keep it. Correct: only at the first entry that conflicts, never for
   * a message that is merely shorter than the log (paper, figure 2, AppendEntries 3). `lastNew` is the index of the
   * message's last entry.
   */
  readonly truncateAt: (
    conflict: number | null,
    prevIndex: number,
    lastNew: number,
    lastIndex: number,
  ) => number | null;
  /**
   * A follower's commit index: no further than the last entry the message vouches for (paper, figure 2, AppendEntries
   * 5).
   */
  readonly followerCommit: (leaderCommit: number, lastNew: number, lastIndex: number) => number;
  /**
   * A leader's new commit index: only an entry of its own term commits by counting (paper, section 5.4.2 and figure 8).
   */
  readonly leaderCommit: (inputs: CommitInputs) => number;
  /** The match index that an acknowledgement establishes. Correct: the index that the follower reported. */
  readonly countedMatch: (acked: number, ackedTerm: number | null, currentTerm: number, leaderLast: number) => number;
  /** A rejection of an entry that the follower is known to hold is stale and is ignored. */
  readonly rejectionIsStale: (rejectedPrev: number, match: number) => boolean;
  /** The next index to send after a rejection. Correct: always above the match index. */
  readonly nextAfterRejection: (hint: number, match: number) => number;
  /** After stepping down, a node sends no more leader messages, even if they were already queued. */
  readonly sendsOnlyAsLeader: boolean;
  /** A proposal is appended in the same step in which the term was read. */
  readonly appendsAtOnce: boolean;
  /** An entry that exceeds the size limit of a message is sent alone. */
  readonly sendsOversizedEntry: boolean;

  // ── snapshots ──
  /** A snapshot is installed only if it is ahead of everything committed here. */
  readonly installsSnapshot: (index: number, commit: number) => boolean;
  /** Whether the log already holds a snapshot's last entry, with the same index and term (paper, figure 13, step 6). */
  readonly logHoldsSnapshot: (index: number, term: number, ownTerm: number | null, lastIndex: number) => boolean;
  /**
   * Which entries to keep after an installed snapshot. Correct: none, because they conflict with it (paper, figure 13,
   * step 7).
   */
  readonly keptAfterInstall: (tail: readonly Entry[]) => readonly Entry[];
  /** The index acknowledged after installing a snapshot. Correct: the snapshot's index, where the log now ends. */
  readonly acknowledgedByInstall: (index: number, lastIndex: number) => number;
  /** A local snapshot counts only if it is newer than the one held, which may have come from the leader meanwhile. */
  readonly acceptsLocalSnapshot: (index: number, heldIndex: number) => boolean;

  // ── reads ──
  /** Reads wait until an entry of the leader's own term has committed (dissertation, section 6.4, step 1). */
  readonly readsAwaitOwnTerm: boolean;
  /** Reads wait until a quorum has confirmed the leader after the read arrived (dissertation, section 6.4, step 3). */
  readonly readsAwaitQuorum: boolean;
  /** How reads are confirmed. Correct: by lease only if leases are configured. */
  readonly readMode: (configured: 'read-index' | 'lease') => 'read-index' | 'lease';
  /**
   * How long a lease lasts on the leader's clock, counted from the tick in which the acknowledged message was sent. No
   * other leader can be elected in that time, because followers refuse votes for at least electionTicks - 1 whole
   * ticks, even after a restart.
   *
   * With E = electionTicks and a drift of at most d, a refusal lasts at least (E - 1) / (1 + d) in real time. A lease
   * of k ticks lasts at most (k + 1) / (1 - d), since the message was sent somewhere within its tick. The result is the
   * largest k whose lease ends first. The argument does not cover clocks that jump.
   */
  readonly leaseTicks: (electionTicks: number, maxClockDriftPpm: number) => number;
  /** Once it has told another node to take over, a leader's lease proves nothing for the rest of its term. */
  readonly leaseEndsOnTransfer: boolean;
  /** Giving up a transfer does not bring the lease back, because TimeoutNow may still arrive. */
  readonly leaseStaysVoidAfterAbort: boolean;

  // ── membership ──
  /** Changes wait until an entry of the leader's own term has committed (Ongaro's correction of 2015). */
  readonly changesAwaitOwnTerm: boolean;
  /** Any change to the set of voters needs joint consensus. */
  readonly needsJoint: (from: readonly RaftNodeId[], to: readonly RaftNodeId[]) => boolean;
  /** Whether a leader leaves a committed joint membership. Correct: always, even if an earlier leader committed it. */
  readonly leavesJoint: (hasJustCommitted: boolean) => boolean;
  /** Removed nodes are notified. No invariant requires it, because PreVote makes such a node harmless anyway. */
  readonly tellsRemoved: boolean;
}

export const CORRECT_RULES: RaftRules = {
  majority: (n) => Math.floor(n / 2) + 1,
  votingSets: (membership) =>
    membership.outgoing === null ? [membership.voters] : [membership.voters, membership.outgoing],

  persistedHardState: (state) => state,
  persistedEntries: (entries) => entries,

  replyEndsTerm: (replyTerm, term) => replyTerm > term,
  replyIsCurrent: (replyTerm, term) => replyTerm === term,
  creditedVoter: (from) => from,

  announcesVictoryAtOnce: true,
  voteAfterYielding: (vote) => vote,
  voteAfterWinning: (self) => self,
  logUpToDate: (lastTerm, lastIndex, ownLastTerm, ownLastIndex) =>
    lastTerm > ownLastTerm || (lastTerm === ownLastTerm && lastIndex >= ownLastIndex),
  lastTermOfSnapshot: (term) => term,
  voteRequestResetsTimer: (granted, isPreVote) => granted && !isPreVote,
  staleAppendResetsTimer: false,
  rejectedAppendResetsTimer: true,
  electionTimeout: (electionTicks, random) => electionTicks + Math.floor((random * electionTicks) / 2 ** 32),
  preVote: true,
  candidateRepeatsPreVote: true,
  checkQuorum: true,
  ignoresVotesNearLeader: true,
  yieldsToLeader: () => true,
  campaignsDuringChange: (wasVoter) => wasVoter,

  beginsTermWithNoop: true,
  logMatches: (check) => check.ownTerm !== null && check.ownTerm === check.prevTerm,
  placedEntries: (entries) => entries,
  truncateAt: (conflict) => conflict,
  followerCommit: (leaderCommit, lastNew) => Math.min(leaderCommit, lastNew),
  leaderCommit: ({ quorumIndex, commit, currentTerm, termAt }) =>
    quorumIndex > commit && termAt(quorumIndex) === currentTerm ? quorumIndex : commit,
  countedMatch: (acked) => acked,
  rejectionIsStale: (rejectedPrev, match) => rejectedPrev <= match,
  nextAfterRejection: (hint, match) => Math.max(hint, match + 1),
  sendsOnlyAsLeader: true,
  appendsAtOnce: true,
  sendsOversizedEntry: true,

  installsSnapshot: (index, commit) => index > commit,
  logHoldsSnapshot: (_index, term, ownTerm) => ownTerm === term,
  keptAfterInstall: () => [],
  acknowledgedByInstall: (index) => index,
  acceptsLocalSnapshot: (index, heldIndex) => index > heldIndex,

  readsAwaitOwnTerm: true,
  readsAwaitQuorum: true,
  readMode: (configured) => configured,
  leaseTicks: (electionTicks, maxClockDriftPpm) =>
    Math.floor(((electionTicks - 1) * (1_000_000 - maxClockDriftPpm)) / (1_000_000 + maxClockDriftPpm)) - 1,
  leaseEndsOnTransfer: true,
  leaseStaysVoidAfterAbort: true,

  changesAwaitOwnTerm: true,
  needsJoint: (from, to) => from.length !== to.length || from.some((node) => !to.includes(node)),
  leavesJoint: () => true,
  tellsRemoved: true,
};
