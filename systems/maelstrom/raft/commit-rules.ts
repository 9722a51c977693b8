/**
 * Rebuilds the leaders' logs from AppendEntries, and checks the commit indexes that they announce.
 *
 * A leader may have inherited its commit index, or may lower it for a follower that lags. So the term of the announced
 * entry proves nothing. Instead we keep the highest index that any leader can have had a reason to commit, and a commit
 * is wrong only beyond it. Whatever is unclear raises that bound.
 */

import type { NodeId } from '../../../world/world.ts';
import type { BreakRule, Sent } from './broken-rules.ts';
import { LogLayout } from './log-layout.ts';
import type { Reading } from './names.ts';

/** The last index of a part of a leader's log, and the last one whose entry may be of the leader's own term. */
interface Extent {
  readonly last: number;
  readonly lastOfTerm: number;
}

interface Leadership {
  readonly leader: NodeId;
  readonly term: number;
  /** The terms of the entries that the leader has sent, by index. */
  readonly log: Map<number, number>;
  /** What has reached each follower, and the most that it may have accepted. */
  readonly delivered: Map<NodeId, Extent>;
  readonly accepted: Map<NodeId, Extent>;
}

interface Commit {
  readonly by: Leadership;
  readonly announcement: Sent;
}

const NOTHING: Extent = { last: -Infinity, lastOfTerm: -Infinity };

export class CommitRules {
  readonly #break: BreakRule;
  readonly #layout = new LogLayout();
  readonly #byTerm = new Map<number, Leadership>();
  readonly #latestOf = new Map<NodeId, Leadership>();
  /** The nodes that AppendEntries went from or to. Others may only pass requests on. */
  readonly #members = new Set<NodeId>();
  /** For each follower, the leaderships whose latest entries it has got, but not accepted. */
  readonly #unaccepted = new Map<NodeId, Set<Leadership>>();
  readonly #commits = new Map<number, Commit>();
  #justifiedUpTo = -Infinity;
  /** Until a reply has said true, a field that is false may just be unused. */
  #knowsRefusals = false;
  #hasSeenAcceptance = false;
  /** A term has shown two leaders or two logs. There may be several groups, or we misread the messages. */
  #hasGivenUp = false;

  constructor(broken: BreakRule) {
    this.#break = broken;
  }

