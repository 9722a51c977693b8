/**
 * Chooses the messages that matter. Nearly every earlier message precedes a violation causally, so that alone selects
 * nothing. Instead, several threads are followed back from the violation, and take turns to contribute an exchange. The
 * choice is a guide, not a proof.
 */

import type { Operation } from '../../../history/operation.ts';
import type { MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import { carriesEntry, contentOf, holds, isUnderWay, scalarsIn, signatureOf, termOf, timeOf } from './content.ts';
import type { Focus } from './focus.ts';

/** Messages that are shown together, such as a request and its reply. */
type Exchange = readonly (MessageRecord | undefined)[];
/** Exchanges on one subject, most telling first. */
type Thread = readonly Exchange[];

/** More lines than this do not fit on a phone. */
export const LANES_MAX = 9;
/** A message sent longer than this after another arrived is not taken for its reply. */
const REPLY_NS = 250e6;
const EXCHANGES_MAX = 8;

/** Returns at most `max` messages, in order of time. */
export function chooseMessages(
  messages: readonly MessageRecord[],
  events: readonly NodeEvent[],
  focus: Focus,
  max: number,
  decisive: readonly MessageRecord[] = [],
): MessageRecord[] {
  const ordered = messages.toSorted((a, b) => timeOf(a) - timeOf(b));
  const before = ordered.filter((message) => timeOf(message) <= focus.at);
  const past = new Past(before.length > 0 || focus.anomaly !== null ? before : ordered.slice(0, max));
  const [elected = [], ...electedEarlier] = focus.elections.map((election) => past.votesFor(election));
  const threads = [
    ...firstOfEach(decisive, signatureOf).map((message) => new Past(ordered).withRequests([message])),
    past.lastHeardBy(focus.nodes, focus.at),
    focus.sinceAt === null ? [] : past.lastHeardBy(focus.nodes, focus.sinceAt),
    ...focus.operations.map((operation) => past.serving(operation, focus.nodes)),
    ...(focus.index === null ? [] : focus.nodes.slice(0, 2).map((node) => past.replicating(focus.index ?? 0, node))),
    elected,
    ...electedEarlier.slice(0, 1),
    past.beforeCrashes(events.filter(({ node, at }) => focus.nodes.includes(node) && at <= focus.at)),
  ];
  const chosen = new Set<MessageRecord>();
  let lanes = new Set(focus.operations.flatMap(({ node }) => node ?? []));
  const take = (exchange: Exchange = []): void => {
    const added = exchange.filter((one): one is MessageRecord => one !== undefined && !chosen.has(one));
    const needed = new Set([...lanes, ...added.flatMap(({ from, to }) => [from, to])]);
    if (chosen.size + added.length > max || needed.size > LANES_MAX) return;
    lanes = needed;
    for (const message of added) chosen.add(message);
  };
  for (let turn = 0; turn < EXCHANGES_MAX; turn++) for (const thread of threads) take(thread[turn]);
  for (const exchange of electedEarlier.flat()) take(exchange);
  for (const message of firstOfEach(past.all, signatureOf).reverse())
    if (chosen.size < max && !isUnderWay(message)) take([message]);
  return ordered.filter((message) => chosen.has(message));
}

/** The decisive messages alone, and as many of their requests as fit. */
export function chooseDecisive(
  messages: readonly MessageRecord[],
  decisive: readonly MessageRecord[],
  max: number,
): MessageRecord[] {
  const ordered = messages.toSorted((a, b) => timeOf(a) - timeOf(b));
  const shown = firstOfEach(decisive, signatureOf).slice(0, max);
  const chosen = new Set(
    [...new Set([...shown, ...new Past(ordered).withRequests(shown).flat()])].filter(Boolean).slice(0, max),
  );
  return ordered.filter((message) => chosen.has(message));
}

const arrived = ({ arrivedAt }: MessageRecord): boolean => arrivedAt !== null;
const routeOf = (one: MessageRecord): string => `${one.from} ${one.to} ${termOf(one)} ${arrived(one)}`;

function firstOfEach(messages: readonly MessageRecord[], nameOf: (message: MessageRecord) => string): MessageRecord[] {
  const seen = new Set<string>();
  return messages.filter((message) => seen.size < seen.add(nameOf(message)).size);
}

/** The messages up to the violation, in order of time. */
class Past {
  readonly all: readonly MessageRecord[];

  constructor(all: readonly MessageRecord[]) {
    this.all = all;
  }

  /** The last message that had reached each of the nodes, latest first, with its request or its immediate reply. */
  lastHeardBy(nodes: readonly string[], at: number): Thread {
    const heard = this.all.filter((one) => arrived(one) && nodes.includes(one.to) && timeOf(one) <= at).reverse();
    return firstOfEach(heard, ({ to }) => to)
      .slice(0, 2)
      .map((last) => {
        const request = this.#requestOf(last);
        const reply = this.all.find((one) => answers(one, last));
        if (request === undefined || reply === undefined) return [request, last, reply];
        return [last, reply.sentAt - timeOf(last) < last.sentAt - timeOf(request) ? reply : request];
      });
  }

  /** The message that made a node leader, and the others of its type since the node asked for them. */
  votesFor({ node, at, term }: NodeEvent): Thread {
    const heard = this.all.filter((one) => arrived(one) && one.to === node && timeOf(one) <= at).reverse();
    const [deciding] = heard;
    if (deciding === undefined || at - timeOf(deciding) > REPLY_NS) return [];
    const asked = this.all.find((one) => one.from === node && termOf(one) === term) ?? this.#requestOf(deciding);
    const since = Math.min(asked?.sentAt ?? at, timeOf(deciding));
    const votes = heard.filter((one) => one.type === deciding.type && timeOf(one) >= since).slice(0, EXCHANGES_MAX);
    // The requests are all alike, so one is enough at first.
    return [[this.#requestOf(deciding), ...votes.slice(0, 4)], [], [], ...this.withRequests(votes)];
  }

  /**
   * The messages that carried an operation's value, those to `nodes` first. Otherwise, what its node sent and missed
   * meanwhile.
   */
  serving({ node, value, invokedAt, completedAt }: Operation, nodes: readonly string[]): Thread {
    const since = this.all.filter(({ sentAt }) => sentAt >= invokedAt);
    const written = scalarsIn(value).at(-1);
    const informed = new Set([node]);
    const carrying = since.filter((one) => {
      const carries = written !== undefined && informed.has(one.from) && holds(one, written);
      if (carries && arrived(one)) informed.add(one.to);
      return carries;
    });
    const endedAt = completedAt ?? Number.POSITIVE_INFINITY;
    const meanwhile = since.filter(({ from, sentAt }) => from === node && sentAt <= endedAt);
    const missed = this.all.findLast((one) => one.to === node && timeOf(one) <= endedAt);
    const weight = (one: MessageRecord): number => +(one.to !== node && nodes.includes(one.to)) + +!arrived(one);
    const sent = firstOfEach(carrying.length > 0 ? carrying : meanwhile, routeOf).sort((a, b) => weight(b) - weight(a));
    return [...this.#withReplies(sent), missed === undefined || arrived(missed) ? [] : [missed]];
  }

  /** How a log entry first reached or left a node in each term, latest first. */
  replicating(index: number, node: string): Thread {
    const carrying = this.all.filter((one) => (one.from === node || one.to === node) && carriesEntry(one, index));
    const first = firstOfEach(carrying, routeOf).reverse();
    return this.#withReplies(first.sort((a, b) => +arrived(b) - +arrived(a)));
  }

  /** What a node last said before its latest crash, and may have forgotten. */
  beforeCrashes(events: readonly NodeEvent[]): Thread {
    const crash = events.findLast(({ kind }) => kind === 'exited');
    const said = this.all.filter(({ from, sentAt }) => from === crash?.node && sentAt <= crash.at);
    const news = firstOfEach(said, signatureOf).reverse();
    return this.withRequests(firstOfEach(news, ({ type }) => type).slice(0, 2));
  }

  withRequests(replies: readonly MessageRecord[]): Thread {
    return replies.map((reply) => [this.#requestOf(reply), reply]);
  }

  #withReplies(requests: readonly MessageRecord[]): Thread {
    return requests.slice(0, EXCHANGES_MAX).map((request) => [request, this.all.find((one) => answers(one, request))]);
  }

  #requestOf(reply: MessageRecord): MessageRecord | undefined {
    return this.all.findLast((one) => answers(reply, one));
  }
}

function answers(reply: MessageRecord, request: MessageRecord): boolean {
  if (reply.from !== request.to || reply.to !== request.from || request.arrivedAt === null) return false;
  const afterNs = reply.sentAt - request.arrivedAt;
  if (afterNs < 0) return false;
  const id = contentOf(request).msg_id ?? null;
  const answered = contentOf(reply).in_reply_to ?? null;
  return id === null && answered === null ? afterNs <= REPLY_NS && reply.type !== request.type : id === answered;
}
