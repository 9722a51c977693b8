/**
 * The pure Raft core, in the manner of etcd's raft library: ticks, messages and proposals in, batches of effects out
 * (ready.ts). It is synchronous, and has no clock and no I/O. This file is its public API; core.ts holds the state, the
 * files beside it the algorithm.
 */

import type { Json } from '../../history/operation.ts';
import { CoreBacklog, type RaftBacklog } from './backlog.ts';
import { proposeMembership, type WantedMembership } from './change.ts';
import { advanceCommit } from './commit.ts';
import { Core } from './core.ts';
import { countOwnVoteIfDurable, handlePreVote, handlePreVoteReply, handleVote, handleVoteReply } from './election.ts';
import type { RaftMessage } from './messages.ts';
import type { RaftOptions } from './options.ts';
import { handleRead, handleReadReply, readIndex } from './read-index.ts';
import type {
  Entry,
  HardState,
  Membership,
  ProposalResult,
  Ready,
  RestoredState,
  Snapshot,
  SnapshotMeta,
} from './ready.ts';
import { handleRemoved } from './removal.ts';
import { flush, handleAppend, handleAppendReply } from './replication.ts';
import { compact, handleSnapshotChunk, handleSnapshotReply, provideSnapshot } from './snapshots.ts';
import { advanceTicks, ticksUntilDue } from './time.ts';
import { handleTimeoutNow, transferLeadership } from './transfer.ts';
import type { RaftFrame, RaftNodeId, RaftRole, ReplicaStatus } from './types.ts';

/** A follower as its leader sees it. */
export interface ProgressView {
  readonly match: number;
  readonly next: number;
}

/**
 * A read-only view for invariant checkers. It holds live references, which are valid only until the next call into the
 * core.
 */
export interface RaftView {
  readonly id: RaftNodeId;
  readonly term: number;
  readonly vote: RaftNodeId | null;
  readonly role: RaftRole;
  readonly leader: RaftNodeId | null;
  readonly commit: number;
  readonly applied: number;
  /** The index and term of the last compacted entry. */
  readonly baseIndex: number;
  readonly baseTerm: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** Everything up to here is durable on this node. */
  readonly durableIndex: number;
  readonly snapshotIndex: number;
  /** The term of the entry at an index (baseIndex included), or null when the log does not hold it. */
  termAt(index: number): number | null;
  entryAt(index: number): Entry | null;
  readonly membership: Membership;
  readonly membershipIndex: number;
  /** Each follower's progress. Empty unless this node is the leader. */
  readonly progress: ReadonlyMap<RaftNodeId, ProgressView>;
}

export class Raft {
  readonly #core: Core;
  readonly #view: RaftView;

  /**
   * `founders`: the initial voters, the same on every founding node; empty for a node that joins later. Ignored once
   * the log has been compacted. Throws RangeError for invalid options or non-contiguous entries.
   */
  constructor(options: RaftOptions, restored: RestoredState, founders: readonly RaftNodeId[]) {
    requireValidOptions(options);
    this.#core = new Core(options, restored, founders);
    this.#view = new CoreView(this.#core);
  }

