/**
 * Moves Maelstrom messages in the simulator. Those between nodes take its links; clients and services are beyond the
 * reach of faults.
 */

import { type Draw, draws } from '../../../seed/draw.ts';
import type { PeerFrame } from '../../../world/hosted-node.ts';
import { summarizeFrame } from '../../../world/message-content.ts';
import { scaleToRange } from '../../../world/simulator/network.ts';
import { FAULT_FREE_NETWORK } from '../../../world/simulator/options.ts';
import type { SimulatedWorld } from '../../../world/simulator/world.ts';
import type { WorldObserver } from '../../../world/world.ts';
import type { Body } from '../message.ts';
import type { Parcel, Transport } from '../router.ts';

export interface LineFrame extends PeerFrame {
  readonly line: string;
}

/** The simulator numbers the messages between nodes from 0. */
const FIRST_SERVICE_ID = 1_000_000_000;

export class SimulatedTransport implements Transport {
  readonly isFlooded = false;
  readonly stalledNs = 0;
  readonly #world: SimulatedWorld;
  readonly #deliver: (from: string, to: string, line: string) => boolean;
  readonly #record: WorldObserver['message'] | null;
  readonly #draw: Draw;
  #crossings = 0;
  #lastCrossingAt = 0;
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

  /** Nothing overtakes on this way, so a node's lines are judged in their order. */
  crossToClient(arrive: () => void): void {
    this.#world.clock.after(this.#crossingNs(), arrive);
  }

  carry({ from, message: { dest: to, body }, line, sentAt }: Parcel, delayNs: number): void {
    const world = this.#world;
    const frame = frameOf(body, line, delayNs);
    this.#lastDueAt = Math.max(this.#lastDueAt, sentAt + delayNs);
    if (world.nodes.includes(from) && world.nodes.includes(to)) {
      world.node(from).incarnation?.send(to, frame);
      return;
    }
    const id = FIRST_SERVICE_ID + this.#serviceMessages++;
    world.clock.after(this.#crossingNs() + delayNs, () => {
      const arrivedAt = this.#deliver(from, to, line) ? world.now : null;
      const loss = arrivedAt === null && { loss: `${to} is down`, lostAt: world.now };
      const { type, term } = frame;
      this.#record?.({ id, from, to, type, term, sentAt, arrivedAt, detail: { ...summarizeFrame(frame), ...loss } });
    });
  }

  #crossingNs(): number {
    const { now } = this.#world;
    const at = now + scaleToRange(FAULT_FREE_NETWORK.clientLatencyNs, this.#draw(this.#crossings++));
    this.#lastCrossingAt = Math.max(this.#lastCrossingAt, at);
    return this.#lastCrossingAt - now;
  }
}

function frameOf(body: Body, line: string, delayNs: number): LineFrame {
  const { type, term } = body;
  return {
    type: typeof type === 'string' ? type.slice(0, 100) : 'message',
    term: Number.isSafeInteger(term) ? (term as number) : 0,
    message: body as never,
    delayNs,
    line,
  };
}
