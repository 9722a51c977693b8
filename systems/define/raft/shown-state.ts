/** Reads the Raft state that a user's node shows in its `status`, whichever way it numbers its log. */

import { type ObservedEntry, ObservedNode, type ObservedRaftState } from '../../../world/raft-rules/observed-node.ts';
import type { RaftReport } from '../hosted/node.ts';

export type ShownLog = RaftReport & Required<Pick<RaftReport, 'log' | 'commitIndex'>>;

export interface ShownEntry extends ObservedEntry {
  /** The command as JSON, or null if it is unknown. */
  readonly content: string | null;
}

/** Other fields of an entry may rightly differ between nodes: a callback, a count of acknowledgements. */
const CONTENT_FIELDS = ['command', 'cmd', 'operation', 'op', 'data', 'key', 'value'];

/** Whether a status is meant for the rules about logs. Other protocols have logs, too, but no vote. */
export function showsLog(report: RaftReport, isRaft: boolean | undefined): report is ShownLog {
  return report.log !== undefined && (isRaft ?? ('vote' in report || 'votedFor' in report));
}

export class ShownState implements ObservedRaftState<ShownEntry> {
  readonly role: string;
  readonly term: number;
  readonly vote: string | null | undefined;
  readonly commit: number;
  readonly baseIndex: number;
  readonly baseTerm = null;
  readonly lastIndex: number;
  readonly lastTerm: number;
  readonly #log: ShownLog['log'];
  readonly #firstIndex: number;
  readonly #isCompacted: boolean;

  /** `origin` is the index of log[0] before any compaction. */
  constructor(report: ShownLog, origin: number) {
    const { log, firstIndex = origin } = report;
    this.role = report.role;
    this.term = report.term ?? 0;
    this.vote = voteOf(report);
    this.commit = report.commitIndex;
    this.#log = log;
    this.#firstIndex = firstIndex;
    this.#isCompacted = firstIndex > origin;
    const hasPlaceholder = log.length > 0 && (log[0]?.term ?? 0) <= 0;
    this.baseIndex = hasPlaceholder ? firstIndex : firstIndex - 1;
    this.lastIndex = firstIndex + log.length - 1;
    this.lastTerm = this.termAt(this.lastIndex) ?? 0;
  }

  termAt(index: number): number | null {
    return index > this.baseIndex ? (this.#log[index - this.#firstIndex]?.term ?? null) : null;
  }

  entryAt(index: number): ShownEntry | null {
    const term = this.termAt(index);
    if (term === null) return null;
    // After a compaction, log[0] may stand for the snapshot and have only a term.
    if (this.#isCompacted && index === this.#firstIndex) return { term, content: null };
    const entry = this.#log[index - this.#firstIndex] as object;
    return { term, content: JSON.stringify(CONTENT_FIELDS.map((field) => Reflect.get(entry, field))) };
  }
}

export function voteOf(report: RaftReport): string | null | undefined {
  return 'vote' in report || 'votedFor' in report ? (report.vote ?? report.votedFor ?? null) : undefined;
}

export class ShownNode extends ObservedNode<ShownState> {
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
