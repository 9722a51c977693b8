/**
 * Creates the routes of the simulated TCP network. A route is one direction of a connection. It knows whether a fault
 * blocks it, and makes the seeded draws for latency and for how writes are split or merged into packets.
 */

import { below, between, type Draw, draws, pick } from '../../../../runtime/draw.ts';
import { ByteLink } from '../../../byte-link.ts';
import { allLinks, type NodeId } from '../../../world.ts';
import type { InclusiveRange, NetworkOptions } from '../../options.ts';

export type Latencies = Pick<NetworkOptions, 'latencyNs' | 'clientLatencyNs'>;

/** A node, or null for the clients' machine. */
export type MachineId = NodeId | null;

/** Another number for a port, by which a client reaches it over the links of the node `via`. */
export interface PortAlias {
  readonly via: NodeId;
  readonly port: number;
}

/** The latency within a machine. It is constant, because loopback keeps the order even across connections. */
export const LOOPBACK_NS = 20_000;
/** Unless its spec has latencies, a trial draws one of these. A packet takes one to three times as long. */
const LATENCIES_NS = [50_000, 50_000, 100_000, 100_000, 200_000, 400_000, 1_000_000];
const BATCH_NS_MAX = 1_000_000;
const LATENCY_SPIKE = { oneIn: 64, factor: 8 };
/** A write that fits into a packet arrives whole. Clients are not under test, so they get the packets of loopback. */
const PACKET_BYTES = { ethernet: 1448, loopback: 32768 };
/** Splits are rare, because each makes the receiving program run once more. */
const SPLIT_ONE_IN = 8;
const SMALL_BUFFER_ONE_IN = 3;

/** One direction of one connection. Its draws are keyed by the number of a write. */
export interface TcpRoute {
  /** Null within a machine, and for clients. */
  readonly link: ByteLink | null;
  readonly key: number;
  /** The receiving node, counted from 1, or 0 for the clients. */
  readonly receiver: number;
  readonly hasSmallBuffer: boolean;
  /** Whether nothing can arrive at present. */
  isBlocked(): boolean;
  /** When a packet arrives, apart from any delay that the nemesis adds. */
  drawArrival(sentAt: number, write: number): number;
  /** Whether a write arrives apart from one that was made just before it. */
  isSentSeparately(write: number): boolean;
  /** How many of a write's bytes arrive before the others. */
  drawFirstPartBytes(write: number, bytes: number): number;
}

export class TcpRoutes {
  readonly links: readonly ByteLink[];
  readonly withoutPower = new Set<MachineId>();
  readonly #nodes: readonly MachineId[];
  readonly latencies: Latencies;
  readonly #draws: Readonly<Record<'key' | 'latency' | 'late' | 'alone' | 'split' | 'buffer', Draw>>;
  readonly #connectCounts = new Map<string, number>();

  constructor(seed: number, nodes: readonly NodeId[], latencies?: Latencies) {
    const createDraw = (purpose: string): Draw => draws(seed, `tcp.${purpose}`);
    this.links = allLinks(nodes).map(({ from, to }) => new ByteLink(from, to, seed));
    this.#nodes = nodes;
    const min = pick(createDraw('scale')(), LATENCIES_NS);
    this.latencies = latencies ?? { latencyNs: { min, max: 2 * min }, clientLatencyNs: { min, max: 2 * min } };
    this.#draws = {
      key: createDraw('key'),
      latency: createDraw('latency'),
      late: createDraw('late'),
      alone: createDraw('alone'),
      split: createDraw('split'),
      buffer: createDraw('buffer'),
    };
  }

  link(from: MachineId, to: MachineId): ByteLink | null {
    return this.links.find((link) => link.from === from && link.to === to) ?? null;
  }

  /** The key of a new connection. Only earlier calls from this machine to this port affect it. */
  drawConnectionKey(from: MachineId, port: number): number {
    const count = this.#connectCounts.get(`${from}>${port}`) ?? 0;
    this.#connectCounts.set(`${from}>${port}`, count + 1);
    return this.#draws.key(this.#nodes.indexOf(from), port, count);
  }

  createRoute(from: MachineId, to: MachineId, link: ByteLink | null, key: number): TcpRoute {
    const { alone, split, buffer } = this.#draws;
    const range = link === null ? this.latencies.clientLatencyNs : this.latencies.latencyNs;
    const packetBytes = to === null || to === from ? PACKET_BYTES.loopback : PACKET_BYTES.ethernet;
    return {
      link,
      key,
      receiver: this.#nodes.indexOf(to) + 1,
      hasSmallBuffer: from !== null && from !== to && below(buffer(key), SMALL_BUFFER_ONE_IN) === 0,
      isBlocked: () => link?.blocked === true || this.withoutPower.has(to),
      drawArrival: (sentAt, write) =>
        from === to ? sentAt + LOOPBACK_NS : this.#drawArrival(range, sentAt, key, write),
      isSentSeparately: (write) => below(alone(key, write), SPLIT_ONE_IN) === 0,
      drawFirstPartBytes: (write, bytes) => {
        if (bytes <= packetBytes || below(split(key, write), SPLIT_ONE_IN) !== 0) return bytes;
        // Split after a whole number of packets. The extra key makes this draw independent of the one above.
        return packetBytes * (1 + below(split(key, write, 1), Math.ceil(bytes / packetBytes) - 1));
      },
    };
  }

  /** Packets arrive in batches, as a network card hands them over. One step then serves several connections. */
  #drawArrival({ min, max }: InclusiveRange, sentAt: number, key: number, write: number): number {
    const { latency, late } = this.#draws;
    const spread = below(late(key, write), LATENCY_SPIKE.oneIn) === 0 ? LATENCY_SPIKE.factor : 1;
    const batchNs = Math.min(Math.max(min, LOOPBACK_NS), BATCH_NS_MAX);
    const unbatchedAt = sentAt + min + spread * between(latency(key, write), 0, max - min);
    return (Math.floor(unbatchedAt / batchNs) + 1) * batchNs;
  }
}
