/** Listeners, and the calls that are trying to reach one. */

import { MS, SECOND } from '../../../../history/time-units.ts';
import { pick } from '../../../../seed/draw.ts';
import type { Clock, NodeId } from '../../../world.ts';
import { Alarm } from './alarm.ts';
import type { Socket } from './endpoint.ts';
import { type Address, encodeSocketEvent, hostOf, portOf } from './records.ts';
import type { Machine, Route, Routes } from './routes.ts';

export interface Listener extends Socket {
  backlog: number;
  /** The ids of the sockets that it has yet to accept. */
  readonly waiting: Set<number>;
}

export interface Call extends Socket {
  readonly to: Address;
  /** The machine whose links it uses. */
  readonly via: Machine;
}

export interface HandshakePlan {
  readonly clock: Clock;
  readonly routes: Routes;
  readonly ownerOfPort: (port: number) => NodeId | null | undefined;
  readonly connect: (call: Call, listener: Listener, there: Route, back: Route) => void;
}

interface Attempt {
  readonly key: number;
  readonly givesUpAt: number;
  readonly alarm: Alarm;
  state: 'sent' | 'unanswered' | 'refused';
}

/** As on processes, a refusal between nodes comes this late, so that one which redials in a loop costs little. */
const REFUSAL_NS = 50 * MS;
const RETRY_NS = SECOND;
const BACKOFF_MAX_NS = 120 * SECOND;

export class Handshakes {
  readonly listeners = new Set<Listener>();
  readonly #plan: HandshakePlan;
  readonly #attempts = new Map<Call, Attempt>();
  /** Who has listened on each port most recently. */
  readonly #owners = new Map<number, Machine>();

  constructor(plan: HandshakePlan) {
    this.#plan = plan;
  }

  /** Undefined for a port that is no part of the trial. */
  ownerOf(port: number): Machine | undefined {
    return this.#owners.has(port) ? this.#owners.get(port) : (this.#plan.ownerOfPort(port) ?? undefined);
  }

  listen(listener: Listener): void {
    this.listeners.add(listener);
    this.#owners.set(portOf(listener.address), listener.program.node);
  }

  begin(call: Call, atNs: number): void {
    const { clock, routes } = this.#plan;
    const attempt: Attempt = {
      key: routes.newKey(call.program.node, portOf(call.to)),
      givesUpAt: atNs + patienceOf(call),
      alarm: new Alarm(clock, () => this.#arrive(call, attempt)),
      state: 'sent',
    };
    this.#attempts.set(call, attempt);
    this.#send(call, attempt, atNs);
  }

  cancel(call: Call): void {
    this.#attempts.get(call)?.alarm.clear();
    this.#attempts.delete(call);
  }

  /** Call this when a route may have opened. As on processes, a caller does not wait for its next retry. */
  retry(): void {
    for (const [call, attempt] of this.#attempts)
      if (attempt.state === 'unanswered') this.#send(call, attempt, this.#plan.clock.now());
  }

  #send(call: Call, attempt: Attempt, atNs: number): void {
    attempt.state = 'sent';
    attempt.alarm.set(this.#find(call, attempt).there.arrival(atNs, 0));
  }

  /** A listener on the very address comes before one on all addresses. Several share a port by SO_REUSEPORT. */
  #find({ program, to, via }: Call, { key }: Attempt) {
    const onPort = [...this.listeners].filter(({ address }) => portOf(address) === portOf(to));
    const exact = onPort.filter(({ address }) => address === to);
    const fitting = exact.length > 0 ? exact : onPort.filter(({ address }) => hostOf(address) === 0);
    const listener = fitting.length === 0 ? null : pick(key, fitting);
    const owner = listener === null ? this.ownerOf(portOf(to)) : listener.program.node;
    const callee = owner === undefined ? program.node : owner;
    const { routes } = this.#plan;
    return {
      listener,
      there: routes.route(program.node, callee, routes.link(via, callee), key),
      back: routes.route(callee, program.node, routes.link(callee, via), key + 1),
    };
  }

  #arrive(call: Call, attempt: Attempt): void {
    const now = this.#plan.clock.now();
    if (attempt.state === 'refused' || (attempt.state === 'unanswered' && now >= attempt.givesUpAt)) {
      this.cancel(call);
      call.program.tell(encodeSocketEvent({ kind: attempt.state === 'refused' ? 'reset' : 'timed-out', id: call.id }));
      return;
    }
    const { listener, there, back } = this.#find(call, attempt);
    const isBlocked = there.isBlocked() || back.isBlocked();
    [there.link, back.link].find((link) => link?.blocked)?.countSent(false);
    if (there.link?.rule.cut || (listener === null && !isBlocked)) {
      attempt.state = 'refused';
      attempt.alarm.set(there.link === null ? back.arrival(now, 0) : now + REFUSAL_NS);
    } else if (listener === null || isBlocked || listener.waiting.size > listener.backlog) {
      attempt.state = 'unanswered';
      attempt.alarm.set(Math.min(now + RETRY_NS, attempt.givesUpAt));
    } else {
      this.cancel(call);
      this.#plan.connect(call, listener, there, back);
    }
  }
}

/** Linux waits twice as long after each try. */
function patienceOf({ settings: { connectRetries, userTimeoutNs } }: Call): number {
  let totalNs = 0;
  for (let retry = 0; retry <= connectRetries; retry++) totalNs += Math.min(RETRY_NS * 2 ** retry, BACKOFF_MAX_NS);
  return Math.min(totalNs, userTimeoutNs ?? totalNs);
}
