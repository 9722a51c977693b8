/**
 * Calibrates a new corpus entry (a regression test made from a failure). It measures how often the entry fails and how
 * long a run takes, and chooses enough tries to catch the bug reliably if it comes back. In a rate, `same` of `tries`
 * runs failed.
 */

import { pluralize } from '../../reports/wording.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { traitsOf } from '../../world/traits.ts';
import { computeDetectionChance, computeTriesNeeded, describeCertainty, type FailureRate } from '../repro/certainty.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import { runsSlowly } from '../slow-trials.ts';
import { Tally } from '../tally.ts';
import type { CorpusEntry } from './corpus.ts';
import {
  buildNeighbourSpec,
  defaultSeedCount,
  measureFailoverMs,
  PROCESS_STRETCH_FACTORS,
  SERVER_SEEDS_MIN,
} from './fit-entry.ts';

/** A regression runs unattended, and its rate drifts as the code changes. So it must be surer than `repro`. */
const CONFIDENCE = 0.99;
/** Measuring ends after this many failures or runs. */
const LIMITS = {
  slow: { failures: 5, runs: 30, triesMax: 100 },
  quick: { failures: 10, runs: 300, triesMax: 1000 },
};

export interface MeasureOptions {
  readonly runner: Runner;
  readonly signal: AbortSignal;
  /** No run begins after this time. */
  readonly budgetMs: number;
  readonly onRun?: (rate: FailureRate) => void;
}

export interface MeasuredEntry {
  readonly entry: CorpusEntry;
  /** Tells the user how likely the entry is to catch the bug again. */
  readonly notes: readonly string[];
}

/**
 * If the entry already states its tries, only the failover time is measured. If no run fails any more, the entry's
 * earlier failure rate is used.
 */
export async function measureEntry(given: CorpusEntry, options: MeasureOptions): Promise<MeasuredEntry> {
  const { spec, rate: earlierRate = null } = given;
  const { isDeterministic: repeats } = traitsOf(spec);
  const defaultTries = repeats ? defaultSeedCount(spec) : computeTriesNeeded(earlierRate);
  const failoverMs = await measureFailoverMs(spec, options.runner, { tally: new Tally(), signal: options.signal });
  if (given.tries !== undefined || (repeats && spec.bugs.length > 0)) {
    const { tries = defaultTries } = given;
    return { entry: { ...given, tries, failoverMs }, notes: repeats ? [] : [describeCertainty(earlierRate, tries)] };
  }
  const { tally, measured } = await runTries(given, options);
  const runMs = tally.counted === 0 ? undefined : Math.ceil(tally.effort.wallMs / measured.tries);
  const rate = measured.same > 0 ? measured : earlierRate;
  const tries = rate === null ? defaultTries : computeRegressionTries(rate, spec);
  const noFailureNote = `it failed in none of ${pluralize(measured.tries, repeats ? 'nearby scenario' : 'run')} now`;
  const advice = 'so it may guard nothing: add it while the bug is in, with a longer --budget, or before shrinking';
  const notes = [
    ...tally.brokenOrUnknown.slice(0, 1).map(({ outcome, summary }) => `a run was ${outcome}: ${summary}`),
    ...(measured.same > 0
      ? []
      : [rate === null ? `${noFailureNote}, ${advice}` : `${noFailureNote}, as expected after a fix`]),
    describeCertainty(rate, tries),
  ];
  const nearbyTries = PROCESS_STRETCH_FACTORS.length;
  if (!repeats) notes.push(`${nearbyTries} more runs hunt near its scenario, in case the store's timing changes`);
  const counts = repeats ? { tries } : { tries: tries + nearbyTries, nearbyTries };
  return { entry: { ...given, ...counts, rate: rate ?? undefined, runMs, failoverMs }, notes };
}

/** Runs what a check of the entry would run, one at a time. Any violation counts, because any fails the check. */
async function runTries({ spec, oracle, rate }: CorpusEntry, { runner, signal, budgetMs, onRun }: MeasureOptions) {
  const { isDeterministic: repeats } = traitsOf(spec);
  const { failures, runs } = runsSlowly(spec) ? LIMITS.slow : LIMITS.quick;
  const tally = new Tally({ originalOracle: oracle });
  // When an entry of slow trials is checked, inconclusive runs are replaced, so they do not count as tries here.
  const currentRate = (): FailureRate => ({
    same: tally.outcomes.violation,
    tries: runsSlowly(spec) ? tally.counted : tally.trials,
  });
  const isFixed = (): boolean =>
    rate !== undefined && currentRate().same === 0 && tally.counted >= computeRegressionTries(rate, spec);
  function* specs() {
    for (let n = 1; n <= runs && currentRate().same < failures && !isFixed(); n++)
      yield repeats ? buildNeighbourSpec(spec, n) : spec;
  }
  const executor = runner.executor(spec.world, { purpose: 'repeat' }, () => 1);
  await runSeries(specs(), executor, {
    tally,
    signal,
    budgetMs,
    endsAt: ({ outcome }) => outcome === 'broken',
    onTrial: () => onRun?.(currentRate()),
  });
  return { tally, measured: currentRate() };
}

function computeRegressionTries(rate: FailureRate, spec: CompleteSpec): number {
  const { isDeterministic: repeats } = traitsOf(spec);
  const { triesMax } = runsSlowly(spec) ? LIMITS.slow : LIMITS.quick;
  const seedsMin = runsSlowly(spec) ? SERVER_SEEDS_MIN : defaultSeedCount(spec);
  let tries = repeats ? seedsMin : computeTriesNeeded(rate);
  while (tries < triesMax && computeDetectionChance(rate, tries) < CONFIDENCE) tries++;
  return tries;
}
