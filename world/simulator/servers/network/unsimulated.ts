/**
 * Describes the network calls that failed only because the simulator lacks a feature, such as DNS or IPv6. They
 * enter the trial's log of refused calls (programs/refusals.ts).
 */

import type { NodeId } from '../../../world.ts';
import { UNSIMULATED_FEATURES } from '../../protocol/enums.ts';
import { formatAddress, hostOf, portOf, type SocketAddress, type UnsimulatedFeature } from './records.ts';

/** The features that the tracer reports, and two that the network model recognizes itself. */
const UNSIMULATED = [...UNSIMULATED_FEATURES, 'port', 'reverse-dns'] as const;

/** The details of the reason 'program-unfit'. */
export interface UnsimulatedCall {
  /** Null for the clients. */
  readonly node: NodeId | null;
  readonly name: (typeof UNSIMULATED)[number];
  /** What the program did, as a sentence without its subject. */
  readonly how: string;
  /** The time of the latest try. */
  readonly atNs: number;
}

const DNS_HEADER_BYTES = 12;

/**
 * Whether the call ends the trial. Others just fail as on a machine without a network, which many programs tolerate.
 */
export const isFatal = ({ name }: UnsimulatedCall): boolean => name === 'passed-socket';

/** Whether such a call may have kept a program from reaching another. Reverse lookups serve only for logs. */
export const isUnreachable = (name: UnsimulatedCall['name']): boolean =>
  name !== 'socket-option' && name !== 'reverse-dns';

export function classifyFeature(feature: UnsimulatedFeature, query: Buffer): UnsimulatedCall['name'] {
  return parseDnsName(query).endsWith('.arpa') ? 'reverse-dns' : feature;
}

export function describeUnsimulatedCall(
  name: UnsimulatedCall['name'],
  address: SocketAddress,
  query: Buffer = Buffer.alloc(0),
): string {
  const addressText = formatAddress(address);
  switch (name) {
    case 'ipv6':
      return 'asked for an IPv6 socket, and the simulator has only IPv4';
    case 'address':
      return `used the address ${addressText}, which is outside the simulated network`;
    case 'port':
      return `connected to ${addressText}, where no program of the trial listens, and the simulator reaches no others`;
    case 'dns':
    case 'reverse-dns':
      return `looked up the name ${JSON.stringify(parseDnsName(query))}, and the simulator has no DNS`;
    case 'udp':
      return `sent a UDP datagram to ${addressText}, which is outside the trial, and the simulator dropped it`;
    case 'passed-socket':
      return 'got a socket from a program that was started separately, which the simulator does not handle';
    case 'socket-option':
      return `set the socket option ${portOf(address)} of level ${hostOf(address)}, which the simulator does not have`;
  }
}

/** Each label follows its length (RFC 1035). */
function parseDnsName(query: Buffer): string {
  const labels: string[] = [];
  for (let offset = DNS_HEADER_BYTES; query[offset]; offset += 1 + query.readUInt8(offset))
    labels.push(query.toString('latin1', offset + 1, offset + 1 + query.readUInt8(offset)));
  return labels.join('.');
}
