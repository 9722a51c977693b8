/**
 * The fields of a trial's spec (its stored configuration) that tune the built-in Raft cluster and the simulator's
 * background faults.
 */

import { z } from 'zod';
import { findBug } from '../../cluster/bugs/catalogue.ts';
import { KEY_LENGTH_MAX } from '../../cluster/replica/requests.ts';
import { clockSchema, diskSchema, networkSchema, processSchema } from '../../world/simulator/options.ts';

const paddingSchema = z.strictObject({
  /** Shorter keys are filled up to this length. */
  keyLength: z.number().int().min(0).max(KEY_LENGTH_MAX),
  /** One write in ten carries up to this many more bytes. */
  bytesMax: z.number().int().min(0).max(10_000_000),
});

export type Padding = z.output<typeof paddingSchema>;

/**
 * The simulator's background faults and the replicas' tuning: drawn for a scenario, or left at the fault-free default.
 */
const simulationSchema = z.strictObject({
  replica: z.strictObject({
    tickNs: z.number().int().min(100_000),
    heartbeatTicks: z.number().int().min(1),
    electionTicks: z.number().int().min(2),
    snapshotChunkBytes: z.number().int().min(1),
    appendEntriesMax: z.number().int().min(1),
    inflightMax: z.number().int().min(1),
    limits: z
      .partialRecord(
        z.enum(['sessionsMax', 'pendingMax', 'uncommittedMax', 'appendBytesMax', 'commandBytesMax']),
        z.number().int().min(1),
      )
      .optional(),
  }),
  padding: paddingSchema.optional(),
  /** A membership change makes these nodes learners, unless it makes them voters. */
  learners: z.array(z.string()).optional(),
  strayRequests: z.boolean().optional(),
  network: networkSchema,
  disk: diskSchema,
  process: processSchema,
  clock: clockSchema,
});

const bugName = z.string().superRefine((name, context) => {
  try {
    findBug(name);
  } catch (error) {
    context.addIssue({ code: 'custom', message: error instanceof Error ? error.message : String(error) });
  }
});

export const raftSettingsSchema = z.strictObject({
  /** How long a client waits for one node before it tries another one. */
  attemptTimeoutMs: z.number().int().min(5).max(600_000).default(400),
  /** Clients remember the leader for writes. Reads still go to each client's own node. Default: true on processes. */
  clientsKeepLeader: z.boolean().optional(),
  /** The chance that a client crashes as it sends a write, in parts per million. It then resumes. Default: 0. */
  clientCrashPpm: z.number().int().min(0).max(1_000_000).optional(),
  /** Requests may wait up to a tick, to share syncs and messages. Default: true on processes. */
  batching: z.boolean().optional(),
  /** The planted bugs to switch on; `ordeal bugs` lists them. */
  bugs: z.array(bugName).max(10).default([]),
  /** How the leader makes sure that a read is current: by asking a majority, or by holding a lease. */
  reads: z.enum(['read-index', 'lease']).default('read-index'),
  /** The bound on clock drift that lease reads assume, in parts per million. */
  maxClockDriftPpm: z.number().int().min(0).max(500_000).default(100_000),
  /** The size of the log at which a node takes a snapshot. */
  snapshotThresholdBytes: z.number().int().min(1000).max(1_000_000_000).default(4_000_000),
  /** The simulator's background faults, or null for none. Trials on real processes ignore this. */
  simulation: simulationSchema.nullable().default(null),
});

export type RaftSettings = z.output<typeof raftSettingsSchema> & {
  /** The shortest election timeout. Only `ordeal cluster` sets it, so no parsed spec has it. */
  readonly electionTimeoutMs?: number;
};
