/**
 * Moves Maelstrom messages in the simulator. Those between nodes take its links; clients and services are beyond the
 * reach of faults.
 */

import { type Draw, draws, scaleToRange } from '../../../runtime/draw.ts';
import type { PeerFrame } from '../../../world/hosted-node.ts';
import { summarizeFrame } from '../../../world/message-content.ts';
import { FAULT_FREE_NETWORK } from '../../../world/simulator/options.ts';
import type { SimulatedWorld } from '../../../world/simulator/world.ts';
import type { WorldObserver } from '../../../world/world.ts';
import type { MessageBody } from '../message.ts';
import type { MaelstromTransport, RoutedMessage } from '../router.ts';

export interface LineFrame extends PeerFrame {
  readonly line: string;
}

/** Messages of services get ids from here, because the simulator numbers those between nodes from 0. */
const FIRST_SERVICE_ID = 1_000_000_000;

export class SimulatedTransport implements MaelstromTransport {
  readonly isFlooded = false;
  readonly stalledNs = 0;
  readonly #world: SimulatedWorld;
  readonly #deliver: (from: string, to: string, line: string) => boolean;
  readonly #record: WorldObserver['message'] | null;
  readonly #draw: Draw;
  #latencyDraws = 0;
  #lastArrivalAt = 0;
  #lastDueAt = 0;
  #serviceMessages = 0;

  constructor(
    world: SimulatedWorld,
    seed: number,
    deliver: (from: string, to: string, line: string) => boolean,
    record: WorldObserver['message'] | null,
  ) {
    this.#world = world;
    this.#deliver = deliver;
    this.#record = record;
    this.#draw = draws(seed, 'maelstrom.crossing');
  }

  get isEmpty(): boolean {
    return this.#lastDueAt <= this.#world.now;
  }

  /** This path is first in, first out, so a node's lines are handled in the order in which it wrote them. */
  afterClientLatency(arrive: () => void): void {
    this.#world.clock.after(this.#drawClientLatencyNs(), arrive);
  }

  transmit({ from, message: { dest: to, body }, line, sentAt }: RoutedMessage, delayNs: number): void {
    const world = this.#world;
    const frame = buildFrame(body, line, delayNs);
    this.#lastDueAt = Math.max(this.#lastDueAt, sentAt + delayNs);
    if (world.nodes.includes(from) && world.nodes.includes(to)) {
      world.node(from).incarnation?.send(to, frame);
      return;
    }
    const id = FIRST_SERVICE_ID + this.#serviceMessages++;
    world.clock.after(this.#drawClientLatencyNs() + delayNs, () => {
      const arrivedAt = this.#deliver(from, to, line) ? world.now : null;
      const loss = arrivedAt === null && { loss: `${to} is down`, lostAt: world.now };
      const { type, term } = frame;
      this.#record?.({ id, from, to, type, term, sentAt, arrivedAt, detail: { ...summarizeFrame(frame), ...loss } });
    });
  }

  #drawClientLatencyNs(): number {
    const { now } = this.#world;
    const arrivalAt = now + scaleToRange(FAULT_FREE_NETWORK.clientLatencyNs, this.#draw(this.#latencyDraws++));
    this.#lastArrivalAt = Math.max(this.#lastArrivalAt, arrivalAt);
    return this.#lastArrivalAt - now;
  }
}

function buildFrame(body: MessageBody, line: string, delayNs: number): LineFrame {
  const { type, term } = body;
  return {
    type: typeof type === 'string' ? type.slice(0, 100) : 'message',
    term: Number.isSafeInteger(term) ? (term as number) : 0,
    message: body as never,
    delayNs,
    line,
  };
}
