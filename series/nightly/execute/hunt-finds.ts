/**
 * Turns each find that a nightly run's hunt stores into a result of its own. A new failure is shrunk. For one that is
 * known from earlier runs, an unshrunk example is enough.
 */

import { because } from '../../../history/reasons/reason.ts';
import type { Fingerprint } from '../../../history/store/nightly-run.ts';
import { formatCount, pluralize } from '../../../runtime/text.ts';
import { loadTrialData } from '../../../trial/trial-report.ts';
import type { FindGroup } from '../../finds/groups.ts';
import { FindKeeper, type KeeperOptions } from '../../finds/keeper.ts';
import {
  canBeKept,
  type KeepOptions,
  type KeptFind,
  NOT_REPRODUCED_MESSAGE,
  type ShrunkFind,
  shrinkFind,
  specOf,
  tryStoreFind,
} from '../../finds/kept-find.ts';
import { formatSeedRerun } from '../../hunt/hunt.ts';
import type { HuntTally } from '../../hunt/hunt-tally.ts';
import { huntPartOf, NotRepeatable } from '../../hunt/worlds.ts';
import { dedupeSymptoms, fingerprintOfReason, symptomsOf } from '../../identity/fingerprint.ts';
import { formatTrialName, isCounted, publicNameOf, purposeOf } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import { measureFind } from '../failures/measure-find.ts';
import { buildBareResult, type ItemContext, type ItemResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import { exportTrialResult, type ItemNames } from '../trial-result.ts';
import { keepCausesShownEarlier, withoutAssumedCauses } from './assumed-causes.ts';

/** The most time for shrinking one failure, by the speed of its trials. */
export const SHRINK_MS = { quick: 20_000, slow: 120_000 };

type KeepContext = ItemContext & KeepOptions & Pick<HuntTally, 'serverSeeds'>;

export class HuntFinds {
  readonly keeper: FindKeeper;
  readonly results: ItemResult[] = [];
  /** How many finds showed a new failure, and how many a known one. */
  readonly counts = { new: 0, known: 0 };
  /** Whether a find was not expected, so that the run is red anyway. */
  hasUnexpected = false;
  readonly #item: HuntItem;
  readonly #context: KeepContext;
  readonly #shrinkMs: (find: TrialSummary) => number;
  readonly #newGroups = new Set<FindGroup>();
  readonly #listedKinds = new Set<string>();

  constructor(
    item: HuntItem,
    context: KeepContext & Pick<KeeperOptions, 'cutoff'>,
    shrinkMs: (find: TrialSummary) => number,
  ) {
    this.#item = item;
    this.#context = context;
    this.#shrinkMs = shrinkMs;
    const examines = context.known?.expectsAny ?? false;
    this.keeper = new FindKeeper({
      ...context,
      examines,
      // To look like an expected failure is no excuse.
      isWanted: (find) => examines && !this.#listedKinds.has(kindOfFind(find)),
      onGrouped: (find, group, kept) => this.#add(find, group, kept),
      wantsMore: () => [...this.#newGroups].filter(({ finds }) => finds.some(isCounted)).length < item.finds,
      onRecording: (find) => context.onProgress(`keeping ${formatTrialName(find)}`),
      onExperimenting: (find) => context.onProgress(`trying which faults ${formatTrialName(find)} needs`),
    });
  }

  async #add(find: TrialSummary, group: FindGroup, kept: KeptFind | Error | null): Promise<void> {
    const earlier = [...(this.#context.finished ?? []), ...this.results];
    // A find without a record still has its ids, if it was examined.
    const isExcusedByIds =
      !canBeKept(find) && this.#isExpected(keepCausesShownEarlier(find.fingerprints ?? [], earlier));
    if (kept !== null && !(kept instanceof Error && isExcusedByIds)) {
      const shrunk = kept === group.example && isCounted(find) ? await this.#shrinkIfNew(kept) : kept;
      const result = await describeFind(find, shrunk, this.#item, this.#context, earlier);
      this.results.push(result);
      if (!this.#isKnown(result.symptoms)) this.#newGroups.add(group);
      const isExpected = this.#isExpected(result.symptoms);
      this.hasUnexpected ||= !isExpected;
      // Later finds of this kind get no result, so an excuse must hold for all that their summaries list.
      if (!isExpected || this.#isExpected(find.fingerprints)) this.#listedKinds.add(kindOfFind(find));
    }
    this.counts[this.#newGroups.has(group) ? 'new' : 'known']++;
  }

  /** Shrinking follows the first anomaly. If that is known, it would lose a new one behind it. */
  async #shrinkIfNew(kept: KeptFind): Promise<KeptFind> {
    const { store: database, parts } = this.#context;
    const { find, trial } = kept;
    if (this.#isKnown(symptomsOf(loadTrialData(database, trial.id)).slice(0, 1))) return kept;
    const options = { ...this.#context, definitions: parts.main.target.definitions, shrinkMs: this.#shrinkMs(find) };
    // The violation stands even if shrinking fails.
    const result = await shrinkFind(kept, specOf(find, parts), options).catch(() => kept);
    await measureFind(result, this.#shrinkMs(find), options);
    return result;
  }

  #isKnown(symptoms: readonly Fingerprint[] = []): boolean {
    return this.#context.known?.isKnown(symptoms) ?? false;
  }

  #isExpected(symptoms: readonly Fingerprint[] = []): boolean {
    return this.#context.known?.excuses(symptoms) ?? false;
  }
}

/** Tells finds apart by their summaries alone, without their records. `tested[0]` is the workload. */
const kindOfFind = ({ fingerprints, symptoms = [], tested }: TrialSummary): string =>
  JSON.stringify([
    tested[0],
    (fingerprints?.map(({ id, possibleIds }) => [id, possibleIds]) ?? symptoms)
      .map((one) => JSON.stringify(one))
      .sort(),
  ]);

/** For a trial that belongs to no group, such as a broken one. */
export async function keepFind(find: TrialSummary, item: HuntItem, context: KeepContext): Promise<ItemResult> {
  context.onProgress(`keeping ${formatTrialName(find)}`);
  return describeFind(find, await tryStoreFind(find, context), item, context);
}

async function describeFind(
  find: TrialSummary,
  keptFind: KeptFind | Error,
  item: HuntItem,
  context: KeepContext,
  earlier?: readonly Pick<ItemResult, 'symptoms'>[],
): Promise<ItemResult> {
  const { seed, outcome, summary } = find;
  // Planning trials all have the same seed, on every shard, so their ids need the hunt's seed and a number.
  const number = [...context.tally.finds.keys()].indexOf(find) + 1;
  const names = {
    id: isCounted(find) ? `${item.id}/s${seed}` : `${item.id}/s${item.seed}-${publicNameOf(purposeOf(find))}-${number}`,
    title: `found by hunting, ${formatTrialName(find)}${find.scenario ? `, scenario ${find.scenario}` : ''}`,
    again: formatSeedRerun(huntPartOf(context.parts, find), context, seed),
  };
  if (keptFind instanceof Error) {
    if (keptFind instanceof NotRepeatable) throw keptFind;
    // The failure is reported even though its trial could not be stored.
    const fingerprint = fingerprintOfReason(outcome, because('other', { cause: summary }), item.system);
    return {
      ...buildBareResult(item, outcome, `${summary} (no record: ${keptFind.message})`),
      ...names,
      seed,
      fingerprint,
    };
  }
  const result = await withoutAssumedCauses(buildFindResult(names, keptFind, context), keptFind, context, earlier);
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