  /**
   * Advances time by ticks of the node's own clock. When a timer fires late (after a pause), report all elapsed ticks
   * *before* any other call: the safety of lease reads depends on it.
   */
  tick(count = 1): void {
    advanceTicks(this.#core, count);
  }

  /** Ticks until the next timeout (at least 1). Earlier ticks only advance counters, so the caller may batch them. */
  ticksUntilDue(): number {
    return ticksUntilDue(this.#core);
  }

  /** Handles a frame produced by another node's core. Unknown types are ignored. */
  step(from: RaftNodeId, frame: RaftFrame): void {
    const core = this.#core;
    const message = frame as RaftMessage;
    switch (message.type) {
      case 'append':
        handleAppend(core, from, message);
        break;
      case 'append-reply':
        handleAppendReply(core, from, message);
        break;
      case 'pre-vote':
        handlePreVote(core, from, message);
        break;
      case 'pre-vote-reply':
        handlePreVoteReply(core, from, message);
        break;
      case 'vote':
        handleVote(core, from, message);
        break;
      case 'vote-reply':
        handleVoteReply(core, from, message);
        break;
      case 'snapshot':
        handleSnapshotChunk(core, from, message);
        break;
      case 'snapshot-reply':
        handleSnapshotReply(core, from, message);
        break;
      case 'read':
        handleRead(core, from, message);
        break;
      case 'read-reply':
        handleReadReply(core, message);
        break;
      case 'timeout-now':
        handleTimeoutNow(core, from, message);
        break;
      case 'removed':
        handleRemoved(core, message);
        break;
    }
  }

  /**
   * Appends a proposal to the leader's log. It is complete once the entry with the returned index and term appears in
   * `committed`.
   */
  propose(data: Json): ProposalResult {
    const core = this.#core;
    if (core.role !== 'leader') return { accepted: false, refusal: 'not-leader', leader: core.leader };
    if (core.transferTo !== null) return { accepted: false, refusal: 'transferring', leader: core.id };
    const index = core.log.lastIndex + core.delayedProposals.length + 1;
    if (index - core.commit > core.options.limits.uncommittedMax)
      return { accepted: false, refusal: 'overloaded', leader: core.id };
    const { term } = core;
    if (core.rules.appendsAtOnce) {
      core.append([{ index, term, kind: 'command', data }]);
      core.flushNeeded = true;
    } else core.delayedProposals.push({ term, data });
    return { accepted: true, index, term };
  }

  /**
   * Leader only. Brings the cluster to the given voters and learners: new voters first join as learners and catch up,
   * then joint consensus is entered and left automatically. The accepted index is that of the first entry of the
   * change; the change is done when `committed` holds a membership entry that `isChangeComplete` (change.ts) finds
   * equal to `wanted`. Losing leadership midway may leave new voters behind as learners: propose again.
   */
  proposeMembership(wanted: WantedMembership): ProposalResult {
    return proposeMembership(this.#core, wanted);
  }

  /**
   * Starts a transfer at the leader and returns the log's last index and term. It is complete once status() shows a new
   * leader.
   */
  transferLeadership(to: RaftNodeId): ProposalResult {
    return transferLeadership(this.#core, to);
  }

  /**
   * A linearizable read, at any node. `context` is chosen by the caller and must be unique among pending reads; it
   * comes back exactly once, in `reads` or in `readsRefused` of some batch.
   */
  readIndex(context: number): void {
    readIndex(this.#core, context);
  }

  /** Whether there are effects to take. The core's `handed…` fields record what earlier batches gave to the caller. */
  hasReady(): boolean {
    const core = this.#core;
    return (
      core.flushNeeded ||
      core.messages.length > 0 ||
      core.promises.length > 0 ||
      core.persistFrom <= core.log.lastIndex ||
      Math.min(core.commit, core.log.lastIndex) > core.handedCommitted ||
      core.term !== core.handedTerm ||
      core.vote !== core.handedVote ||
      core.readsDone.length > 0 ||
      core.readsRefused.length > 0 ||
      core.installed !== null ||
      core.statusChanged
    );
  }

  /** Takes the pending effects; callers carry them out in the order ready.ts gives. */
  takeReady(): Ready {
    const core = this.#core;
    flush(core);
    const { log } = core;
    const entries = core.persistFrom > log.lastIndex ? NO_ENTRIES : log.slice(core.persistFrom, log.lastIndex);
    core.persistFrom = log.lastIndex + 1;
    const snapshot = core.installed;
    const hardState = this.#takeHardState(snapshot !== null || entries.length > 0);
    const batch = ++core.batch;
    if (hardState !== null || entries.length > 0 || snapshot !== null) core.trackUnsyncedBatch(batch);
    // The caller now owns the batch: later additions to the outbox must not appear in it.
    const ready: Ready = {
      batch,
      snapshot,
      hardState,
      entries: core.rules.persistedEntries(entries),
      messages: detachIfEmpty(core.messages),
      promises: detachIfEmpty(core.promises),
      committed: this.#takeCommitted(),
      reads: detachIfEmpty(core.readsDone),
      readsRefused: detachIfEmpty(core.readsRefused),
      statusChanged: core.statusChanged,
      removed: core.removed,
    };
    core.installed = null;
    core.statusChanged = false;
    if (core.messages.length > 0) core.messages = [];
    if (core.promises.length > 0) core.promises = [];
    if (core.readsDone.length > 0) core.readsDone = [];
    if (core.readsRefused.length > 0) core.readsRefused = [];
    return ready;
  }

  #takeHardState(hasOtherWrites: boolean): HardState | null {
    const core = this.#core;
    const { term, vote, commit } = core;
    const changed = term !== core.handedTerm || vote !== core.handedVote;
    if (!changed && !(hasOtherWrites && commit !== core.handedCommit)) return null;
    core.handedTerm = term;
    core.handedVote = vote;
    core.handedCommit = commit;
    return core.rules.persistedHardState({ term, vote, commit });
  }

  #takeCommitted(): readonly Entry[] {
    const core = this.#core;
    const from = Math.max(core.handedCommitted, core.log.baseIndex) + 1;
    const to = Math.min(core.commit, core.log.lastIndex);
    core.handedCommitted = Math.max(core.handedCommitted, to);
    return from > to ? NO_ENTRIES : core.log.slice(from, to);
  }

  /**
   * Reports that all batches up to this one are durable. Their `promises` (votes, vote requests and acknowledgements)
   * may be sent after this call.
   */
  synced(batch: number): void {
    const core = this.#core;
    core.markDurable(batch);
    countOwnVoteIfDurable(core);
    advanceCommit(core);
  }

  /** The machine has applied all committed entries up to index. */
  applied(index: number): void {
    this.#core.applied = index;
  }

  /**
   * Gives Raft this node's newest durable snapshot, to send to followers that are too far behind. Call it at start (if
   * there is one on disk) and after each new one, before `compact`. A snapshot received in `Ready.snapshot` is known
   * already.
   */
  provideSnapshot(snapshot: Snapshot): void {
    provideSnapshot(this.#core, snapshot);
  }

  /** Drops the entries that a durable snapshot covers. */
  compact(meta: SnapshotMeta): void {
    compact(this.#core, meta);
  }

  /** The metadata for a snapshot taken at `index`. Throws RangeError for an index that the log does not hold. */
  metaAt(index: number): SnapshotMeta {
    const { log, configurations } = this.#core;
    const term = log.termAt(index);
    if (term === null)
      throw new RangeError(`no snapshot at ${index}: the log holds ${log.baseIndex}..${log.lastIndex}`);
    return { index, term, membership: configurations.at(index).membership };
  }

  status(): ReplicaStatus {
    const core = this.#core;
    return {
      id: core.id,
      role: roleOf(core),
      term: core.term,
      leader: core.leader,
      commitIndex: core.commit,
      appliedIndex: core.applied,
      firstIndex: core.log.baseIndex + 1,
      lastIndex: core.log.lastIndex,
      voters: core.membership.voters,
      learners: core.membership.learners,
    };
  }

  /** The state for invariant checkers: always the same object, which reads the live state. */
  inspect(): RaftView {
    return this.#view;
  }

  /** Like `inspect`, the result reads the live state. */
  backlog(): RaftBacklog {
    return new CoreBacklog(this.#core);
  }
}

const EMPTY_LIST: readonly never[] = [];
const NO_ENTRIES: readonly Entry[] = EMPTY_LIST;

/** Returns a list that a batch can keep. An empty one is not shared, because the core goes on appending to it. */
function detachIfEmpty<T>(list: readonly T[]): readonly T[] {
  return list.length === 0 ? EMPTY_LIST : list;
}

function roleOf(core: Core): RaftRole {
  return core.role === 'follower' && !core.isVoter ? 'learner' : core.role;
}

function requireValidOptions(options: RaftOptions): void {
  const { heartbeatTicks, electionTicks, maxClockDriftPpm, snapshotChunkBytes } = options;
  if (!(heartbeatTicks >= 1) || !(electionTicks > heartbeatTicks))
    throw new RangeError(
      `electionTicks (${electionTicks}) must be more than heartbeatTicks (${heartbeatTicks}), at least 1`,
    );
  if (!(snapshotChunkBytes >= 1))
    throw new RangeError(`snapshotChunkBytes must be at least 1, not ${snapshotChunkBytes}`);
  if (options.rules.readMode(options.reads) !== 'lease') return;
  const lease = options.rules.leaseTicks(electionTicks, maxClockDriftPpm);
  if (!(maxClockDriftPpm >= 0) || !(lease >= heartbeatTicks))
    throw new RangeError(
      `lease reads need a clock drift bound under which a lease outlasts a heartbeat: with ${maxClockDriftPpm} ppm it lasts ` +
        `${lease} ticks, a heartbeat ${heartbeatTicks}; use read-index, a smaller bound or a longer election timeout`,
    );
}

/** A class, so that the views of all nodes have one shape: they are read after every event of a simulated world. */
class CoreView implements RaftView {
  readonly id: RaftNodeId;
  private readonly core: Core;

  constructor(core: Core) {
    this.id = core.id;
    this.core = core;
  }

  get term(): number {
    return this.core.term;
  }

  get vote(): RaftNodeId | null {
    return this.core.vote;
  }

  get role(): RaftRole {
    return roleOf(this.core);
  }

  get leader(): RaftNodeId | null {
    return this.core.leader;
  }

  get commit(): number {
    return this.core.commit;
  }

  get applied(): number {
    return this.core.applied;
  }

  get baseIndex(): number {
    return this.core.log.baseIndex;
  }

  get baseTerm(): number {
    return this.core.log.baseTerm;
  }

  get lastIndex(): number {
    return this.core.log.lastIndex;
  }

  get lastTerm(): number {
    return this.core.log.lastTerm;
  }

  get durableIndex(): number {
    return this.core.durableIndex;
  }

  get snapshotIndex(): number {
    return this.core.snapshotMeta.index;
  }

  termAt(index: number): number | null {
    return this.core.log.termAt(index);
  }

  entryAt(index: number): Entry | null {
    return this.core.log.entryAt(index);
  }

  get membership(): Membership {
    return this.core.membership;
  }

  get membershipIndex(): number {
    return this.core.configurations.latest.index;
  }

  get progress(): ReadonlyMap<RaftNodeId, ProgressView> {
    return this.core.progress;
  }
}
