/**
 * Recovers a node's state from disk at startup. Uses the newest segment whose first batch is complete, up to its last
 * complete batch. A torn batch after that is truncated; corruption is reported, never truncated.
 */

import type { Disk } from '../../world/host.ts';
import type { Entry, HardState, Snapshot, SnapshotMeta } from '../raft/ready.ts';
import type { RaftNodeId } from '../raft/types.ts';
import {
  type BatchJudgement,
  judgeBatch,
  LOG_FORMAT,
  type SegmentStart,
  segmentName,
  segmentNumber,
} from './log-format.ts';
import type { ReplicaMark } from './marks.ts';
import type { ReplicaRules } from './rules.ts';
import { decodeSnapshot, SNAPSHOT_FILE } from './snapshot-file.ts';

export const EMPTY_HARD_STATE: HardState = { term: 0, vote: null, commit: 0 };
export const EMPTY_BASE: SnapshotMeta = {
  index: 0,
  term: 0,
  membership: { voters: [], outgoing: null, learners: [] },
};

/** The position at which the writer resumes the on-disk log. */
export interface LogPosition {
  /** Number of the segment that is written to; 0 before the first. */
  readonly segment: number;
  /** The highest segment number found on disk, valid or not. */
  readonly highestSegment: number;
  readonly nextBatch: number;
  readonly segmentBytes: number;
  /** Segments that can be deleted. */
  readonly obsolete: readonly number[];
}

export interface RecoveredLog {
  readonly kind: 'recovered';
  readonly hardState: HardState;
  readonly base: SnapshotMeta;
  /** The log entries from base.index + 1 on, without gaps. */
  readonly entries: readonly Entry[];
  /** The serialized state machine at `base`; null if there is no snapshot. */
  readonly snapshotData: string | null;
  readonly position: LogPosition;
  /**
   * The segment differs from the recovered base, entries and snapshot, so a new one must be started before any append.
   */
  readonly needsNewSegment: boolean;
  /** Traces of a crash that recovery found, such as a torn tail, for the node's log and for coverage. */
  readonly findings: readonly ReplicaMark[];
}

export type Recovery =
  | RecoveredLog
  | { readonly kind: 'empty'; readonly position: LogPosition }
  | { readonly kind: 'unusable'; readonly code: 'corrupt' | 'unsupported'; readonly reason: string };

/** Reads a node's disk and truncates torn writes. May be called only while a replica is being constructed. */
export function recoverLog(disk: Disk, node: RaftNodeId, rules: ReplicaRules): Recovery {
  const segments = disk
    .list()
    .map(segmentNumber)
    .filter((number) => number !== null)
    .sort((a, b) => b - a);
  const findings: ReplicaMark[] = [];
  const dropped: number[] = [];
  let hasNewerSegment = false;
  for (const segment of segments) {
    const read = readSegment(disk, segment, hasNewerSegment, rules);
    if (read.kind === 'unusable') return read;
    if (read.kind === 'nothing') {
      // This segment was never synced, so the previous one still holds everything. Truncate it now, because a crash
      // could undo a removal.
      if (read.length > 0) {
        findings.push('torn-segment');
        hasNewerSegment = true;
      }
      disk.truncate(segmentName(segment), 0);
      dropped.push(segment);
      continue;
    }
    if (read.start.node !== node) {
      const reason = `${segmentName(segment)} belongs to node ${read.start.node}, this is ${node}: start it with its own disk`;
      return { kind: 'unusable', code: 'unsupported', reason };
    }
    const obsolete = [...dropped, ...segments.filter((other) => other < segment)];
    const position = {
      segment,
      highestSegment: segments[0] as number,
      nextBatch: read.nextBatch,
      segmentBytes: read.length,
      obsolete,
    };
    return reconcileWithSnapshot(disk, read, position, rules, [...findings, ...read.findings]);
  }
  const position = { segment: 0, highestSegment: segments[0] ?? 0, nextBatch: 1, segmentBytes: 0, obsolete: dropped };
  if (disk.read(SNAPSHOT_FILE) === null || rules.onCorruptLog === 'shorten') return { kind: 'empty', position };
  return { kind: 'unusable', code: 'corrupt', reason: `there is a file ${SNAPSHOT_FILE} but no log: the log was lost` };
}

/** Reconciles the log with the snapshot. */
function reconcileWithSnapshot(
  disk: Disk,
  log: SegmentContent,
  position: LogPosition,
  rules: ReplicaRules,
  findings: readonly ReplicaMark[],
): Recovery {
  const bytes = disk.read(SNAPSHOT_FILE);
  const snapshot = bytes === null ? null : decodeSnapshot(bytes);
  if (snapshot !== null && 'reason' in snapshot) {
    return { kind: 'unusable', code: 'corrupt', reason: describeCorruption(SNAPSHOT_FILE, 0, snapshot.reason) };
  }
  const base = rules.restoredBase(snapshot === null ? null : metaOf(snapshot), log.start.base);
  if (base === null) {
    const found = snapshot === null ? 'there is none' : `that on disk ends at ${snapshot.index}`;
    const reason = `the log continues a snapshot at index ${log.start.base.index}, but ${found}: committed entries are lost`;
    return { kind: 'unusable', code: 'corrupt', reason };
  }
  const isSnapshotAhead = base.index > log.start.base.index;
  return {
    kind: 'recovered',
    hardState: raiseTermTo(log.hardState, base.term),
    base,
    entries: isSnapshotAhead ? entriesBeyond(log.entries, base) : log.entries,
    snapshotData: snapshot?.data ?? null,
    position,
    needsNewSegment: isSnapshotAhead || log.patched,
    findings: isSnapshotAhead ? [...findings, 'snapshot-ahead-of-log'] : findings,
  };
}

