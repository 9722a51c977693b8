/**
 * A workload client of one Maelstrom node. It turns each operation into a request (requests.ts), sends it through the
 * router, and turns the reply into an outcome.
 */

import type { Completion, Invocation, Json } from '../../history/operation.ts';
import { MS } from '../../history/time-units.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { ClientAnswer, Connection } from '../running-system.ts';
import { buildPollRequest, buildRequest, encodeLogKey, interpretReply, type MaelstromRequest } from './requests.ts';
import type { ReplyOrFailure, Router } from './router.ts';

const POLL_INTERVAL_NS = 10_000_000;

/** What the clients of a trial share. */
export interface MaelstromClientContext {
  readonly router: Router;
  readonly clock: Clock;
  readonly workload: string;
  isReady(node: NodeId): boolean;
  onProtocolError(node: NodeId, problem: string): void;
}

export class MaelstromClient implements Connection {
  readonly #context: MaelstromClientContext;
  readonly #node: NodeId;
  readonly #name: string;
  #lastMessageId = 0;
  #lastPollOffsets: { readonly [key: string]: Json } = {};
  #wasLastOperationSend = false;

  /** The client is named after its process number, so that a report's client 3 is c3 in the nodes' logs. */
  constructor(context: MaelstromClientContext, node: NodeId, process: number) {
    this.#context = context;
    this.#node = node;
    this.#name = `c${process}`;
    context.router.addClient(this.#name);
  }

  /** Waits until the node has answered `init`. */
  open(timeoutNs: number, done: (opened: boolean) => void): void {
    const { clock, isReady } = this.#context;
    if (isReady(this.#node) || timeoutNs <= 0) clock.after(0, () => done(isReady(this.#node)));
    else clock.after(POLL_INTERVAL_NS, () => this.open(timeoutNs - POLL_INTERVAL_NS, done));
  }

  invoke(
    operation: Invocation,
    timeoutNs: number,
    done: (answer: ClientAnswer) => void,
    late?: (answer: ClientAnswer) => void,
  ): void {
    const { clock, isReady } = this.#context;
    const node = this.#node;
    const complete = (completion: Completion): void => done({ ...completion, node });
    const completeLate = (completion: Completion): void => late?.({ ...completion, node });
    // Without a delay, a client at full speed would keep the simulator's time from passing.
    if (!isReady(node))
      clock.after(MS, () => complete({ outcome: 'fail', result: null, error: `${node} is starting` }));
    else this.sendRequest(this.#buildRequest(operation), clock.now() + timeoutNs, complete, completeLate);
    this.#wasLastOperationSend = operation.f === 'send';
  }

  close(): void {}

  sendRequest(
    request: MaelstromRequest,
    deadline: number,
    done: (completion: Completion) => void,
    late: typeof done = () => {},
  ): void {
    const message = { src: this.#name, dest: this.#node, body: { ...request.body, msg_id: ++this.#lastMessageId } };
    this.#context.router.sendRequest(
      message,
      deadline,
      (reply) => done(this.#interpretReply(request, reply)),
      (reply) => late(this.#interpretReply(request, reply)),
    );
  }

  #interpretReply(request: MaelstromRequest, reply: ReplyOrFailure): Completion {
    if (reply === 'down') return { outcome: 'fail', result: null, error: `${this.#node} is down` };
    if (reply === 'timeout') return { outcome: 'info', result: null, error: 'timeout: no answer' };
    const completion = interpretReply(request, reply);
    // A string describes how the reply violates the protocol.
    if (typeof completion !== 'string') return completion;
    this.#context.onProtocolError(this.#node, completion);
    return { outcome: 'info', result: null, error: completion };
  }

  #buildRequest(operation: Invocation): MaelstromRequest {
    if (operation.f !== 'poll') return buildRequest(operation, this.#context.workload);
    // In the Kafka workload, a poll right after a send also asks for the previously polled key. Other polls, such as
    // the final reads, ask for one key, because a node may serve just one of several. So does a poll from offset 0,
    // because the probes before and after the faults must be the same request.
    const request = buildPollRequest(
      operation,
      this.#wasLastOperationSend && operation.value !== 0 ? this.#lastPollOffsets : {},
    );
    this.#lastPollOffsets = { [encodeLogKey(operation.key)]: operation.value };
    return request;
  }
}
