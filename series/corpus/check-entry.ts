/**
 * Runs one entry of the corpus, the project's regression tests, for `ordeal corpus run` and nightly runs. An entry is
 * the spec of a past failure, and is tried several times with small variations.
 *
 * An ordinary entry passes if no try fails. An entry with a planted bug (`spec.bugs`) tests Ordeal's checkers instead,
 * and passes only if the bug is still caught.
 */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { SharedGaps } from '../../reports/shared-gaps.ts';
import { pluralize } from '../../reports/wording.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isEvidence } from '../evidence.ts';
import { compareCountedFirst } from '../purposes.ts';
import { type EnvironmentDifference, findEnvironmentDifferences } from '../repro/differences.ts';
import { generateNeighbours, searchNearbySeeds } from '../repro/nearby-failure.ts';
import { generateReruns } from '../repro/reproduce.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import type { StoredTrial, TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import type { CorpusEntry, TryRange } from './corpus.ts';
import {
  buildNeighbourSpec,
  buildProcessTrySpec,
  findRecordedFailoverMs,
  fitSpecToFailover,
  measureFailoverMs,
  NEARBY_SEEDS,
} from './fit-entry.ts';

export interface CheckedEntry {
  /** A planted bug that is no longer caught is `broken`: the harness has become weaker. */
  readonly outcome: TrialOutcome;
  /** Set if a planted bug was not caught. */
  readonly isMissed?: boolean;
  readonly sentence: string;
  /** What the runs that passed have not covered. */
  readonly gaps?: SharedGaps;
  /** For simulated programs: what has changed since the entry was added. */
  readonly differences?: readonly EnvironmentDifference[];
  /** The stored run that went wrong, if there is one. */
  readonly trial: StoredTrial | null;
}

export interface CheckEntryOptions {
  readonly runner: Runner;
  /** Called only if a run has to be stored. */
  readonly store: () => ResultsDatabase;
  readonly signal?: AbortSignal;
  /** Default: all tries. */
  readonly part?: TryRange | undefined;
}

export async function checkEntry(entry: CorpusEntry, options: CheckEntryOptions): Promise<CheckedEntry> {
  const { spec, software: recordedSoftware } = entry;
  let differences: EnvironmentDifference[] = [];
  const checked = await runEntry(entry, options, ({ seed, execution, traceHash }) => {
    if (seed !== spec.seed || execution?.loadedFiles === undefined) return;
    const { software } = fingerprintSoftware(spec, execution.loadedFiles);
    differences = findEnvironmentDifferences(spec, recordedSoftware, { ...execution, software, traceHash });
  });
  return differences.length === 0 ? checked : { ...checked, differences };
}

type OnTrial = (trial: TrialSummary) => void;

async function runEntry(entry: CorpusEntry, options: CheckEntryOptions, onTrial: OnTrial): Promise<CheckedEntry> {
  const { spec, name, oracle } = entry;
  const { isDeterministic: repeats } = traitsOf(spec);
  const isPlanted = spec.bugs.length > 0;
  const buildResult = (outcome: TrialOutcome, sentence: string): CheckedEntry => ({ outcome, sentence, trial: null });
  const buildMissedResult = (detail: string): CheckedEntry => ({
    ...buildResult('broken', `${name} is not found any more${detail}`),
    isMissed: true,
  });
  const caught = buildResult('pass', 'it is still caught');
  const interrupted = buildResult('unknown', `${name} was interrupted`);
  if (isPlanted && repeats) {
    const { isAlike, tally } = await searchNearbySeeds(spec, oracle, options.runner, { signal: options.signal });
    if (isAlike || tally.interrupted) return isAlike ? caught : interrupted;
    return buildMissedResult(
      `: no seed from ${spec.seed} to ${spec.seed + NEARBY_SEEDS - 1} fails by ${describeOracle(oracle)} or an invariant`,
    );
  }
  const { part = { from: 0, count: entry.tries ?? 1 } } = options;
  const { tally, bad, fitted } = await (repeats
    ? runSimulatedTries(entry, part, options, onTrial)
    : runTriesOnProcesses(entry, part, options));
  const { outcome } = tally;
  const trial = bad?.stored ?? null;
  if (bad?.oracle == null) {
    if (tally.interrupted) return interrupted;
    const runs = pluralize(tally.counted, repeats ? 'seed' : 'run');
    if (outcome === 'pass' && isPlanted) return buildMissedResult(` in ${runs}`);
    const scalingNote = fitted === spec ? '' : `, with its times scaled by ${(fitted.timeMs / spec.timeMs).toFixed(2)}`;
    if (outcome === 'pass')
      return { ...buildResult('pass', `not seen in ${runs}${scalingNote}`), gaps: tally.gaps.shared };
    const evidenceNote =
      outcome === 'vacuous' ? `${tally.counted} of ${pluralize(tally.trials, 'run')} proved something: ` : '';
    return { outcome, sentence: `${name} could not be checked: ${evidenceNote}${bad?.summary ?? outcome}`, trial };
  }
  if (!isPlanted)
    return {
      outcome,
      sentence: `${name} fails again: ${describeOracle(bad.oracle)}${bad.oracle.violation === 'crash' ? `, seed ${bad.seed}: ${bad.summary}` : ''}`,
      trial,
    };
  if (trial !== null) discardTrials(options.store(), [trial.id]);
  return caught;
}

