/**
 * Collects what a nightly run knows about failures before it begins: their histories in earlier runs, the open ones
 * that it must replay, and those that the configuration lists as expected.
 */

import {
  DEFAULT_LOOKBACK_RUNS,
  type ExpectedFailure,
  type NightlyItem,
  type NightlyRun,
} from '../../../history/store/nightly-run.ts';
import {
  buildFailureHistories,
  type FailureHistory,
  type TestedCode,
} from '../../../reports/nightly/failure-history.ts';
import { selectRunsOfStores } from '../../../reports/nightly/systems.ts';
import type { Config } from '../../../trial/project/config.ts';
import { shapesOf } from '../../../trial/shapes/shapes.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { hashTarget, withoutDefaults } from '../../hunt/next-seed.ts';
import type { HuntTarget } from '../../hunt/target.ts';
import { resolveMatrices } from '../defaults.ts';
import { expandMatrix } from '../matrix.ts';
import type { NightlyPlan, Shard } from '../plan.ts';
import { storeKeyOfItem } from '../plan-item.ts';
import { isOpenOn, withoutReplaysOfOlderCode } from './tested-code.ts';

export interface FailureMemory {
  readonly histories: readonly FailureHistory[];
  /** The violations that this machine replays, in order. */
  readonly open: readonly FailureHistory[];
  readonly expected: readonly ExpectedFailure[];
  /** The configuration's `memory.nights`. */
  readonly memoryRuns: number;
  /**
   * False once the configuration no longer has the failure's option, consistency model or fault, in which case its
   * replay would fail forever. `finder` is the item that found it.
   */
  isStillTested(finder: NightlyItem, spec: CompleteSpec): boolean;
}

export const NO_MEMORY: FailureMemory = {
  histories: [],
  open: [],
  expected: [],
  memoryRuns: DEFAULT_LOOKBACK_RUNS,
  isStillTested: () => false,
};

interface RecallOptions {
  readonly config: Config;
  /** Oldest first. */
  readonly earlier: readonly NightlyRun[];
  readonly shard: Shard | null;
  readonly code: TestedCode;
  /**
   * Expected failures expire by this date. It is not the plan's date, so that rerunning an old plan does not revive
   * them.
   */
  readonly today: string;
}

/**
 * Takes the whole plan, not one shard's. A run with planted bugs recalls nothing, because its failures are unrelated to
 * those of other runs.
 */
export function recallFailures(
  plan: NightlyPlan,
  { config, earlier, shard, code, today }: RecallOptions,
): FailureMemory {
  if (plan.bugs.length > 0) return NO_MEMORY;
  const storeKeys = plan.items.map((item) => storeKeyOfItem(item, plan));
  const runs = withoutReplaysOfOlderCode(selectRunsOfStores(storeKeys, earlier), code);
  const histories = buildFailureHistories(runs, config.memory.nights).filter(
    ({ system, fingerprint }) =>
      fingerprint.outcome === 'violation' &&
      plan.items.some((item) => item.kind !== 'canary' && item.system === system),
  );
  const open = histories
    .filter((history) => isOpenOn(history, code))
    .filter((_, index) => shard === null || index % shard.count === shard.index - 1)
    // Those with the fewest clean replays go first, in case there is no time for all.
    .sort((a, b) => a.cleanRuns - b.cleanRuns);
  return {
    histories,
    open,
    memoryRuns: config.memory.nights,
    expected: config.expectedFailures.map((entry) => ({ ...entry, hasExpired: entry.until < today })),
    isStillTested(finder, spec) {
      if (config.hunt.largeValues === false && shapesOf(spec) !== undefined) return false;
      // `check` is a hash of what an item tests. It is not enough for a matrix trial: it omits the consistency model,
      // and the trial's cell may not be in this plan.
      if (plan.items.some(({ kind, check }) => kind !== 'trial' && check === finder.check)) return true;
      const cells = resolveMatrices(config).flatMap((matrix) => expandMatrix(config, matrix, []));
      const hunts = plan.items.flatMap((item) => (item.kind === 'hunt' ? item.hunted : []));
      return [...cells.map((cell) => cell.spec), ...hunts].some((configured) => coversSpec(configured, spec));
    },
  };
}

function coversSpec(configured: HuntTarget, spec: CompleteSpec): boolean {
  const { workload = spec.workload, faults = ['all'] } = configured;
  const keyOf = (target: HuntTarget): string => hashTarget(withoutDefaults(target), []);
  const hasFaults = faults.includes('all') || spec.faults.every((name) => faults.includes(name));
  return hasFaults && keyOf({ ...configured, workload }) === keyOf(spec);
}
