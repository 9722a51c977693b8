/** What an investigation works on, and what its stages are given. */

import type { Blame } from '../../checker/verdict.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import type { WorldName } from '../../world/name.ts';
import type { ShrunkDescription } from '../describe-failure.ts';
import type { Failure } from '../failure/failure.ts';
import type { Listing } from '../failure/list.ts';
import type { FailureSource } from '../failure/source.ts';
import type { KeptTrial } from '../import-bundle.ts';
import type { Runner } from '../runner.ts';
import type { Experiment, ExperimentLimits } from '../shrink/blame/experiment.ts';
import type { WorldResults } from '../shrink/both-worlds.ts';
import type { SearchEnd } from '../shrink/search.ts';
import type { TrialSize } from '../shrink/size.ts';
import type { TryRun } from '../shrink/try-run.ts';
import type { TrialSummary } from '../summary.ts';
import type { Tally } from '../tally.ts';

export interface ShrunkFind extends ShrunkDescription, SearchEnd {
  readonly trial: KeptTrial;
  readonly before: TrialSize;
  readonly after: TrialSize;
  /** On processes: the steps that reproduce the failure, and how often they do, one to a line. */
  readonly scenario?: string;
}

/** A trial that did not pass, and what its investigation has found so far. */
export interface Find {
  readonly spec: CompleteSpec;
  /** Undefined if an earlier command ran it. */
  readonly run?: TrialSummary | undefined;
  /** Null until it is recorded. */
  readonly trial: KeptTrial | null;
  /** Null for a trial that was only broken or undecided. */
  readonly failure: Failure | null;
  /** What an earlier record says of this trial, or of the one that it repeats. */
  readonly repeats?: Partial<Pick<Failure, 'fingerprint' | 'finding' | 'rate' | 'code'>> | undefined;
  /** Those that have run to their end. */
  readonly stages: readonly string[];
  /** Its failures in the list. Empty if it only resembles one that is there. */
  readonly listings: readonly Listing[];
  /** False if a simulated program behaved differently when its spec ran again. */
  readonly isReproduced: boolean;
  readonly experiment?: Experiment | undefined;
  /** The faults that it needs. */
  readonly blame?: Blame | undefined;
  /** What shrinking has tried, and the smaller trial if there is one. */
  readonly shrinking?: WorldResults | undefined;
  readonly shrunk: ShrunkFind | null;
  /** Why stages failed. The failure stands all the same. */
  readonly errors: readonly Error[];
}

export interface InvestigationOptions {
  readonly store: ResultsDatabase;
  readonly runner: Runner;
  readonly tally: Tally;
  readonly source: FailureSource;
  /** The end of the budget, as a time of `performance.now()`. */
  readonly endsAt: number;
  /** An interruption. A failure is still recorded after it. */
  readonly signal: AbortSignal;
  /** Whether to look for the symptoms that a verdict omits, as a nightly run must. */
  readonly examines?: boolean | undefined;
  /** The most time for shrinking. Default: by the speed of its trials. */
  readonly shrinkMs?: number | undefined;
  /** Keeps the shrinking of a failure on processes to one world. */
  readonly world?: WorldName | undefined;
  /** Ends the experiment, once the failure comes down to such a cause. */
  readonly isKnownCause?: ExperimentLimits['isKnownCause'] | undefined;
  readonly onProgress?: ((stage: string, text: string, size?: TrialSize) => void) | undefined;
  readonly onSaved?: ((find: Find) => void) | undefined;
}

export interface StageContext extends InvestigationOptions {
  /** Aborted by an interruption, or at the end of the budget. */
  readonly signal: AbortSignal;
  /** A result that is being stored may take until this. */
  readonly hardEnd: AbortSignal;
  /** Simulates a variant of the failure. No spec runs twice. */
  readonly tryRun: TryRun;
  report(text: string, size?: TrialSize): void;
}

/** Returns what it has added. A stage that has nothing to add is done, unless it says `isCutShort`. */
export type Stage = (find: Find, context: StageContext) => Promise<Partial<Find> & { readonly isCutShort?: boolean }>;
