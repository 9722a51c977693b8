/** Reruns a recorded trial to see whether its outcome recurs. To recheck only its stored verdict, see rejudge.ts. */

import type { Verdict } from '../../checker/verdict.ts';
import { reasonsOf } from '../../history/reasons/reason.ts';
import { type ReproCount, saveReproCount } from '../../history/store/repro-counts.ts';
import type { Store } from '../../history/store/store.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { isThisCode, provenance, testedCommit } from '../../trial/provenance.ts';
import { runTrial, type TrialResult } from '../../trial/run.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { describeOracle, type Oracle, oracleOf, sameOracle } from '../../trial/verdict/oracle.ts';
import { nearbyFailure } from './nearby-failure.ts';

/** Returns a warning if the trial was recorded by a different version of the code, and null otherwise. */
export function otherVersion({ provenance: recorded }: TrialRow): string | null {
  if (isThisCode(recorded)) return null;
  const name = (commit: unknown): string => (typeof commit === 'string' ? commit : 'an unknown commit');
  const { commit } = provenance();
  return commit === recorded.commit
    ? `the trial was recorded by different code: both are based on ${name(commit)}, but uncommitted changes differ`
    : `the trial was recorded by different code: ${name(recorded.commit)}, this is ${name(commit)}`;
}

export interface Repetition {
  /** The kinds of faults left out; empty for the unmodified trial. */
  readonly without: readonly string[];
  /** The number of tries, excluding those that were broken or proved nothing. */
  readonly tries: number;
  readonly broken: number;
  readonly inconclusive: number;
  /** Tries that failed with the same oracle. */
  readonly same: number;
  /** Tries that failed in a different way. */
  readonly other: number;
  /** Whether every event repeated exactly. Null unless the trial is simulated and was rerun unchanged. */
  readonly sameTrace: boolean | null;
  /** Set if the recorded spec no longer fails and a variant ran instead. The variant may restore operations removed by shrinking. */
  readonly nearby: { readonly seed: number; readonly operationsRestored: boolean } | null;
  readonly trials: readonly TrialResult[];
}

export interface RepeatOptions {
  readonly tries: number;
  /** Once a run has failed, stop after this many tries. */
  readonly enough?: number;
  readonly traceHash: string | null;
  /** Kinds of faults to leave out. */
  readonly without: readonly string[];
  /** The trial being repeated. Stored with each rerun, so that a rerun is never mistaken for the latest trial. */
  readonly of: string;
  readonly signal?: AbortSignal;
  /** Called after each try. */
  readonly onTry?: (so: { readonly tries: number; readonly same: number }) => void;
}

/** How long to search other seeds if the recorded seed no longer fails after a code change. */
const NEARBY_MS = 10_000;

/**
 * Whether a rerun says something about the failure. A shrunk trial may be too small to pass, and still show that its failure is gone. On
 * processes, it shows nothing if a fault missed or operations did not work.
 */
export function isEvidence(verdict: Verdict, { world }: CompleteSpec): boolean {
  if (verdict.outcome !== 'vacuous') return verdict.outcome === 'pass' || verdict.outcome === 'violation';
  const { ok, operations } = verdict.statistics;
  const onlySmall = ['few-overlapped', ...(ok > operations / 2 ? ['few-succeeded'] : [])];
  return world === 'simulator' || reasonsOf(verdict).every(({ code }) => onlySmall.includes(code));
}

/** Runs a spec `tries` times and stores each run. `oracle` is the one that detected the recorded failure, or null. */
export async function repeat(
  store: Store,
  spec: CompleteSpec,
  oracle: Oracle | null,
  options: RepeatOptions,
): Promise<Repetition> {
  const { without, signal } = options;
  const schedule = spec.schedule.filter(({ kind }) => !without.includes(kind));
  const faults = spec.faults.filter((name) => !without.includes(name));
  const trials: TrialResult[] = [];
  let [same, other, broken, inconclusive] = [0, 0, 0, 0];
  let sameTrace: boolean | null = null;
  let nearby: Repetition['nearby'] = null;
  for (let attempt = 0; attempt < options.tries && !signal?.aborted; attempt++) {
    if (same + other + broken > 0 && attempt >= (options.enough ?? options.tries)) break;
    const origin = { repeatOf: options.of };
    const run = (one: CompleteSpec) => runTrial(one, { store, origin, ...(signal && { signal }) });
    let trial = await run({ ...spec, schedule, faults });
    const isShifted = spec.world === 'simulator' && without.length === 0 && trial.traceHash !== options.traceHash;
    if (isShifted && oracle !== null && ['pass', 'vacuous'].includes(trial.verdict.outcome)) {
      const until = performance.now() + NEARBY_MS;
      const variant = await nearbyFailure(spec, oracle, () => signal?.aborted || performance.now() > until);
      if (variant !== null) {
        trial = await run(variant);
        nearby = { seed: variant.seed, operationsRestored: variant.operations !== spec.operations };
      }
    }
    // An interrupted run is no evidence either way.
    if (trial.interrupted) break;
    trials.push(trial);
    const now = oracleOf(trial.verdict);
    // A run with a broken harness counts neither as a failure nor as a pass.
    if (trial.verdict.outcome === 'broken') broken++;
    else if (!isEvidence(trial.verdict, spec)) inconclusive++;
    else if (oracle === null ? now === null : sameOracle(now, oracle)) same++;
    else if (now !== null) other++;
    options.onTry?.({ tries: trials.length - broken - inconclusive, same });
    if (spec.world === 'simulator' && without.length === 0)
      sameTrace = (sameTrace ?? true) && trial.traceHash === options.traceHash;
  }
  return {
    without,
    tries: trials.length - broken - inconclusive,
    broken,
    inconclusive,
    same,
    other,
    sameTrace,
    nearby,
    trials,
  };
}

/**
 * Stores and returns how often a trial on real processes was reproduced. Returns null if no try completed or if faults were left out. Also
 * returns null for a simulated trial, which always repeats exactly.
 */
export function keepRate(
  store: Store,
  trial: TrialRow,
  oracle: Oracle | null,
  { without, tries, same, other, trials }: Omit<Repetition, 'nearby' | 'inconclusive'>,
): ReproCount | null {
  const [first] = trials;
  if (trial.world === 'simulator' || without.length > 0 || first === undefined || tries === 0) return null;
  const count: ReproCount = {
    at: Date.now(),
    commit: testedCommit(store.getTrial(first.id).provenance),
    oracle: oracle === null ? null : describeOracle(oracle),
    tries,
    same,
    other,
  };
  saveReproCount(store.directory, trial.id, count);
  return count;
}
