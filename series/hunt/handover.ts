/**
 * Decides when a hunt in both worlds hands over from the simulator to real processes. Normally the simulator gets four
 * fifths of the time. But a simulated trial of servers takes seconds, and nobody knows beforehand how many. So their
 * part also ends when processes need the rest: for a trial at full speed, or to test what the simulator has not.
 */

import { abortAfter } from '../../runtime/abort-after.ts';
import { SEED_MAX } from '../../runtime/draw.ts';
import { isCounted, SIMULATOR_REFUSALS } from '../purposes.ts';
import type { TrialSummary } from '../summary.ts';
import { estimateBranchMs } from './aged/search.ts';
import { GRACE_MS, withCutoff } from './budget.ts';
import { type Hunt, isSlow } from './hunt.ts';
import { fullSpeed } from './scenarios/full-speed.ts';
import { chooseTurn, rotationLengthOf } from './scenarios/table.ts';
import type { SeedExecutor } from './seed-executor.ts';
import { buildSeedSpec } from './seed-spec.ts';
import type { HuntLimits } from './seeds.ts';

const PROCESS_SHARE = 0.2;
/** A simulated seed of a Maelstrom program takes far less time than a real one. */
const PROCESS_SHARE_OF_QUICK_SEEDS = 0.01;
/** The least time that a trial on processes is given to start, recover and be judged. */
const OVERHEAD_MIN_MS = 5000;
/** A simulated seed may be hung if it has run for this long, and for half of the hunt. */
const HUNG_AFTER_MIN_MS = 60_000;

export interface SimulatorShare {
  /** Null means no limit. */
  readonly seedsMax: number | null;
  /** The share of the remaining time in which its trials may begin. */
  readonly timeShare: number;
  /** Wraps its executor, to end the part early if necessary. */
  limit(executor: SeedExecutor): SeedExecutor;
}

export function planSimulatorShare(
  simulated: Hunt,
  onProcesses: Hunt,
  limits: Omit<HuntLimits, 'onProgress'>,
): SimulatorShare {
  const { from, seedsMax: seeds, budgetMs, tally } = limits;
  const seedShare = isSlow(simulated) ? PROCESS_SHARE : PROCESS_SHARE_OF_QUICK_SEEDS;
  const seedsMax = seeds === null ? null : Math.max(1, seeds - Math.ceil(seeds * seedShare));
  if (!isSlow(simulated)) return { seedsMax, timeShare: 1 - PROCESS_SHARE, limit: (executor) => executor };

  const planningMs = tally.effort.wallMs;
  const leftMs = Math.max(1, (budgetMs ?? Infinity) - planningMs);
  // Planning consists of a few starts, so it shows whether the store is slow to start.
  const fullSpeedMs = (findFullSpeedSpec(onProcesses, from)?.timeMs ?? 0) + Math.max(OVERHEAD_MIN_MS, planningMs / 2);
  const needsProcesses = (): boolean =>
    tally.outcome === 'vacuous' &&
    (tally.missing > 0 || tally.lacksFault || tally.untested.some((name) => onProcesses.plan.faults.includes(name)));
  const hungAfterMs = Math.max(HUNG_AFTER_MIN_MS, leftMs / 2);
  const handover = new AbortController();
  // Processes cannot stand in for a fault that only the simulator has.
  const isRequired = simulated.plan.faults.some(
    (name) => tally.requested.includes(name) && !onProcesses.plan.faults.includes(name),
  );
  if (Number.isFinite(leftMs) && !isRequired) {
    const reservedMs = Math.min(leftMs / 2, Math.max(fullSpeedMs, (leftMs * PROCESS_SHARE) / 2));
    abortAfter(leftMs / 2).addEventListener('abort', () => needsProcesses() && handover.abort());
    abortAfter(leftMs - reservedMs).addEventListener('abort', () => handover.abort());
  }
  /** A store may make an unsupported call only after a fault, which calibration cannot show. */
  const excuseRefusal = (trial: TrialSummary): TrialSummary => {
    if (isRequired || !isRefused(trial)) return trial;
    tally.simulatorRefusal ??= trial.summary;
    handover.abort();
    return { ...trial, purpose: 'confirmation' };
  };
  return {
    seedsMax,
    timeShare: Math.max(1 / 2, 1 - Math.max(PROCESS_SHARE, (fullSpeedMs + GRACE_MS) / leftMs)),
    limit(executor) {
      const limited = withCutoff(executor, {
        cutoff: handover.signal,
        mayGoOn: ({ branch }, ranMs, hasFailure) =>
          hasFailure || ranMs > Math.max(hungAfterMs, estimateBranchMs(branch)),
        onStopped(job) {
          tally.noteStopped(job);
          return [];
        },
      });
      const isHalfDone = (): boolean => tally.seeds >= (seeds ?? Infinity) / 2;
      return {
        ...executor,
        capacity: () => (!isRequired && isHalfDone() && needsProcesses() ? 0 : limited.capacity()),
        run: async (batch, signals) => (await limited.run(batch, signals)).map(excuseRefusal),
      };
    },
  };
}

function isRefused(trial: TrialSummary): boolean {
  if (trial.reasons.some(({ code }) => code === 'contradiction-untrusted')) return false;
  const { code = '', data } = trial.reasons[0] ?? {};
  // A node that spins may have an endless loop in its recovery, which processes would seldom reach.
  return isCounted(trial) && trial.outcome === 'broken' && SIMULATOR_REFUSALS.includes(code) && data?.name !== 'spin';
}

/** The first seed on processes. If they get only a few, this skips ahead until one of them runs at full speed. */
export function chooseFirstProcessSeed(onProcesses: Hunt, next: number, seeds: number | null): number {
  const fullSpeedSeed = findFullSpeedSpec(onProcesses, next)?.seed ?? next;
  return Math.max(next, fullSpeedSeed + 1 - (seeds ?? Infinity));
}

/** Undefined if `--time` is too short for that scenario. */
function findFullSpeedSpec(hunt: Hunt, from: number) {
  for (let seed = from; seed < from + rotationLengthOf(hunt) && seed <= SEED_MAX; seed++)
    if (chooseTurn(seed, hunt).scenario === fullSpeed) return buildSeedSpec(seed, hunt);
  return undefined;
}
