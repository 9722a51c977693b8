/**
 * Finds the decisive messages of a violation, which the report's sequence diagram highlights: those that broke a Raft
 * rule or invariant. In order of preference, these are the messages that the verdict names (its clues), the votes of a
 * bad election, or what a node was handling when the invariant broke.
 */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { DiagramFocus } from '../../../diagnosis/focus.ts';
import type { LogExcerpt, MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import type { TrialData } from '../trial-data.ts';
import { contentOf, termOf, timeOf } from './content.ts';

export interface DecisiveNote {
  readonly note: string;
  /** Whether sending it broke the rule, and not its arrival. */
  readonly isOfSender: boolean;
}

/** The rules that a node breaks by being elected. */
const ELECTION_INVARIANTS = ['leader completeness', 'election safety', 'justified leader'];
const SENT_MAX = 2;

export function findDecisiveMessages(data: TrialData, focus: DiagramFocus): Map<MessageRecord, DecisiveNote> {
  const { anomaly, clues, elections } = focus;
  const decisive = new Map<MessageRecord, DecisiveNote>();
  for (const message of data.messages) {
    const isNamed = clues.some(({ messages }) =>
      messages.some(({ sentAt, from, to }) => sentAt === message.sentAt && from === message.from && to === message.to),
    );
    if (isNamed) decisive.set(message, { note: '', isOfSender: true });
  }
  if (anomaly?.shape !== 'invariant' || decisive.size > 0) return decisive;
  const noted = ELECTION_INVARIANTS.includes(anomaly.facts.invariant ?? '')
    ? findDecisiveVotes(data, anomaly, elections)
    : [];
  for (const { message, note } of noted.length > 0 ? noted : findMessagesAtViolation(data, anomaly))
    decisive.set(message, { note, isOfSender: false });
  return decisive;
}

interface NotedMessage {
  readonly message: MessageRecord;
  readonly note: string;
}

/**
 * Finds the votes that elected the term's leaders. If some were illegal (a second vote in one term, or a vote for a
 * stale log), returns only those.
 */
function findDecisiveVotes({ messages }: TrialData, anomaly: Anomaly, elections: readonly NodeEvent[]): NotedMessage[] {
  const { term } = anomaly.facts;
  const votes = elections
    .filter((election) => election.term === term)
    .flatMap((election) => findGrantedVotes(election, messages));
  const logs = new Map(anomaly.facts.logs?.map((log) => [log.node, log]));
  const illegalVotes = votes.flatMap((vote): NotedMessage[] => {
    const other = votes.find(({ from, to }) => from === vote.from && to !== vote.to);
    const note =
      other === undefined
        ? describeVoteForStaleLog(logs.get(vote.from), logs.get(vote.to))
        : `${vote.from} votes for ${vote.to}, and in the same term for ${other.to}`;
    return note === null ? [] : [{ message: vote, note }];
  });
  return illegalVotes.length > 0
    ? illegalVotes
    : votes.map((vote) => ({ message: vote, note: `${vote.to} counts the vote of ${vote.from}` }));
}

/**
 * Recognises votes without knowing the protocol's names. The message whose arrival made the node leader is a granted
 * vote, and so is any other of that type and term with the same boolean fields.
 */
function findGrantedVotes({ node, at, term }: NodeEvent, messages: readonly MessageRecord[]): MessageRecord[] {
  const deciding = messages.findLast(({ to, arrivedAt }) => to === node && arrivedAt === at);
  if (deciding === undefined) return [];
  const booleanFieldsOf = (message: MessageRecord): string =>
    JSON.stringify(Object.values(contentOf(message)).filter((field) => typeof field === 'boolean'));
  const isAlike = (message: MessageRecord): boolean =>
    message.type === deciding.type &&
    termOf(message) === term &&
    booleanFieldsOf(message) === booleanFieldsOf(deciding);
  const all = messages.filter(
    (message) =>
      message === deciding ||
      (message.to === node && message.arrivedAt !== null && timeOf(message) <= at && isAlike(message)),
  );
  return [...new Map(all.map((message) => [message.from, message])).values()];
}

/** Null if the voter's log was no newer than the candidate's, or if the record cannot tell. */
function describeVoteForStaleLog(voter: LogExcerpt | undefined, leader: LogExcerpt | undefined): string | null {
  if (voter === undefined || leader === undefined || !voter.isUp || voter.lastTerm >= leader.term) return null;
  const end = findLogEndAsCandidate(leader);
  if (end === null || end.term > voter.lastTerm || (end.term === voter.lastTerm && end.index >= voter.lastIndex))
    return null;
  if (end.index === 0) return `${voter.node} votes for an empty log; its own ends in term ${voter.lastTerm}`;
  return end.term < voter.lastTerm
    ? `${voter.node} votes for a log that ends in term ${end.term}; its own ends in term ${voter.lastTerm}`
    : `${voter.node} votes for a log that ends at entry ${end.index}; its own ends at entry ${voter.lastIndex}`;
}

/**
 * Where a new leader's log ended during its election, or null if unknown. It may since have added an entry of its own
 * term.
 */
function findLogEndAsCandidate({
  term,
  lastIndex,
  lastTerm,
  from: firstExcerptIndex,
  terms,
}: LogExcerpt): { index: number; term: number } | null {
  if (lastTerm < term) return { index: lastIndex, term: lastTerm };
  const previousTerm = lastIndex === 1 ? 0 : terms[lastIndex - 1 - firstExcerptIndex];
  return typeof previousTerm === 'number' && previousTerm < term ? { index: lastIndex - 1, term: previousTerm } : null;
}

/** What a named node was handling when the rule broke. Without that or a client's request, what it sent just then. */
function findMessagesAtViolation({ messages }: TrialData, { at, facts }: Anomaly): NotedMessage[] {
  const isNamed = (node: string): boolean => facts.nodes?.includes(node) ?? false;
  // A duplicate has the same id.
  const handled = messages.findLast(
    ({ id, arrivedAt }) => id === facts.handledMessage && (arrivedAt ?? Infinity) <= at,
  );
  if (handled !== undefined && isNamed(handled.to))
    return [{ message: handled, note: `the rule breaks as ${handled.to} handles this message` }];
  if (facts.request !== undefined) return [];
  const sent = messages.filter(({ from, sentAt }) => sentAt === at && isNamed(from)).slice(0, SENT_MAX);
  return sent.map((message) => ({ message, note: `the rule breaks as ${message.from} sends this message` }));
}
