/** Names what a program has asked of the network in vain. */

import { because, type Reason } from '../../../../history/reasons/reason.ts';
import type { NodeId } from '../../../world.ts';
import { UNSIMULATED_FEATURES } from '../../protocol/enums.ts';
import { type Address, hostOf, portOf, type UnsimulatedFeature } from './records.ts';

/** The features that the tracer reports, and two that the network model recognizes itself. */
const UNSIMULATED = [...UNSIMULATED_FEATURES, 'port', 'reverse-dns'] as const;

/** The details of the reason 'program-unfit'. */
export interface Unsimulated {
  /** Null for the clients. */
  readonly node: NodeId | null;
  readonly name: (typeof UNSIMULATED)[number];
  readonly how: string;
  /** The time of the latest try. */
  readonly atNs: number;
}

const DNS_HEADER_BYTES = 12;

/** The rest fails as on a machine without a network, which many programs try and do without. */
export const endsTrial = ({ name }: Unsimulated): boolean => name === 'udp' || name === 'passed-socket';

/** What may have kept a program from reaching another: one reason of each kind. Reverse lookups serve only for logs. */
export function obstaclesAmong(refusals: readonly Unsimulated[]): Reason[] {
  const kinds = UNSIMULATED.filter((kind) => kind !== 'socket-option' && kind !== 'reverse-dns');
  return kinds
    .flatMap((kind) => refusals.find(({ name }) => name === kind) ?? [])
    .map(({ node, name, how }) => because('program-unfit', { node: node ?? 'client', name, how }));
}

export function nameOf(feature: UnsimulatedFeature, query: Buffer): Unsimulated['name'] {
  return nameIn(query).endsWith('.arpa') ? 'reverse-dns' : feature;
}

export function describe(name: Unsimulated['name'], address: Address, query: Buffer = Buffer.alloc(0)): string {
  const shown = `${[24, 16, 8, 0].map((shift) => (hostOf(address) >>> shift) & 255).join('.')}:${portOf(address)}`;
  switch (name) {
    case 'ipv6':
      return 'asked for an IPv6 socket, and the simulator has only IPv4';
    case 'address':
      return `used the address ${shown}, which is outside the simulated network`;
    case 'port':
      return `connected to ${shown}, where no program of the trial listens, and the simulator reaches no others`;
    case 'dns':
    case 'reverse-dns':
      return `looked up the name ${JSON.stringify(nameIn(query))}, and the simulator has no DNS`;
    case 'udp':
      return `sent a UDP datagram to ${shown}, and the simulator carries only TCP`;
    case 'passed-socket':
      return 'got a socket from a program that was started separately, which the simulator does not handle';
    case 'socket-option':
      return `set the socket option ${portOf(address)} of level ${hostOf(address)}, which the simulator does not have`;
  }
}

/** Each label follows its length (RFC 1035). */
function nameIn(query: Buffer): string {
  const labels: string[] = [];
  for (let at = DNS_HEADER_BYTES; query[at]; at += 1 + query.readUInt8(at))
    labels.push(query.toString('latin1', at + 1, at + 1 + query.readUInt8(at)));
  return labels.join('.');
}
