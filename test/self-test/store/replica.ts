/** A node of the tiny store. It forwards each request to the primary, and writes down the faults that it feels. */

import { type Fault, type Flaw, type Quirk, SIZE_LIMITS } from '../case.ts';
import { listIn } from './data-types.ts';
import { toFeedRequest } from './feed.ts';
import { note, type Request } from './journal.ts';
import type { Content, Machine, Message, Reply } from './machine.ts';
import { toMapRequest } from './ordered-map.ts';
import { Primary } from './primary.ts';
import { thisCase } from './this-case.ts';

const TICK_MS = 25;
const PEER_GONE_MS = 500;
const START_MS = 300;
const SLOW_MS_MAX = 30;
/** Primes, so that no kind of operation is hit every time. */
const EVERY = { refusal: 13, droppedReply: 97 };
/** Many unknown outcomes can leave a history undecided. */
const DROPPED_REPLIES_MAX = 2;

/** Three times the recovery time of a flawed store. */
const SLOW_START_MS = 6000;
/** As in k3-a. The keys of registers end with a digit. */
const KEY_IN_RANGE = /-\D$/u;

const has = (quirk: Quirk): boolean => thisCase.quirks.includes(quirk);

function actsOnFlaw(flaw: Flaw): boolean {
  if (thisCase.flaws.includes(flaw)) note('misbehaved');
  return thisCase.flaws.includes(flaw);
}

const isTooLong = ({ key, value }: Request): boolean =>
  String(key).length > SIZE_LIMITS.keyBytes ||
  [value].flat().some((part) => String(part).length > SIZE_LIMITS.valueBytes);

function toPrimaryRequest(request: Request): Request {
  const [first = null, second = null] = listIn(request.value);
  if (request.f === 'cas' && has('compares-numbers') && typeof first === 'string') {
    note('met a limit');
    return { ...request, value: ['not a number', second] };
  }
  // The primary keeps one state for each key, so the keys of a range must share one.
  const workload = (KEY_IN_RANGE.test(String(request.key)) && thisCase.alsoOffers) || thisCase.workload;
  if (workload === 'watch') return toFeedRequest(request);
  return workload === 'scan' ? toMapRequest(request) : request;
}

export class Replica {
  requests = 0;
  readonly #machine: Machine;
  readonly #primary: Primary | null;
  readonly #forwarded = new Map<string, (reply: Reply) => void>();
  readonly #sent = new Map<string, number>();
  readonly #heard = new Map<string, { readonly sequence: number; readonly atMs: number }>();
  /** The watches whose streams have just opened, and will be refused. */
  readonly #openedStreams = new Set<string>();
  readonly #startedMs: number;
  #isStarting = has('starts-late');
  #isHanging = false;
  /** Null unless it refuses to read all other keys: those that were written through it since its start. */
  readonly #readableKeys: Set<string | null> | null = null;

  constructor(machine: Machine) {
    const { id, nodes, log } = machine;
    this.#machine = machine;
    this.#startedMs = machine.nowMs();
    this.#primary = id === nodes[0] ? new Primary(log) : null;
    if (log.recovered.length > 0) this.feel('kill');
    const restarts = log.recovered.filter((entry) => 'started' in entry).length;
    const misbehaves = (flaw: Flaw): boolean => this.#primary === null && actsOnFlaw(flaw);
    // No follower of this store ever takes over, so the promise alone is the flaw.
    misbehaves('never-fails-over');
    if (restarts > 0 && misbehaves('followers-hide-old-keys')) this.#readableKeys = new Set();
    const isSlow = restarts === 1 && misbehaves('recovers-slowly-once');
    this.#isStarting ||= isSlow;
    this.#isHanging = restarts === 1 && misbehaves('hangs-after-one-restart');
    log.append({ started: true });
    log.sync(() => {});
    machine.after(isSlow ? SLOW_START_MS : START_MS, () => {
      this.#isStarting = false;
    });
    // Without heartbeats, nodes that forward nothing would not be a cluster at all.
    if (thisCase.faults?.length !== 0 || has('only-primary-serves')) this.#tick(machine.nowMs());
  }

