/**
 * Runs one entry of the corpus, the project's regression tests, for `ordeal corpus run` and nightly runs. An entry is
 * the spec of a past failure, and is tried several times with small variations.
 *
 * An ordinary entry passes if no try fails. An entry with a planted bug (`spec.bugs`) tests Ordeal's checkers instead,
 * and passes only if the bug is still caught.
 */

import type { Gap } from '../../history/gaps/gap.ts';
import { saveReproCount } from '../../history/store/repro-counts.ts';
import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { pluralize } from '../../runtime/text.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { isSimulated } from '../../world/name.ts';
import { describeFailure } from '../describe-failure.ts';
import { isFailure } from '../failure/failure.ts';
import { limitsOf, type TryRange } from '../repro/certainty.ts';
import { type EnvironmentDifference, findEnvironmentDifferences } from '../repro/differences.ts';
import { decideRecurrence, type RecurrenceOptions } from '../repro/recurrence.ts';
import type { Runner } from '../runner.ts';
import type { StoredTrial, TrialSummary } from '../summary.ts';
import type { CorpusEntry } from './corpus.ts';

export interface CheckedEntry {
  /** A planted bug that is no longer caught is `broken`: the harness has become weaker. */
  readonly outcome: TrialOutcome;
  /** Set if a planted bug was not caught. */
  readonly isMissed?: boolean;
  readonly sentence: string;
  /** For a violation: the sentence without the anomaly. */
  readonly headline?: string;
  /** What the runs that passed have not covered. */
  readonly gaps?: readonly Gap[];
  /** For simulated programs: what has changed since the entry was added. */
  readonly differences?: readonly EnvironmentDifference[];
  /** The stored run that went wrong, if there is one. */
  readonly trial: StoredTrial | null;
  /** For a failure: the summary of that run. */
  readonly run?: TrialSummary | undefined;
}

export interface CheckEntryOptions extends Pick<RecurrenceOptions, 'isExcused' | 'atOnce'> {
  readonly runner: Runner;
  /** Called only if a run has to be stored. */
  readonly store: () => ResultsDatabase;
  readonly signal?: AbortSignal;
  /** Default: all tries. */
  readonly part?: TryRange | undefined;
}

export async function checkEntry(
  entry: CorpusEntry,
  { runner, store, signal, part, isExcused, atOnce }: CheckEntryOptions,
): Promise<CheckedEntry> {
  const { spec, name, nearbyTries } = entry;
  const isPlanted = spec.bugs.length > 0;
  const tries = entry.tries ?? (isPlanted ? limitsOf(spec).triesMin : 1);
  const options = {
    runner,
    signal,
    tries,
    nearbyTries,
    part,
    atOnce,
    ...(!isPlanted && { database: store, isExcused }),
  };
  const { answer, outcome, why, decisiveRun, stage, recorded, tally } = await decideRecurrence(entry, options);
  const runs = pluralize(tally.counted, isSimulated(spec) ? 'seed' : 'replay');
  const differences = findDifferences(entry, recorded.trials[0]);
  const checked = { outcome, trial: decisiveRun?.stored ?? null, ...(differences.length > 0 && { differences }) };
  if (outcome === 'violation') {
    if (isPlanted) return { ...checked, outcome: 'pass', sentence: 'it is still caught' };
    // Reruns of the new trial go by the entry's rate.
    if (answer === 'recurs' && entry.rate && checked.trial) {
      const labels = { other: 0, at: Date.now(), commit: null, oracle: describeOracle(entry.oracle) };
      saveReproCount(store().directory, checked.trial.id, { ...entry.rate, ...labels });
    }
    const result = answer === 'recurs' ? 'fails again' : 'shows another failure than the one that it guards against';
    const headline = `${name} ${result}, in ${stage}, seed ${decisiveRun?.seed}`;
    return {
      ...checked,
      run: decisiveRun,
      headline,
      sentence: `${headline}: ${decisiveRun ? describeFailure(decisiveRun) : why}`,
    };
  }
  if (tally.interrupted) return { outcome: 'unknown', trial: null, sentence: `${name} was interrupted` };
  if (answer === 'undecided')
    return {
      ...checked,
      ...(!isPlanted && decisiveRun && isFailure(decisiveRun) && { run: decisiveRun }),
      sentence: `${name} could not be checked: ${why}`,
    };
  if (isPlanted)
    return { ...checked, outcome: 'broken', isMissed: true, sentence: `${name} is not found any more in ${runs}` };
  return { ...checked, sentence: `not seen in ${runs}`, gaps: tally.gaps.shared };
}

function findDifferences(
  { spec, software: before }: CorpusEntry,
  run: TrialSummary | undefined,
): EnvironmentDifference[] {
  if (run?.execution?.loadedFiles === undefined) return [];
  const { software } = fingerprintSoftware(spec, run.execution.loadedFiles);
  return findEnvironmentDifferences(spec, before, { ...run.execution, software, traceHash: run.traceHash });
}
