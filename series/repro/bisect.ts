/** Decides whether the code that is checked out has a recorded failure, for one step of `git bisect`. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import type { TrialRow } from '../../history/store/stored-trial.ts';
import { plural } from '../../reports/wording.ts';
import type { LoadedTrial } from '../../trial/project/recorded.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { describeOracle, type Oracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isSameFailure, normalizeShape } from '../alike-anomalies.ts';
import { isEvidence } from '../evidence.ts';
import { findEquivalentIds, fingerprintOf } from '../nightly/fingerprint.ts';
import type { TrialSummary } from '../summary.ts';
import { describeCertainty, describeCleanSeeds, type KnownRate, triesFor } from './certainty.ts';
import { othersInNight } from './downloaded-night.ts';
import { seedsNeeded } from './nearby-failure.ts';
import { keepRate, type RepeatOptions, type Repetition, repeat } from './repeat.ts';
import { rerunSpec } from './rerun-spec.ts';

export interface Step {
  readonly commit: 'good' | 'bad' | 'skip';
  readonly why: string;
}

/** One wrong "good" misleads the whole search, so each step must be surer than a single `repro`. */
const CONFIDENCE = 0.99;
const TRIES_WITHOUT_RATE = 20;
/** One failure makes a commit bad. A few more runs measure the rate, which saves runs on the good commits. */
const TRIES_WHEN_BAD = 3;

interface StepOptions extends Pick<RepeatOptions, 'runner' | 'signal' | 'atOnce'> {
  readonly oracle: Oracle;
  /** The kinds of anomaly that make a commit bad. */
  readonly shapes: readonly string[];
  readonly rate: KnownRate | null;
  readonly tries?: number | undefined;
}

/** A trial may show several failures. If its bundle lies in a night's results, the night tells them apart. */
export function shapesOfFailure(store: ResultsDatabase, { id, system }: TrialRow, bundle: string | null): string[] {
  const { verdict, operations } = loadTrialData(store, id);
  const others = bundle === null ? [] : othersInNight(bundle).flatMap((other) => findEquivalentIds(other, system));
  const context = { system, operation: (index: number) => operations[index] };
  const own = verdict.anomalies.filter(
    (anomaly) => !others.includes(fingerprintOf({ ...verdict, anomalies: [anomaly] }, context)?.id ?? ''),
  );
  return (own.length > 0 ? own : verdict.anomalies).map(normalizeShape);
}

export async function bisectStep(
  store: ResultsDatabase,
  { trial, changes }: LoadedTrial,
  options: StepOptions,
): Promise<Step> {
  const { oracle, rate } = options;
  const spec = rerunSpec(store, trial);
  const usual = rate === null ? TRIES_WITHOUT_RATE : triesFor(rate, CONFIDENCE);
  const isAlike = (run: TrialSummary): boolean => isSameFailure(run, options);
  const runs = await repeat(store, spec, oracle, {
    ...options,
    tries: traitsOf(spec).isDeterministic ? 1 : (options.tries ?? usual),
    seeds: { from: 0, count: options.tries ?? seedsNeeded(spec, rate, 'unattended') },
    isAlike,
    enough: TRIES_WHEN_BAD,
    traceHash: trial.traceHash,
    of: trial.id,
    without: [],
  });
  const same = runs.trials.filter(isAlike).length;
  if (same > 0 && !changes.some(({ of }) => of === 'option')) keepRate(store, trial, oracle, runs);
  return stepOf({ ...runs, same }, options);
}

function stepOf({ same, tries, trials, tally, nearby, cleanSeeds }: Repetition, { oracle, rate }: StepOptions): Step {
  if (same > 0) return { commit: 'bad', why: `${describeOracle(oracle)} in ${same} of ${plural(tries, 'run')}` };
  const [other] = tally.finds.keys();
  if (other?.oracle)
    return { commit: 'skip', why: `another failure may hide it: ${describeOracle(other.oracle)} (${other.shape})` };
  if (nearby !== null) return { commit: 'skip', why: `seed ${nearby.seed} failed once, and then did not` };
  if (tally.outcome !== 'pass') {
    const run = tally.spoiled[0] ?? trials.findLast((one) => !isEvidence(one, oracle));
    return { commit: 'skip', why: run === undefined ? tally.outcome : `${tally.outcome}: ${run.summary}` };
  }
  const certainty = cleanSeeds === undefined ? describeCertainty(rate, tries) : describeCleanSeeds(cleanSeeds, rate);
  return { commit: 'good', why: `not seen in ${plural(tally.counted, 'run')}; ${certainty}` };
}
