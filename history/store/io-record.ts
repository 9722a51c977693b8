/**
 * Packs a trial's I/O events into one row of the results database. They are always read together, and repeat each other
 * so much that they compress far better together than one by one.
 */

import { gunzipSync, gzipSync } from 'node:zlib';
import type { z } from 'zod';
import type { IoEvent, IoRecord } from '../io-events.ts';
import type { ioListingSchema } from '../schemas/io-events.ts';

/** Both columns are compressed with gzip. */
export interface IoRecordRow {
  /** An `EventListing` as JSON. */
  readonly listing: Buffer;
  /** The bytes of all events, one after the other. */
  readonly payloads: Buffer;
}

type EventListing = z.output<typeof ioListingSchema>;

const UNPACKED_BYTES_MAX = 64 * 2 ** 20;

export const unpackColumn = (column: Buffer): Buffer => gunzipSync(column, { maxOutputLength: UNPACKED_BYTES_MAX });

export function packIoRecord({ events, nativeStacks, total, fileCallCount }: IoRecord): IoRecordRow {
  // Each node, and each start of it, has its own copies of the same stacks.
  const copies = [
    ...Map.groupBy([...new Set(events.flatMap(({ stack }) => (stack === undefined ? [] : [stack])))], (stack) =>
      JSON.stringify(stack),
    ).values(),
  ];
  const stacks = copies.flatMap((equal) => equal.slice(0, 1));
  const stackIndexes = new Map(copies.flatMap((equal, index) => equal.map((stack) => [stack, index] as const)));
  const listing: EventListing = {
    total,
    fileCallCount,
    stacks,
    nativeStacks,
    events: events.map((event) => {
      const stack = event.stack && stackIndexes.get(event.stack);
      return 'bytes' in event ? { ...event, stack, bytes: event.bytes.length } : { ...event, stack };
    }),
  };
  const payloads = events.map((event) => ('bytes' in event ? event.bytes : '')).join('');
  return { listing: gzipSync(JSON.stringify(listing)), payloads: gzipSync(Buffer.from(payloads, 'latin1')) };
}

export function unpackIoRecord(row: IoRecordRow): IoRecord {
  const listing: EventListing = JSON.parse(String(unpackColumn(row.listing)));
  const payloads = unpackColumn(row.payloads);
  let end = 0;
  const events = listing.events.map(({ stack: index, ...fields }): IoEvent => {
    const stack = index === undefined ? {} : { stack: listing.stacks[index]! };
    if (!('bytes' in fields)) return { ...fields, ...stack };
    end += fields.bytes;
    return { ...fields, bytes: payloads.toString('latin1', end - fields.bytes, end), ...stack };
  });
  return { events, nativeStacks: listing.nativeStacks, total: listing.total, fileCallCount: listing.fileCallCount };
}
