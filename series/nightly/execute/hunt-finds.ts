/**
 * Stores the failing trials ("finds") of a nightly run's hunt, and turns each into a result of its own. A new failure
 * is shrunk. For one that is known from earlier runs, an unshrunk example is enough.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { formatCount, pluralize } from '../../../runtime/text.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import { formatSeedRerun } from '../../hunt/hunt.ts';
import {
  type KeepOptions,
  type KeptFind,
  keepFinds,
  NOT_REPRODUCED_MESSAGE,
  type ShrunkFind,
} from '../../hunt/keep-finds.ts';
import { huntPartOf, NotRepeatable } from '../../hunt/worlds.ts';
import { formatTrialName, isCounted, purposeOf } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import { dedupeSymptoms, fingerprintOfReason, symptomsOf } from '../fingerprint.ts';
import { buildBareResult, type ItemContext, type ItemResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import { exportTrialResult, type ItemNames } from '../trial-result.ts';

/** The most time for shrinking one failure, by the speed of its trials. */
export const SHRINK_MS = { quick: 20_000, slow: 120_000 };

type KeepContext = ItemContext & Omit<KeepOptions, 'shrinkMs'>;

export class HuntFinds {
  readonly results: ItemResult[] = [];
  /** How many finds were new, and how many were known failures. */
  readonly counts = { new: 0, known: 0 };
  readonly #item: HuntItem;
  readonly #context: KeepContext;
  readonly #added = new Set<TrialSummary>();
  readonly #knownKinds = new Set<string>();

  constructor(item: HuntItem, context: KeepContext) {
    this.#item = item;
    this.#context = context;
  }

  /** Whether a find of the same kind has turned out to be a known failure. */
  looksKnown(find: TrialSummary): boolean {
    return this.#knownKinds.has(kindOfFind(find));
  }

  /** Stores and counts a find, unless it was added before. */
  async add(find: TrialSummary, shrinkMs: number): Promise<void> {
    if (this.#added.has(find)) return;
    this.#added.add(find);
    // A simulated find has no record (`bundle`) and must run again to get one. For thousands of known ones, that would
    // take longer than the hunt.
    if (this.looksKnown(find) && find.bundle === undefined) {
      this.counts.known++;
      return;
    }
    const { store: database, known } = this.#context;
    const isKnown = (symptoms: readonly Fingerprint[] = []) => known?.isKnown(symptoms, this.#item.system) ?? false;
    // Shrinking follows the first anomaly. If that is known, it would lose a new one behind it.
    const shouldShrink = ({ trial }: KeptFind): boolean =>
      !isKnown(symptomsOf(loadTrialData(database, trial.id)).slice(0, 1));
    const result = await keepFind(find, this.#item, { ...this.#context, shrinkMs, shouldShrink });
    this.results.push(result);
    this.counts[isKnown(result.symptoms) ? 'known' : 'new']++;
    // Later finds of this kind get no result, so an excuse must hold for all that their summaries list.
    const standsForItsKind = !known?.expectsAny || isKnown(find.fingerprints);
    if (isKnown(result.symptoms) && standsForItsKind) this.#knownKinds.add(kindOfFind(find));
  }
}

/** Tells finds apart by their summaries alone, without their records. `tested[0]` is the workload. */
const kindOfFind = ({ fingerprints, symptoms = [], tested }: TrialSummary): string =>
  JSON.stringify([tested[0], (fingerprints?.map(({ id }) => id) ?? symptoms).toSorted()]);

export async function keepFind(
  find: TrialSummary,
  item: HuntItem,
  context: ItemContext & KeepOptions,
): Promise<ItemResult> {
  const { seed, outcome, summary } = find;
  context.onProgress(`keeping ${formatTrialName(find)}`);
  const { kept, error } = await keepFinds([find], context);
  const [keptFind] = kept;
  // Planning trials all have the same seed, on every shard, so their ids need the hunt's seed and a number.
  const number = [...context.tally.finds.keys()].indexOf(find) + 1;
  const names = {
    id: isCounted(find) ? `${item.id}/s${seed}` : `${item.id}/s${item.seed}-${purposeOf(find)}-${number}`,
    title: `found by hunting, ${formatTrialName(find)}`,
    again: formatSeedRerun(huntPartOf(context.parts, find), item.seed, seed),
  };
  if (keptFind === undefined) {
    if (error instanceof NotRepeatable) throw error;
    // The failure is reported even though its trial could not be stored.
    const fingerprint = fingerprintOfReason(outcome, because('other', { cause: summary }), item.system);
    return {
      ...buildBareResult(
        item,
        outcome,
        `${summary} (no record: ${error?.message ?? 'it was too large, or one of many'})`,
      ),
      ...names,
      seed,
      fingerprint,
    };
  }
  const result = buildFindResult(names, keptFind, context);
  return {
    ...result,
    sentence: keptFind.isReproduced ? result.sentence : `${result.sentence} But ${NOT_REPRODUCED_MESSAGE}.`,
    seed,
    // The hunt's own result already counts this trial's operations.
    measures: { ...result.measures, seeds: 0, operations: 0 },
  };
}

/**
 * The fingerprint comes from the original trial: a shrunk one may show another anomaly, and depends on the time that
 * was left.
 */
export function buildFindResult(
  names: ItemNames,
  { trial, shrunk }: Pick<KeptFind, 'trial' | 'shrunk'>,
  context: ItemContext,
): ItemResult {
  if (shrunk === null) return exportTrialResult(names, trial, context);
  const original = exportTrialResult({ ...names, id: `${names.id}-original` }, trial, context);
  const shrunkResult = exportTrialResult(names, shrunk.trial, context);
  // Without its stack, the same crash would be listed a second time, under another id.
  const shrunkSymptoms = shrunkResult.symptoms?.filter(({ isStackUnread }) => !isStackUnread) ?? [];
  return {
    ...shrunkResult,
    sentence: `${shrunkResult.sentence} ${describeShrinking(shrunk)} ${shrunk.scenario?.slice(0, 1000) ?? ''}`.trim(),
    measures: original.measures,
    faultsBeforeFailure: original.faultsBeforeFailure,
    fingerprint: original.fingerprint,
    symptoms: dedupeSymptoms([...(original.symptoms ?? []), ...shrunkSymptoms]),
    ...(original.report !== null && { original: original.report }),
  };
}

function describeShrinking({ before, after, change }: ShrunkFind): string {
  const sizes = `Shrunk from ${formatCount(before.operations)} to ${pluralize(after.operations, 'operation')}`;
  return change === null ? `${sizes}.` : `${sizes}; ${change}.`;
}
