/**
 * The write-ahead log of one node: it makes hard state and entries durable, in the order in which Raft hands them out.
 * Group commit: one sync runs at a time, and writes that arrive meanwhile form the next batch. So the batch that a
 * crash may tear is always the last one (log-format.ts).
 *
 * Compaction starts a new segment with everything still needed: base, hard state and entries. Once it is synced, older
 * segments are deleted. A crash at any moment leaves either the old segment or the new one intact.
 */

import type { Disk } from '../../world/host.ts';
import type { Entry, HardState, SnapshotMeta } from '../raft/ready.ts';
import type { RaftNodeId } from '../raft/types.ts';
import { addEntry, addRecords, beginBatch, finishBatch } from './batch-writer.ts';
import { formatHardStateRecord, formatStartRecord, LOG_FORMAT, segmentName } from './log-format.ts';
import type { LogPosition } from './log-recovery.ts';
import type { ReplicaRules } from './rules.ts';

/** The log's contents when the writer starts. */
export interface WalStart {
  readonly node: RaftNodeId;
  readonly hardState: HardState;
  readonly base: SnapshotMeta;
  readonly entries: readonly Entry[];
  readonly position: LogPosition;
  /** Start a new segment at once, because none exists or the current one differs from this state. */
  readonly newSegment: boolean;
}

/** The log state that would survive a crash now. */
export interface DurableLog {
  readonly hardState: HardState;
  readonly baseIndex: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
}

const EMPTY_LIST: readonly never[] = [];

export class Wal {
  readonly #disk: Disk;
  readonly #node: RaftNodeId;
  readonly #rules: ReplicaRules;
  readonly #onDurable: (upTo: number) => void;

  /** The log including pending writes: `#base`, then `#entries`. */
  #base: SnapshotMeta;
  #entries: Entry[];
  #hardState: HardState;
  /** Entries from this index on are to be written with the next batch. */
  #unwrittenFrom: number;
  #hardStateUnwritten = false;
  #needsNewSegment: boolean;
  /** Entries of the last written batch that are still in the log. */
  #lastBatch: readonly Entry[] = [];
  /** Batches waiting to be written one at a time. Empty unless a planted bug splits batches. */
  #splitBatches: (readonly Entry[])[] = [];

  #segment: number;
  #file: string;
  #highestSegment: number;
  #nextBatch: number;
  #segmentBytes: number;
  #bytesAtStart = 0;
  #obsolete: number[];

  #syncing = false;
  /** Number of installed snapshots still being written; log writes must wait for them. */
  #pendingInstalls = 0;
  /** Number of the newest Raft batch passed to `save`. */
  #lastSavedBatch = 0;
  #durable: DurableLog;

