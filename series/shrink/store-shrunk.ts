/** Shrinks a simulated failure, and runs the smallest spec once more to store it. */

import type { ResultsDatabase } from '../../history/store/results-database.ts';
import { discardTrials } from '../../history/store/results-folder.ts';
import { abortAfter } from '../../runtime/abort-after.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { worldKindOf } from '../../trial/spec/world-kind.ts';
import { writeReport } from '../../trial/trial-report.ts';
import { isSimulated } from '../../world/name.ts';
import { recordAgain } from '../confirm/record-again.ts';
import { reviseStoredTrial } from '../confirm/revise.ts';
import { describeShrunkTrial, type ShrunkDescription } from '../describe-failure.ts';
import { readSymptoms } from '../failure/stored.ts';
import type { KeptTrial } from '../import-bundle.ts';
import { keepAnomalyName } from '../repro/keep-anomaly-name.ts';
import type { Tally } from '../tally.ts';
import { type ShrinkResult, type SpecShrinkOptions, shrinkSpec } from './shrink.ts';
import { isSmaller, type TrialSize } from './size.ts';

export interface StoreOptions extends SpecShrinkOptions {
  readonly store: ResultsDatabase;
  readonly tally: Tally;
  readonly signal: AbortSignal;
  /** Stops the recording of the result. */
  readonly hardEnd: AbortSignal;
  /** A larger result is not stored. */
  readonly sizeMax?: TrialSize | undefined;
}

export interface StoredShrink extends ShrinkResult, ShrunkDescription {
  readonly trial: KeptTrial;
}

export const RUN_TOO_LONG = 'one replay takes longer than the --budget allows';

/** For servers, the rest of the budget is for storing the result and measuring its rate. */
const SEARCH_SHARE = 0.85;

/** Without a smaller trial, it has the search that gained nothing, or a problem. It has neither if the spec passed. */
export interface SimulatedShrinking {
  readonly simulated: StoredShrink | null;
  readonly kept?: ShrinkResult;
  readonly problem?: string;
}

/**
 * `originalId` is the stored trial that is shrunk, or null for a spec; the two reports link to each other. A result
 * that does not reproduce exactly is discarded.
 */
export async function shrinkAndStore(
  spec: CompleteSpec,
  originalId: string | null,
  options: StoreOptions,
): Promise<SimulatedShrinking> {
  const { store: database, runner, tally, sizeMax } = options;
  const budgetMs = (worldKindOf(spec) === 'servers' ? SEARCH_SHARE : 1) * options.budgetMs;
  const timeUp = abortAfter(budgetMs, options.signal);
  const refuse = (problem: string): SimulatedShrinking => ({ simulated: null, problem });
  const original = originalId === null ? null : database.getTrial(originalId);
  const shrunk = await shrinkSpec(spec, {
    ...options,
    symptoms: original ? readSymptoms(database, original) : undefined,
    budgetMs,
  });
  if (shrunk === null) return timeUp.aborted ? refuse(RUN_TOO_LONG) : { simulated: null };
  if (sizeMax && isSmaller(sizeMax, shrunk.after)) return refuse('its result was larger than the original trial');
  // A trial from processes gains by repeating exactly.
  if ((original === null || isSimulated(original)) && !isGain(shrunk)) return { simulated: null, kept: shrunk };
  const { traceHash, answersDigest, blame } = shrunk;
  const { kept, inexact } = await recordAgain(shrunk.spec, { traceHash, answersDigest }, runner, {
    tally,
    store: database,
    signal: options.hardEnd,
    stacksSignal: options.signal,
    ...(originalId !== null && { origin: { shrunkFrom: originalId } }),
  });
  if (kept === null || inexact !== null) {
    if (kept !== null) discardTrials(database, [kept.stored.id]);
    return refuse(options.hardEnd.aborted ? RUN_TOO_LONG : `the smaller trial is not exact: ${inexact}`);
  }
  if (blame !== undefined) reviseStoredTrial(database, kept.stored.id, { blame: blame.smallest });
  if (originalId !== null) {
    keepAnomalyName(database, kept.stored.id, originalId);
    writeReport(database, originalId);
  }
  return { simulated: { ...shrunk, trial: kept.stored, ...describeShrunkTrial(database, kept.stored.id) } };
}

const isGain = ({ before, after }: ShrinkResult): boolean =>
  (['faults', 'operations', 'nodes', 'clients', 'keys'] as const).some((size) => after[size] < before[size]);