/**
 * A node with a snapshot from a later term has seen that term, but has not voted in it: votes are synced before they
 * are sent.
 */
function raiseTermTo(state: HardState, term: number): HardState {
  return state.term >= term ? state : { ...state, term, vote: null };
}

/**
 * The entries after the snapshot's last entry, if the log contains that entry. Otherwise none, since the log is behind
 * the snapshot or conflicts with it (Raft paper, figure 13, steps 6 and 7).
 */
function entriesBeyond(entries: readonly Entry[], base: SnapshotMeta): readonly Entry[] {
  const first = entries[0]?.index ?? 0;
  const last = entries[base.index - first];
  return last !== undefined && last.index === base.index && last.term === base.term
    ? entries.slice(base.index - first + 1)
    : [];
}

function metaOf({ index, term, membership }: Snapshot): SnapshotMeta {
  return { index, term, membership };
}

interface SegmentContent {
  readonly kind: 'content';
  readonly start: SegmentStart;
  readonly hardState: HardState;
  readonly entries: readonly Entry[];
  readonly nextBatch: number;
  readonly length: number;
  /** Records were reconstructed from a damaged batch; only a planted bug does that. */
  readonly patched: boolean;
  readonly findings: readonly ReplicaMark[];
}

type SegmentRead =
  | SegmentContent
  /** Even the first batch is incomplete. */
  | { readonly kind: 'nothing'; readonly length: number }
  | { readonly kind: 'unusable'; readonly code: 'corrupt' | 'unsupported'; readonly reason: string };

/**
 * `synced` means that a newer segment exists. This segment was fully synced before that one began, so it can't be torn.
 */
function readSegment(disk: Disk, segment: number, synced: boolean, rules: ReplicaRules): SegmentRead {
  const name = segmentName(segment);
  const bytes = disk.read(name) ?? new Uint8Array(0);
  const reader = new SegmentReader();
  const findings: ReplicaMark[] = [];
  let at = 0;
  let expected: number | null = null;
  let patched = false;
  for (;;) {
    const judgement: BatchJudgement = judgeBatch(bytes, at, expected);
    if (judgement.kind === 'end') break;
    if (judgement.kind === 'batch') {
      const problem = reader.readBatch(judgement.records);
      if (problem !== null) return createUnusable(problem.code, describeCorruption(name, at, problem.reason));
      at = judgement.end;
      expected = judgement.number + 1;
      continue;
    }
    // Unless a planted bug replaces the rules, nothing of a damaged batch is accepted, and corruption halts the node.
    const accepted = rules.acceptedFromBadTail(bytes.subarray(at));
    if (accepted !== null) patched = reader.readBatch(accepted) === null || patched;
    else if ((judgement.kind === 'corrupt' || synced) && rules.onCorruptLog === 'halt') {
      return createUnusable('corrupt', describeCorruption(name, at, judgement.reason));
    }
    if (at > 0) disk.truncate(name, at);
    findings.push(judgement.kind === 'torn' ? 'torn-tail' : 'corrupt-tail');
    break;
  }
  const { start } = reader;
  if (start === null) return { kind: 'nothing', length: bytes.length };
  return {
    kind: 'content',
    start,
    hardState: reader.hardState,
    entries: reader.entries,
    nextBatch: expected ?? 1,
    length: at,
    patched,
    findings,
  };
}

function createUnusable(code: 'corrupt' | 'unsupported', reason: string): SegmentRead {
  return { kind: 'unusable', code, reason };
}

/** The corruption message: file, offset, cause and remedy. */
function describeCorruption(file: string, offset: number, reason: string): string {
  return (
    `${file} is damaged at offset ${offset}: ${reason}. Acknowledged data would be lost, so this node stops; ` +
    'remove it from the cluster and add a new one in its place'
  );
}

/** Replays a segment's records in order. Exported for checkers that read what a node has made durable. */
export class SegmentReader {
  start: SegmentStart | null = null;
  hardState: HardState = EMPTY_HARD_STATE;
  readonly entries: Entry[] = [];

  /** Takes the records of one batch; returns what is wrong with them, or null. */
  readBatch(records: string): { readonly code: 'corrupt' | 'unsupported'; readonly reason: string } | null {
    for (let from = 0; from < records.length;) {
      const lineEnd = records.indexOf('\n', from);
      const to = lineEnd < 0 ? records.length : lineEnd;
      const body: unknown = JSON.parse(records.slice(from + 1, to));
      const kind = records[from];
      if (kind === 'E') {
        const problem = this.#addEntry(body as Entry);
        if (problem !== null) return { code: 'corrupt', reason: problem };
      } else if (kind === 'H') this.hardState = body as HardState;
      else if (kind === 'S') {
        const start = body as SegmentStart;
        if (start.format !== LOG_FORMAT) {
          const reason = `its format is ${JSON.stringify(start.format)}, this version writes ${LOG_FORMAT}`;
          return { code: 'unsupported', reason };
        }
        this.start = start;
      } else return { code: 'unsupported', reason: `a record of unknown kind ${JSON.stringify(kind)}` };
      from = to + 1;
    }
    return null;
  }

  #addEntry(entry: Entry): string | null {
    const first = (this.start?.base.index ?? 0) + 1;
    const position = entry.index - first;
    if (position < 0 || position > this.entries.length) {
      return `entry ${entry.index} does not continue a log that ends at ${first - 1 + this.entries.length}`;
    }
    this.entries.length = position;
    this.entries.push(entry);
    return null;
  }
}
