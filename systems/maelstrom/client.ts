/** A client of one Maelstrom node. */

import type { Completion, Invocation, Json } from '../../history/operation.ts';
import type { Clock, NodeId } from '../../world/world.ts';
import type { Answer, Connection } from '../running-system.ts';
import type { MessageNetwork } from './network.ts';
import { completionOf, logKeyOf, pollRequest, type Request, requestOf } from './requests.ts';

/** What the clients of a trial share. */
export interface ClientContext {
  readonly network: MessageNetwork;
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
    context.network.addClient(this.#name);
  }

  open(_timeoutNs: number, done: (opened: boolean) => void): void {
    this.#context.clock.after(0, () => done(true));
  }

  invoke(operation: Invocation, timeoutNs: number, done: (answer: Answer) => void): void {
    const { clock, isReady } = this.#context;
    const node = this.#node;
    const tell = (completion: Completion): void => done({ ...completion, node });
    if (!isReady(node)) clock.after(0, () => tell({ outcome: 'fail', result: null, error: `${node} is starting` }));
    else void this.ask(this.#requestOf(operation), clock.now() + timeoutNs).then(tell);
    this.#hasJustSent = operation.f === 'send';
  }

  close(): void {}

  async ask(request: Request, deadline: number): Promise<Completion> {
    const { network, onProtocolError } = this.#context;
    const body = { ...request.body, msg_id: ++this.#requests };
    const reply = await network.ask({ src: this.#name, dest: this.#node, body }, deadline);
    if (reply === 'down') return { outcome: 'fail', result: null, error: `${this.#node} is down` };
    if (reply === 'timeout') return { outcome: 'info', result: null, error: 'timeout: no answer' };
    const completion = completionOf(request, reply);
    if (typeof completion !== 'string') return completion;
    onProtocolError(this.#node, completion);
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
