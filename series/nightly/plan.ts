import { NIGHTLY_ITEMS_MAX, type NightlyItem, NOTHING_MEASURED } from '../../history/store/nightly-run.ts';
import { InputError } from '../../trial/input-error.ts';
import type { Config } from '../../trial/project/config.ts';
import { BUILT_IN_DEFINITIONS, type Definitions } from '../../trial/spec/definitions.ts';
import { huntShareOf, matricesOf } from './defaults.ts';
import { canaryItems, hashOf, huntItems, trialItems } from './make-items.ts';
import { cellsOf } from './matrix.ts';
import type { PlanItem, Regression } from './plan-item.ts';
import { testedBy } from './plan-item.ts';
import { demandOf, oneTrialMs, regressionItems, regressionRoomMs } from './regression-items.ts';
import { turnsOf } from './turns.ts';

export interface Shard {
  /** One-based. */
  readonly index: number;
  readonly count: number;
}

export interface Plan {
  readonly date: string;
  /** The budget of the whole night, divided among its shards. */
  readonly budgetMs: number;
  readonly bugs: readonly string[];
  readonly items: readonly PlanItem[];
  readonly definitions: Definitions;
  /** A hash of the fields above, as twelve hexadecimal digits. */
  readonly hash: string;
  /** The regressions and combinations that the budget has no room for on this date. */
  readonly unplanned: readonly string[];
}

export interface PlanOptions {
  readonly date: string;
  readonly bugs: readonly string[];
  readonly regressions?: readonly Regression[];
  /** How many shards will divide the plan. */
  readonly shards?: number | undefined;
}

const totalMs = (items: readonly PlanItem[]): number => items.reduce((sum, { estimateMs }) => sum + estimateMs, 0);

/** The shards start hunting this many seeds apart, so that their ranges never overlap. */
const SHARD_STRIDE = 100_000_000;

/**
 * Plans a night whose files are loaded. Throws InputError for an invalid matrix, or a budget too small for any trial.
 */
export function planNight(config: Config, { date, bugs, regressions = [], shards = 1 }: PlanOptions): Plan {
  const day = Number(date.replaceAll('-', ''));
  const budgetMs = config.budget;
  const canaries = canaryItems(config, day);
  const cells = matricesOf(config).flatMap((matrix) => cellsOf(config, matrix, bugs));
  const roomMs = regressionRoomMs(config, cells, shards * totalMs(canaries));
  const corpus = regressionItems(config, regressions, { date, roomMs, shards });
  const first = [...corpus.items, ...canaries];
  const share = huntShareOf(config, cells, totalMs(first));
  const beforeHuntMs = budgetMs * (1 - share) - totalMs(canaries);
  // Regressions take their time from the trials, down to the last one, and then from the hunt.
  const room = Math.max(beforeHuntMs - totalMs(corpus.items), Math.min(beforeHuntMs, oneTrialMs(cells)));
  const { items: trials, unplanned } = trialItems(cells, day, room);
  const items: PlanItem[] = [...first, ...trials];
  if (share > 0) items.push(...huntItems(config, day, bugs, share));
  if (items.length > NIGHTLY_ITEMS_MAX)
    throw new InputError(
      `the plan has ${items.length} items, more than ${NIGHTLY_ITEMS_MAX}: give it a smaller budget`,
    );
  return {
    date,
    budgetMs,
    bugs,
    items,
    unplanned: [...corpus.waiting, ...unplanned],
    definitions: config.definitions ?? BUILT_IN_DEFINITIONS,
    hash: hashOf([date, budgetMs, bugs, items.map(withoutPaths)]),
  };
}

/** A warning if a new regression does not fit one of the project's nights, and otherwise null. Throws InputError. */
export function warningOfLength(config: Config, entry: Regression['entry']): string | null {
  const cells = matricesOf(config).flatMap((matrix) => cellsOf(config, matrix, []));
  const roomMs = regressionRoomMs(config, cells, totalMs(canaryItems(config, 0)));
  const demand = demandOf(entry);
  const nights = turnsOf([demand], roomMs).length;
  if (nights === 1) return null;
  const room = `a night has ${Math.floor(roomMs / 1000)} s for regressions`;
  const result = nights === 0 ? 'no night will run it' : `its tries are spread over at least ${nights} nights`;
  return `${room} and a try needs ${Math.ceil(demand.runMs / 100) / 10} s, so ${result}: raise the night's budget`;
}

/**
 * Selects one machine's share of a plan. It gets every n-th regression and trial, which spreads a matrix evenly, and
 * its own range of seeds to hunt. It runs every canary, because its pass means nothing unless its own checkers work.
 */
export function shardOf(plan: Plan, { index, count }: Shard): Plan {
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
  return { ...plan, items };
}

/** The record of a planned item that has not run yet. */
export function unrun(item: PlanItem, shard: Shard | null): NightlyItem {
  return {
    id: item.id,
    kind: item.kind,
    system: item.system,
    ...(item.system === 'maelstrom' && { node: String(testedBy(item).options?.node) }),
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

/** Drops paths, so that the hash does not depend on the repository's location. */
function withoutPaths(item: PlanItem): object {
  if (item.kind !== 'corpus') return item;
  return { ...item, directory: undefined, regression: { ...item.regression, problem: undefined } };
}
