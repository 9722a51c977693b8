/**
 * Replays a trial from real processes in the simulator. Each attempt keeps the spec and fault times, but simulates a
 * different machine. A failure that depended on OS scheduling may then recur with a seed, which makes it reproducible.
 *
 * Each candidate trial is determined by the plan and its number. Candidates differ in their seed, their network and
 * disk speed, and how much of the schedule they keep. Replaying only the last seconds before the anomaly is faster, and
 * may be enough. Every second candidate also shifts the faults' start and end times.
 */

import { MS, SECOND } from '../../history/time-units.ts';
import type { FaultRecord } from '../../history/trial-records.ts';
import { dropRecordedTargets } from '../../nemesis/rerun/targeting.ts';
import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { withoutWaits } from '../../nemesis/scheduling/times.ts';
import { below, between, draws, pick } from '../../runtime/draw.ts';
import { DEFAULT_TUNING } from '../../systems/raft/raft.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { listSupportedFaults } from '../../trial/spec/supported.ts';
import { faultsOf } from '../../trial/spec/system-faults.ts';
import type { Oracle } from '../../trial/verdict/oracle.ts';
import {
  EXACT_CLOCKS,
  FAULT_FREE_DISK,
  FAULT_FREE_NETWORK,
  FAULT_FREE_PROCESS,
} from '../../world/simulator/options.ts';
import { type FailureSignature, isSameFailure } from '../identity/compare.ts';
import type { Runner } from '../runner.ts';
import { runSeries, type SeriesOptions } from '../series.ts';
import type { TrialSummary } from '../summary.ts';
import type { Effort } from '../tally.ts';

/** The input for generating candidates. */
export interface ReplayPlan extends FailureSignature {
  readonly spec: CompleteSpec;
  /** The faults as observed, with times relative to the clients' start. */
  readonly schedule: readonly ScheduledFault[];
  /** When the anomaly appeared, relative to the clients' start; null if it has no specific time. */
  readonly shownAtNs: number | null;
  readonly oracle: Oracle;
}

export interface ReplayCandidate {
  /** The candidate's number, from 0. */
  readonly which: number;
  readonly spec: CompleteSpec;
  /** A readable description of how this candidate differs from the recorded trial. */
  readonly how: string;
}

/** How much of the schedule before the anomaly a candidate keeps. Null keeps all of it. */
const WINDOWS_NS = [3 * SECOND, 6 * SECOND, 3 * SECOND, 12 * SECOND, 6 * SECOND, null] as const;
const AFTER_ANOMALY_NS = 1_000 * MS;
const SHIFT_MAX_MS = 200;
/** The search gives up if its first so many trials are all broken. */
const BROKEN_MAX = 3;
/** Network and disk latencies, ranging from an idle machine to a very busy one. */
const LATENCY_MAX_NS = [MS, MS, 5 * MS, 20 * MS, 40 * MS] as const;
const SYNC_MAX_NS = [MS, MS, 5 * MS, 20 * MS] as const;

/** Why a trial on processes cannot be replayed; null if it can. */
export function whyNotReplayable(spec: CompleteSpec): string | null {
  const system = systemOf(spec);
  if (system.worlds.simulator === undefined) return `the system "${spec.system}" runs on processes only`;
  // Servers have the same faults in both worlds.
  if (system.runsServers) return null;
  const real = faultsOf(system, 'processes');
  const simulated = faultsOf(system, 'simulator');
  const possible = listSupportedFaults(system, 'simulator');
  const unsupported = spec.schedule.find(
    ({ kind }) => !possible.includes(kind) || real.get(kind) !== simulated.get(kind),
  );
  return unsupported === undefined ? null : `the fault "${unsupported.kind}" of real processes cannot be simulated`;
}

/** Plans the replay of a recorded trial. `beganAtNs` is when its clients started, on the trial's clock. */
export function planReplay(
  spec: CompleteSpec,
  faults: readonly FaultRecord[],
  oracle: Oracle,
  moments: { readonly beganAtNs: number; readonly shownAtNs: number | null },
): ReplayPlan {
  const { beganAtNs } = moments;
  const recordsByIndex = new Map(faults.map((fault) => [fault.index, fault]));
  const schedule = spec.schedule.map(dropRecordedTargets).flatMap((fault, index) => {
    const planned = withoutWaits(fault);
    if (fault.lingerNs !== undefined) delete planned.until;
    const record = recordsByIndex.get(index);
    // A fault that never began keeps its planned time, unless that time depended on a wait.
    if (record === undefined) return fault.awaitServiceNs === undefined ? planned : [];
    const at = Math.max(0, record.startedAt - beganAtNs);
    return { ...planned, at, durationNs: Math.max(0, (record.endedAt ?? record.startedAt) - record.startedAt) };
  });
  const shownAtNs = moments.shownAtNs === null ? null : Math.max(0, moments.shownAtNs - beganAtNs);
  return { spec, schedule, shownAtNs, oracle };
}

