/**
 * The state of one Raft node and its outbox. The algorithm is in the files beside it, as functions on this state, one
 * concern each: roles, election, replication, commit, snapshots, read-index, change (of members), transfer. raft.ts
 * puts them together, and hands the outbox to its caller in numbered batches, like etcd's Ready.
 */

import type { Json } from '../../history/operation.ts';
import { RaftLog } from './log.ts';
import type { RaftMark } from './marks.ts';
import {
  type Configuration,
  ConfigurationHistory,
  EMPTY_MEMBERSHIP,
  isMember,
  isVoter,
  membersOf,
} from './membership.ts';
import type { RaftMessage } from './messages.ts';
import type { RaftOptions } from './options.ts';
import { ForwardedReads, LeaderReads } from './pending-reads.ts';
import type { FollowerProgress } from './progress.ts';
import type { Entry, Membership, OutgoingFrame, RestoredState, Snapshot, SnapshotMeta } from './ready.ts';
import type { RaftRules } from './rules.ts';
import type { RaftFrame, RaftNodeId } from './types.ts';

/** Roles of the algorithm; a learner is a non-voting follower. */
export type CoreRole = 'follower' | 'pre-candidate' | 'candidate' | 'leader';

/** A membership change that waits for new voters to catch up. */
export interface CatchUp {
  readonly voters: readonly RaftNodeId[];
  readonly learners: readonly RaftNodeId[];
  ticks: number;
}

/** Chunks of a snapshot received so far. */
export interface IncomingSnapshot {
  readonly from: RaftNodeId;
  readonly term: number;
  readonly meta: SnapshotMeta;
  readonly total: number;
  text: string;
}

/** A batch that was handed to the caller but is not yet reported durable. */
interface UnsyncedBatch {
  readonly batch: number;
  lastIndex: number;
  readonly term: number;
  readonly vote: RaftNodeId | null;
}

export class Core {
  readonly options: RaftOptions;
  /** The error-prone decisions of the algorithm, which a planted bug may replace. */
  readonly rules: RaftRules;
  readonly id: RaftNodeId;

  // Persistent state (paper, figure 2).
  term: number;
  vote: RaftNodeId | null;
  readonly log: RaftLog;

  // Volatile state.
  role: CoreRole = 'follower';
  leader: RaftNodeId | null = null;
  commit: number;
  applied: number;
  removed = false;
  /** Metadata of this node's newest snapshot, and the snapshot itself once it has been provided. */
  snapshotMeta: SnapshotMeta;
  heldSnapshot: Snapshot | null = null;
  incoming: IncomingSnapshot | null = null;
  readonly configurations: ConfigurationHistory;
  /** Caches of the latest configuration. */
  membership: Membership = EMPTY_MEMBERSHIP;
  votingSets: readonly (readonly RaftNodeId[])[] = [];
  peers: readonly RaftNodeId[] = [];
  isVoter = false;

  // Time, in ticks.
  now = 0;
  /** Ticks since the election timer was last started. */
  electionElapsed = 0;
  electionTimeout = 0;
  /** Ticks since this node last heard from the current term's leader. Starts at "long ago". */
  ticksSinceLeader: number;
  heartbeatElapsed = 0;
  quorumElapsed = 0;
  #timeoutsDrawn = 0;

  // State used only by candidates.
  votes = new Map<RaftNodeId, boolean>();
  /** The leader requested this campaign. */
  campaignIsTransfer = false;
  /** How often this node has started PreVote. Only the invariants read it. */
  preVoteRounds = 0;

  // State used only by leaders.
  progress = new Map<RaftNodeId, FollowerProgress>();
  /** Index of the no-op that began this leader's term. */
  termStart = 0;
  heartbeatDue = false;
  flushNeeded = false;
  readonly reads = new LeaderReads();
  transferTo: RaftNodeId | null = null;
  transferElapsed = 0;
  /** This leader sent TimeoutNow in this term, which voids its lease. */
  handedOver = false;
  catchUp: CatchUp | null = null;
  /** Recently removed nodes, each with its number of remaining notifications. */
  removalNoticesLeft = new Map<RaftNodeId, number>();
  /** Proposals delayed by a planted bug, with the term they were made in. */
  delayedProposals: { readonly term: number; readonly data: Json }[] = [];

