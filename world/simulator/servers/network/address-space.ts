/**
 * Says what an address means in the simulated network. Either all machines share one host, and so differ only by their
 * ports, or each is a host with its own address, ports and loopback (world/hosts.ts).
 */

import { CLIENTS_HOST, hostAddressOf, PREFIX_LENGTH } from '../../../hosts.ts';
import type { NodeId } from '../../../world.ts';
import { hostOf, portOf, type SocketAddress, type SocketEvent, toSocketAddress } from './records.ts';
import type { MachineId } from './routes.ts';

/** One port of one host. It is the port's number if there is only one host. */
export type PortId = number;

export interface AddressSpace {
  /** The port that a program on this machine means, whether it listens there or calls. */
  identifyPort(machine: MachineId, address: SocketAddress): PortId;
  /** The machine that gets the packets for a port, if its address alone tells that. */
  findMachine(port: PortId): MachineId | undefined;
  /** What the tracer must know for a program on this machine. */
  describeHost(machine: MachineId): SocketEvent[];
}

export const INADDR_ANY = 0;
const LOOPBACK_NET = 127;

export const isLoopback = (address: SocketAddress): boolean => hostOf(address) >>> 24 === LOOPBACK_NET;
const isLocal = (address: SocketAddress): boolean => hostOf(address) === INADDR_ANY || isLoopback(address);

export const ONE_HOST: AddressSpace = {
  identifyPort: (_, address) => (isLocal(address) ? portOf(address) : address),
  findMachine: () => undefined,
  describeHost: () => [],
};

export function createSeparateHosts(nodes: readonly NodeId[]): AddressSpace {
  const machines = [...nodes, null];
  const addresses = [...nodes.map((node) => hostAddressOf(nodes, node)), CLIENTS_HOST.address].map(parseHost);
  const addressOf = (machine: MachineId): number => addresses[machines.indexOf(machine)] as number;
  return {
    identifyPort: (machine, address) =>
      isLocal(address) ? toSocketAddress(addressOf(machine), portOf(address)) : address,
    findMachine: (port) => machines[addresses.indexOf(hostOf(port))],
    describeHost: (machine) => [
      {
        kind: 'host-assigned',
        name: machine ?? CLIENTS_HOST.name,
        address: addressOf(machine),
        prefixLength: PREFIX_LENGTH,
      },
    ],
  };
}

const parseHost = (text: string): number => text.split('.').reduce((host, part) => host * 256 + Number(part), 0);
