/** Finds the messages that decided a broken rule of Raft, and says what was wrong with each. */

import type { Anomaly } from '../../../checker/verdict.ts';
import type { LogExcerpt, MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import { logsOf } from '../raft/logs.ts';
import type { TrialData } from '../trial-data.ts';
import { contentOf, termOf, timeOf } from './content.ts';
import type { Focus } from './focus.ts';

export interface Decisive {
  readonly note: string;
  /** Whether sending it broke the rule, and not its arrival. */
  readonly isOfSender: boolean;
}

/** The rules that a node breaks by being elected. */
const OF_ELECTIONS = ['leader completeness', 'election safety', 'justified leader'];
const SENT_MAX = 2;

export function decisiveMessages(data: TrialData, focus: Focus): Map<MessageRecord, Decisive> {
  const { anomaly, clues, elections } = focus;
  const decisive = new Map<MessageRecord, Decisive>();
  for (const message of data.messages) {
    const isNamed = clues.some(({ messages }) =>
      messages.some(({ sentAt, from, to }) => sentAt === message.sentAt && from === message.from && to === message.to),
    );
    if (isNamed) decisive.set(message, { note: '', isOfSender: true });
  }
  if (anomaly?.shape !== 'invariant' || decisive.size > 0) return decisive;
  const noted = OF_ELECTIONS.includes(String(anomaly.facts.invariant)) ? votes(data, anomaly, elections) : [];
  for (const [message, note] of noted.length > 0 ? noted : lastSteps(data, anomaly))
    decisive.set(message, { note, isOfSender: false });
  return decisive;
}

type Noted = readonly [MessageRecord, string];

/** The votes that elected the leaders of the term. If some were wrong in themselves, only those. */
function votes({ messages }: TrialData, anomaly: Anomaly, elections: readonly NodeEvent[]): Noted[] {
  const { term } = anomaly.facts;
  const cast = elections
    .filter((election) => election.term === term)
    .flatMap((election) => votesFor(election, messages));
  const logs = new Map(logsOf(anomaly).map((log) => [log.node, log]));
  const wrong = cast.flatMap((vote): Noted[] => {
    const other = cast.find(({ from, to }) => from === vote.from && to !== vote.to);
    const note =
      other === undefined
        ? outdated(logs.get(vote.from), logs.get(vote.to))
        : `${vote.from} votes for ${vote.to}, and in the same term for ${other.to}`;
    return note === null ? [] : [[vote, note]];
  });
  return wrong.length > 0 ? wrong : cast.map((vote) => [vote, `${vote.to} counts the vote of ${vote.from}`]);
}

/**
 * The message on which a node became leader is a vote. So are the others of its kind in that term that refuse nothing.
 */
function votesFor({ node, at, term }: NodeEvent, messages: readonly MessageRecord[]): MessageRecord[] {
  const deciding = messages.findLast(({ to, arrivedAt }) => to === node && arrivedAt === at);
  if (deciding === undefined) return [];
  const answer = (one: MessageRecord): string =>
    JSON.stringify(Object.values(contentOf(one)).filter((field) => typeof field === 'boolean'));
  const isAlike = (one: MessageRecord): boolean =>
    one.type === deciding.type && termOf(one) === term && answer(one) === answer(deciding);
  const all = messages.filter(
    (one) => one === deciding || (one.to === node && one.arrivedAt !== null && timeOf(one) <= at && isAlike(one)),
  );
  return [...new Map(all.map((one) => [one.from, one])).values()];
}

/** Null if the voter's log was no newer than the candidate's, or if the record cannot tell. */
function outdated(voter: LogExcerpt | undefined, leader: LogExcerpt | undefined): string | null {
  if (voter === undefined || leader === undefined || !voter.isUp || voter.lastTerm >= leader.term) return null;
  const end = endAsCandidate(leader);
  if (end === null || end.term > voter.lastTerm || (end.term === voter.lastTerm && end.index >= voter.lastIndex))
    return null;
  if (end.index === 0) return `${voter.node} votes for an empty log; its own ends in term ${voter.lastTerm}`;
  return end.term < voter.lastTerm
    ? `${voter.node} votes for a log that ends in term ${end.term}; its own ends in term ${voter.lastTerm}`
    : `${voter.node} votes for a log that ends at entry ${end.index}; its own ends at entry ${voter.lastIndex}`;
}

/** A new leader may already have added an entry of its own term. */
function endAsCandidate({
  term,
  lastIndex,
  lastTerm,
  from,
  terms,
}: LogExcerpt): { index: number; term: number } | null {
  if (lastTerm < term) return { index: lastIndex, term: lastTerm };
  const before = lastIndex === 1 ? 0 : terms[lastIndex - 1 - from];
  return typeof before === 'number' && before < term ? { index: lastIndex - 1, term: before } : null;
}

/** What the named nodes were handling when the rule broke, or else what they sent at that instant. */
function lastSteps({ messages }: TrialData, { at, facts }: Anomaly): Noted[] {
  const isNamed = (node: string): boolean => Array.isArray(facts.nodes) && facts.nodes.includes(node);
  const handled = messages.findLast(({ to, arrivedAt }) => arrivedAt === at && isNamed(to));
  if (handled !== undefined) return [[handled, `the rule breaks as ${handled.to} handles this message`]];
  const sent = messages.filter(({ from, sentAt }) => sentAt === at && isNamed(from)).slice(0, SENT_MAX);
  return sent.map((one) => [one, `the rule breaks as ${one.from} sends this message`]);
}