  // State used only by non-leaders.
  readonly forwarded = new ForwardedReads();
  /** A random id of this run of the node, to recognise replies to read requests from before a restart. */
  readonly incarnation: number;

  // Outbox.
  messages: OutgoingFrame[] = [];
  /** Messages that may be sent only once the state that they vouch for is durable. */
  promises: OutgoingFrame[] = [];
  readsDone: { readonly context: number; readonly index: number }[] = [];
  readsRefused: { readonly context: number; readonly leader: RaftNodeId | null }[] = [];
  installed: Snapshot | null = null;
  statusChanged = true;
  /** The first entry not yet handed out for persisting, and the last one handed out as committed. */
  persistFrom: number;
  handedCommitted: number;
  /** The hard state that was last handed out for persisting. */
  handedTerm: number;
  handedVote: RaftNodeId | null;
  handedCommit: number;

  // Durability.
  batch = 0;
  durableIndex: number;
  durableTerm: number;
  durableVote: RaftNodeId | null;
  #unsynced: UnsyncedBatch[] = [];

  /** `founders` are the cluster's initial voters; empty for a node that joins later. */
  constructor(options: RaftOptions, restored: RestoredState, founders: readonly RaftNodeId[]) {
    this.options = options;
    this.rules = options.rules;
    this.id = options.id;
    const { hardState, snapshot, entries } = restored;
    this.term = hardState.term;
    this.vote = hardState.vote;
    this.log = new RaftLog(snapshot.index, snapshot.term, entries);
    this.snapshotMeta = snapshot;
    // The commit index on disk may be ahead of a log whose tail was lost: it is only a hint.
    this.commit = Math.max(snapshot.index, Math.min(hardState.commit, this.log.lastIndex));
    this.applied = snapshot.index;
    const first: Membership =
      snapshot.index > 0 ? snapshot.membership : { voters: [...founders], outgoing: null, learners: [] };
    this.configurations = new ConfigurationHistory({ index: snapshot.index, term: snapshot.term, membership: first });
    for (const entry of entries) this.configurations.onAppend(entry);
    this.persistFrom = this.log.lastIndex + 1;
    this.handedCommitted = snapshot.index;
    this.durableIndex = this.log.lastIndex;
    this.handedTerm = this.durableTerm = this.term;
    this.handedVote = this.durableVote = this.vote;
    this.handedCommit = hardState.commit;
    this.incarnation = options.random('raft.life', 0);
    // A restarted node has forgotten whether it promised a leader not to vote. Leases rely on that promise, so assume
    // it did.
    const isFirstStart = this.term === 0 && this.log.lastIndex === 0;
    this.ticksSinceLeader = this.rules.readMode(options.reads) === 'lease' && !isFirstStart ? 0 : options.electionTicks;
    this.refreshMembership();
    this.resetElectionTimer();
  }

  /** Counts that a rare state was reached, for coverage. It has no effect on the algorithm. */
  mark(name: RaftMark): void {
    this.options.mark(name);
  }

  // ── time ──

