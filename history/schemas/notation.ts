/** How an imported history's file wrote its clients and times (../notation.ts). */

import { z } from 'zod';

export const fileClockSchema = z.object({
  /** Plain numbers, or times of day. */
  style: z.enum(['number', 'time']),
  /** The file's time at the operations' time 0, in nanoseconds, as digits. */
  zero: z.string().regex(/^-?\d{1,40}$/),
  /**
   * Nanoseconds in one of the file's units. Null if the unit is unknown: operations then hold the file's own numbers.
   */
  unitNs: z.int().positive().nullable(),
  /** The offset from UTC in which times of day are written. */
  zoneMinutes: z.int(),
  /** Set if the file writes some times in another zone. */
  showsZone: z.boolean().exactOptional(),
});

export const fileTraitsSchema = z.object({
  /** The file has no times, so positions of events stand for them. */
  timeless: z.boolean().exactOptional(),
  /** The file begins in the middle of a run, so what the store held at its start is unknown. */
  excerpt: z.boolean().exactOptional(),
  /** An operation that empties a queue (Jepsen's `:drain`) succeeded, and was expanded into dequeues. */
  drained: z.boolean().exactOptional(),
  /** Set if some ok operations have no recorded result: the note that says so. */
  untold: z.string().exactOptional(),
  /** Set if some operations have no client: a sentence that says so, and how to name the clients. */
  unnamed: z.string().exactOptional(),
  /** The ignored fields that seem to hold arguments or answers, separated by commas. */
  unjudgedFields: z.string().exactOptional(),
  /** How many transactions were split into steps that are judged separately. */
  splitTransactions: z.int().positive().exactOptional(),
});

export const notationSchema = z.object({
  traits: fileTraitsSchema.exactOptional(),
  /** By process number, for clients that have a name. */
  clients: z.record(z.string(), z.string()).exactOptional(),
  /** Set if the file names no clients, so that each operation has a process of its own. */
  anonymous: z.boolean().exactOptional(),
  /** Absent if times are nanoseconds since the start, as in Jepsen's files and ours. */
  clock: fileClockSchema.exactOptional(),
});