const isFailure = ({ outcome }: TrialSummary): boolean => outcome !== 'pass' && outcome !== 'vacuous';

/**
 * Try 0 is the recorded trial itself. The others vary its seed and times, scaled to the program's current election
 * timeout. In the result, `bad` is the run that explains why the entry did not pass.
 */
async function runSimulatedTries(
  entry: CorpusEntry,
  { from, count }: TryRange,
  options: CheckEntryOptions,
  onTrial: OnTrial,
) {
  const { runner, store: database, signal } = options;
  const { spec, oracle } = entry;
  const { simulatesServers, isTraced } = trialTraits(spec);
  const tally = new Tally({ originalOracle: oracle, needed: simulatesServers ? count : 1 });
  const mayFit = from + count > 1 && findRecordedFailoverMs(entry) !== undefined;
  const fitted = mayFit ? fitSpecToFailover(entry, await measureFailoverMs(spec, runner, { tally, signal })) : spec;
  const buildVariant = (n: number): CompleteSpec => (n === 0 ? spec : buildNeighbourSpec(fitted, n));
  function* generateServerVariants(): Generator<CompleteSpec> {
    if (from === 0) yield spec;
    yield* generateNeighbours(fitted, from, tally);
  }
  const variants = simulatesServers
    ? generateServerVariants()
    : Array.from({ length: count }, (_, offset) => buildVariant(from + offset));
  const executor = runner.executor(spec.world, { purpose: 'repeat', withExecution: isTraced });
  await runSeries(variants, executor, {
    tally,
    signal,
    endsAt: isFailure,
    inOrder: true,
    onlyNeeded: simulatesServers,
    onTrial,
  });
  const [find] = [...tally.finds.keys()].sort(compareCountedFirst);
  if (find === undefined && tally.outcome !== 'vacuous') return { tally, fitted, bad: tally.brokenOrUnknown[0] };
  const specToRecord = find?.spec ?? buildVariant(from);
  const recorded = await runner.record(specToRecord, { purpose: 'recording', tally, store: database() });
  if (find === undefined || recorded.outcome === 'violation') return { tally, fitted, bad: recorded };
  // The program is nondeterministic, and did not fail when recorded. The violation still counts, without a stored
  // trial.
  discardTrials(database(), [recorded.stored.id]);
  return { tally, fitted, bad: find };
}

/** Records every run, then deletes all but `bad`, the one that explains why the entry did not pass. */
async function runTriesOnProcesses(
  entry: CorpusEntry,
  { from, count }: TryRange,
  { runner, store: database, signal }: CheckEntryOptions,
) {
  const { spec, oracle } = entry;
  const fitted = fitSpecToFailover(entry);
  const tally = new Tally({ needed: count, originalOracle: oracle });
  const runs: TrialSummary[] = [];
  const executor = runner.executor(spec.world, { purpose: 'repeat', store: database(), failFast: true });
  function* specs() {
    let run = 0;
    // A try that proves nothing is replaced by the recorded scenario.
    for (const recordedSpec of generateReruns(fitted, tally, count))
      yield run < count ? buildProcessTrySpec(fitted, entry, from + run++) : recordedSpec;
  }
  await runSeries(specs(), executor, {
    tally,
    signal,
    endsAt: isFailure,
    onTrial: (run) => runs.push(run),
  });
  const bad = runs.findLast((run) =>
    tally.outcome === 'vacuous' ? !isEvidence(run, oracle) : isFailure(run) && run.outcome === tally.outcome,
  );
  for (const { stored } of runs)
    if (stored !== undefined && stored !== bad?.stored) discardTrials(database(), [stored.id]);
  return { tally, fitted, bad };
}
