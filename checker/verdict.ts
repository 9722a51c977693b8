/** The result of checking a history, as data. The report supplies the wording. */

import type { Json } from '../history/operation.ts';
import type { Reasoned } from '../history/reasons/reason.ts';
import type { TrialOutcome } from '../history/trial-records.ts';
import type { IsolationPromise, RegisterPromise, WeakerPromise } from './expectations.ts';
import type { KindName } from './explain/kinds.ts';
import type { IsolationResult, LevelName } from './isolation/src/index.ts';

/** What kind of promise was broken. */
export type ViolationKind = 'linearizability' | 'invariant' | 'liveness' | 'crash';

/** The kinds of anomaly. Each has an entry in explain/kinds.ts. */
export type AnomalyShape = KindName;

/** One contradiction, with the operations that prove it. */
export interface Anomaly {
  readonly violation: ViolationKind;
  readonly shape: AnomalyShape;
  readonly key: string | null;
  /** The indexes of the smallest set of operations found that no order explains. Empty for invariant and liveness violations. */
  readonly core: readonly number[];
  /** The second, independent method that rejects the core too: "enumeration", "textbook search". Null if not applicable. */
  readonly confirmedBy: string | null;
  /** The operation that exposes the contradiction (usually a read), or null. */
  readonly culprit: number | null;
  /** Where the timeline should open, in nanoseconds since the trial began. */
  readonly at: number;
  /** A numbered argument, each step naming the operations it rests on. */
  readonly argument: readonly { readonly text: string; readonly operations: readonly number[] }[];
  /** Inputs to the anomaly's sentence: operations by role, and other details. For stale-read: `{read, overwrittenBy, write, staleByNs}`. */
  readonly facts: { readonly [name: string]: Json };
}

/** The verdict for one key, or for the whole history if it has no keys. */
export interface KeyVerdict {
  readonly key: string | null;
  readonly valid: true | false | 'unknown';
  readonly operations: number;
  readonly ms: number;
  /** Why the result is unknown. */
  readonly reason: string | null;
}

export interface CheckStatistics {
  readonly operations: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  readonly keys: number;
  /** Largest number of operations of one key that were open at once. */
  readonly concurrencyMax: number;
  /** Pairs of concurrent operations on the same key: a measure of how much the history tests. */
  readonly overlappingPairs: number;
  /** States or configurations visited by the search. */
  readonly steps: number;
  readonly ms: number;
}

/** What a trial put to the test. */
export interface Coverage {
  /** Null if no node ever said that it leads. */
  readonly leaderChanges: number | null;
  readonly restarts: number;
  readonly okDuringFaults: number;
  /** By the final reads. */
  readonly keysRead: number;
  readonly unsyncedDropped: boolean;
  /** Whether any node sent anything to another. Null if Ordeal cannot see that. */
  readonly peersConnected: boolean | null;
  /** Whether the nodes had nothing to say to each other. Present only if Ordeal carries all their messages. */
  readonly peersSilent?: boolean;
  /** What would have made the trial vacuous, had it not been allowed. */
  readonly allowedGaps?: readonly string[];
}

/** How well the nodes did their work, measured as in Maelstrom. */
export interface Figures {
  /** The share of the main phase's operations that succeeded. */
  readonly availability: number;
  /** Messages with no client at either end, and the operations during which they were sent. */
  readonly messages: number;
  readonly operations: number;
  readonly messagesPerOperation: number;
  readonly stableLatency?: StableLatency;
}

/** Counts of elements. A stable one is in every read from some time on; it is also stale if a read missed it after it was known. */
export interface StableLatency extends Readonly<Record<'stable' | 'stale' | 'lost' | 'neverRead', number>> {
  readonly quantilesMs: { readonly [quantile: string]: number } | null;
}

/** A call that did not work although no fault was active. */
export interface Misunderstanding {
  readonly call: string;
  readonly node: string;
  readonly expected: string;
  /** Completes the sentence "The call …". */
  readonly got: string;
  /** The likely line of the system file. */
  readonly place: string | null;
  readonly hint?: string;
}

export interface Verdict extends Reasoned {
  readonly outcome: TrialOutcome;
  readonly valid: true | false | 'unknown';
  /** Model the history was judged by, e.g. "cas-register". */
  readonly model: string;
  /** In the order in which they should be explained. */
  readonly anomalies: readonly Anomaly[];
  /** The keys that failed or could not be decided. Keys that passed are only counted, in the statistics. */
  readonly keys: readonly KeyVerdict[];
  readonly statistics: CheckStatistics;
  /** Present for transactions that are checked against isolation levels. */
  readonly isolation?: IsolationVerdict;
  /** Present for a trial that reached its faults. */
  readonly coverage?: Coverage;
  /** Present for a trial of Maelstrom nodes that ran to its end. */
  readonly figures?: Figures;
  /** Present for a trial that failed its preflight. */
  readonly misunderstanding?: Misunderstanding;
  /** Present for registers with unique values, if a weaker promise was expected or linearizability is broken. */
  readonly promises?: PromisesVerdict;
}

/** A promise that neither holds nor is broken was not put to the test. */
export interface PromisesVerdict {
  readonly expected: readonly RegisterPromise[];
  readonly holds: readonly WeakerPromise[];
  readonly broken: readonly WeakerPromise[];
  readonly stalest: Staleness | null;
}

export interface Staleness {
  readonly read: number;
  /** How long before the read began a write that replaced its value had been acknowledged. */
  readonly staleByNs: number;
}

export interface IsolationVerdict extends Omit<IsolationResult, 'valid' | 'certificate'> {
  readonly expected: readonly IsolationPromise[];
  /** The level proved by replaying an order of all transactions; null if the level that holds has no such certificate. */
  readonly proved: LevelName | null;
}
