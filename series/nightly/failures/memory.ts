/** What a night knows about failures before it begins. */

import type { ExpectedFailure, NightlyItem, NightlyRun } from '../../../history/store/nightly-run.ts';
import { buildFailureHistories, type FailureHistory } from '../../../reports/nightly/failure-history.ts';
import type { Config } from '../../../trial/project/config.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { HuntTarget } from '../../hunt/hunted.ts';
import { hashTarget, withoutDefaults } from '../../hunt/next-seed.ts';
import { matricesOf } from '../defaults.ts';
import { cellsOf } from '../matrix.ts';
import type { Plan, Shard } from '../plan.ts';

export interface FailureMemory {
  readonly histories: readonly FailureHistory[];
  /** The violations that this machine replays, in order. */
  readonly open: readonly FailureHistory[];
  readonly expected: readonly ExpectedFailure[];
  /** False once the user has given up the failure's option, promise or fault. Its replay would fail forever. */
  isStillTested(finder: NightlyItem, spec: CompleteSpec): boolean;
}

export const NO_MEMORY: FailureMemory = { histories: [], open: [], expected: [], isStillTested: () => false };

interface Recalling {
  readonly config: Config;
  /** Oldest first. */
  readonly earlier: readonly NightlyRun[];
  readonly shard: Shard | null;
  /** Not the plan's date, so that repeating an old plan does not revive an expectation. */
  readonly today: string;
}

/** Takes the plan of the whole night. Planted bugs have nothing to do with the failures of other nights. */
export function recallFailures(plan: Plan, { config, earlier, shard, today }: Recalling): FailureMemory {
  if (plan.bugs.length > 0) return NO_MEMORY;
  const histories = buildFailureHistories(earlier, config.memory.nights).filter(
    ({ system, fingerprint }) => fingerprint.outcome === 'violation' && plan.items.some((one) => one.system === system),
  );
  const open = histories
    .filter(({ isGone }) => !isGone)
    .filter((_, at) => shard === null || at % shard.count === shard.index - 1)
    // If time is short, they take turns.
    .sort((a, b) => b.idleRuns - a.idleRuns);
  return {
    histories,
    open,
    expected: config.expectedFailures.map((entry) => ({ ...entry, hasExpired: entry.until < today })),
    isStillTested(finder, spec) {
      // The check of a trial leaves out its promise, and its cell may not have its turn tonight.
      if (plan.items.some(({ kind, check }) => kind !== 'trial' && check === finder.check)) return true;
      const cells = matricesOf(config).flatMap((matrix) => cellsOf(config, matrix, []));
      const hunts = plan.items.flatMap((item) => (item.kind === 'hunt' ? item.hunted : []));
      return [...cells.map((cell) => cell.spec), ...hunts].some((configured) => covers(configured, spec));
    },
  };
}

function covers(configured: HuntTarget, spec: CompleteSpec): boolean {
  const { workload = spec.workload, faults = ['all'] } = configured;
  const keyOf = (target: HuntTarget): string => hashTarget(withoutDefaults(target), []);
  const hasFaults = faults.includes('all') || spec.faults.every((name) => faults.includes(name));
  return hasFaults && keyOf({ ...configured, workload }) === keyOf(spec);
}
