/**
 * Converts the Raft state that a user-defined node reports in its `status` into the view that Raft's safety rules
 * (world/raft-rules) read. The node's log may count from 0 or 1, begin with a placeholder, or be compacted.
 */

import { type ObservedEntry, ObservedNode, type ObservedRaftState } from '../../../world/raft-rules/observed-node.ts';
import type { RaftReport } from '../hosted/node.ts';

export type ReportWithLog = RaftReport & Required<Pick<RaftReport, 'log' | 'commitIndex'>>;

export interface ReportedEntry extends ObservedEntry {
  /** The command as JSON, or null if it is unknown. */
  readonly content: string | null;
}

/**
 * The fields of an entry that are compared between nodes. Others, such as a callback or a count of acknowledgements,
 * may rightly differ.
 */
const CONTENT_FIELDS = ['command', 'cmd', 'operation', 'op', 'data', 'key', 'value'];

/** Whether a status is meant for the rules about logs. Other protocols have logs, too, but no vote. */
export function hasRaftLog(report: RaftReport, isRaft: boolean | undefined): report is ReportWithLog {
  return report.log !== undefined && (isRaft ?? ('vote' in report || 'votedFor' in report));
}

export class ReportedState implements ObservedRaftState<ReportedEntry> {
  readonly role: string;
  readonly term: number;
  readonly vote: string | null | undefined;
  readonly commit: number;
  readonly baseIndex: number;
  readonly baseTerm = null;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly #log: ReportWithLog['log'];
  readonly #firstIndex: number;
  readonly #isCompacted: boolean;

  /** `initialFirstIndex` is the index of log[0] before any compaction. */
  constructor(report: ReportWithLog, initialFirstIndex: number) {
    const { log, firstIndex = initialFirstIndex } = report;
    this.role = report.role;
    this.term = report.term ?? 0;
    this.vote = voteOf(report);
    this.commit = report.commitIndex;
    this.#log = log;
    this.#firstIndex = firstIndex;
    this.#isCompacted = firstIndex > initialFirstIndex;
    const hasPlaceholder = log.length > 0 && (log[0]?.term ?? 0) <= 0;
    this.baseIndex = hasPlaceholder ? firstIndex : firstIndex - 1;
    this.lastIndex = firstIndex + log.length - 1;
    this.lastTerm = this.termAt(this.lastIndex) ?? 0;
  }

  termAt(index: number): number | null {
    return index > this.baseIndex ? (this.#log[index - this.#firstIndex]?.term ?? null) : null;
  }

  entryAt(index: number): ReportedEntry | null {
    const term = this.termAt(index);
    if (term === null) return null;
    // After a compaction, log[0] may stand for the snapshot and have only a term.
    if (this.#isCompacted && index === this.#firstIndex) return { term, content: null };
    const entry = this.#log[index - this.#firstIndex] as object;
    return { term, content: JSON.stringify(CONTENT_FIELDS.map((field) => Reflect.get(entry, field))) };
  }
}

/** Null if the node has not voted; undefined if its status has no field for the vote. */
export function voteOf(report: RaftReport): string | null | undefined {
  return 'vote' in report || 'votedFor' in report ? (report.vote ?? report.votedFor ?? null) : undefined;
}

export class ReportedNode extends ObservedNode<ReportedState> {
  /** Also finds an uncommitted entry that was overwritten in place, which leaves the end of the log as it was. */
  override firstChange(): number {
    const { view } = this;
    const from = super.firstChange();
    const last = Math.min(from - 1, this.lastIndex);
    for (let index = Math.max(this.commit, this.baseIndex, view.baseIndex) + 1; index <= last; index++)
      if (view.termAt(index) !== this.termBefore(index)) return index;
    return from;
  }
}
