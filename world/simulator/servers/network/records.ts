/** The records between sockets and the network, in the order of supervisor/sockets/sockets.h. */

import { MS, SECOND } from '../../../../history/time-units.ts';
import type { StepRecord } from '../../programs/records.ts';

/** What a socket does. The first value is its id within its program, and the comments name the others. */
export const EMITTED = {
  /** Its address and its backlog. The data are its settings. */
  listens: 0,
  /** Its address and the peer's. The data are its settings. */
  connects: 1,
  /** The id of the accepted socket. */
  accepts: 2,
  /** Whether the data should wait for more, as with MSG_MORE. */
  sends: 3,
  /** How many bytes the program has read in all. */
  hasRead: 4,
  ends: 5,
  /** How many bytes the program has read in all, and whether it resets the connection. */
  closes: 6,
  /** The data are its settings. */
  setsOptions: 7,
  /** What it tries (unsimulated.ts), and the address. */
  triesUnsimulated: 8,
} as const;

/** What happens to a socket. The first value is its id, too. */
const TOLD = {
  /** For a launch: the machine remembers no connection. */
  booted: 0,
  /** To a listener: the new socket's id, its address and the peer's. */
  incoming: 1,
  /** Whether its send buffer begins small, and the peer's node, counted from 1. */
  established: 2,
  received: 3,
  /** How many more bytes have left its send buffer. */
  acknowledged: 4,
  peerEnded: 5,
  reset: 6,
  timedOut: 7,
} as const;
export type Told = keyof typeof TOLD;

/** Each acknowledgement takes a step, so they are gathered. No send buffer is less than twice as large. */
export const ACKNOWLEDGED_BYTES_MIN = 16384;

export function told(kind: Told, values: readonly number[], data?: Uint8Array): StepRecord {
  return { subject: 'network', kind: TOLD[kind], values, ...(data && { data }) };
}

/** An IPv4 address times 2^16, plus a port. */
export type Address = number;

export const portOf = (address: Address): number => address % 2 ** 16;
export const hostOf = (address: Address): number => Math.floor(address / 2 ** 16);

/** The socket options that matter to the network. */
export interface Settings {
  readonly windowBytes: number;
  readonly userTimeoutNs: number | null;
  readonly connectRetries: number;
  readonly keepAlive: { readonly idleNs: number; readonly intervalNs: number; readonly probes: number } | null;
}

export function readSettings(data: Buffer): Settings {
  const [
    receiveBytes = 0,
    lowWater = 0,
    userTimeoutMs,
    connectRetries = 0,
    keepsAlive,
    idle = 0,
    interval = 0,
    probes = 0,
  ] = new Int32Array(Uint8Array.from(data).buffer);
  return {
    windowBytes: Math.max(receiveBytes, 2 * lowWater),
    userTimeoutNs: userTimeoutMs ? userTimeoutMs * MS : null,
    connectRetries,
    keepAlive: keepsAlive ? { idleNs: idle * SECOND, intervalNs: interval * SECOND, probes } : null,
  };
}
