/**
 * Checks Raft's commit rules from messages alone, for a Maelstrom node whose state is hidden. It rebuilds each leader's
 * log from its AppendEntries, and checks two rules:
 * - Justified commit: a leader commits only up to an entry of its own term that a majority has (Raft paper, 5.4.2).
 * - Leader Completeness: no later leader has a different entry at a committed index.
 *
 * A leader may have inherited its commit index, or may lower it for a follower that lags, so the term of the announced
 * entry proves nothing. Instead, `#justifiedUpTo` is an upper bound on the index that any leader could rightly have
 * committed, and only a commit beyond it is a violation. An unclear message raises that bound, so it can hide a bug but
 * not accuse a correct node.
 */

import type { NodeId } from '../../../world/world.ts';
import { LogLayout } from './log-layout.ts';
import type { RaftFields } from './parser.ts';
import type { MessageRef, ReportRuleViolation } from './violations.ts';

/** A prefix of a leader's log: its last index, and the last index whose entry may be of the leader's own term. */
interface LogPrefix {
  readonly last: number;
  readonly lastOfTerm: number;
}

interface Leadership {
  readonly leader: NodeId;
  readonly term: number;
  /** The terms of the entries that the leader has sent, by index. */
  readonly log: Map<number, number>;
  /** For each follower, the longest prefix that has been delivered to it. */
  readonly delivered: Map<NodeId, LogPrefix>;
  /** For each follower, the longest prefix that it may have accepted. */
  readonly accepted: Map<NodeId, LogPrefix>;
  /** The followers that have sent a refusal since their latest delivery. */
  readonly refusers: Set<NodeId>;
}

interface Commit {
  readonly by: Leadership;
  readonly announcement: MessageRef;
}

const EMPTY_PREFIX: LogPrefix = { last: -Infinity, lastOfTerm: -Infinity };

export class CommitRules {
  readonly #reportViolation: ReportRuleViolation;
  readonly #layout = new LogLayout();
  readonly #leadershipByTerm = new Map<number, Leadership>();
  readonly #latestLeadership = new Map<NodeId, Leadership>();
  /** The nodes that AppendEntries went from or to. Others may only pass requests on. */
  readonly #members = new Set<NodeId>();
  /** For each follower, the leaderships whose latest entries it has got, but not accepted. */
  readonly #unaccepted = new Map<NodeId, Set<Leadership>>();
  readonly #commits = new Map<number, Commit>();
  #justifiedUpTo = -Infinity;
  /** Set once a reply has had `success: true`. Until then, a false `success` may just be an unused field. */
  #trustsSuccessField = false;
  #hasSeenAcceptance = false;
  /** A term has shown two leaders or two logs. There may be several groups, or we misread the messages. */
  #hasGivenUp = false;

  constructor(reportViolation: ReportRuleViolation) {
    this.#reportViolation = reportViolation;
  }

