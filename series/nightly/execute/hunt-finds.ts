/** Turns each find that a nightly run's hunt stores into results of its own. */

import { createExcuseTest } from '../../failure/grouping.ts';
import { formatSeedRerun } from '../../hunt/commands.ts';
import type { HuntTally } from '../../hunt/hunt-tally.ts';
import type { HuntParts } from '../../hunt/worlds.ts';
import { huntPartOf, NotRepeatable } from '../../hunt/worlds.ts';
import type { Find, InvestigationOptions } from '../../investigation/find.ts';
import type { FindGroup } from '../../investigation/groups.ts';
import { FindKeeper } from '../../investigation/keeper.ts';
import { formatTrialName, isCounted, publicNameOf, purposeOf } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import type { Tally } from '../../tally.ts';
import { exportFind } from '../find-results.ts';
import type { ItemResult } from '../item.ts';
import type { HuntItem } from '../plan-item.ts';
import type { ItemNames } from '../trial-result.ts';
import { exportTrialResult } from '../trial-result.ts';
import type { FailureContext } from './investigate-item.ts';
import { buildInvestigationOptions, studyFind } from './investigate-item.ts';

type HuntContext = FailureContext & {
  readonly parts: HuntParts;
  readonly tally: Tally & Partial<Pick<HuntTally, 'serverSeeds'>>;
};

export class HuntFinds {
  readonly keeper: FindKeeper;
  /** How many finds showed a new failure, and how many a known one. */
  readonly counts = { new: 0, known: 0 };
  /** Whether a find was not expected, so that the run is red anyway. */
  hasUnexpected = false;
  #hasExpected = false;
  readonly #item: HuntItem;
  readonly #context: HuntContext;
  readonly #options: InvestigationOptions;
  readonly #newGroups = new Set<FindGroup>();
  readonly #listedKinds = new Set<string>();

  constructor(item: HuntItem, context: HuntContext) {
    this.#item = item;
    this.#context = context;
    const world = context.parts.onProcesses === undefined ? context.parts.main.world : undefined;
    this.#options = {
      ...buildInvestigationOptions((find) => this.#nameFind(find.run as TrialSummary), context),
      world,
    };
    const expectsAny = Boolean(context.source.expected?.size);
    this.keeper = new FindKeeper({
      ...this.#options,
      parts: context.parts,
      // To look like an expected failure is no excuse.
      isWanted: (run) => expectsAny && !this.#listedKinds.has(kindOfFind(run)),
      onGrouped: (find, group) => this.#add(find, group),
      wantsMore: () => [...this.#newGroups].filter(({ finds }) => finds.some(isCounted)).length < item.finds,
    });
  }

  get areAllExpected(): boolean {
    return this.#hasExpected && !this.hasUnexpected;
  }

  async #add(grouped: Find, group: FindGroup): Promise<void> {
    const run = grouped.run as TrialSummary;
    const { source, studiesUntil, runStartedAt } = this.#context;
    const notRepeatable = grouped.errors.find((error) => error instanceof NotRepeatable);
    if (notRepeatable !== undefined) throw notRepeatable;
    if (grouped.listings.length > 0) {
      const stages = grouped === group.example && isCounted(run) ? (['shrink', 'rate'] as const) : [];
      const find = await studyFind(grouped, stages, this.#options, studiesUntil);
      this.#publish(find);
      const unexpected = find.listings.filter(({ isExpected }) => !isExpected);
      if (unexpected.some(({ listed }) => listed.firstSeenAt >= runStartedAt)) this.#newGroups.add(group);
      // Later finds of this kind get no result, so an excuse must hold for all that their summaries list.
      if (unexpected.length > 0 || createExcuseTest(source)?.(run)) this.#listedKinds.add(kindOfFind(run));
    }
    this.counts[this.#newGroups.has(group) ? 'new' : 'known']++;
  }

  /** Stores a trial that was broken or undecided. Only a crash among those is a failure with a result of its own. */
  async keepProblem(run: TrialSummary): Promise<ItemResult | null> {
    const find = await this.keeper.keepProblem(run);
    if (find.listings.length > 0) return this.#publish(find);
    return find.trial && exportTrialResult(this.#nameFind(run), find.trial, this.#context);
  }

  #publish(find: Find): ItemResult | null {
    const names = this.#nameFind(find.run as TrialSummary);
    // The hunt's own result already counts this trial's operations.
    const results = exportFind(names, find, this.#context).map((result) => ({
      ...result,
      measures: { ...result.measures, seeds: 0, operations: 0 },
    }));
    this.#context.onFound?.(names.id, results);
    this.hasUnexpected ||= results.some(({ isExpected }) => !isExpected);
    this.#hasExpected ||= results.some(({ isExpected }) => isExpected);
    return results[0] ?? null;
  }

  #nameFind(run: TrialSummary): ItemNames {
    const { id, seed: firstSeed } = this.#item;
    const { parts, tally } = this.#context;
    const { seed, scenario, isBranch } = run;
    // Planning trials all have the same seed, on every shard, and so do the branches of an aged store.
    const number = [...tally.finds.keys()].indexOf(run) + 1;
    const place = isCounted(run)
      ? `s${seed}${isBranch ? `-${number}` : ''}`
      : `s${firstSeed}-${publicNameOf(purposeOf(run))}-${number}`;
    return {
      id: `${id}/${place}`,
      title: `found by hunting, ${formatTrialName(run)}${scenario ? `, scenario ${scenario}` : ''}`,
      again: formatSeedRerun(huntPartOf(parts, run), { serverSeeds: tally.serverSeeds ?? [] }, run),
    };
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
