/**
 * The records that a trial keeps besides its operations. Times are integer nanoseconds since the start of the trial.
 */

import type { z } from 'zod';
import { isRecord, type Json } from './operation.ts';
import type { faultEvidenceSchema, faultFactsSchema, faultParamsSchema, powerCutSchema } from './schemas/faults.ts';
import type {
  faultSchema,
  logLineSchema,
  messageSchema,
  nodeEventDetailSchema,
  nodeEventSchema,
} from './schemas/records.ts';

/** The five outcomes of a trial (docs/reference/outcomes.md), in the order of their exit codes. */
export const OUTCOMES = ['pass', 'violation', 'unknown', 'vacuous', 'broken'] as const;
export type TrialOutcome = (typeof OUTCOMES)[number];

export type FaultParams = Readonly<z.output<typeof faultParamsSchema>>;
export type FaultFacts = Readonly<z.output<typeof faultFactsSchema>>;
export type FaultEvidence = Readonly<z.output<typeof faultEvidenceSchema>>;
export type PowerCut = Readonly<z.output<typeof powerCutSchema>>;
export type StoredFault = Readonly<z.output<typeof faultSchema>>;

/** A fault's requested parameters, together with evidence of its actual effect. */
export interface FaultRecord extends Omit<StoredFault, 'asked' | 'effect' | 'bit'> {
  readonly tookEffect: boolean;
  readonly params: FaultParams;
  readonly facts: FaultFacts;
  readonly evidence: FaultEvidence;
  /** The JSON from which the three fields above were read. It is only for storing the record, or showing all of it. */
  readonly raw: Pick<StoredFault, 'asked' | 'effect'>;
}

export const NO_FAULT_DETAILS = { params: {}, facts: {}, evidence: {}, raw: { asked: null, effect: null } } as const;

export function toStoredFault({ index, kind, targets, startedAt, endedAt, raw, tookEffect }: FaultRecord): StoredFault {
  return { index, kind, targets, startedAt, endedAt, ...raw, bit: tookEffect };
}

/** All of the fault's latest evidence, for display. */
export const finalEvidenceOf = ({ raw: { effect } }: FaultRecord): Json =>
  (isRecord(effect) ? effect.whileItLasted : null) ?? effect;

export type NodeEventDetail = Readonly<z.output<typeof nodeEventDetailSchema>>;

/** An event that a node reported or that was observed from outside. */
export interface NodeEvent extends Readonly<z.output<typeof nodeEventSchema>> {
  readonly detail: NodeEventDetail | null;
  /** Set if the user's node file is faulty. Such an event makes the trial broken, and is not recorded. */
  readonly mistake?: NodeMistake;
}

/** How often a server is asked for its status. trial/polls.ts says which answers are recorded. */
export const STATUS_POLL_INTERVAL_MS = 200;

/** Whether the status answers a poll. A node that announces each change itself also gives its members or its log. */
export const isPolledStatus = ({ kind, commitIndex, detail }: NodeEvent): boolean =>
  kind === 'status' &&
  commitIndex === null &&
  (detail === null || detail.addedAtEnd === true || groupOfEvent({ detail }) !== '');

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
export type LogLine = Readonly<z.output<typeof logLineSchema>>;

/** A message between nodes. The simulator records all; a trial on processes keeps those that its report needs. */
export interface MessageRecord extends Readonly<Omit<z.output<typeof messageSchema>, 'detail'>> {
  /** Holds the whole `message`, or else the fields of a summary. */
  readonly detail: ({ loss?: string | null; lostAt?: number; message?: Json } & { [field: string]: Json }) | null;
}

/** The `loss` of a message that was neither delivered nor lost. It is a stored code: never reword it. */
export const STILL_IN_FLIGHT = 'under way when the trial ended';

/**
 * The role or shard of the node in a status event. Each group has its own leader and terms. Empty if all nodes are one
 * group.
 */
export const groupOfEvent = ({ detail }: Pick<NodeEvent, 'detail'>): string => detail?.group ?? '';