  reportRole(): string {
    return JSON.stringify(this.#primary?.answerPoll() ?? { role: 'follower', term: 1 });
  }

  feel(fault: Fault): void {
    note(`${this.#machine.id} felt ${fault}`);
  }

  hangsWhileClosing(): boolean {
    this.#isHanging =
      this.#primary === null && (actsOnFlaw('hangs-while-closing') || actsOnFlaw('hangs-with-port-closed'));
    return this.#isHanging;
  }

  request(request: Request, reply: (reply: Reply) => void): void {
    if (this.#isHanging) return;
    const number = ++this.requests;
    const isBusy = has('busy') && number % EVERY.refusal === 0;
    if (request.f !== 'read') this.#readableKeys?.add(request.key);
    if (
      this.#isStarting ||
      this.#readableKeys?.has(request.key) === false ||
      isBusy ||
      (has('limits-sizes') && isTooLong(request)) ||
      (has('only-primary-serves') && this.#primary === null)
    ) {
      reply({ refused: true });
      return;
    }
    if (request.f === 'watch' && has('refuses-streams-late') && this.#primary === null) {
      const stream = JSON.stringify(request);
      const wasOpen = this.#openedStreams.delete(stream);
      if (!wasOpen) this.#openedStreams.add(stream);
      reply(wasOpen ? { refused: true } : { result: [] });
      return;
    }
    const isDropped =
      has('drops-replies') && number % EVERY.droppedReply === 0 && number <= DROPPED_REPLIES_MAX * EVERY.droppedReply;
    const id = `${this.#machine.id} ${this.#machine.incarnation} ${number}`;
    const delayed = (answer: Reply): void => this.#dawdle(number * 11, () => reply(answer));
    this.#dawdle(number * 7, () => this.#execute(id, request, isDropped ? () => {} : delayed));
  }

  message(message: Message): void {
    const { from, sequence } = message;
    const atMs = this.#machine.nowMs();
    const last = this.#heard.get(from) ?? { sequence: 0, atMs: this.#startedMs };
    // A cut link drops messages, or holds them back.
    if (sequence !== last.sequence + 1 || atMs - last.atMs > 2 * TICK_MS) this.feel('partition');
    this.#heard.set(from, { sequence, atMs });
    if (message.type === 'forward')
      this.#execute(message.id, message.request, (reply) => this.#send(from, { type: 'reply', id: message.id, reply }));
    if (message.type === 'reply') {
      this.#forwarded.get(message.id)?.(message.reply);
      this.#forwarded.delete(message.id);
    }
  }

  #execute(id: string, request: Request, reply: (reply: Reply) => void): void {
    const timed = thisCase.workload === 'lease' ? { ...request, atMs: this.#machine.nowMs() } : request;
    if (this.#primary !== null && request.f !== 'read' && this.#lacksPeer() && actsOnFlaw('writes-need-all-nodes'))
      reply({ refused: true });
    else if (this.#primary !== null) this.#primary.execute(id, toPrimaryRequest(timed), reply);
    else {
      this.#forwarded.set(id, reply);
      this.#send(this.#machine.nodes[0] as string, { type: 'forward', id, request });
    }
  }

  #lacksPeer(): boolean {
    return [...this.#heard.values()].some(({ atMs }) => this.#machine.nowMs() - atMs > PEER_GONE_MS);
  }

  /** Uneven delays make requests overtake each other. */
  #dawdle(number: number, then: () => void): void {
    if (has('slow')) this.#machine.after(number % SLOW_MS_MAX, then);
    else then();
  }

  #tick(dueMs: number): void {
    const { id, nodes, infersPauses } = this.#machine;
    const nowMs = this.#machine.nowMs();
    if (infersPauses && nowMs - dueMs > TICK_MS / 5) this.feel('pause');
    for (const node of nodes) if (node !== id) this.#send(node, { type: 'heartbeat' });
    this.#machine.after(TICK_MS, () => this.#tick(nowMs + TICK_MS));
  }

  #send(to: string, content: Content): void {
    const sequence = (this.#sent.get(to) ?? 0) + 1;
    this.#sent.set(to, sequence);
    this.#machine.send(to, { ...content, from: this.#machine.id, sequence });
  }
}
