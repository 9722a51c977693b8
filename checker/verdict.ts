/**
 * The result of checking a history, as data. verdict-schema.ts describes the fields, and the report supplies the
 * wording.
 */

import type { z } from 'zod';
import type { verdictSchema } from './verdict-schema.ts';

export type Verdict = Readonly<z.output<typeof verdictSchema>>;
type Part<Field extends keyof Verdict> = Readonly<NonNullable<Verdict[Field]>>;

export type Worlds = Part<'worlds'>;
export type Judging = Part<'judging'>;
/** One contradiction, with the operations that prove it. */
export type Anomaly = Readonly<Verdict['anomalies'][number]>;
export type ViolationKind = Anomaly['violation'];
export type AnomalyShape = Anomaly['shape'];
/** The verdict for one key, or for the whole history if it has no keys. */
export type KeyVerdict = Readonly<Verdict['keys'][number]>;
export type CheckStatistics = Part<'statistics'>;
export type IsolationVerdict = Part<'isolation'>;
/** What a trial put to the test. */
export type Coverage = Part<'coverage'>;
/** How well the nodes did their work, measured as in Maelstrom. */
export type Figures = Part<'figures'>;

export type Clue = Part<'clues'>[number];
export type StableLatency = NonNullable<Figures['stableLatency']>;
/** A call that did not work although no fault was active. */
export type Misunderstanding = Part<'misunderstanding'>;
export type PromisesVerdict = Part<'promises'>;
export type Staleness = NonNullable<PromisesVerdict['stalest']>;
