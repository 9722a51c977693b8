/**
 * Plans a nightly run: divides its time budget among regressions, canaries (known bugs that must be caught), the trials
 * of the test matrices, and a hunt (a random search). Planning uses no earlier results, and the clock only for the
 * simulated date, so shards and queue workers each compute the same plan, and compare its hash.
 */

import { NIGHTLY_ITEMS_MAX, type NightlyItem, NOTHING_MEASURED } from '../../history/store/nightly-run.ts';
import { SHORTENED_TRIALS } from '../../reports/nightly/gaps.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { InputError } from '../../trial/input-error.ts';
import type { Config } from '../../trial/project/config.ts';
import { chooseDate } from '../../trial/spec/date.ts';
import { BUILT_IN_DEFINITIONS, type Definitions } from '../../trial/spec/definitions.ts';
import { isTraced } from '../../trial/spec/world-kind.ts';
import { hashOf } from '../hash.ts';
import { sumEstimatesMs } from './budget.ts';
import { buildCanaryItems } from './build-items.ts';
import { resolveHuntShare, resolveMatrices } from './defaults.ts';
import { buildHuntItems } from './hunt-items.ts';
import { expandMatrix } from './matrix.ts';
import type { PlanItem, Regression } from './plan-item.ts';
import { itemTargetOf } from './plan-item.ts';
import { listFaultsBySystem } from './possible-faults.ts';
import { buildRegressionItems, computeRegressionBudgetMs, estimateDemand } from './regression-items.ts';
import { packTurns } from './rotation.ts';
import { buildTrialItems } from './trial-items.ts';

export interface Shard {
  /** One-based. */
  readonly index: number;
  readonly count: number;
}

export interface NightlyPlan {
  readonly date: string;
  /** The date that its simulated servers and programs see, if it has any. Regressions keep their own. */
  readonly simulatedDate?: string | undefined;
  readonly discoveredWorkloads?: Config['discoveredWorkloads'];
  /** The budget of the whole nightly run, divided among its shards. */
  readonly budgetMs: number;
  readonly bugs: readonly string[];
  readonly items: readonly PlanItem[];
  readonly definitions: Definitions;
  /** A hash of the fields above, as twelve hexadecimal digits. Shards that begin in different hours have the same. */
  readonly hash: string;
  /** The matrix cells and regressions for which the budget has no time on this date. */
  readonly unplanned: readonly string[];
  /** How many cells the matrices have. */
  readonly combinations: number;
  /** The systems whose matrices or hunts have faults. The run cannot pass without any of these. */
  readonly systemsWithFaults: readonly string[];
}

export interface NightlyPlanOptions {
  readonly date: string;
  /** As `--date` gives it. */
  readonly simulatedDate?: string | undefined;
  readonly bugs: readonly string[];
  readonly regressions?: readonly Regression[];
  /** How many shards will divide the plan. */
  readonly shards?: number | undefined;
}

/** The shards start hunting this many seeds apart, so that their ranges never overlap. */
const SHARD_STRIDE = 100_000_000;

/**
 * Plans a nightly run whose files are loaded. Throws InputError for an invalid matrix, or a budget too small for any
 * trial.
 */
export function planNightlyRun(
  config: Config,
  { date, simulatedDate: givenDate, bugs, regressions = [], shards = 1 }: NightlyPlanOptions,
): NightlyPlan {
  const day = Number(date.replaceAll('-', ''));
  const budgetMs = config.budget;
  const canaries = buildCanaryItems(config, day);
  const cells = resolveMatrices(config).flatMap((matrix) => expandMatrix(config, matrix, bugs));
  const regressionBudgetMs = computeRegressionBudgetMs(config, cells, shards * sumEstimatesMs(canaries));
  const corpus = buildRegressionItems(config, regressions, { date, budgetMs: regressionBudgetMs, shards });
  const share = resolveHuntShare(config, cells);
  const leftMs = budgetMs - shards * sumEstimatesMs(canaries) - sumEstimatesMs(corpus.items);
  const trials = buildTrialItems(cells, { day, budgetMs, shards, leftMs, huntMs: share * budgetMs });
  const hunts = buildHuntItems({ ...config, budget: budgetMs / shards }, day, bugs, share);
  const simulatedDate = chooseDate(givenDate);
  const newItems = [...canaries, ...trials.items, ...hunts];
  const items: PlanItem[] = [...corpus.items, ...newItems.map((item) => withDate(item, simulatedDate))];
  if (items.length > NIGHTLY_ITEMS_MAX)
    throw new InputError(
      `the plan has ${items.length} items, more than ${NIGHTLY_ITEMS_MAX}: give it a smaller budget`,
    );
  const possibleFaults = listFaultsBySystem({ items: hunts });
  const withFaults = [
    ...cells.map(({ spec }) => spec).filter(({ faults }) => faults?.length),
    ...hunts.filter(({ hunted, system }) => (hunted.faults ?? possibleFaults[system])?.length),
  ];
  return {
    date,
    ...(newItems.some(needsDate) && { simulatedDate }),
    ...(config.discoveredWorkloads?.length ? { discoveredWorkloads: config.discoveredWorkloads } : {}),
    budgetMs,
    bugs,
    items,
    unplanned: [...trials.unplanned, ...corpus.deferred],
    combinations: cells.length,
    systemsWithFaults: [...new Set(withFaults.map(({ system = DEFAULT_SYSTEM }) => system))],
    definitions: config.definitions ?? BUILT_IN_DEFINITIONS,
    hash: hashOf([date, budgetMs, bugs, items.map(toHashedItem)]),
  };
}

