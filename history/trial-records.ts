/**
 * The records that a trial keeps besides its operations. Times are integer nanoseconds since the start of the trial.
 */

import type { Json } from './operation.ts';

/** The five outcomes of a trial (docs/reference/outcomes.md), in the order of their exit codes. */
export const OUTCOMES = ['pass', 'violation', 'unknown', 'vacuous', 'broken'] as const;
export type TrialOutcome = (typeof OUTCOMES)[number];

/** A fault's requested parameters, together with evidence of its actual effect. */
export interface FaultRecord {
  readonly index: number;
  /** The kind of fault, such as "partition" or "kill". It matches the name of the fault's source file. */
  readonly kind: string;
  readonly targets: readonly string[];
  readonly startedAt: number;
  /** When the fault ended; null while it lasts. */
  readonly endedAt: number | null;
  /** Fault-specific parameters generated from the seed, with a human-readable `summary`. */
  readonly asked: Json;
  /** Evidence of the fault's effect, such as the messages dropped per link. Null until some has been collected. */
  readonly effect: Json;
  /** Whether the evidence shows that the fault took effect (it "bit"). The database and JSON output use this name. */
  readonly bit: boolean;
}

/** An event that a node reported or that was observed from outside. */
export interface NodeEvent {
  readonly at: number;
  readonly node: string;
  readonly kind: 'started' | 'serving' | 'exited' | 'status' | 'paused' | 'resumed' | 'clock';
  readonly role: string | null;
  readonly term: number | null;
  readonly commitIndex: number | null;
  readonly appliedIndex: number | null;
  /** Depends on `kind`: exit code and last lines of output, clock offset and rate, … */
  readonly detail: Json;
  /** Set if the user's node file is faulty. Such an event makes the trial broken, and is not recorded. */
  readonly mistake?: NodeMistake;
}

/** How often a server is asked for its status. Only an answer that differs from the one before is recorded. */
export const STATUS_POLL_INTERVAL_MS = 200;

/** Whether the status answers a poll. A node that announces each change itself also gives its members or its log. */
export const isPolledStatus = ({ kind, commitIndex, detail }: NodeEvent): boolean =>
  kind === 'status' && commitIndex === null && (detail === null || groupOfEvent({ detail }) !== '');

/** A mistake in the file of a node. `name` is the function concerned. */
export interface NodeMistake {
  readonly name: string;
  readonly cause: string;
  readonly place?: string;
}

/**
 * A part of a Raft node's log when an invariant was violated. For a node that was down, it is its last state in memory.
 */
export type LogExcerpt = {
  readonly node: string;
  readonly isUp: boolean;
  readonly role: string;
  readonly term: number;
  readonly commit: number;
  readonly lastIndex: number;
  readonly lastTerm: number;
  /** The index of the first of `terms`; the same for all nodes. */
  readonly from: number;
  /** The term of each entry; null for one that a snapshot has replaced. */
  readonly terms: readonly (number | null)[];
};

/** A line a node wrote to its log. */
export interface LogLine {
  readonly at: number;
  readonly node: string;
  readonly level: 'debug' | 'info' | 'warn' | 'error';
  readonly text: string;
}

/** A message between nodes. The simulator records all; a trial on processes keeps those that its report needs. */
export interface MessageRecord {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly type: string;
  readonly term: number;
  readonly sentAt: number;
  /**
   * Null if the message was lost; `loss` and `lostAt` in the detail then say why and when. Each duplicate has its own
   * record.
   */
  readonly arrivedAt: number | null;
  readonly detail: Json;
}

/** The `loss` of a message that was neither delivered nor lost. It is a stored code: never reword it. */
export const STILL_IN_FLIGHT = 'under way when the trial ended';

/**
 * The role or shard of the node in a status event. Each group has its own leader and terms. Empty if all nodes are one
 * group.
 */
export function groupOfEvent({ detail }: Pick<NodeEvent, 'detail'>): string {
  const { group } = (detail ?? {}) as { readonly group?: Json };
  return typeof group === 'string' ? group : '';
}
