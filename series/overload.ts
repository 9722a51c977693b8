/**
 * Keeps a busy machine from being blamed on the store. The runner asks `needsRerunAlone` after each trial on real
 * processes. If so, it runs the trial again with no other trial beside it, and `resolveRerun` decides which result
 * counts.
 *
 * An inconsistent history is final, however slow the machine was. Only a failed start, a missed deadline or a crash can
 * be due to load; a trial's `doubt` field marks the last two. If one of those two does not recur, the outcome is
 * unknown, never a pass.
 */

import { because } from '../history/reasons/reason.ts';
import type { ReasonCode } from '../history/reasons/sentences.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { reviseTrial } from './confirm/revise.ts';
import type { TrialSummary } from './summary.ts';

/**
 * The result of a first run. `final` is anything that load cannot explain, `late` a missed deadline, and `crowded-out`
 * a failure that concurrent trials may have caused.
 */
type FirstRunResult = 'final' | 'not-started' | 'late' | 'crashed' | 'crowded-out';

function classifyFirstRun(trial: TrialSummary): FirstRunResult {
  const { outcome, doubt, operations } = trial;
  if (doubt === undefined) return didNotStart(trial) ? 'not-started' : 'final';
  // Trials side by side may use up the memory, stall each other's messages, or need something that exists only once.
  if (doubt === 'killed' || operations === 0 || outcome === 'broken') return 'crowded-out';
  return doubt;
}

/** A trial whose process died or hung is not among these, because its clients may already have seen a violation. */
const START_FAILURES: readonly ReasonCode[] = [
  'node-not-started',
  'node-not-ready',
  'node-escaped',
  'nothing-listens',
  'client-not-started',
  'client-not-ready',
  'function-failed',
  'network-ended',
  'disk-failed',
  'never-served',
  'preflight-failed',
  'other',
];

/** Once an operation has succeeded, the store may be what broke the trial, so a clean rerun must not replace it. */
const didNotStart = ({ outcome, ok, reasons: [reason] }: TrialSummary): boolean =>
  outcome === 'broken' && ok === 0 && START_FAILURES.some((code) => code === reason?.code);

/** Whether a failure is rerun if the machine was overloaded, and if other trials ran concurrently. */
const RERUN_POLICY: Record<FirstRunResult, { readonly overloaded: boolean; readonly concurrent: boolean }> = {
  final: { overloaded: false, concurrent: false },
  late: { overloaded: true, concurrent: false },
  crashed: { overloaded: true, concurrent: false },
  'crowded-out': { overloaded: true, concurrent: true },
  'not-started': { overloaded: true, concurrent: true },
};

/** Whether the trial must run again before its outcome counts. */
export function needsRerunAlone(trial: TrialSummary, ranConcurrently: boolean): boolean {
  const { overloaded, concurrent } = RERUN_POLICY[classifyFirstRun(trial)];
  return (overloaded && trial.overloaded === true) || (concurrent && ranConcurrently);
}

type RepeatResult = 'stopped' | 'clean' | 'failed' | 'late-under-load';

function classifyRerun(alone: TrialSummary | null): RepeatResult {
  if (alone === null) return 'stopped';
  if (alone.outcome === 'violation') return alone.doubt === 'late' && alone.overloaded ? 'late-under-load' : 'failed';
  if (alone.outcome === 'broken') return 'failed';
  return alone.stored?.interrupted ? 'stopped' : 'clean';
}

/**
 * Which run counts, by the rerun's result and by whether the first run failed to start or blamed the store. Any other
 * value says why the outcome is unknown.
 */
const RESOLUTIONS: Record<
  RepeatResult,
  Record<'notStarted' | 'accused', 'first' | 'second' | keyof typeof UNKNOWN_EXPLANATIONS>
> = {
  stopped: { notStarted: 'first', accused: 'not-rerun' },
  clean: { notStarted: 'second', accused: 'not-recurred' },
  failed: { notStarted: 'second', accused: 'second' },
  'late-under-load': { notStarted: 'still-busy', accused: 'still-busy' },
};

const UNKNOWN_EXPLANATIONS = {
  'not-rerun': (symptom: string) => `${symptom}, and the trial could not run again alone`,
  'not-recurred': (symptom: string) => `${symptom} on a busy machine, but not when the trial ran alone`,
  'still-busy': () => 'the store missed a deadline, but the machine was overloaded, also when the trial ran alone',
};

/** Combines a trial with its rerun. `alone` is null if the rerun was stopped or never began. */
export function resolveRerun(
  first: TrialSummary,
  alone: TrialSummary | null,
  database?: ResultsDatabase,
): TrialSummary {
  const blamedStore = first.doubt !== undefined;
  const resolution = RESOLUTIONS[classifyRerun(alone)][blamedStore ? 'accused' : 'notStarted'];
  const second = alone ?? first;
  if (resolution === 'first') return first;
  if (resolution === 'second') return { ...second, overloaded: first.overloaded || second.overloaded };
  const why = UNKNOWN_EXPLANATIONS[resolution](
    first.doubt === 'late' ? 'the store missed a deadline' : 'a node crashed',
  );
  const revisedFirst = blamedStore ? markUnknown(first, why, database) : first;
  return resolution === 'still-busy' ? markUnknown(second, why, database) : revisedFirst;
}

const markUnknown = (trial: TrialSummary, why: string, database: ResultsDatabase | undefined): TrialSummary =>
  reviseTrial(
    trial,
    {
      withdrawal: because('machine-overloaded', {
        why: `${why}: ${trial.summary}`,
        name: trial.doubt === 'crashed' ? 'crash' : '',
      }),
    },
    database,
  );
