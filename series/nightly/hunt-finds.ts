/** Turns the finds of a night's hunt into items. A new failure is shrunk; of a known one, an example is enough. */

import { maskVaryingParts } from '../../history/reasons/failure-id.ts';
import { because } from '../../history/reasons/reason.ts';
import { count, plural } from '../../reports/wording.ts';
import { loadTrialData } from '../../trial/trial-report.ts';
import { formatHuntCommand } from '../hunt/hunt.ts';
import {
  type KeepOptions,
  type KeptFind,
  keepFinds,
  NOT_REPRODUCED_MESSAGE,
  type ShrunkFind,
} from '../hunt/keep-finds.ts';
import { huntPartOf, NotRepeatable } from '../hunt/worlds.ts';
import { formatTrialName, isCounted, purposeOf } from '../purposes.ts';
import type { TrialSummary } from '../summary.ts';
import { distinctSymptoms, fingerprintOfReason, symptomsOf } from './fingerprint.ts';
import { bareResult, type ItemContext, type ItemResult } from './item.ts';
import type { HuntItem } from './plan-item.ts';
import { type ItemNames, resultOfTrial } from './trial-result.ts';

type Keeping = ItemContext & Omit<KeepOptions, 'shrinkMs'>;

export class HuntFinds {
  readonly results: ItemResult[] = [];
  /** How many finds were new, and how many were known failures. */
  readonly counts = { new: 0, known: 0 };
  readonly #item: HuntItem;
  readonly #keeping: Keeping;
  readonly #taken = new Set<TrialSummary>();
  readonly #knownKinds = new Set<string>();

  constructor(item: HuntItem, keeping: Keeping) {
    this.#item = item;
    this.#keeping = keeping;
  }

  /** Whether a find of the same kind has turned out to be a known failure. */
  looksKnown(find: TrialSummary): boolean {
    return this.#knownKinds.has(kindOf(find));
  }

  /** Ignores a find that it has already. */
  async add(find: TrialSummary, shrinkMs: number): Promise<void> {
    if (this.#taken.has(find)) return;
    this.#taken.add(find);
    // To record each of thousands of simulated seeds would take longer than the hunt.
    if (this.looksKnown(find) && find.bundle === undefined) {
      this.counts.known++;
      return;
    }
    const { store, known } = this.#keeping;
    let isKnown = false;
    const shouldShrink = ({ trial }: KeptFind): boolean => {
      isKnown = known?.isKnown(symptomsOf(loadTrialData(store, trial.id)), this.#item.system) ?? false;
      return !isKnown;
    };
    this.results.push(await keepFind(find, this.#item, { ...this.#keeping, shrinkMs, shouldShrink }));
    this.counts[isKnown ? 'known' : 'new']++;
    if (isKnown) this.#knownKinds.add(kindOf(find));
  }
}

/** As much of a fingerprint as a trial tells without its record. The first that it tested is its workload. */
const kindOf = ({ oracle, shape, summary, tested }: TrialSummary): string =>
  JSON.stringify([oracle, shape, tested[0], shape === 'crash' && maskVaryingParts(summary)]);

export async function keepFind(
  find: TrialSummary,
  item: HuntItem,
  doing: ItemContext & KeepOptions,
): Promise<ItemResult> {
  const { seed, outcome, summary } = find;
  doing.onProgress(`keeping ${formatTrialName(find)}`);
  const { kept, error } = await keepFinds([find], doing);
  const [whole] = kept;
  // The trials of planning all have the same seed, on every shard too.
  const number = [...doing.tally.finds.keys()].indexOf(find) + 1;
  const names = {
    id: isCounted(find) ? `hunt/s${seed}` : `hunt/s${item.seed}-${purposeOf(find)}-${number}`,
    title: `found by hunting, ${formatTrialName(find)}`,
    again: formatHuntCommand(huntPartOf(doing.parts, find), seed, 1),
  };
  if (whole === undefined) {
    if (error instanceof NotRepeatable) throw error;
    // The finding stands without its record.
    const fingerprint = fingerprintOfReason(outcome, because('other', { cause: summary }), item.system);
    return {
      ...bareResult(item, outcome, `${summary} (no record: ${error?.message ?? 'it was too large, or one of many'})`),
      ...names,
      seed,
      fingerprint,
    };
  }
  const result = resultOfFind(names, whole, doing);
  return {
    ...result,
    sentence: [
      result.sentence,
      whole.small === null ? [] : describeShrinking(whole.small),
      whole.small?.scenario?.slice(0, 1000) ?? [],
      whole.repeats ? [] : `But ${NOT_REPRODUCED_MESSAGE}.`,
    ]
      .flat()
      .join(' '),
    seed,
    // The hunt's own result already counts this trial's operations.
    measures: { ...result.measures, seeds: 0, operations: 0 },
  };
}

/** The original names the failure: a shrunk trial may show another anomaly, and depends on the time that was left. */
function resultOfFind(names: ItemNames, { trial, small }: KeptFind, doing: ItemContext): ItemResult {
  if (small === null) return resultOfTrial(names, trial, doing);
  const original = resultOfTrial({ ...names, id: `${names.id}-original` }, trial, doing);
  const shrunk = resultOfTrial(names, small.trial, doing);
  return {
    ...shrunk,
    fingerprint: original.fingerprint,
    symptoms: distinctSymptoms([original, shrunk].flatMap(({ symptoms = [] }) => symptoms)),
    ...(original.report !== null && { original: original.report }),
  };
}

function describeShrinking({ before, after, change }: ShrunkFind): string {
  const sizes = `Shrunk from ${count(before.operations)} to ${plural(after.operations, 'operation')}`;
  return change === null ? `${sizes}.` : `${sizes}; ${change}.`;
}