  sent(reading: Reading, message: Sent): void {
    const { kind, term, isAccepted } = reading;
    if (this.#hasGivenUp || message.from === message.to) return;
    this.#knowsRefusals ||= isAccepted === true;
    if (kind === 'other' && term !== undefined && this.#byTerm.get(term)?.leader === message.from)
      this.#layout.sentOther(term, message.to);
    if (kind === 'append-entries' && term !== undefined) this.#appended(reading, term, message);
    // Replies have many forms, and often do not name their request. So anything but a refusal may accept everything.
    else if (kind === 'other' && (isAccepted !== false || !this.#knowsRefusals)) this.#accept(message.from);
  }

  /** A leader may also send entries in messages of other types. */
  received(reading: Reading, from: NodeId, to: NodeId): void {
    const leadership = reading.term === undefined ? this.#latestOf.get(from) : this.#byTerm.get(reading.term);
    if (this.#hasGivenUp || leadership?.leader !== from || from === to) return;
    const before = leadership.delivered.get(to) ?? NOTHING;
    const added = extentOf(reading, leadership.term);
    leadership.delivered.set(to, {
      last: Math.max(before.last, added.last),
      lastOfTerm: Math.max(before.lastOfTerm, added.lastOfTerm),
    });
    this.#unaccepted.set(to, (this.#unaccepted.get(to) ?? new Set<Leadership>()).add(leadership));
  }

  #accept(follower: NodeId): void {
    for (const leadership of this.#unaccepted.get(follower) ?? []) {
      this.#hasSeenAcceptance = true;
      leadership.accepted.set(follower, leadership.delivered.get(follower) ?? NOTHING);
      this.#justifiedUpTo = Math.max(
        this.#justifiedUpTo,
        heldBy(this.#majority, leadership, 'lastOfTerm'),
        // An entry of any term is safe once every node has it (section 5.4.2 of the paper).
        heldBy(this.#members.size, leadership, 'last'),
      );
    }
    this.#unaccepted.delete(follower);
  }

  get #majority(): number {
    return Math.floor(this.#members.size / 2) + 1;
  }

  #appended(reading: Reading, term: number, message: Sent): void {
    const { from: leader, to } = message;
    const leadership = this.#byTerm.get(term) ?? {
      leader,
      term,
      log: new Map(),
      delivered: new Map(),
      accepted: new Map(),
    };
    this.#byTerm.set(term, leadership);
    this.#latestOf.set(leader, leadership);
    this.#members.add(leader).add(to);
    this.#layout.learn(reading, to);
    const entries = this.#entriesIn(reading);
    const { log } = leadership;
    this.#hasGivenUp = leadership.leader !== leader || entries.some(([index, own]) => (log.get(index) ?? own) !== own);
    if (this.#hasGivenUp) return;
    for (const [index, entryTerm] of entries) {
      log.set(index, entryTerm);
      this.#checkKept(leadership, index, message);
    }
    const committed = this.#layout.committedBy(reading);
    if (committed === null) return;
    this.#checkJustified(leadership, committed, message);
    for (let index = committed; log.has(index) && !this.#commits.has(index); index--)
      this.#commits.set(index, { by: leadership, announcement: message });
  }

  #entriesIn({ previousIndex = 0, entryTerms }: Reading): (readonly [index: number, term: number])[] {
    if (entryTerms === null || this.#layout.isAmbiguous(previousIndex)) return [];
    return entryTerms.flatMap((term, at) => (term === undefined ? [] : [[previousIndex + 1 + at, term] as const]));
  }

  #checkJustified(leadership: Leadership, index: number, message: Sent): void {
    if (!this.#hasSeenAcceptance || index <= this.#justifiedUpTo) return;
    const { leader, term } = leadership;
    const how =
      index <= heldBy(this.#majority, leadership, 'last')
        ? 'by counting its copies, although it is of an older term'
        : 'before a majority had accepted it';
    const summary = `${leader}, the leader of term ${term}, committed entry ${index} ${how}`;
    this.#break('justified commit', summary, [leader], term, [message], message.sentAt);
  }

  #checkKept({ leader, term, log }: Leadership, index: number, message: Sent): void {
    const commit = this.#commits.get(index);
    if (commit === undefined) return;
    const { by, announcement } = commit;
    if (term <= by.term || log.get(index) === by.log.get(index)) return;
    const summary = `${leader}, the leader of term ${term}, replaced entry ${index}, which ${by.leader} had committed in term ${by.term}`;
    const nodes = [...new Set([leader, by.leader])];
    this.#break('leader completeness', summary, nodes, term, [announcement, message], message.sentAt);
  }
}

/** The most of the leader's log that a follower can have after it accepts a message. */
function extentOf({ kind, previousIndex, previousTerm, entryTerms }: Reading, term: number): Extent {
  const isUnplaced = kind !== 'append-entries' && previousIndex === undefined;
  if (isUnplaced && entryTerms?.length === 0) return NOTHING;
  if (isUnplaced || entryTerms === null) return { last: Infinity, lastOfTerm: Infinity };
  const last = (previousIndex ?? 0) + entryTerms.length;
  const lastTerm = (entryTerms.length > 0 ? entryTerms.at(-1) : previousTerm) ?? term;
  return { last, lastOfTerm: lastTerm < term ? -Infinity : last };
}

/** The highest index that this many nodes may hold, the leader among them. */
function heldBy(nodes: number, { accepted }: Leadership, end: keyof Extent): number {
  const ends = [...accepted.values()].map((extent) => extent[end]).sort((a, b) => b - a);
  return ends[nodes - 2] ?? -Infinity;
}
