/** Measures how often a new regression fails and how long it takes, and chooses its number of tries from that. */

import { plural } from '../../reports/wording.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { traitsOf } from '../../world/traits.ts';
import { chanceToShow, describeCertainty, type KnownRate, triesFor } from '../repro/certainty.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import { runsSlowly } from '../slow-trials.ts';
import { Tally } from '../tally.ts';
import type { CorpusEntry } from './corpus.ts';
import { failoverMsOf, neighbourOf, SERVER_SEEDS_MIN, STRETCHES_ON_PROCESSES, usualSeeds } from './fit-entry.ts';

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
  readonly onRun?: (rate: KnownRate) => void;
}

export interface MeasuredEntry {
  readonly entry: CorpusEntry;
  /** Sentences on how well it guards. */
  readonly notes: readonly string[];
}

/** An entry that states its tries is only probed. The rate that it comes with applies if no run fails any more. */
export async function measureEntry(given: CorpusEntry, options: MeasureOptions): Promise<MeasuredEntry> {
  const { spec, rate: earlier = null } = given;
  const { isDeterministic: repeats } = traitsOf(spec);
  const usualTries = repeats ? usualSeeds(spec) : triesFor(earlier);
  const failoverMs = await failoverMsOf(spec, options.runner, { tally: new Tally(), signal: options.signal });
  if (given.tries !== undefined || (repeats && spec.bugs.length > 0)) {
    const { tries = usualTries } = given;
    return { entry: { ...given, tries, failoverMs }, notes: repeats ? [] : [describeCertainty(earlier, tries)] };
  }
  const { tally, measured } = await runTries(given, options);
  const runMs = tally.counted === 0 ? undefined : Math.ceil(tally.effort.wallMs / measured.tries);
  const rate = measured.same > 0 ? measured : earlier;
  const tries = rate === null ? usualTries : triesToGuard(rate, spec);
  const none = `it failed in none of ${plural(measured.tries, repeats ? 'nearby scenario' : 'run')} now`;
  const advice = 'so it may guard nothing: add it while the bug is in, with a longer --budget, or before shrinking';
  const notes = [
    ...tally.spoiled.slice(0, 1).map(({ outcome, summary }) => `a run was ${outcome}: ${summary}`),
    ...(measured.same > 0 ? [] : [rate === null ? `${none}, ${advice}` : `${none}, as expected after a fix`]),
    describeCertainty(rate, tries),
  ];
  const nearbyTries = STRETCHES_ON_PROCESSES.length;
  if (!repeats) notes.push(`${nearbyTries} more runs hunt near its scenario, in case the store's timing changes`);
  const counts = repeats ? { tries } : { tries: tries + nearbyTries, nearbyTries };
  return { entry: { ...given, ...counts, rate: rate ?? undefined, runMs, failoverMs }, notes };
}

/** Runs what a check of the entry would run, one at a time. Any violation counts, because any fails the check. */
async function runTries({ spec, oracle, rate }: CorpusEntry, { runner, signal, budgetMs, onRun }: MeasureOptions) {
  const { isDeterministic: repeats } = traitsOf(spec);
  const { failures, runs } = runsSlowly(spec) ? LIMITS.slow : LIMITS.quick;
  const tally = new Tally({ repeats: oracle });
  // A check of slow trials replaces those that prove nothing.
  const soFar = (): KnownRate => ({
    same: tally.outcomes.violation,
    tries: runsSlowly(spec) ? tally.counted : tally.trials,
  });
  const isFixed = (): boolean => rate !== undefined && soFar().same === 0 && tally.counted >= triesToGuard(rate, spec);
  function* specs() {
    for (let n = 1; n <= runs && soFar().same < failures && !isFixed(); n++)
      yield repeats ? neighbourOf(spec, n) : spec;
  }
  const executor = runner.executor(spec.world, { purpose: 'repeat' }, () => 1);
  await runSeries(specs(), executor, {
    tally,
    signal,
    budgetMs,
    endsAt: ({ outcome }) => outcome === 'broken',
    onTrial: () => onRun?.(soFar()),
  });
  return { tally, measured: soFar() };
}

function triesToGuard(rate: KnownRate, spec: CompleteSpec): number {
  const { isDeterministic: repeats } = traitsOf(spec);
  const { triesMax } = runsSlowly(spec) ? LIMITS.slow : LIMITS.quick;
  const leastSeeds = runsSlowly(spec) ? SERVER_SEEDS_MIN : usualSeeds(spec);
  let tries = repeats ? leastSeeds : triesFor(rate);
  while (tries < triesMax && chanceToShow(rate, tries) < CONFIDENCE) tries++;
  return tries;
}