  /** `onDurable(n)`: all Raft batches up to n are durable. Never called from within `save`. */
  constructor(disk: Disk, start: WalStart, rules: ReplicaRules, onDurable: (upTo: number) => void) {
    this.#disk = disk;
    this.#node = start.node;
    this.#rules = rules;
    this.#onDurable = onDurable;
    this.#base = start.base;
    this.#entries = [...start.entries];
    this.#hardState = start.hardState;
    this.#unwrittenFrom = this.lastIndex + 1;
    this.#needsNewSegment = start.newSegment;
    this.#segment = start.position.segment;
    this.#file = segmentName(this.#segment);
    this.#highestSegment = start.position.highestSegment;
    this.#nextBatch = start.position.nextBatch;
    this.#segmentBytes = start.position.segmentBytes;
    this.#obsolete = [...start.position.obsolete];
    this.#durable = this.#summarizeLog();
    if (!this.#needsNewSegment) this.#removeObsolete();
    this.#flush();
  }

  get lastIndex(): number {
    return this.#base.index + this.#entries.length;
  }

  /** Index of the snapshot that the log follows. */
  get baseIndex(): number {
    return this.#base.index;
  }

  /** Initial size of the current segment. */
  get bytesAtStart(): number {
    return this.#bytesAtStart;
  }

  /** Size of the current segment: the data kept at the last compaction plus everything appended since. */
  get segmentBytes(): number {
    return this.#segmentBytes;
  }

  /** A sync is in progress, or writes are waiting for a snapshot. */
  get busy(): boolean {
    return this.#syncing || this.#pendingInstalls > 0;
  }

  get durable(): DurableLog {
    return this.#durable;
  }

  /**
   * Persists the hard state and entries of one Raft batch. Returns true if this and all earlier batches are already
   * durable; otherwise `onDurable` is called once they are.
   */
  save(batch: number, hardState: HardState | null, entries: readonly Entry[]): boolean {
    this.#lastSavedBatch = batch;
    if (hardState !== null) {
      this.#hardState = hardState;
      this.#hardStateUnwritten = true;
    }
    const first = entries[0];
    if (first !== undefined) {
      const kept = first.index - this.#base.index - 1;
      if (kept !== this.#entries.length) this.#entries.length = kept;
      for (const entry of entries) this.#entries.push(entry);
      this.#unwrittenFrom = Math.min(this.#unwrittenFrom, first.index);
      const lastWritten = this.#lastBatch.at(-1);
      if (lastWritten !== undefined && lastWritten.index >= first.index)
        this.#lastBatch = this.#lastBatch.filter((entry) => entry.index < first.index);
    }
    this.#flush();
    return !this.busy;
  }

  /**
   * Replaces the log with a received snapshot. Writes are suspended until it is durable: call `release` once per
   * `install`.
   */
  install(base: SnapshotMeta): void {
    this.#resetTo(base, []);
    this.#pendingInstalls++;
  }

  /** A snapshot that was installed is durable. */
  release(): void {
    this.#pendingInstalls--;
    this.#flush();
  }

  /** Drops the log up to base.index, which a durable snapshot covers. Ignored if it has been dropped already. */
  compact(base: SnapshotMeta): void {
    if (base.index <= this.#base.index) return;
    this.#resetTo(base, this.#entries.slice(base.index - this.#base.index));
    this.#flush();
  }

  /** Starts a new segment without dropping entries, to discard superseded hard-state records. */
  rotateSegment(): void {
    this.#resetTo(this.#base, this.#entries);
    this.#flush();
  }

  #resetTo(base: SnapshotMeta, entries: Entry[]): void {
    this.#base = base;
    this.#entries = entries;
    this.#needsNewSegment = true;
    this.#lastBatch = [];
    this.#splitBatches = [];
  }

  get #hasUnwritten(): boolean {
    return this.#unwrittenFrom <= this.lastIndex || this.#hardStateUnwritten;
  }

  #flush(): void {
    if (this.#syncing || this.#pendingInstalls > 0) return;
    if (this.#needsNewSegment) this.#beginSegment();
    else if (this.#splitBatches.length > 0)
      this.#append('', this.#splitBatches.shift() ?? [], this.#splitBatches.length > 0);
    else if (this.#hasUnwritten) this.#appendUnwritten();
  }

  #appendUnwritten(): void {
    const unwritten = this.#entries.slice(this.#unwrittenFrom - this.#base.index - 1);
    const batches = this.#rules.entryBatches(this.#lastBatch, unwritten);
    const hasMoreParts = batches.length > 1;
    const hardState = this.#hardStateUnwritten ? formatHardStateRecord(this.#hardState) : '';
    this.#unwrittenFrom = this.lastIndex + 1;
    this.#hardStateUnwritten = false;
    this.#lastBatch = unwritten;
    if (hasMoreParts) this.#splitBatches = batches.slice(1);
    this.#append(hardState, batches[0] ?? EMPTY_LIST, hasMoreParts);
  }

  #append(hardState: string, entries: readonly Entry[], hasMoreParts: boolean): void {
    beginBatch();
    addRecords(hardState);
    for (const entry of entries) addEntry(entry);
    this.#write(hasMoreParts, EMPTY_LIST);
  }

  #beginSegment(): void {
    const older = this.#segment === 0 ? this.#obsolete : [...this.#obsolete, this.#segment];
    this.#segment = ++this.#highestSegment;
    this.#file = segmentName(this.#segment);
    this.#segmentBytes = 0;
    this.#obsolete = [];
    this.#needsNewSegment = false;
    this.#hardStateUnwritten = false;
    this.#unwrittenFrom = this.lastIndex + 1;
    beginBatch();
    addRecords(formatStartRecord({ format: LOG_FORMAT, node: this.#node, segment: this.#segment, base: this.#base }));
    addRecords(formatHardStateRecord(this.#hardState));
    for (const entry of this.#entries) addEntry(entry);
    this.#write(false, older);
    this.#bytesAtStart = this.#segmentBytes;
  }

  /** Appends and syncs the batch in batch-writer.ts. The segments in `obsoleteAfter` are deleted once it is durable. */
  #write(hasMoreParts: boolean, obsoleteAfter: readonly number[]): void {
    const bytes = finishBatch(this.#nextBatch++);
    const file = this.#file;
    const upTo = this.#lastSavedBatch;
    const state = this.#summarizeLog();
    this.#segmentBytes += bytes.length;
    this.#syncing = true;
    this.#disk.append(file, bytes);
    this.#disk.sync(file, () => {
      this.#syncing = false;
      if (obsoleteAfter.length > 0) {
        this.#obsolete.push(...obsoleteAfter);
        this.#removeObsolete();
      }
      if (!hasMoreParts) {
        this.#durable = state;
        // Call back before flushing, so that commands the callback proposes share the next batch with the pending
        // writes. Empty batches saved during the sync are reported too, because no later sync would report them.
        this.#onDurable(this.#needsNewSegment || this.#hasUnwritten ? upTo : this.#lastSavedBatch);
      }
      this.#flush();
    });
  }

  #removeObsolete(): void {
    for (const segment of this.#obsolete) this.#disk.remove(segmentName(segment));
    this.#obsolete = [];
  }

  #summarizeLog(): DurableLog {
    const last = this.#entries.at(-1) ?? this.#base;
    return { hardState: this.#hardState, baseIndex: this.#base.index, lastIndex: last.index, lastTerm: last.term };
  }
}
