/** What a trial records while it runs. Times are nanoseconds since its start. */

import { z } from 'zod';
import { count, json, someOf } from './fields.ts';

export const operationSchema = z.object({
  /** The operation's zero-based position in invocation order. Those of bulk keys are added later. */
  index: count,
  /** Identifies a client that runs one operation at a time. After an `info` outcome, the number is never used again. */
  process: z.number(),
  /** The function, as the workload names it: `read`, `write`, `cas`, `append`, … */
  f: z.string(),
  /** The key it acts on, or null where the history has no keys. */
  key: z.string().nullable(),
  /**
   * The argument: the value for a write, `[expected, new]` for a cas. A read has null, or `'final'` if it is marked as
   * a final read.
   */
  value: json,
  /** `'ok'`: it took effect. `'fail'`: it surely did not. `'info'`: it may take effect at any later time, or never. */
  outcome: z.enum(['ok', 'fail', 'info']),
  /** What the system answered: the value read, or null. It has no meaning unless the outcome is `'ok'`. */
  result: json,
  /** Why it failed or is unknown, as the client saw it. */
  error: z.string().nullable(),
  /** When it began, in nanoseconds since the start of the trial, on the recording process's clock. */
  invokedAt: z.number(),
  /** When the client got an answer or gave up; null when the record ends before either. */
  completedAt: z.number().nullable(),
  /** The last node that the client contacted, or null if that was not recorded. */
  node: z.string().nullable(),
});

/** A fault as databases and bundles hold it. `parseFault` makes a `FaultRecord` of it. */
export const faultSchema = z.object({
  index: count,
  /** The kind of fault, such as "partition" or "kill". */
  kind: z.string(),
  targets: z.array(z.string()).readonly(),
  startedAt: z.number(),
  /** When the fault ended; null while it lasts. */
  endedAt: z.number().nullable(),
  /** Fault-specific parameters generated from the seed, with a human-readable `summary`. */
  asked: json,
  /** Evidence of the fault's effect, such as the messages dropped per link. Null until some has been collected. */
  effect: json,
  /** Whether the evidence shows that the fault took effect (it "bit"). */
  bit: z.boolean(),
});

export const nodeEventSchema = z.object({
  at: z.number(),
  node: z.string(),
  kind: z.enum(['started', 'serving', 'exited', 'status', 'paused', 'resumed', 'clock']),
  role: z.string().nullable(),
  term: z.number().nullable(),
  commitIndex: z.number().nullable(),
  appliedIndex: z.number().nullable(),
  detail: json,
});

/** The details of a node event that Ordeal reads. A world may store others. */
export const nodeEventDetailSchema = someOf({
  // 'started'
  firstStart: z.boolean(),
  commands: z.array(z.string()),
  /** The path of the node's log. */
  log: z.string(),
  isHosted: z.boolean(),
  // 'exited'
  /** Whether Ordeal caused or allowed the exit. */
  asked: z.boolean(),
  /** The node ended by itself in a clean stop. */
  closed: z.boolean(),
  code: z.union([z.number(), z.string()]).nullable(),
  signal: z.string().nullable(),
  reason: z.string(),
  halt: someOf({ code: z.string() }).nullable(),
  /** The program's last lines. */
  output: z.array(z.string()).readonly(),
  /** What the node needs, if a fault had taken it away. */
  faultedDependency: z.string(),
  /** Whether a spontaneous crash in the simulator was a power cut or a kill. */
  lostPower: z.boolean(),
  // 'status'
  group: z.string(),
  /** A poll that only shows how long a role held. Unstored trials lack these, so no decision may use them. */
  addedAtEnd: z.boolean(),
  leader: z.string().nullable(),
  voters: z.array(z.string()).readonly(),
  // 'clock'. Each world gives the offset in its own way.
  aheadNs: z.number(),
  clockOffsetNs: z.number(),
  offsetNs: z.number(),
  readsNs: z.number(),
  ratePpm: z.number(),
});

export const logLineSchema = z.object({
  at: z.number(),
  node: z.string(),
  level: z.enum(['debug', 'info', 'warn', 'error']),
  text: z.string(),
});

export const messageSchema = z.object({
  id: z.number(),
  from: z.string(),
  to: z.string(),
  type: z.string(),
  term: z.number(),
  sentAt: z.number(),
  /**
   * Null if the message was lost; `loss` and `lostAt` in the detail then say why and when. Each duplicate has its own
   * record.
   */
  arrivedAt: z.number().nullable(),
  detail: json,
});
