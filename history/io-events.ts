/**
 * I/O events: what simulated servers and their clients sent, received and did to files, and when they were killed.
 * A trial that is stored records them, so that a report can follow a value and `ordeal logs` can list them. Times are
 * nanoseconds since the start of the trial.
 */

import type { z } from 'zod';
import type { callFrameSchema, ioEventSchema, nativeStacksSchema } from './schemas/io-events.ts';

const FILE_CALL_KINDS = ['open', 'stat', 'create', 'truncate', 'allocate', 'rename', 'link', 'remove'] as const;
export const IO_EVENT_KINDS = ['send', 'receive', 'write', 'sync', ...FILE_CALL_KINDS, 'kill'] as const;

/** The `node` or `peer` of all clients, which share one machine. */
export const CLIENT_NODE = 'client';

export type CallFrame = Readonly<z.output<typeof callFrameSchema>>;
export type NativeStacks = Readonly<z.output<typeof nativeStacksSchema>>;
export type NativeCrash = NativeStacks['crashes'][number];
export type IoEvent = Readonly<z.output<typeof ioEventSchema>>;
export type TransferEvent = Extract<IoEvent, { kind: 'send' | 'receive' }>;
export type WriteEvent = Extract<IoEvent, { kind: 'write' }>;
export type SyncEvent = Extract<IoEvent, { kind: 'sync' }>;
/** A call on the data folder that is neither a write nor a sync. */
export type FileCallEvent = Extract<IoEvent, { kind: (typeof FILE_CALL_KINDS)[number] }>;
export type StorageEvent = WriteEvent | SyncEvent | FileCallEvent;

export interface IoRecord {
  /** In order of their numbers. */
  readonly events: readonly IoEvent[];
  readonly nativeStacks?: NativeStacks | undefined;
  /** How many events the trial had, with those that were left out. */
  readonly total: number;
  /** How many of those were file calls. Absent from a record of version 0.3, which did not number them. */
  readonly fileCallCount?: number | undefined;
}

export const isFileCall = (event: IoEvent): event is FileCallEvent =>
  'file' in event && event.kind !== 'write' && event.kind !== 'sync';

export const describeChannel = ({ connection, datagramTo }: TransferEvent): string =>
  datagramTo === undefined ? `connection ${connection}` : `datagram ${connection} for ${datagramTo}`;

export const isTruncated = (event: IoEvent): boolean => 'bytes' in event && event.bytes.length < event.length;

/** An estimate of the memory that an event takes without its bytes. */
const EVENT_OVERHEAD_BYTES = 256;

/** What an event counts against the limits of a record. */
export const sizeOfEvent = (event: IoEvent): number =>
  EVENT_OVERHEAD_BYTES + ('bytes' in event ? event.bytes.length : 0);

/** The simulator lets a program run this far ahead of the others, so times of different programs may be off by it. */
export const CLOCK_SLACK_NS = 1e6;
