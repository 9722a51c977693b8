/**
 * Keeps a busy machine from being blamed on the store. A contradiction among answers is final, however slow the
 * machine was. A missed deadline or a crash under overload runs again alone, and is undecided unless it recurs.
 */

import { because } from '../history/reasons/reason.ts';
import type { ReasonCode } from '../history/reasons/sentences.ts';
import type { ResultsDatabase } from '../history/store/results-database.ts';
import { withdrawn } from './confirm/revise.ts';
import type { TrialSummary } from './summary.ts';

/** What a first run has shown. `final` is anything that load cannot explain. */
type Failure = 'final' | 'not-started' | 'late' | 'crashed' | 'crowded-out';

function failureOf(trial: TrialSummary): Failure {
  const { outcome, doubt, operations } = trial;
  if (doubt === undefined) return didNotStart(trial) ? 'not-started' : 'final';
  // Trials side by side may use up the memory, stall each other's messages, or need something that exists only once.
  if (doubt === 'killed' || operations === 0 || outcome === 'broken') return 'crowded-out';
  return doubt;
}

/** A trial whose process died or hung is not among these: nobody knows what its clients were told. */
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

/** Once the store has answered, a broken trial may be its doing, and no clean rerun takes that back. */
const didNotStart = ({ outcome, ok, reasons: [reason] }: TrialSummary): boolean =>
  outcome === 'broken' && ok === 0 && START_FAILURES.some((code) => code === reason?.code);

/** Whether a failure runs again: after overload, and after other trials ran beside it. */
const RUNS_AGAIN: Record<Failure, { readonly overloaded: boolean; readonly inCompany: boolean }> = {
  final: { overloaded: false, inCompany: false },
  late: { overloaded: true, inCompany: false },
  crashed: { overloaded: true, inCompany: false },
  'crowded-out': { overloaded: true, inCompany: true },
  'not-started': { overloaded: true, inCompany: true },
};

/** Whether the trial must run again before its outcome counts. `hadCompany`: other trials ran beside it. */
export function isDoubtful(trial: TrialSummary, hadCompany: boolean): boolean {
  const { overloaded, inCompany } = RUNS_AGAIN[failureOf(trial)];
  return (overloaded && trial.overloaded === true) || (inCompany && hadCompany);
}

type Rerun = 'stopped' | 'clean' | 'failed' | 'late-under-load';

function rerunOf(alone: TrialSummary | null): Rerun {
  if (alone === null) return 'stopped';
  if (alone.outcome === 'violation') return alone.doubt === 'late' && alone.overloaded ? 'late-under-load' : 'failed';
  if (alone.outcome === 'broken') return 'failed';
  return alone.stored?.interrupted ? 'stopped' : 'clean';
}

/** Which run stands, after a first one that did not start or that accused the store. Otherwise, why neither does. */
const STANDS: Record<Rerun, Record<'notStarted' | 'accused', 'first' | 'second' | keyof typeof UNDECIDED>> = {
  stopped: { notStarted: 'first', accused: 'not-rerun' },
  clean: { notStarted: 'second', accused: 'not-recurred' },
  failed: { notStarted: 'second', accused: 'second' },
  'late-under-load': { notStarted: 'still-busy', accused: 'still-busy' },
};

const UNDECIDED = {
  'not-rerun': (what: string) => `${what}, and the trial could not run again alone`,
  'not-recurred': (what: string) => `${what} on a busy machine, but not when the trial ran alone`,
  'still-busy': () => 'the store missed a deadline, but the machine was overloaded, also when the trial ran alone',
};

/** The result of a doubtful trial, given its second run. That is null if it was stopped. */
export function settled(first: TrialSummary, alone: TrialSummary | null, store?: ResultsDatabase): TrialSummary {
  const hasAccused = first.doubt !== undefined;
  const stands = STANDS[rerunOf(alone)][hasAccused ? 'accused' : 'notStarted'];
  const second = alone ?? first;
  if (stands === 'first') return first;
  if (stands === 'second') return { ...second, overloaded: first.overloaded || second.overloaded };
  const why = UNDECIDED[stands](first.doubt === 'late' ? 'the store missed a deadline' : 'a node crashed');
  const excused = hasAccused ? undecided(first, why, store) : first;
  return stands === 'still-busy' ? undecided(second, why, store) : excused;
}

const undecided = (trial: TrialSummary, why: string, store: ResultsDatabase | undefined): TrialSummary =>
  withdrawn(trial, because('machine-overloaded', { why: `${why}: ${trial.summary}` }), store);
