/** Investigates the failures of a nightly run, and turns them into its results. */

import { because } from '../../../history/reasons/reason.ts';
import { isAlsoVacuous } from '../../../trial/verdict/sanitizer-reports.ts';
import { createExcuseTest } from '../../failure/grouping.ts';
import { fingerprintOfReason } from '../../identity/fingerprint.ts';
import type { Find, InvestigationOptions } from '../../investigation/find.ts';
import type { FindFields, StageName } from '../../investigation/investigate.ts';
import { investigate, reportFind } from '../../investigation/investigate.ts';
import type { TrialSummary } from '../../summary.ts';
import { Tally } from '../../tally.ts';
import { describeFind, exportFind, exportUnfinishedFind } from '../find-results.ts';
import type { ItemContext, ItemResult } from '../item.ts';
import type { ItemNames } from '../trial-result.ts';

export interface FailureContext extends ItemContext {
  /** Until when a failure may be recorded and get its id, as a time of `performance.now()`. */
  readonly endsAt: number;
  /** Until when it may be shrunk and measured. */
  readonly studiesUntil: number;
  readonly tally?: Tally;
}

/** The run lists a failure from the moment that it is seen, so a kill cannot lose it. */
export function buildInvestigationOptions(
  namesOf: (find: Find) => ItemNames,
  context: FailureContext & { readonly tally: Tally },
): InvestigationOptions {
  return {
    ...context,
    examines: true,
    onProgress: (stage, text) => context.onProgress(stage === 'shrink' ? `shrinking: ${text}` : text),
    onSaved(find) {
      const names = namesOf(find);
      const results = context.isShard ? exportUnfinishedFind(names, find, context) : describeFind(names, find);
      context.onFound?.(names.id, results);
    },
  };
}

/** Shrinks and measures a find, unless its failure is expected or has a better example. */
export function studyFind(find: Find, stages: readonly StageName[], options: InvestigationOptions, endsAt: number) {
  // Shrinking follows the first symptom.
  const [first] = find.listings;
  return investigate(find, first?.isExample && !first.isExpected ? stages : [], { ...options, endsAt });
}

export async function investigateItem(
  names: ItemNames,
  fields: FindFields & { readonly run: TrialSummary },
  context: FailureContext,
  stages: readonly StageName[] = ['shrink', 'rate'],
): Promise<{ readonly find: Find; readonly results: ItemResult[] }> {
  const { run } = fields;
  const tally = context.tally ?? new Tally({ isExcused: createExcuseTest(context.source) });
  if (context.tally === undefined) tally.add(run);
  const options = buildInvestigationOptions(() => names, { ...context, tally });
  const seen = reportFind(fields, options);
  const identified = await investigate(
    seen,
    needsExperiment(seen, context) ? ['record', 'blame'] : ['record'],
    options,
  );
  // A queue's worker does not know the run's other items, and studies nothing.
  const studied = context.finished === undefined ? [] : stages;
  const shrinking = { ...options, tally: new Tally(), world: fields.spec.world };
  const find = await studyFind(identified, studied, shrinking, context.studiesUntil);
  const doubt = tally.doubts[0]?.reasons[0];
  const reservation = doubt
    ? fingerprintOfReason('unknown', doubt, fields.spec.system)
    : isAlsoVacuous(run) &&
      fingerprintOfReason('vacuous', run.reasons[1] ?? because('also-vacuous'), fields.spec.system);
  const [main, ...further] = exportFind(names, find, context);
  return {
    find,
    results: [{ ...(main as ItemResult), tested: run.tested, ...(reservation && { reservation }) }, ...further],
  };
}

/** A matrix may fail hundreds of times in the same way. But an expected id is matched only with its cause. */
function needsExperiment({ run, listings: [first] }: Find, { source, finished = [] }: ItemContext): boolean {
  if (run?.cause === undefined) return false;
  return Boolean(source.expected?.size) || !finished.some(({ fingerprint }) => fingerprint?.id === first?.listed.id);
}
