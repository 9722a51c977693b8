/**
 * I/O events: what simulated servers and their clients sent, received, wrote and synced, and when they were killed.
 * A trial that is stored records them, so that a report can follow a value and `ordeal logs` can list them. Times are
 * nanoseconds since the start of the trial.
 */

export const IO_EVENT_KINDS = ['send', 'receive', 'write', 'sync', 'kill'] as const;

/** The `node` or `peer` of all clients, which share one machine. */
export const CLIENT_NODE = 'client';

export interface CallFrame {
  /** With its package, such as "go.etcd.io/etcd/wal.(*WAL).Save". */
  readonly function: string;
  /** The path that the compiler recorded. */
  readonly file: string;
  readonly line: number;
}

interface NumberedEvent {
  /** From 1, and the same in every replay. A cause has a lower number than its effect. */
  readonly number: number;
  /** A program runs up to a millisecond ahead of the others, so a higher number may have an earlier time. */
  readonly at: number;
  readonly node: string;
  /** For a call of a Go program: its stack, the innermost frame first. */
  readonly stack?: readonly CallFrame[];
}

interface EventPayload {
  /** The position of the first byte in the file, or in this direction of the connection. */
  readonly offset: number;
  /** How many bytes the call transferred. */
  readonly length: number;
  /**
   * One character for each byte (Latin-1), not escaped. Each byte of a known secret is "*". It is shorter than
   * `length` if the record has left out the end.
   */
  readonly bytes: string;
}

/** A program has handed bytes to a socket, or has read them from it. */
export interface TransferEvent extends NumberedEvent, EventPayload {
  readonly kind: 'send' | 'receive';
  readonly peer: string;
  /** Both ends have the same number. Each UDP datagram has one of its own, which its duplicate shares. */
  readonly connection: number;
  /** For a datagram, the address to which it was sent. If no program of the trial has that, `peer` is the sender. */
  readonly datagramTo?: string;
}

/** A call on the node's data folder. Its number and time are those of its beginning. */
interface FileEvent extends NumberedEvent {
  /** Relative to the folder, which is ".". A sync of all files has "*". */
  readonly file: string;
  /** Null if the program or the trial ended first. `after` is the number of the last event before the end. */
  readonly end: { readonly at: number; readonly after: number; readonly error?: string } | null;
}

/** Without an `end`, or with an error, its bytes never reached the file. */
export interface WriteEvent extends FileEvent, EventPayload {
  readonly kind: 'write';
  /** What a power cut at this time undid: ranges of positions in the file, each without its end. */
  readonly lost?: { readonly at: number; readonly ranges: readonly (readonly [number, number])[] };
}

/** A write with O_SYNC or O_DSYNC is followed by a sync of its own. */
export interface SyncEvent extends FileEvent {
  readonly kind: 'sync';
}

/** One for each running program of the node. The end of the trial has none. */
export interface KillEvent extends NumberedEvent {
  readonly kind: 'kill';
  readonly isPowerCut: boolean;
}

export type IoEvent = TransferEvent | WriteEvent | SyncEvent | KillEvent;

export interface IoRecord {
  /** In order of their numbers. */
  readonly events: readonly IoEvent[];
  /** How many events the trial had, with those that were left out. */
  readonly total: number;
}

export const describeChannel = ({ connection, datagramTo }: TransferEvent): string =>
  datagramTo === undefined ? `connection ${connection}` : `datagram ${connection} for ${datagramTo}`;

export const isTruncated = (event: IoEvent): boolean => 'bytes' in event && event.bytes.length < event.length;

/** An estimate of the memory that an event takes without its bytes. */
const EVENT_OVERHEAD_BYTES = 256;

/** What an event counts against the limits of a record. */
export const sizeOfEvent = (event: IoEvent): number =>
  EVENT_OVERHEAD_BYTES + ('bytes' in event ? event.bytes.length : 0);
