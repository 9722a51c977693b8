/**
 * Reruns a recorded trial to see whether its outcome recurs, for `ordeal repro`, bisecting and nightly replays. A trial
 * on real processes runs several times, which gives a failure rate. A simulated one should give the same trace hash. If
 * it does not, and the failure is missing, nearby seeds are searched too, because a code change may only have shifted
 * the events.
 */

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
import { type NearbyOptions, searchNearbySeeds } from './nearby-failure.ts';

/** Returns a warning if the trial was recorded by a different version of the code, and null otherwise. */
export function describeVersionChange({ provenance: recorded }: Pick<TrialRow, 'provenance'>): string | null {
  if (isRecordedByThisCode(recorded)) return null;
  const formatCommit = (commit: unknown): string => (typeof commit === 'string' ? commit : 'an unknown commit');
  const { commit, version } = collectProvenance();
  if (typeof recorded.version === 'string' && recorded.version !== version)
    return `the trial was recorded by different code: Ordeal ${recorded.version}, this is ${version}`;
  return commit === recorded.commit
    ? `the trial was recorded by different code: both are based on ${formatCommit(commit)}, but uncommitted changes differ`
    : `the trial was recorded by different code: ${formatCommit(recorded.commit)}, this is ${formatCommit(commit)}`;
}

export interface ReproductionResult {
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

export interface ReproduceOptions extends Pick<NearbyOptions, 'seeds' | 'isAlike' | 'budgetMs'> {
  readonly runner: Runner;
  /** The command's tally, which gets every run. */
  readonly parent?: Tally;
  /** How many runs at once. Default: one. */
  readonly atOnce?: number | undefined;
  readonly tries: number;
  /** Once a run has failed, stop after this many tries. */
  readonly enough?: number;
  /** The trace hash of the recorded trial; null on processes. */
  readonly traceHash: string | null;
  /** Kinds of faults to leave out. */
  readonly without: readonly string[];
  /**
   * The id of the recorded trial. It is stored with each rerun, so that a rerun is never mistaken for the latest trial.
   */
  readonly of: string;
  readonly signal?: AbortSignal;
  /** Called after each try. */
  readonly onTry?: (progress: { readonly tries: number; readonly same: number }) => void;
  /** Called before nearby seeds are tried, which takes minutes for servers. */
  readonly onNearby?: () => void;
}

/**
 * Yields the spec until the tally has enough conclusive runs. Inconclusive ones are replaced, at most `tries` times.
 */
export function* generateReruns(
  spec: CompleteSpec,
  tally: Tally,
  tries: number,
  { enough = tries, isAlike = () => true }: Pick<ReproduceOptions, 'enough' | 'isAlike'> = {},
): Generator<CompleteSpec> {
  // A simulated run is deterministic, so its replacement would be inconclusive too.
  const runsMax = traitsOf(spec).isDeterministic ? tries : 2 * tries;
  for (let run = 0; run < runsMax && tally.missing > 0; run++) {
    if (run >= enough && (tally.brokenOrUnknown.length > 0 || [...tally.finds.keys()].some(isAlike))) return;
    yield spec;
  }
}

/** Runs a spec `tries` times and stores each run. `oracle` is the one that detected the recorded failure, or null. */
export async function reproduceTrial(
  database: ResultsDatabase,
  spec: CompleteSpec,
  oracle: Oracle | null,
  options: ReproduceOptions,
): Promise<ReproductionResult> {
  const { runner, parent, without, signal, seeds, isAlike, budgetMs = null, atOnce = 1 } = options;
  const purpose = without.length === 0 ? 'repeat' : 'variant';
  const isKept = (name: string): boolean => !without.includes(name) && !without.includes(name.replace(/:.*/, ''));
  const schedule = spec.schedule.filter((fault) => isKept(qualifiedFaultName(fault)));
  const faults = spec.faults.filter(isKept);
  const rerun = async (specToRun: CompleteSpec) => {
    const tally = new Tally({ needed: options.tries, originalOracle: oracle, parent });
    const trials: TrialSummary[] = [];
    const countReproduced = (): number => (oracle === null ? tally.outcomes.pass : tally.same);
    const executor = runner.executor(spec.world, { purpose, store: database, origin: { repeatOf: options.of } }, () =>
      Math.min(atOnce, tally.missing),
    );
    await runSeries(generateReruns(specToRun, tally, options.tries, options), executor, {
      tally,
      signal,
      onTrial(trial) {
        trials.push(trial);
        options.onTry?.({ tries: tally.counted, same: countReproduced() });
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
      same: countReproduced(),
      other: outcomes.violation - tally.same,
      sameTrace: isExact ? trials.every(({ traceHash }) => traceHash === options.traceHash) : null,
      nearby: null,
      trials,
      tally,
    };
  };
  const result = await rerun({ ...spec, schedule, faults });
  const { outcome } = result.tally;
  const isOtherFailure = outcome === 'violation' && isAlike !== undefined && !result.trials.some(isAlike);
  const isMissed = outcome === 'pass' || outcome === 'vacuous' || isOtherFailure;
  if (result.sameTrace !== false || oracle === null || !isMissed) return result;
  options.onNearby?.();
  const {
    spec: variant,
    tally,
    tried,
  } = await searchNearbySeeds(spec, oracle, runner, { signal, parent, seeds, isAlike, budgetMs });
  if (variant === null) return isOtherFailure ? result : { ...result, tally, cleanSeeds: tried };
  const nearby = { seed: variant.seed, operationsRestored: variant.operations !== spec.operations };
  return { ...(await rerun(variant)), sameTrace: false, nearby };
}

/**
 * Stores and returns how often a trial on real processes was reproduced. Returns null if no try completed, if faults
 * were left out, or if the trial is simulated and so reproduces exactly.
 */
export function saveFailureRate(
  database: ResultsDatabase,
  trial: TrialRow,
  oracle: Oracle | null,
  { without, tries, same, other, trials }: Omit<ReproductionResult, 'nearby' | 'inconclusive' | 'tally'>,
): ReproCount | null {
  const first = trials.find(({ stored }) => stored !== undefined)?.stored;
  if (traitsOf(trial).isDeterministic || without.length > 0 || first === undefined || tries === 0) return null;
  // Failures count whatever their faults were. Leaving out only the clean runs that differed would raise the rate.
  const differing = trials.filter(({ outcome, differences }) => outcome === 'pass' && differences !== undefined);
  const count: ReproCount = {
    at: Date.now(),
    commit: testedCommit(database.getTrial(first.id).provenance),
    oracle: oracle === null ? null : describeOracle(oracle),
    tries: oracle !== null && same > 0 ? tries + differing.length : tries,
    same,
    other,
  };
  saveReproCount(database.directory, trial.id, count);
  return count;
}
