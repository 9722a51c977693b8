/** Runs a corpus entry. A fixed bug must not come back, and a planted bug must still be caught. */

import type { Store } from '../../history/store/store.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { plural } from '../../reports/wording.ts';
import { runTrial, type TrialResult } from '../../trial/run.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { describeOracle, oracleOf } from '../../trial/verdict/oracle.ts';
import { discardTrial } from '../nightly/retention.ts';
import type { CorpusEntry } from './corpus.ts';
import { NEARBY_SEEDS, nearbyFailure } from './nearby-failure.ts';
import { isEvidence } from './repeat.ts';

export interface CheckedEntry {
  /** A planted bug that is no longer caught is `broken`: the harness has become weaker. */
  readonly outcome: TrialOutcome;
  readonly sentence: string;
  /** The stored run that went wrong, if there is one. */
  readonly trial: TrialResult | null;
}

export interface CheckOptions {
  /** Called only if a run has to be stored. */
  readonly store: () => Store;
  readonly signal?: AbortSignal;
}

export async function checkEntry(entry: CorpusEntry, options: CheckOptions): Promise<CheckedEntry> {
  const { spec, name, oracle, tries = 1 } = entry;
  const isPlanted = spec.bugs.length > 0;
  const told = (outcome: TrialOutcome, sentence: string): CheckedEntry => ({ outcome, sentence, trial: null });
  const caught = told('pass', 'it is still caught');
  if (isPlanted && spec.world === 'simulator') {
    if ((await nearbyFailure(spec, oracle)) !== null) return caught;
    const seeds = `no seed from ${spec.seed} to ${spec.seed + NEARBY_SEEDS - 1}`;
    return told('broken', `${name} is not found any more: ${seeds} fails by ${describeOracle(oracle)} or an invariant`);
  }
  const trial = await (spec.world === 'simulator' ? firstBadSeed : firstBadRun)(entry, options);
  const found = trial === null ? null : oracleOf(trial.verdict);
  if (found === null && options.signal?.aborted) return told('unknown', `${name} was interrupted`);
  const runs = plural(tries, spec.world === 'simulator' ? 'seed' : 'run');
  if (trial === null)
    return isPlanted ? told('broken', `${name} is not found any more in ${runs}`) : told('pass', `not seen in ${runs}`);
  const { outcome, reasons } = trial.verdict;
  if (found === null) return { outcome, sentence: `${name} could not be checked: ${reasons[0] ?? outcome}`, trial };
  if (!isPlanted) return { outcome, sentence: `${name} fails again: ${describeOracle(found)}`, trial };
  discardTrial(options.store(), trial.id);
  return caught;
}

/** Any change to the code may shift a seed's events. So further tries use the next seeds, with the operations that shrinking removed. */
async function firstBadSeed(
  { spec, tries = 1 }: CorpusEntry,
  { store, signal }: CheckOptions,
): Promise<TrialResult | null> {
  for (let at = 0; at < tries && !signal?.aborted; at++) {
    const variant = at === 0 ? spec : { ...spec, seed: spec.seed + at, operations: null };
    const { verdict } = await simulateTrial(variant, { details: false });
    if (verdict.outcome === 'violation' || !isEvidence(verdict, variant)) return runTrial(variant, { store: store() });
  }
  return null;
}

/** Runs until enough runs were clean. Runs that prove nothing are replaced, up to the same number. */
async function firstBadRun(
  { spec, tries = 1 }: CorpusEntry,
  { store, signal }: CheckOptions,
): Promise<TrialResult | null> {
  for (let [clean, wasted] = [0, 0]; clean < tries && !signal?.aborted; ) {
    const trial = await runTrial(spec, { store: store(), failFast: true, ...(signal && { signal }) });
    if (['violation', 'broken'].includes(trial.verdict.outcome)) return trial;
    if (isEvidence(trial.verdict, spec)) clean++;
    else if (++wasted > tries) return trial;
    discardTrial(store(), trial.id);
  }
  return null;
}
