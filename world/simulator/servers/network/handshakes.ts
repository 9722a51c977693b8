/**
 * Simulates TCP handshakes for `ServerNetwork`. When a SYN arrives, the connect succeeds, is refused (no listener, or a
 * cut link), or goes unanswered (a partition, or a full accept queue) and is retried until it times out.
 */

import { MS, SECOND } from '../../../../history/time-units.ts';
import { pick } from '../../../../runtime/draw.ts';
import type { Clock, NodeId } from '../../../world.ts';
import { type AddressSpace, INADDR_ANY, type PortId } from './address-space.ts';
import { Alarm } from './alarm.ts';
import type { SimulatedSocket } from './endpoint.ts';
import { encodeSocketEvent, hostOf, type SocketAddress } from './records.ts';
import type { MachineId, TcpRoute, TcpRoutes } from './routes.ts';

export interface TcpListener extends SimulatedSocket {
  backlog: number;
  /** The ids of the sockets that it has yet to accept. */
  readonly acceptQueue: Set<number>;
}

export interface PendingConnect extends SimulatedSocket {
  readonly to: SocketAddress;
  /** The machine whose links it uses. */
  readonly via: MachineId;
}

export interface HandshakePlan {
  readonly clock: Clock;
  readonly routes: TcpRoutes;
  readonly addresses: AddressSpace;
  readonly ownerOfPort: (port: PortId) => NodeId | null | undefined;
  readonly connect: (pending: PendingConnect, listener: TcpListener, outbound: TcpRoute, inbound: TcpRoute) => void;
}

interface Attempt {
  /** The key for the connection's seeded draws. */
  readonly key: number;
  readonly givesUpAt: number;
  readonly alarm: Alarm;
  state: 'sent' | 'unanswered' | 'refused';
}

/** As in trials on real processes, a refusal between nodes is delayed, so that reconnecting in a loop costs little. */
const REFUSAL_DELAY_NS = 50 * MS;
const RETRY_NS = SECOND;
const BACKOFF_MAX_NS = 120 * SECOND;

export class Handshakes {
  readonly listeners = new Set<TcpListener>();
  readonly #plan: HandshakePlan;
  readonly #attempts = new Map<PendingConnect, Attempt>();
  /** Who has listened on each port most recently. */
  readonly #owners = new Map<PortId, MachineId>();

  constructor(plan: HandshakePlan) {
    this.#plan = plan;
  }

  /** Undefined for a port that is no part of the trial. */
  ownerOf(port: PortId): MachineId | undefined {
    return this.#owners.has(port) ? this.#owners.get(port) : (this.#plan.ownerOfPort(port) ?? undefined);
  }

  listen(listener: TcpListener): void {
    this.listeners.add(listener);
    this.#owners.set(this.#identifyPort(listener, listener.address), listener.program.node);
  }

  begin(pending: PendingConnect, atNs: number): void {
    const { clock, routes } = this.#plan;
    const attempt: Attempt = {
      key: routes.drawConnectionKey(pending.program.node, this.#identifyPort(pending, pending.to)),
      givesUpAt: atNs + computeConnectTimeoutNs(pending),
      alarm: new Alarm(clock, () => this.#onAlarm(pending, attempt)),
      state: 'sent',
    };
    this.#attempts.set(pending, attempt);
    this.#sendSyn(pending, attempt, atNs);
  }

  cancel(pending: PendingConnect): void {
    this.#attempts.get(pending)?.alarm.clear();
    this.#attempts.delete(pending);
  }

  /** Call this when a route may have opened. As on processes, a caller does not wait for its next retry. */
  retry(): void {
    for (const [pending, attempt] of this.#attempts)
      if (attempt.state === 'unanswered') this.#sendSyn(pending, attempt, this.#plan.clock.now());
  }

  #identifyPort({ program }: SimulatedSocket, address: SocketAddress): PortId {
    return this.#plan.addresses.identifyPort(program.node, address);
  }

  #sendSyn(pending: PendingConnect, attempt: Attempt, atNs: number): void {
    attempt.state = 'sent';
    attempt.alarm.set(this.#findTarget(pending, attempt).outbound.drawArrival(atNs, 0));
  }

  /** A listener on the very address comes before one on all addresses. Several share a port by SO_REUSEPORT. */
  #findTarget(pending: PendingConnect, { key }: Attempt) {
    const { program, to, via } = pending;
    const { routes, addresses } = this.#plan;
    const port = this.#identifyPort(pending, to);
    const onPort = [...this.listeners].filter((listener) => this.#identifyPort(listener, listener.address) === port);
    const exact = onPort.filter(({ address }) => address === to);
    const matching = exact.length > 0 ? exact : onPort.filter(({ address }) => hostOf(address) === INADDR_ANY);
    const listener = matching.length === 0 ? null : pick(key, matching);
    const candidates = [listener?.program.node, addresses.findMachine(port), this.ownerOf(port)];
    const [callee = program.node] = candidates.filter((machine) => machine !== undefined);
    return {
      listener,
      outbound: routes.createRoute(program.node, callee, routes.link(via, callee), key),
      inbound: routes.createRoute(callee, program.node, routes.link(callee, via), key + 1),
    };
  }

  #onAlarm(pending: PendingConnect, attempt: Attempt): void {
    const now = this.#plan.clock.now();
    if (attempt.state === 'refused' || (attempt.state === 'unanswered' && now >= attempt.givesUpAt)) {
      this.cancel(pending);
      pending.program.sendRecord(
        encodeSocketEvent({ kind: attempt.state === 'refused' ? 'reset' : 'timed-out', id: pending.id }),
      );
      return;
    }
    const { listener, outbound, inbound } = this.#findTarget(pending, attempt);
    const isBlocked = outbound.isBlocked() || inbound.isBlocked();
    // A route has a link only between two nodes. Count the lost packet on it, as evidence that the partition took
    // effect.
    const blockedLink = [outbound.link, inbound.link].find((link) => link?.blocked);
    blockedLink?.countSent(false);
    if (outbound.link?.rule.cut || (listener === null && !isBlocked)) {
      attempt.state = 'refused';
      attempt.alarm.set(outbound.link === null ? inbound.drawArrival(now, 0) : now + REFUSAL_DELAY_NS);
    } else if (listener === null || isBlocked || listener.acceptQueue.size > listener.backlog) {
      attempt.state = 'unanswered';
      attempt.alarm.set(Math.min(now + RETRY_NS, attempt.givesUpAt));
    } else {
      this.cancel(pending);
      this.#plan.connect(pending, listener, outbound, inbound);
    }
  }
}

/** Linux waits twice as long after each try. */
function computeConnectTimeoutNs({ settings: { connectRetries, userTimeoutNs } }: PendingConnect): number {
  let totalNs = 0;
  for (let retry = 0; retry <= connectRetries; retry++) totalNs += Math.min(RETRY_NS * 2 ** retry, BACKOFF_MAX_NS);
  return Math.min(totalNs, userTimeoutNs ?? totalNs);
}
