/** Reruns a recorded trial to see whether its outcome recurs. To recheck only its stored verdict, see rejudge.ts. */

import { type ReproCount, saveReproCount } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { qualifiedFaultName } from '../../nemesis/scheduling/schedule.ts';
import { collectProvenance, isRecordedByThisCode, testedCommit } from '../../trial/provenance.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { type NearbyOptions, nearbyFailure } from './nearby-failure.ts';

/** Returns a warning if the trial was recorded by a different version of the code, and null otherwise. */
export function otherVersion({ provenance: recorded }: Pick<TrialRow, 'provenance'>): string | null {
  if (isRecordedByThisCode(recorded)) return null;
  const name = (commit: unknown): string => (typeof commit === 'string' ? commit : 'an unknown commit');
  const { commit, version } = collectProvenance();
  if (typeof recorded.version === 'string' && recorded.version !== version)
    return `the trial was recorded by different code: Ordeal ${recorded.version}, this is ${version}`;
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
  /**
   * Set if the recorded spec no longer fails and a variant ran instead. The variant may restore operations removed by
   * shrinking.
   */
  readonly nearby: { readonly seed: number; readonly operationsRestored: boolean } | null;
  /** Set if the simulator tried nearby seeds, and none failed: how many. */
  readonly cleanSeeds?: number;
  readonly trials: readonly TrialSummary[];
  readonly tally: Tally;
}

export interface RepeatOptions extends Pick<NearbyOptions, 'seeds' | 'isAlike' | 'budgetMs'> {
  readonly runner: Runner;
  /** The command's tally, which gets every run. */
  readonly parent?: Tally;
  /** How many runs at once. Default: one. */
  readonly atOnce?: number | undefined;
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
  /** Called before nearby seeds are tried, which takes minutes for servers. */
  readonly onNearby?: () => void;
}

/** Yields a spec until enough of its runs count. Runs that prove nothing are replaced, up to the same number. */
export function* untilCounted(
  spec: CompleteSpec,
  tally: Tally,
  tries: number,
  { enough = tries, isAlike = () => true }: Pick<RepeatOptions, 'enough' | 'isAlike'> = {},
): Generator<CompleteSpec> {
  // A simulated run would prove nothing again.
  const runsMax = traitsOf(spec).isDeterministic ? tries : 2 * tries;
  for (let run = 0; run < runsMax && tally.missing > 0; run++) {
    if (run >= enough && (tally.spoiled.length > 0 || [...tally.finds.keys()].some(isAlike))) return;
    yield spec;
  }
}

/** Runs a spec `tries` times and stores each run. `oracle` is the one that detected the recorded failure, or null. */
export async function repeat(
  store: ResultsDatabase,
  spec: CompleteSpec,
  oracle: Oracle | null,
  options: RepeatOptions,
): Promise<Repetition> {
  const { runner, parent, without, signal, seeds, isAlike, budgetMs = null, atOnce = 1 } = options;
  const purpose = without.length === 0 ? 'repeat' : 'variant';
  const isKept = (name: string): boolean => !without.includes(name) && !without.includes(name.replace(/:.*/, ''));
  const schedule = spec.schedule.filter((fault) => isKept(qualifiedFaultName(fault)));
  const faults = spec.faults.filter(isKept);
  const rerun = async (one: CompleteSpec) => {
    const tally = new Tally({ needed: options.tries, originalOracle: oracle, parent });
    const trials: TrialSummary[] = [];
    const sameAsBefore = (): number => (oracle === null ? tally.outcomes.pass : tally.same);
    const executor = runner.executor(spec.world, { purpose, store, origin: { repeatOf: options.of } }, () =>
      Math.min(atOnce, tally.missing),
    );
    await runSeries(untilCounted(one, tally, options.tries, options), executor, {
      tally,
      signal,
      onTrial(trial) {
        trials.push(trial);
        options.onTry?.({ tries: tally.counted, same: sameAsBefore() });
      },
    });
    const { counted: tries, outcomes } = tally;
    const isExact =
      traitsOf(spec).isDeterministic && without.length === 0 && outcomes.broken === 0 && !tally.interrupted;
    return {
      without,
      tries,
      broken: outcomes.broken,
      inconclusive: tally.trials - tries - outcomes.broken,
      same: sameAsBefore(),
      other: outcomes.violation - tally.same,
      sameTrace: isExact ? trials.every(({ traceHash }) => traceHash === options.traceHash) : null,
      nearby: null,
      trials,
      tally,
    };
  };
  const again = await rerun({ ...spec, schedule, faults });
  const { outcome } = again.tally;
  const isAnother = outcome === 'violation' && isAlike !== undefined && !again.trials.some(isAlike);
  const isMissed = outcome === 'pass' || outcome === 'vacuous' || isAnother;
  if (again.sameTrace !== false || oracle === null || !isMissed) return again;
  options.onNearby?.();
  const {
    spec: variant,
    tally,
    tried,
  } = await nearbyFailure(spec, oracle, runner, { signal, parent, seeds, isAlike, budgetMs });
  if (variant === null) return isAnother ? again : { ...again, tally, cleanSeeds: tried };
  const nearby = { seed: variant.seed, operationsRestored: variant.operations !== spec.operations };
  return { ...(await rerun(variant)), sameTrace: false, nearby };
}

/**
 * Stores and returns how often a trial on real processes was reproduced. Returns null if no try completed or if faults
 * were left out. Also returns null for a simulated trial, which always repeats exactly.
 */
export function keepRate(
  store: ResultsDatabase,
  trial: TrialRow,
  oracle: Oracle | null,
  { without, tries, same, other, trials }: Omit<Repetition, 'nearby' | 'inconclusive' | 'tally'>,
): ReproCount | null {
  const first = trials.find(({ stored }) => stored !== undefined)?.stored;
  if (traitsOf(trial).isDeterministic || without.length > 0 || first === undefined || tries === 0) return null;
  // Failures count whatever their faults were. Leaving out only the clean runs that differed would raise the rate.
  const differing = trials.filter(({ outcome, differences }) => outcome === 'pass' && differences !== undefined);
  const count: ReproCount = {
    at: Date.now(),
    commit: testedCommit(store.getTrial(first.id).provenance),
    oracle: oracle === null ? null : describeOracle(oracle),
    tries: oracle !== null && same > 0 ? tries + differing.length : tries,
    same,
    other,
  };
  saveReproCount(store.directory, trial.id, count);
  return count;
}
