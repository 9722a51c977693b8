/** Runs a corpus entry. A fixed bug must not come back, and a planted bug must still be caught. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import type { SharedGaps } from '../../reports/shared-gaps.ts';
import { plural } from '../../reports/wording.ts';
import { fingerprintSoftware } from '../../trial/environment/software.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { describeOracle } from '../../trial/verdict/oracle.ts';
import { traitsOf } from '../../world/traits.ts';
import { isEvidence } from '../evidence.ts';
import { seedsFirst } from '../purposes.ts';
import { type Difference, differencesOf } from '../repro/differences.ts';
import { nearbyFailure, untilNeighboursCount } from '../repro/nearby-failure.ts';
import { untilCounted } from '../repro/repeat.ts';
import type { Runner } from '../runner.ts';
import { runSeries } from '../series.ts';
import type { StoredTrial, TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import type { CorpusEntry, Tries } from './corpus.ts';
import { failoverMsOf, fittedSpec, formerFailoverMs, NEARBY_SEEDS, neighbourOf, tryOnProcesses } from './fit-entry.ts';

export interface CheckedEntry {
  /** A planted bug that is no longer caught is `broken`: the harness has become weaker. */
  readonly outcome: TrialOutcome;
  readonly isMissed?: boolean;
  readonly sentence: string;
  /** What the runs that passed have not covered. */
  readonly gaps?: SharedGaps;
  /** For simulated programs: what has changed since the entry was added. */
  readonly differences?: readonly Difference[];
  /** The stored run that went wrong, if there is one. */
  readonly trial: StoredTrial | null;
}

export interface CheckOptions {
  readonly runner: Runner;
  /** Called only if a run has to be stored. */
  readonly store: () => ResultsDatabase;
  readonly signal?: AbortSignal;
  /** Default: all tries. */
  readonly part?: Tries | undefined;
}

export async function checkEntry(entry: CorpusEntry, options: CheckOptions): Promise<CheckedEntry> {
  const { spec, software: before } = entry;
  let differences: Difference[] = [];
  const checked = await runEntry(entry, options, ({ seed, course, traceHash }) => {
    if (seed !== spec.seed || course?.loadedFiles === undefined) return;
    const { software } = fingerprintSoftware(spec, course.loadedFiles);
    differences = differencesOf(spec, before, { ...course, software, traceHash });
  });
  return differences.length === 0 ? checked : { ...checked, differences };
}

type OnTrial = (trial: TrialSummary) => void;