export function buildReplayCandidate(plan: ReplayPlan, number: number): ReplayCandidate {
  // The second argument of `draw` keeps the choices independent: 0 seed, 1 latency, 2 sync, 3 and 4 a fault's shifts.
  const draw = draws(plan.spec.seed, 'carry');
  const windowNs =
    plan.shownAtNs === null ? null : (WINDOWS_NS[number % WINDOWS_NS.length] as (typeof WINDOWS_NS)[number]);
  const isShifted = number % 2 === 1;
  const latencyMaxNs = pick(draw(number, 1), LATENCY_MAX_NS);
  const syncMaxNs = pick(draw(number, 2), SYNC_MAX_NS);
  const { fromNs, toNs } = computeWindow(plan, windowNs);
  const kept = plan.schedule.filter(({ at, durationNs }) => at + durationNs >= fromNs && at <= toNs);
  const schedule = kept.map((planned, index) => {
    const drawShiftNs = (component: number): number =>
      isShifted ? (below(draw(number, 3 + component, index), 2 * SHIFT_MAX_MS + 1) - SHIFT_MAX_MS) * MS : 0;
    // A fault that was already active starts at the beginning of the window.
    const at = Math.max(0, Math.max(planned.at, fromNs) - fromNs + drawShiftNs(0));
    const durationNs = Math.max(0, planned.durationNs - Math.max(0, fromNs - planned.at) + drawShiftNs(1));
    return { ...planned, at, durationNs };
  });
  const spec = parseSpec({
    // The defaults on processes.
    batching: true,
    clientsKeepLeader: true,
    ...plan.spec,
    faults: plan.spec.faults.filter((name) => schedule.some(({ kind }) => kind === name)),
    seed: between(draw(number, 0), 0, 0xffff_ffff),
    world: 'simulator',
    timeMs: Math.max(500, Math.ceil((toNs - fromNs) / MS)),
    schedule,
    simulation: {
      replica: DEFAULT_TUNING,
      network: { ...FAULT_FREE_NETWORK, latencyNs: { min: 100_000, max: latencyMaxNs } },
      disk: { ...FAULT_FREE_DISK, syncNs: { min: 100_000, max: syncMaxNs } },
      process: FAULT_FREE_PROCESS,
      clock: EXACT_CLOCKS,
    },
    // If clients saw the original failure, turn invariants off. They could end the trial before clients see it again.
    check: { ...plan.spec.check, invariants: plan.oracle.violation === 'invariant' },
  });
  const part = windowNs === null ? 'all its faults' : `the faults of the ${windowNs / SECOND} s before the anomaly`;
  const when = isShifted ? `, each shifted by up to ${SHIFT_MAX_MS} ms` : ' at their original times';
  return {
    which: number,
    spec,
    how: `${part}${when}; latencies up to ${latencyMaxNs / MS} ms, syncs up to ${syncMaxNs / MS} ms`,
  };
}

function computeWindow(plan: ReplayPlan, windowNs: number | null): { readonly fromNs: number; readonly toNs: number } {
  const wholeNs = plan.spec.timeMs * MS;
  if (windowNs === null || plan.shownAtNs === null) return { fromNs: 0, toNs: wholeNs };
  return { fromNs: Math.max(0, plan.shownAtNs - windowNs), toNs: Math.min(wholeNs, plan.shownAtNs + AFTER_ANOMALY_NS) };
}

export interface ReplayResult extends Effort {
  /** The lowest-numbered candidate that shows the plan's failure; null if none was found. */
  readonly found: ReplayCandidate | null;
  /** Why the simulator could not run the system; null if it could. */
  readonly problem: string | null;
}

export interface ReplayOptions extends Pick<SeriesOptions, 'tally' | 'budgetMs' | 'signal' | 'onProgress'> {
  readonly triesMax?: number | undefined;
}

export function searchReplay(plan: ReplayPlan, runner: Runner, options: ReplayOptions): Promise<ReplayResult> {
  const isAlike = (trial: TrialSummary): boolean => isSameFailure(trial, plan);
  return searchCandidates((number) => buildReplayCandidate(plan, number), isAlike, runner, options);
}

/** Tries candidates on all cores, until one fails like the original or time runs out. */
export async function searchCandidates(
  buildCandidate: (number: number) => ReplayCandidate,
  endsAt: (trial: TrialSummary) => boolean,
  runner: Runner,
  { triesMax = Infinity, ...options }: ReplayOptions,
): Promise<ReplayResult> {
  const numbersBySeed = new Map<number, number>();
  function* specs(): Generator<CompleteSpec> {
    for (let number = 0; number < triesMax; number++) {
      const { spec } = buildCandidate(number);
      numbersBySeed.set(spec.seed, number);
      yield spec;
    }
  }
  const { finds, effort, outcomes, brokenOrUnknown } = await runSeries(
    specs(),
    runner.executor('simulator', { purpose: 'variant' }),
    {
      ...options,
      endsAt,
      // The simulator may be unable to run a program.
      isHopeless: ({ trials, outcomes }) => trials >= BROKEN_MAX && outcomes.broken === trials,
      inOrder: true,
    },
  );
  const find = [...finds.keys()].find(endsAt);
  const problem = outcomes.broken === effort.trials ? (brokenOrUnknown[0]?.summary ?? null) : null;
  return { ...effort, problem, found: find === undefined ? null : buildCandidate(numbersBySeed.get(find.seed) ?? 0) };
}
