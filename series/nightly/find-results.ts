/** Turns a find into results of a nightly run: one for each of its failures, with a bundle that carries its record. */

import { join } from 'node:path';
import type { Json } from '../../history/json.ts';
import { isRecord } from '../../history/operation.ts';
import { NOTHING_MEASURED } from '../../history/store/nightly-run.ts';
import { StoreError } from '../../history/store/store-error.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';
import { InputError } from '../../trial/input-error.ts';
import { formatNextStep } from '../../trial/next-step.ts';
import { buildConfigFlag } from '../../trial/project/root.ts';
import { writeAtomically } from '../../trial/write-file.ts';
import type { Failure } from '../failure/failure.ts';
import { failureSchema } from '../failure/failure.ts';
import type { ListedFailure, Listing } from '../failure/list.ts';
import type { Find, ShrunkFind } from '../investigation/find.ts';
import { NOT_REPRODUCED_MESSAGE } from '../investigation/stages/record.ts';
import type { ItemResult } from './item.ts';
import type { ExportContext, ItemNames } from './trial-result.ts';
import { exportEarlierTrial, exportTrialResult, fileNameOf } from './trial-result.ts';

/** The results without their files. The first is the item's own, and is expected only if all are. */
export function describeFind({ id, title }: ItemNames, { listings, trial, spec }: Find): ItemResult[] {
  return sortListings(listings).map(({ failure, isExpected }, rank) => ({
    id: rank === 0 ? id : `${id}/${failure.fingerprint.id}`,
    title,
    outcome: failure.fingerprint.outcome,
    sentence: [failure.finding.name, failure.finding.headline].filter(Boolean).join(': '),
    fingerprint: failure.fingerprint,
    symptoms: failure.symptoms.map(({ fingerprint }) => fingerprint),
    finding: failure.finding,
    ...(isExpected && { isExpected }),
    trial: trial?.id ?? null,
    seed: spec.seed,
    report: null,
    bundle: null,
    again: formatNextStep('found', trial?.id ?? failure.fingerprint.id),
    measures: NOTHING_MEASURED,
  }));
}

const sortListings = (listings: readonly Listing[]): Listing[] =>
  listings.toSorted((a, b) => Number(a.isExpected) - Number(b.isExpected));

/** The results of a find that is still being investigated, each with the file that it takes to replay it. */
export function exportUnfinishedFind(names: ItemNames, find: Find, context: ExportContext): ItemResult[] {
  const listings = sortListings(find.listings);
  return describeFind(names, find).map((result, rank) => ({
    ...result,
    ...exportFailureFile(result.id, (listings[rank] as Listing).failure, find.spec, context),
  }));
}

export function exportFind(names: ItemNames, find: Find, context: ExportContext): ItemResult[] {
  const { trial, shrunk, spec, errors } = find;
  const listings = sortListings(find.listings);
  const original = shrunk && trial && exportTrialResult({ ...names, id: `${names.id}-original` }, trial, context);
  const example = (shrunk ?? find).trial;
  return describeFind(names, find).map((result, rank) => {
    const { failure, trial: shownBy } = listings[rank] as Listing;
    if (example === null) {
      const sentence = `${result.sentence} (no record: ${errors[0]?.message ?? 'the budget had ended'})`;
      return { ...result, sentence, ...exportFailureFile(result.id, failure, spec, context) };
    }
    const isOfShrunk = shrunk !== null && shownBy === shrunk.trial.id;
    const exported = exportTrialResult(
      { ...names, id: result.id },
      isOfShrunk ? example : (trial ?? example),
      context,
      failure,
    );
    const { fingerprint, symptoms, finding, isExpected } = result;
    const sentences = [
      exported.sentence,
      ...failure.symptoms
        .slice(1)
        .flatMap(({ fingerprint: { headline } }) => (headline ? `Also: ${headline}` : []))
        .slice(0, 3),
      ...(isOfShrunk ? [describeShrinking(shrunk), shrunk.scenario?.slice(0, 1000) ?? ''] : []),
      find.isReproduced ? '' : `But ${NOT_REPRODUCED_MESSAGE}.`,
    ];
    return {
      ...exported,
      ...(isOfShrunk &&
        original && {
          faultsBeforeFailure: original.faultsBeforeFailure,
          ...(original.report && { original: original.report }),
        }),
      sentence: sentences.filter(Boolean).join(' '),
      ...(!find.isReproduced && { isExact: false }),
      fingerprint,
      symptoms,
      finding,
      ...(isExpected && { isExpected }),
      measures: rank === 0 ? (original || exported).measures : NOTHING_MEASURED,
    };
  });
}

function describeShrinking({ before, after, change }: ShrunkFind): string {
  const sizes =
    before.operations === after.operations
      ? 'It was shrunk'
      : `Shrunk from ${formatCount(before.operations)} to ${pluralize(after.operations, 'operation')}`;
  return change === null ? `${sizes}.` : `${sizes}; ${change}.`;
}

/** The files of a failure that did not show in this run. They need none of the user's files. */
export function exportListedFailure(id: string, listed: ListedFailure, spec: Json, context: ExportContext) {
  const failure = failureSchema.parse(listed);
  const trial = context.store.findTrial(listed.trial);
  try {
    if (trial !== null) return exportEarlierTrial(id, trial, failure, context);
  } catch (error) {
    // A damaged trial must not end the run.
    if (!(error instanceof StoreError || error instanceof InputError)) throw error;
  }
  return isRecord(spec) && spec.seed !== undefined ? exportFailureFile(id, failure, spec, context) : { again: null };
}

/** Without a trial, the record and its spec take the place of a bundle. */
function exportFailureFile(id: string, failure: Failure, spec: object, { paths }: ExportContext) {
  const bundle = `bundles/${fileNameOf(id)}.json`;
  writeAtomically(join(paths.out, bundle), JSON.stringify({ ...failure, spec }), 'give --out another directory');
  return { bundle, again: formatNextStep('found', bundle, ...buildConfigFlag(paths.config)) };
}