async function runEntry(entry: CorpusEntry, options: CheckOptions, onTrial: OnTrial): Promise<CheckedEntry> {
  const { spec, name, oracle } = entry;
  const { isDeterministic: repeats } = traitsOf(spec);
  const isPlanted = spec.bugs.length > 0;
  const told = (outcome: TrialOutcome, sentence: string): CheckedEntry => ({ outcome, sentence, trial: null });
  const missed = (how: string): CheckedEntry => ({
    ...told('broken', `${name} is not found any more${how}`),
    isMissed: true,
  });
  const caught = told('pass', 'it is still caught');
  const interrupted = told('unknown', `${name} was interrupted`);
  if (isPlanted && repeats) {
    const { isAlike, tally } = await nearbyFailure(spec, oracle, options.runner, { signal: options.signal });
    if (isAlike || tally.interrupted) return isAlike ? caught : interrupted;
    return missed(
      `: no seed from ${spec.seed} to ${spec.seed + NEARBY_SEEDS - 1} fails by ${describeOracle(oracle)} or an invariant`,
    );
  }
  const { part = { from: 0, count: entry.tries ?? 1 } } = options;
  const { tally, bad, fitted } = await (repeats
    ? simulated(entry, part, options, onTrial)
    : onProcesses(entry, part, options));
  const { outcome } = tally;
  const trial = bad?.stored ?? null;
  if (bad?.oracle == null) {
    if (tally.interrupted) return interrupted;
    const runs = plural(tally.counted, repeats ? 'seed' : 'run');
    if (outcome === 'pass' && isPlanted) return missed(` in ${runs}`);
    const pace = fitted === spec ? '' : `, with its times scaled by ${(fitted.timeMs / spec.timeMs).toFixed(2)}`;
    if (outcome === 'pass') return { ...told('pass', `not seen in ${runs}${pace}`), gaps: tally.gaps.shared };
    const few = outcome === 'vacuous' ? `${tally.counted} of ${plural(tally.trials, 'run')} proved something: ` : '';
    return { outcome, sentence: `${name} could not be checked: ${few}${bad?.summary ?? outcome}`, trial };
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

const isBad = ({ outcome }: TrialSummary): boolean => outcome !== 'pass' && outcome !== 'vacuous';

/** The first try is the recorded trial itself. The others hunt near it, at the pace of today's program. */
async function simulated(entry: CorpusEntry, { from, count }: Tries, options: CheckOptions, onTrial: OnTrial) {
  const { runner, store, signal } = options;
  const { spec, oracle } = entry;
  const { simulatesServers, isTraced: isSupervised } = trialTraits(spec);
  const tally = new Tally({ repeats: oracle, needed: simulatesServers ? count : 1 });
  const mayFit = from + count > 1 && formerFailoverMs(entry) !== undefined;
  const fitted = mayFit ? fittedSpec(entry, await failoverMsOf(spec, runner, { tally, signal })) : spec;
  const variant = (n: number): CompleteSpec => (n === 0 ? spec : neighbourOf(fitted, n));
  function* ofServers(): Generator<CompleteSpec> {
    if (from === 0) yield spec;
    yield* untilNeighboursCount(fitted, from, tally);
  }
  const variants = simulatesServers ? ofServers() : Array.from({ length: count }, (_, at) => variant(from + at));
  const executor = runner.executor(spec.world, { purpose: 'repeat', withCourse: isSupervised });
  await runSeries(variants, executor, {
    tally,
    signal,
    endsAt: isBad,
    inOrder: true,
    onlyNeeded: simulatesServers,
    onTrial,
  });
  const [find] = [...tally.finds.keys()].sort(seedsFirst);
  if (find === undefined && tally.outcome !== 'vacuous') return { tally, fitted, bad: tally.spoiled[0] };
  const shown = find?.spec ?? variant(from);
  const recorded = await runner.record(shown, { purpose: 'recording', tally, store: store() });
  if (find === undefined || recorded.outcome === 'violation') return { tally, fitted, bad: recorded };
  // The program did not repeat itself. What the clients saw stands without its record.
  discardTrials(store(), [recorded.stored.id]);
  return { tally, fitted, bad: find };
}

/** Keeps only the run that explains the outcome. */
async function onProcesses(entry: CorpusEntry, { from, count }: Tries, { runner, store, signal }: CheckOptions) {
  const { spec, oracle } = entry;
  const fitted = fittedSpec(entry);
  const tally = new Tally({ needed: count, repeats: oracle });
  const runs: TrialSummary[] = [];
  const executor = runner.executor(spec.world, { purpose: 'repeat', store: store(), failFast: true });
  function* specs() {
    let run = 0;
    // A try that proves nothing is replaced by the recorded scenario.
    for (const usual of untilCounted(fitted, tally, count))
      yield run < count ? tryOnProcesses(fitted, entry, from + run++) : usual;
  }
  await runSeries(specs(), executor, {
    tally,
    signal,
    endsAt: isBad,
    onTrial: (run) => runs.push(run),
  });
  const bad = runs.findLast((run) =>
    tally.outcome === 'vacuous' ? !isEvidence(run, oracle) : isBad(run) && run.outcome === tally.outcome,
  );
  for (const { stored } of runs)
    if (stored !== undefined && stored !== bad?.stored) discardTrials(store(), [stored.id]);
  return { tally, fitted, bad };
}
