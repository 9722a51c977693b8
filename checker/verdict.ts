/**
 * The result of checking a history, as data. verdict-schema.ts describes the fields, and the report supplies the
 * wording.
 */

import type { z } from 'zod';
import type { verdictSchema } from './verdict-schema.ts';

export type Verdict = Readonly<z.output<typeof verdictSchema>>;
type VerdictField<Field extends keyof Verdict> = Readonly<NonNullable<Verdict[Field]>>;

/** The faults that a simulated failure needs. */
export type Blame = VerdictField<'blame'>;
/** Whether a failure in the simulator also occurs on real processes. */
export type CrossWorldResult = VerdictField<'worlds'>;
/** The model and options with which the history was judged. */
export type Judging = VerdictField<'judging'>;
/** One contradiction, with the operations that prove it. */
export type Anomaly = Readonly<Verdict['anomalies'][number]>;
export type ViolationKind = Anomaly['violation'];
export type AnomalyShape = Anomaly['shape'];
/** The verdict for one key, or for the whole history if it has no keys. */
export type KeyVerdict = Readonly<Verdict['keys'][number]>;
export type CheckStatistics = VerdictField<'statistics'>;
export type IsolationVerdict = VerdictField<'isolation'>;
/** What a trial put to the test. */
export type Coverage = VerdictField<'coverage'>;
export type SentShapes = VerdictField<'shapes'>;
/** How well the nodes did their work, measured as in Maelstrom. */
export type PerformanceFigures = VerdictField<'figures'>;

/** A rule of Raft that the nodes' messages broke. */
export type RaftClue = VerdictField<'clues'>[number];
export type StableLatency = NonNullable<PerformanceFigures['stableLatency']>;
/** A call that did not work although no fault was active. */
export type PreflightMismatch = VerdictField<'misunderstanding'>;
/** Which consistency models weaker than linearizability hold. */
export type ConsistencyVerdict = VerdictField<'promises'>;
export type Staleness = NonNullable<ConsistencyVerdict['stalest']>;