  onSend(fields: RaftFields, message: MessageRef): void {
    const { kind, term, isAccepted } = fields;
    if (this.#hasGivenUp || message.from === message.to) return;
    this.#trustsSuccessField ||= isAccepted === true;
    if (kind === 'other' && term !== undefined && this.#leadershipByTerm.get(term)?.leader === message.from)
      this.#layout.onOtherMessage(term, message.to);
    if (kind === 'append-entries' && term !== undefined) this.#onAppendEntries(fields, term, message);
    // Replies have many forms, and often do not name their request. So anything but a refusal may accept everything.
    else if (kind === 'other' && (isAccepted !== false || !this.#trustsSuccessField))
      this.#recordAcceptance(message.from, fields);
    else if (kind === 'other')
      for (const { refusers } of this.#unaccepted.get(message.from) ?? []) refusers.add(message.from);
  }

  /** A leader may also send entries in messages of other types. */
  onReceive(fields: RaftFields, from: NodeId, to: NodeId): void {
    const leadership =
      fields.term === undefined ? this.#latestLeadership.get(from) : this.#leadershipByTerm.get(fields.term);
    if (this.#hasGivenUp || leadership?.leader !== from || from === to) return;
    const before = leadership.delivered.get(to) ?? EMPTY_PREFIX;
    const added = maxPrefixAfter(fields, leadership.term);
    leadership.delivered.set(to, {
      last: Math.max(before.last, added.last),
      lastOfTerm: Math.max(before.lastOfTerm, added.lastOfTerm),
    });
    leadership.refusers.delete(to);
    this.#unaccepted.set(to, (this.#unaccepted.get(to) ?? new Set<Leadership>()).add(leadership));
  }

  #recordAcceptance(follower: NodeId, { term, isAccepted }: RaftFields): void {
    const unaccepted = this.#unaccepted.get(follower);
    for (const leadership of unaccepted ?? []) {
      // A refusal may overtake the reply to an earlier request, so that reply still counts. No other message does.
      const mayBeReply = term === undefined ? isAccepted === true : term <= leadership.term;
      if (leadership.refusers.has(follower) && !mayBeReply) continue;
      unaccepted?.delete(leadership);
      this.#hasSeenAcceptance = true;
      leadership.accepted.set(follower, leadership.delivered.get(follower) ?? EMPTY_PREFIX);
      this.#justifiedUpTo = Math.max(
        this.#justifiedUpTo,
        maxIndexHeldBy(this.#majority, leadership, 'lastOfTerm'),
        // An entry of any term is safe once every node has it (section 5.4.2 of the paper).
        maxIndexHeldBy(this.#members.size, leadership, 'last'),
      );
    }
  }

  get #majority(): number {
    return Math.floor(this.#members.size / 2) + 1;
  }

  #onAppendEntries(fields: RaftFields, term: number, message: MessageRef): void {
    const { from: leader, to } = message;
    const leadership = this.#leadershipByTerm.get(term) ?? {
      leader,
      term,
      log: new Map(),
      delivered: new Map(),
      accepted: new Map(),
      refusers: new Set(),
    };
    this.#leadershipByTerm.set(term, leadership);
    this.#latestLeadership.set(leader, leadership);
    this.#members.add(leader).add(to);
    this.#layout.learn(fields, to);
    const entries = this.#indexEntries(fields);
    const { log } = leadership;
    const contradictsLog = entries.some((entry) => (log.get(entry.index) ?? entry.term) !== entry.term);
    this.#hasGivenUp = leadership.leader !== leader || contradictsLog;
    if (this.#hasGivenUp) return;
    for (const { index, term: entryTerm } of entries) {
      log.set(index, entryTerm);
      this.#checkLeaderCompleteness(leadership, index, message);
    }
    const committed = this.#layout.lastCommittedIndex(fields);
    if (committed === null) return;
    this.#checkJustifiedCommit(leadership, committed, message);
    for (let index = committed; log.has(index) && !this.#commits.has(index); index--)
      this.#commits.set(index, { by: leadership, announcement: message });
  }

  #indexEntries({ previousIndex = 0, entryTerms }: RaftFields): { index: number; term: number }[] {
    if (entryTerms === null || this.#layout.isAmbiguous(previousIndex)) return [];
    return entryTerms.flatMap((term, offset) =>
      term === undefined ? [] : [{ index: previousIndex + 1 + offset, term }],
    );
  }

  #checkJustifiedCommit(leadership: Leadership, index: number, message: MessageRef): void {
    if (!this.#hasSeenAcceptance || index <= this.#justifiedUpTo) return;
    const { leader, term } = leadership;
    const explanation =
      index <= maxIndexHeldBy(this.#majority, leadership, 'last')
        ? 'by counting its copies, although it is of an older term'
        : 'before a majority had accepted it';
    const summary = `${leader}, the leader of term ${term}, committed entry ${index} ${explanation}`;
    this.#reportViolation('justified commit', summary, [leader], term, [message], message.sentAt);
  }

  #checkLeaderCompleteness({ leader, term, log }: Leadership, index: number, message: MessageRef): void {
    const commit = this.#commits.get(index);
    if (commit === undefined) return;
    const { by, announcement } = commit;
    if (term <= by.term || log.get(index) === by.log.get(index)) return;
    const summary = `${leader}, the leader of term ${term}, replaced entry ${index}, which ${by.leader} had committed in term ${by.term}`;
    const nodes = [...new Set([leader, by.leader])];
    this.#reportViolation('leader completeness', summary, nodes, term, [announcement, message], message.sentAt);
  }
}

/** The most of the leader's log that a follower can have after it accepts a message. */
function maxPrefixAfter({ kind, previousIndex, previousTerm, entryTerms }: RaftFields, term: number): LogPrefix {
  const isPositionUnknown = kind !== 'append-entries' && previousIndex === undefined;
  if (isPositionUnknown && entryTerms?.length === 0) return EMPTY_PREFIX;
  if (isPositionUnknown || entryTerms === null) return { last: Infinity, lastOfTerm: Infinity };
  const last = (previousIndex ?? 0) + entryTerms.length;
  const lastTerm = (entryTerms.length > 0 ? entryTerms.at(-1) : previousTerm) ?? term;
  return { last, lastOfTerm: lastTerm < term ? -Infinity : last };
}

/** The highest index that this many nodes may hold, the leader among them. */
function maxIndexHeldBy(nodeCount: number, { accepted }: Leadership, end: keyof LogPrefix): number {
  const ends = [...accepted.values()].map((prefix) => prefix[end]).sort((a, b) => b - a);
  // The leader is one of the nodes, so one follower fewer is needed.
  return ends[nodeCount - 2] ?? -Infinity;
}
