/**
 * Chooses the messages between nodes that a report's sequence diagram shows. Nearly every earlier message precedes a
 * violation causally, so causality alone selects nothing. Instead, several trails are followed back from the violation
 * (the nodes' last received messages, the spread of an operation's value, an election, a crash). They take turns to
 * contribute an exchange until the diagram is full. The choice is a heuristic, not a proof.
 *
 * The `focus` describes the violation: its time, nodes and operations. For a violated Raft invariant it may also have a
 * `logIndex`, and `sinceAt`, the time of the earlier of two conflicting events.
 */

import { type DiagramFocus, LANES_MAX } from '../../../diagnosis/focus.ts';
import { keepFirstByKey } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import { collectScalars } from '../../../history/operation.ts';
import type { MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import { carriesEntry, containsValue, contentOf, isStillInFlight, signatureOf, termOf, timeOf } from './content.ts';

/** Messages that are shown together, such as a request and its reply. */
type Exchange = readonly (MessageRecord | undefined)[];
/** Exchanges on one subject, the most informative first. */
type Trail = readonly Exchange[];

/** A message sent longer than this after another arrived is not taken for its reply. */
const REPLY_DELAY_MAX_NS = 250e6;
const EXCHANGES_MAX = 8;

/**
 * Returns at most `max` messages, in order of time. `decisive` messages, which broke a Raft rule, are chosen first.
 * Only they and the votes of an election may precede `since`, unless no message came later.
 */
export function chooseMessages(
  messages: readonly MessageRecord[],
  events: readonly NodeEvent[],
  focus: DiagramFocus,
  max: number,
  decisive: readonly MessageRecord[] = [],
  since = -Infinity,
): MessageRecord[] {
  const ordered = messages.toSorted((a, b) => timeOf(a) - timeOf(b));
  const before = ordered.filter((message) => timeOf(message) <= focus.at);
  const whole = new MessageHistory(before.length > 0 || focus.anomaly !== null ? before : ordered.slice(0, max));
  const recent = whole.all.filter((message) => timeOf(message) >= since);
  const history = recent.length > 0 ? new MessageHistory(recent) : whole;
  const [latestElection = [], ...earlierElections] = focus.elections
    .filter(({ at }) => at >= since)
    .map((election) => whole.findVotes(election));
  const trails = [
    ...keepFirstByKey(decisive, signatureOf).map((message) => new MessageHistory(ordered).pairWithRequests([message])),
    history.findLastReceived(focus.nodes, focus.at),
    focus.sinceAt === null ? [] : history.findLastReceived(focus.nodes, focus.sinceAt),
    ...focus.operations.map((operation) => history.traceOperation(operation, focus.nodes)),
    ...(focus.logIndex === null
      ? []
      : focus.nodes.slice(0, 2).map((node) => history.traceLogEntry(focus.logIndex ?? 0, node))),
    latestElection,
    ...earlierElections.slice(0, 1),
    history.findSentBeforeCrash(events.filter(({ node, at }) => focus.nodes.includes(node) && at <= focus.at)),
  ];
  const chosen = new Set<MessageRecord>();
  let lanes = new Set(focus.operations.flatMap(({ node }) => node ?? []));
  const addIfFits = (exchange: Exchange = []): void => {
    const added = exchange.filter((message): message is MessageRecord => message !== undefined && !chosen.has(message));
    const needed = new Set([...lanes, ...added.flatMap(({ from, to }) => [from, to])]);
    if (chosen.size + added.length > max || needed.size > LANES_MAX) return;
    lanes = needed;
    for (const message of added) chosen.add(message);
  };
  for (let turn = 0; turn < EXCHANGES_MAX; turn++) for (const trail of trails) addIfFits(trail[turn]);
  for (const exchange of earlierElections.flat()) addIfFits(exchange);
  for (const message of keepFirstByKey(history.all, signatureOf).reverse())
    if (chosen.size < max && !isStillInFlight(message)) addIfFits([message]);
  return ordered.filter((message) => chosen.has(message));
}

const hasArrived = ({ arrivedAt }: MessageRecord): boolean => arrivedAt !== null;
const routeOf = (message: MessageRecord): string =>
  `${message.from} ${message.to} ${termOf(message)} ${hasArrived(message)}`;

/** The messages up to the violation, in order of time. */
class MessageHistory {
  readonly all: readonly MessageRecord[];

  constructor(all: readonly MessageRecord[]) {
    this.all = all;
  }

  /** The last message that had reached each of the nodes, latest first, with its request or its immediate reply. */
  findLastReceived(nodes: readonly string[], at: number): Trail {
    const received = this.all
      .filter((message) => hasArrived(message) && nodes.includes(message.to) && timeOf(message) <= at)
      .reverse();
    return keepFirstByKey(received, ({ to }) => to)
      .slice(0, 2)
      .map((last) => {
        const request = this.#requestOf(last);
        const reply = this.all.find((message) => isReplyTo(message, last));
        if (request === undefined || reply === undefined) return [request, last, reply];
        return [last, reply.sentAt - timeOf(last) < last.sentAt - timeOf(request) ? reply : request];
      });
  }

  /** The message that made a node leader, and the others of its type since the node asked for them. */
  findVotes({ node, at, term }: NodeEvent): Trail {
    const received = this.all
      .filter((message) => hasArrived(message) && message.to === node && timeOf(message) <= at)
      .reverse();
    const [deciding] = received;
    if (deciding === undefined || at - timeOf(deciding) > REPLY_DELAY_MAX_NS) return [];
    const voteRequest =
      this.all.find((message) => message.from === node && termOf(message) === term) ?? this.#requestOf(deciding);
    const since = Math.min(voteRequest?.sentAt ?? at, timeOf(deciding));
    const votes = received
      .filter((message) => message.type === deciding.type && timeOf(message) >= since)
      .slice(0, EXCHANGES_MAX);
    // The vote requests are all alike, so show one, and skip two turns before offering the others.
    return [[this.#requestOf(deciding), ...votes.slice(0, 4)], [], [], ...this.pairWithRequests(votes)];
  }

  /**
   * The messages that carried an operation's value, those to `nodes` first. Otherwise, what its node sent and missed
   * meanwhile.
   */
  traceOperation({ node, value, invokedAt, completedAt }: Operation, nodes: readonly string[]): Trail {
    const since = this.all.filter(({ sentAt }) => sentAt >= invokedAt);
    const written = collectScalars(value).at(-1);
    const informed = new Set([node]);
    const carrying = since.filter((message) => {
      const carries = written !== undefined && informed.has(message.from) && containsValue(message, written);
      if (carries && hasArrived(message)) informed.add(message.to);
      return carries;
    });
    const endedAt = completedAt ?? Number.POSITIVE_INFINITY;
    const sentMeanwhile = since.filter(({ from, sentAt }) => from === node && sentAt <= endedAt);
    const missed = this.all.findLast((message) => message.to === node && timeOf(message) <= endedAt);
    const weight = (message: MessageRecord): number =>
      +(message.to !== node && nodes.includes(message.to)) + +!hasArrived(message);
    const sent = keepFirstByKey(carrying.length > 0 ? carrying : sentMeanwhile, routeOf).sort(
      (a, b) => weight(b) - weight(a),
    );
    return [...this.#pairWithReplies(sent), missed === undefined || hasArrived(missed) ? [] : [missed]];
  }

  /** How a log entry first reached or left a node in each term, latest first. */
  traceLogEntry(index: number, node: string): Trail {
    const carrying = this.all.filter(
      (message) => (message.from === node || message.to === node) && carriesEntry(message, index),
    );
    const first = keepFirstByKey(carrying, routeOf).reverse();
    return this.#pairWithReplies(first.sort((a, b) => +hasArrived(b) - +hasArrived(a)));
  }

  /** What a node last sent before its latest crash, and may have forgotten since. */
  findSentBeforeCrash(events: readonly NodeEvent[]): Trail {
    const crash = events.findLast(({ kind }) => kind === 'exited');
    const sent = this.all.filter(({ from, sentAt }) => from === crash?.node && sentAt <= crash.at);
    const distinct = keepFirstByKey(sent, signatureOf).reverse();
    return this.pairWithRequests(keepFirstByKey(distinct, ({ type }) => type).slice(0, 2));
  }

  pairWithRequests(replies: readonly MessageRecord[]): Trail {
    return replies.map((reply) => [this.#requestOf(reply), reply]);
  }

  #pairWithReplies(requests: readonly MessageRecord[]): Trail {
    return requests
      .slice(0, EXCHANGES_MAX)
      .map((request) => [request, this.all.find((message) => isReplyTo(message, request))]);
  }

  #requestOf(reply: MessageRecord): MessageRecord | undefined {
    return this.all.findLast((message) => isReplyTo(reply, message));
  }
}

/** Matches by Maelstrom's `msg_id` and `in_reply_to` if the messages have them, and otherwise guesses by time. */
function isReplyTo(reply: MessageRecord, request: MessageRecord): boolean {
  if (reply.from !== request.to || reply.to !== request.from || request.arrivedAt === null) return false;
  const afterNs = reply.sentAt - request.arrivedAt;
  if (afterNs < 0) return false;
  const id = contentOf(request).msg_id ?? null;
  const repliedToId = contentOf(reply).in_reply_to ?? null;
  return id === null && repliedToId === null
    ? afterNs <= REPLY_DELAY_MAX_NS && reply.type !== request.type
    : id === repliedToId;
}
