/**
 * The records between the network model and the tracer (tracer/sockets/), which emulates a program's socket calls. The
 * tracer reports each call that affects the network, and the model sends events back. `id` identifies a socket within
 * its program.
 */

import { MS, SECOND } from '../../../../history/time-units.ts';
import type { EmittedRecord, StepRecord } from '../../programs/records.ts';
import { decodeEnum, SOCKET_CALLS, SOCKET_EVENTS, UNSIMULATED_FEATURES } from '../../protocol/enums.ts';
import { SOCKET_SETTINGS } from '../../protocol/structs.ts';

/** An IPv4 address times 2^16, plus a port. */
export type SocketAddress = number;

export const portOf = (address: SocketAddress): number => address % 2 ** 16;
export const hostOf = (address: SocketAddress): number => Math.floor(address / 2 ** 16);
export const toSocketAddress = (host: number, port: number): SocketAddress => host * 2 ** 16 + port;
export const withPort = (address: SocketAddress, port: number): SocketAddress => address - portOf(address) + port;
export const formatAddress = (address: SocketAddress): string =>
  `${[24, 16, 8, 0].map((shift) => (hostOf(address) >>> shift) & 255).join('.')}:${portOf(address)}`;

export interface DatagramContent {
  readonly source: SocketAddress;
  readonly destination: SocketAddress;
  readonly bytes: Buffer;
}

/** The socket options that matter to the network. */
export interface SocketSettings {
  readonly windowBytes: number;
  readonly userTimeoutNs: number | null;
  readonly connectRetries: number;
  readonly keepAlive: { readonly idleNs: number; readonly intervalNs: number; readonly probes: number } | null;
}

export type UnsimulatedFeature = (typeof UNSIMULATED_FEATURES)[number];

export type SocketCall = { readonly id: number } & (
  | {
      readonly kind: 'listen';
      readonly address: SocketAddress;
      readonly backlog: number;
      readonly settings: SocketSettings;
    }
  | {
      readonly kind: 'connect';
      readonly address: SocketAddress;
      readonly peer: SocketAddress;
      readonly settings: SocketSettings;
    }
  | { readonly kind: 'accept'; readonly acceptedId: number }
  /** `expectsMore` is set by MSG_MORE and TCP_CORK. */
  | { readonly kind: 'send'; readonly bytes: Buffer; readonly expectsMore: boolean }
  | { readonly kind: 'read'; readonly totalReadBytes: number }
  | { readonly kind: 'shutdown' }
  | { readonly kind: 'close'; readonly totalReadBytes: number; readonly sendsReset: boolean }
  | { readonly kind: 'set-options'; readonly settings: SocketSettings }
  /** A UDP socket has new addresses. Its port is 0 once it is closed. */
  | { readonly kind: 'bind-udp'; readonly address: SocketAddress; readonly peer: SocketAddress }
  | ({ readonly kind: 'send-datagram' } & DatagramContent)
  | { readonly kind: 'read-datagram'; readonly number: number }
  /** For an unknown socket option, `address` holds the level as its host and the option as its port. */
  | {
      readonly kind: 'unsimulated';
      readonly feature: UnsimulatedFeature;
      readonly address: SocketAddress;
      readonly dnsQuery: Buffer;
    }
);

export type SocketEvent =
  /** The machine has just booted, and so has no ports in TIME_WAIT. */
  | { readonly kind: 'booted'; readonly hasClients: boolean }
  /** The program's machine is a host of its own. */
  | { readonly kind: 'host-assigned'; readonly name: string; readonly address: number; readonly prefixLength: number }
  /** A connection has joined the accept queue of the listener `id`. */
  | {
      readonly kind: 'incoming';
      readonly id: number;
      readonly newId: number;
      readonly address: SocketAddress;
      readonly peer: SocketAddress;
    }
  /** `peerNode` counts from 1, and is 0 for a client. */
  | { readonly kind: 'established'; readonly id: number; readonly hasSmallBuffer: boolean; readonly peerNode: number }
  | { readonly kind: 'received'; readonly id: number; readonly bytes: Buffer }
  /** This many more bytes have left the send buffer. */
  | { readonly kind: 'acknowledged'; readonly id: number; readonly byteCount: number }
  | ({ readonly kind: 'datagram'; readonly id: number; readonly number: number } & DatagramContent)
  | { readonly kind: 'peer-shutdown' | 'reset' | 'timed-out' | 'port-unreachable'; readonly id: number };

export const isUdpBinding = ({ subject, kind }: EmittedRecord): boolean =>
  subject === 'network' && SOCKET_CALLS[kind] === 'bind-udp';

export function decodeSocketCall(record: EmittedRecord): SocketCall {
  const { values, data } = record;
  const kind = decodeEnum(SOCKET_CALLS, record.kind);
  const id = values[0];
  switch (kind) {
    case 'listen':
      return { kind, id, address: values[1], backlog: values[2], settings: decodeSettings(data) };
    case 'connect':
      return { kind, id, address: values[1], peer: values[2], settings: decodeSettings(data) };
    case 'accept':
      return { kind, id, acceptedId: values[1] };
    case 'send':
      return { kind, id, bytes: data, expectsMore: values[1] !== 0 };
    case 'read':
      return { kind, id, totalReadBytes: values[1] };
    case 'shutdown':
      return { kind, id };
    case 'close':
      return { kind, id, totalReadBytes: values[1], sendsReset: values[2] !== 0 };
    case 'set-options':
      return { kind, id, settings: decodeSettings(data) };
    case 'bind-udp':
      return { kind, id, address: values[1], peer: values[2] };
    case 'send-datagram':
      return { kind, id, source: values[1], destination: values[2], bytes: data };
    case 'read-datagram':
      return { kind, id, number: values[1] };
    case 'unsimulated':
      return { kind, id, feature: decodeEnum(UNSIMULATED_FEATURES, values[1]), address: values[2], dnsQuery: data };
  }
}

export function encodeSocketEvent(event: SocketEvent): StepRecord {
  const subject = 'network';
  const kind = SOCKET_EVENTS.indexOf(event.kind);
  switch (event.kind) {
    case 'booted':
      return { subject, kind, values: [0, Number(event.hasClients)] };
    case 'host-assigned':
      return { subject, kind, values: [0, event.address, event.prefixLength], data: Buffer.from(event.name) };
    case 'incoming':
      return { subject, kind, values: [event.id, event.newId, event.address, event.peer] };
    case 'established':
      return { subject, kind, values: [event.id, Number(event.hasSmallBuffer), event.peerNode] };
    case 'received':
      return { subject, kind, values: [event.id], data: event.bytes };
    case 'acknowledged':
      return { subject, kind, values: [event.id, event.byteCount] };
    case 'datagram':
      return { subject, kind, values: [event.id, event.source, event.destination, event.number], data: event.bytes };
    case 'port-unreachable':
    case 'peer-shutdown':
    case 'reset':
    case 'timed-out':
      return { subject, kind, values: [event.id] };
  }
}

function decodeSettings(data: Buffer): SocketSettings {
  const { offsets } = SOCKET_SETTINGS;
  const read = (field: keyof typeof offsets): number => data.readInt32LE(offsets[field]);
  return {
    windowBytes: Math.max(read('receiveBytes'), 2 * read('lowWater')),
    userTimeoutNs: read('userTimeoutMs') === 0 ? null : read('userTimeoutMs') * MS,
    connectRetries: read('connectRetries'),
    keepAlive: read('keepsAlive')
      ? { idleNs: read('idleS') * SECOND, intervalNs: read('probeIntervalS') * SECOND, probes: read('probes') }
      : null,
  };
}
