/** Shrinks a simulated failure, and runs the smallest spec once more to store it. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { trialTraits } from '../../trial/spec/traits.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { traitsOf } from '../../world/traits.ts';
import { recordAgain } from '../confirm/record-again.ts';
import { reviseStoredTrial } from '../confirm/revise.ts';
import { describeShrunkTrial, type ShrunkDescription } from '../describe-failure.ts';
import type { KeptTrial } from '../import-bundle.ts';
import type { FailureRate } from '../repro/certainty.ts';
import { keepAnomalyName } from '../repro/keep-anomaly-name.ts';
import { completeStoredRate } from '../repro/measure-rate.ts';
import { readRecordedFailure, readSymptoms } from '../repro/recorded-failure.ts';
import type { Tally } from '../tally.ts';
import { type ShrinkResult, type SpecShrinkOptions, shrinkSpec } from './shrink.ts';
import { isSmaller, type TrialSize } from './size.ts';

export interface StoreOptions extends SpecShrinkOptions {
  readonly store: ResultsDatabase;
  readonly tally: Tally;
  readonly signal: AbortSignal;
  /** A larger result is not stored. */
  readonly sizeMax?: TrialSize | undefined;
}

export interface StoredShrink extends ShrinkResult, ShrunkDescription {
  readonly trial: KeptTrial;
  /** For servers: how often the trials near the result fail like it. */
  readonly nearby?: FailureRate;
}

export const RUN_TOO_LONG = 'one run takes longer than the --budget allows';

/** For servers, the rest of the budget is for storing the result and measuring its rate. */
const SEARCH_SHARE = 0.85;

/**
 * `originalId` is the stored trial that is shrunk, or null for a spec; the two reports link to each other. Returns null
 * if the spec does not show the failure. A result that does not reproduce exactly is discarded.
 */
export async function shrinkAndStore(
  spec: CompleteSpec,
  originalId: string | null,
  options: StoreOptions,
): Promise<StoredShrink | { readonly problem: string } | null> {
  const { store: database, runner, tally, sizeMax } = options;
  const { simulatesServers } = trialTraits(spec);
  const budgetMs = (simulatesServers ? SEARCH_SHARE : 1) * options.budgetMs;
  const timeUp = abortAfter(budgetMs);
  const shrunk = await shrinkSpec(spec, {
    ...options,
    symptoms: originalId === null ? undefined : readSymptoms(database, database.getTrial(originalId)),
    budgetMs,
  });
  if (shrunk === null) return simulatesServers && timeUp.aborted ? { problem: RUN_TOO_LONG } : null;
  if (sizeMax && isSmaller(sizeMax, shrunk.after)) return { problem: 'its result was larger than the original trial' };
  const { traceHash, answersDigest } = shrunk;
  const { kept, inexact } = await recordAgain(shrunk.spec, { traceHash, answersDigest }, runner, {
    tally,
    store: database,
    stacksSignal: options.signal,
    ...(originalId !== null && { origin: { shrunkFrom: originalId } }),
  });
  if (kept === null || inexact !== null) {
    if (kept !== null) discardTrials(database, [kept.stored.id]);
    return { problem: `the smaller trial is not exact: ${inexact}` };
  }
  const { blame } = shrunk;
  if (blame !== undefined) reviseStoredTrial(database, kept.stored.id, { blame: blame.smallest });
  if (originalId !== null) {
    keepAnomalyName(database, kept.stored.id, originalId);
    // A failure of processes may have become another one in the simulator.
    const isSimulated = traitsOf(database.getTrial(originalId)).isDeterministic;
    if (blame !== undefined && isSimulated) reviseStoredTrial(database, originalId, { blame: blame.original });
    else writeReport(database, originalId);
  }
  return { ...shrunk, trial: kept.stored, ...describeShrunkTrial(database, kept.stored.id) };
}

/** For servers, measures and stores how often nearby seeds fail. After a fix, that tells how many of them must pass. */
export async function withNearbyRate(shrunk: StoredShrink, options: StoreOptions): Promise<StoredShrink> {
  const { store: database, runner, budgetMs, signal } = options;
  if (!trialTraits(shrunk.spec).simulatesServers || budgetMs <= 0) return shrunk;
  const trial = { ...database.getTrial(shrunk.trial.id), definitions: shrunk.spec.definitions };
  const nearby = await completeStoredRate(database, trial, readRecordedFailure(database, trial), {
    runner,
    signal: abortAfter(budgetMs, signal),
    onProgress: (text) => options.onProgress?.(text),
  });
  return { ...shrunk, nearby };
}