  /** Restarts the election timer with a new random timeout. */
  resetElectionTimer(): void {
    this.electionElapsed = 0;
    const drawn = this.options.random('raft.election-timeout', ++this.#timeoutsDrawn);
    this.electionTimeout = this.rules.electionTimeout(this.options.electionTicks, drawn);
  }

  // ── members ──

  isMember(node: RaftNodeId): boolean {
    return isMember(this.membership, node);
  }

  /** The newest configuration that is committed. */
  get committedConfiguration(): Configuration {
    return this.configurations.at(this.commit);
  }

  /** Refreshes the caches of the latest configuration. */
  refreshMembership(): void {
    this.membership = this.configurations.latest.membership;
    this.votingSets = this.rules.votingSets(this.membership);
    this.isVoter = isVoter(this.membership, this.id);
    this.peers = membersOf(this.membership).filter((node) => node !== this.id);
    if (this.isMember(this.id)) this.removed = false;
    this.statusChanged = true;
  }

  // ── log ──

  /** The last log term as elections compare it. */
  get lastTerm(): number {
    const { log, snapshotMeta } = this;
    if (log.lastIndex === snapshotMeta.index && log.lastIndex > 0)
      return this.rules.lastTermOfSnapshot(snapshotMeta.term);
    return log.lastTerm;
  }

  /** Appends entries that continue the log. */
  append(entries: readonly Entry[]): void {
    this.log.append(entries);
    let changed = false;
    for (const entry of entries) changed = this.configurations.onAppend(entry) || changed;
    if (changed) this.refreshMembership();
  }

  /** Cuts off the log from `index` on. */
  truncateFrom(index: number): void {
    this.mark('truncation');
    this.log.truncateFrom(index);
    if (this.configurations.truncateFrom(index)) {
      this.mark('rolled-back-configuration');
      this.refreshMembership();
    }
    this.persistFrom = Math.min(this.persistFrom, index);
    this.durableIndex = Math.min(this.durableIndex, index - 1);
    for (const unsynced of this.#unsynced) unsynced.lastIndex = Math.min(unsynced.lastIndex, index - 1);
  }

  /** Replaces the whole log with a snapshot; new entries follow it. */
  replaceLog(snapshot: Snapshot): void {
    const { index, term, membership } = snapshot;
    this.log.reset(index, term);
    this.configurations.reset({ index, term, membership });
    this.refreshMembership();
    this.snapshotMeta = { index, term, membership };
    this.heldSnapshot = snapshot;
    this.installed = snapshot;
    this.commit = index;
    this.handedCommitted = index;
    this.persistFrom = index + 1;
    this.durableIndex = Math.min(this.durableIndex, index);
    for (const unsynced of this.#unsynced) unsynced.lastIndex = Math.min(unsynced.lastIndex, index);
  }

  /** Whether an entry of this leader's own term has committed. */
  get committedInTerm(): boolean {
    return this.commit >= this.termStart;
  }

  // ── outbox ──

  /**
   * Sends a message that promises nothing about this node's disk. It waits for a sync only if its term is not yet
   * durable.
   */
  send(to: RaftNodeId, message: RaftMessage): void {
    if (message.term > this.durableTerm) this.promises.push({ to, frame: message });
    else this.messages.push({ to, frame: message });
  }

  /** Sends a message once all state up to this point is durable. */
  sendWhenDurable(to: RaftNodeId, message: RaftMessage): void {
    const outgoing = { to, frame: message satisfies RaftFrame };
    // Most batches have a single promise, and `push` would over-allocate.
    if (this.promises.length === 0) this.promises = [outgoing];
    else this.promises.push(outgoing);
  }

  setLeader(leader: RaftNodeId | null): void {
    if (this.leader === leader) return;
    this.leader = leader;
    this.statusChanged = true;
    for (const context of this.forwarded.close()) this.refuseRead(context);
  }

  refuseRead(context: number): void {
    this.mark('read-refused');
    this.readsRefused.push({ context, leader: this.leader });
  }

  // ── durability ──

  /** Notes that a batch with something to persist was handed out. */
  trackUnsyncedBatch(batch: number): void {
    this.#unsynced.push({ batch, lastIndex: this.log.lastIndex, term: this.term, vote: this.vote });
  }

  /** Batches up to `batch` are durable. */
  markDurable(batch: number): void {
    while (this.#unsynced.length > 0 && (this.#unsynced[0] as UnsyncedBatch).batch <= batch) {
      const { lastIndex, term, vote } = this.#unsynced.shift() as UnsyncedBatch;
      this.durableIndex = Math.max(this.durableIndex, lastIndex);
      this.durableTerm = term;
      this.durableVote = vote;
    }
  }
}