/**
 * A warning if a new regression does not fit one of the project's nightly runs, and otherwise null. Throws InputError.
 */
export function whyRegressionTooLong(config: Config, entry: Regression['entry']): string | null {
  const cells = resolveMatrices(config).flatMap((matrix) => expandMatrix(config, matrix, []));
  const regressionBudgetMs = computeRegressionBudgetMs(config, cells, sumEstimatesMs(buildCanaryItems(config, 0)));
  const demand = estimateDemand(entry);
  const runCount = packTurns([demand], regressionBudgetMs - demand.fixedMs).length;
  if (runCount === 1 || (demand.tries === 0 && demand.fixedMs <= regressionBudgetMs)) return null;
  const budgetText = `a nightly run has ${Math.floor(regressionBudgetMs / 1000)} s for regressions`;
  const result =
    runCount === 0
      ? 'at most its recorded trial runs'
      : `its replays are spread over at least ${runCount} nightly runs`;
  return `${budgetText} and a replay needs ${Math.ceil(demand.runMs / 100) / 10} s, so ${result}: raise the budget`;
}

/**
 * Selects one machine's share of a plan. It gets every n-th regression and trial, which spreads a matrix evenly, and
 * its own range of seeds to hunt. It runs every canary, because its pass means nothing unless its own checkers work.
 */
export function selectShard(plan: NightlyPlan, { index, count }: Shard): NightlyPlan {
  let trials = 0;
  const items = plan.items.flatMap((item): PlanItem[] => {
    switch (item.kind) {
      case 'canary':
        return [item];
      case 'hunt':
        return [{ ...item, seed: item.seed + (index - 1) * SHARD_STRIDE }];
      case 'corpus':
        return item.position % count === index - 1 ? [item] : [];
      default:
        return trials++ % count === index - 1 ? [item] : [];
    }
  });
  // The shard that has a system's first trial with faults answers for them.
  const systemsWithFaults = plan.systemsWithFaults.filter((system) => {
    const first = plan.items.find(
      (item) => item.kind === 'trial' && item.system === system && item.spec.faults.length > 0,
    );
    return first === undefined || items.includes(first);
  });
  return { ...plan, items, systemsWithFaults };
}

/** The record of a planned item that has not run yet. */
export function createPendingItem(item: PlanItem, shard: Shard | null): NightlyItem {
  return {
    id: item.id,
    kind: item.kind,
    system: item.system,
    ...(item.system === 'maelstrom' && { node: String(itemTargetOf(item).options?.node) }),
    ...(item.kind === 'trial' && { cell: item.cell }),
    ...(item.kind === 'trial' && item.isShortened && { omissions: [SHORTENED_TRIALS.text] }),
    check: item.check,
    title: item.title,
    shard: shard?.index ?? null,
    state: 'waiting',
    outcome: null,
    sentence: '',
    fingerprint: null,
    trial: null,
    seed: item.seed,
    report: null,
    bundle: null,
    again: null,
    startedAt: null,
    wallMs: null,
    measures: NOTHING_MEASURED,
  };
}

type NewItem = Exclude<PlanItem, { readonly kind: 'corpus' }>;

/** Whether the item may run servers or programs in the simulator. */
function needsDate(item: NewItem): boolean {
  if (item.kind === 'trial') return isTraced(item.spec);
  const world = item.kind === 'canary' ? item.canary.world : item.mayUseBothWorlds ? 'simulator' : item.world;
  return isTraced({ ...item.hunted, world });
}

function withDate(item: NewItem, date: string | undefined): NewItem {
  if (!needsDate(item)) return item;
  return item.kind === 'trial'
    ? { ...item, spec: { ...item.spec, date } }
    : { ...item, hunted: { ...item.hunted, date } };
}

/** Drops paths and simulated dates, so that the hash depends neither on the repository's location nor on the time. */
function toHashedItem(item: PlanItem): object {
  if (item.kind !== 'corpus') return withDate(item, undefined);
  const { regression } = item;
  const undated = 'spec' in regression && { spec: { ...regression.spec, date: undefined } };
  return { ...item, directory: undefined, regression: { ...regression, ...undated, problem: undefined } };
}
