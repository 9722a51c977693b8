/** A client of one Maelstrom node. */

import type { Completion, Invocation, Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { ClientAnswer, Connection } from '../running-system.ts';
import { completionOf, logKeyOf, pollRequest, type Request, requestOf } from './requests.ts';
import type { Reply, Router } from './router.ts';

const LOOK_EVERY_NS = 10_000_000;

/** What the clients of a trial share. */
export interface ClientContext {
  readonly router: Router;
  readonly clock: Clock;
  readonly workload: string;
  isReady(node: NodeId): boolean;
  onProtocolError(node: NodeId, how: string): void;
}

export class MaelstromClient implements Connection {
  readonly #context: ClientContext;
  readonly #node: NodeId;
  readonly #name: string;
  #requests = 0;
  #lastPoll: { readonly [key: string]: Json } = {};
  #hasJustSent = false;

  /** Its messages come from "c" and `process`, so that a report's client 3 is c3 in the nodes' logs. */
  constructor(context: ClientContext, node: NodeId, process: number) {
    this.#context = context;
    this.#node = node;
    this.#name = `c${process}`;
    context.router.addClient(this.#name);
  }

  /** Waits until the node has answered `init`. */
  open(timeoutNs: number, done: (opened: boolean) => void): void {
    const { clock, isReady } = this.#context;
    if (isReady(this.#node) || timeoutNs <= 0) clock.after(0, () => done(isReady(this.#node)));
    else clock.after(LOOK_EVERY_NS, () => this.open(timeoutNs - LOOK_EVERY_NS, done));
  }

  invoke(
    operation: Invocation,
    timeoutNs: number,
    done: (answer: ClientAnswer) => void,
    late?: (answer: ClientAnswer) => void,
  ): void {
    const { clock, isReady } = this.#context;
    const node = this.#node;
    const tell = (completion: Completion): void => done({ ...completion, node });
    const tellLate = (completion: Completion): void => late?.({ ...completion, node });
    // Without a delay, a client at full speed would keep the simulator's time from passing.
    if (!isReady(node)) clock.after(MS, () => tell({ outcome: 'fail', result: null, error: `${node} is starting` }));
    else this.ask(this.#requestOf(operation), clock.now() + timeoutNs, tell, tellLate);
    this.#hasJustSent = operation.f === 'send';
  }

  close(): void {}

  ask(request: Request, deadline: number, done: (completion: Completion) => void, late: typeof done = () => {}): void {
    const message = { src: this.#name, dest: this.#node, body: { ...request.body, msg_id: ++this.#requests } };
    this.#context.router.ask(
      message,
      deadline,
      (reply) => done(this.#completionOf(request, reply)),
      (reply) => late(this.#completionOf(request, reply)),
    );
  }

  #completionOf(request: Request, reply: Reply): Completion {
    if (reply === 'down') return { outcome: 'fail', result: null, error: `${this.#node} is down` };
    if (reply === 'timeout') return { outcome: 'info', result: null, error: 'timeout: no answer' };
    const completion = completionOf(request, reply);
    if (typeof completion !== 'string') return completion;
    this.#context.onProtocolError(this.#node, completion);
    return { outcome: 'info', result: null, error: completion };
  }

  #requestOf(operation: Invocation): Request {
    if (operation.f !== 'poll') return requestOf(operation, this.#context.workload);
    // A node may serve just one of several keys, so a series of polls, as in the final reads, asks for one at a time.
    // So does a poll from 0: the preflight and the recovery must send the same probe.
    const request = pollRequest(operation, this.#hasJustSent && operation.value !== 0 ? this.#lastPoll : {});
    this.#lastPoll = { [logKeyOf(operation.key)]: operation.value };
    return request;
  }
}
