/** A hunt tries seeds until it finds a violation or reaches a limit. */

import { because } from '../../history/reasons/reason.ts';
import { ordealCommand } from '../../runtime/shell-word.ts';
import { SEED_MAX } from '../../seed/draw.ts';
import { DEFAULT_SYSTEM } from '../../systems/registry.ts';
import { systemOf } from '../../trial/spec/definitions.ts';
import { type Fields, flagsOf } from '../../trial/spec/fields.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { sameOracle } from '../../trial/verdict/oracle.ts';
import type { Runner } from '../runner.ts';
import { type Executor, runSeries, type SeriesOptions } from '../series.ts';
import { type TrialSummary, withoutVerdict } from '../summary.ts';
import { Tally } from '../tally.ts';
import { withCutoff } from './budget.ts';
import type { Hunted } from './hunted.ts';
import type { ProcessPlan } from './processes/plan.ts';
import { processSpec } from './processes/scenario.ts';
import { SeedOrder } from './processes/seed-order.ts';
import { type ScenarioOptions, scenarioSpec } from './scenario-spec.ts';

/** What a seed means in one hunt. A worker on another machine gets the same. */
export interface Hunt extends ScenarioOptions {
  /** Present if the trials run on processes. */
  readonly plan?: ProcessPlan | undefined;
}

export interface HuntLimits
  extends Pick<SeriesOptions, 'signal' | 'budgetMs' | 'onProgress' | 'onTrial' | 'isHopeless'> {
  readonly from: number;
  /** Null means no limit. */
  readonly seedsMax: number | null;
  /** Which violations end the hunt. Default: all. */
  readonly endsAt?: ((find: TrialSummary) => boolean) | undefined;
  readonly keepGoing?: boolean;
  /** Stops the trials that still run well after the budget. Unlike `signal`, it is no interruption. */
  readonly cutoff?: AbortSignal | undefined;
  /** Continues an earlier count. */
  readonly tally?: Tally;
}

export interface Seeds {
  readonly from: number;
  readonly count: number;
}

/** Where a hunt's seeds run. */
export interface Hunters extends Executor<Seeds> {
  readonly seedsPerJob: number;
  /** How long the system took to start while the hunt was planned. */
  readonly startMs?: number | undefined;
}

export function specOfSeed(seed: number, hunt: Hunt): CompleteSpec {
  const { hunted = {}, plan, bugs } = hunt;
  return plan === undefined ? scenarioSpec(seed, hunt) : processSpec(seed, hunted, plan, bugs);
}

/** The faults and the workload that the hunt was asked for. */
export const askedOf = ({ faults = [], workload }: Hunted = {}): string[] => [
  ...faults,
  ...(workload === undefined ? [] : [workload]),
];

/** Judging a trial while it runs takes a thread, which saves a short trial less time than it costs. */
const JUDGED_LIVE_FROM_MS = 10_000;

export function runHunt(hunt: Hunt, hunters: Hunters, limits: HuntLimits): Promise<Tally> {
  const {
    from,
    seedsMax,
    keepGoing = false,
    endsAt = () => true,
    tally = new Tally({ asked: askedOf(hunt.hunted) }),
  } = limits;
  const end = Math.min(from + (seedsMax ?? Infinity), SEED_MAX + 1);
  const isSimulated = hunt.plan === undefined;
  const { jobs, executor } = isSimulated
    ? { jobs: batches(from, end, hunters.seedsPerJob), executor: hunters }
    : ordered(hunt, hunters, end, { ...limits, tally });
  return runSeries(jobs, limits.cutoff === undefined ? executor : stoppedAt(limits.cutoff, hunt, executor, tally), {
    isHopeless: () => isAlwaysBroken(hunt, tally),
    ...limits,
    tally,
    // A failure on processes may not recur, so there is no point in waiting for a lower seed.
    inOrder: isSimulated && !keepGoing,
    endsAt: (trial) => trial.outcome === 'violation' && !keepGoing && endsAt(trial),
  });
}

function* batches(from: number, end: number, size: number): Generator<Seeds> {
  for (let seed = from; seed < end; seed += size) yield { from: seed, count: Math.min(size, end - seed) };
}

/** Seeds on processes, in the order that tests most. */
function ordered(hunt: Hunt, hunters: Hunters, end: number, limits: HuntLimits & { readonly tally: Tally }) {
  const { from, tally, budgetMs } = limits;
  const range = { from, end, endsAt: performance.now() + (budgetMs ?? Infinity), startMs: hunters.startMs ?? 0 };
  const order = new SeedOrder((seed) => specOfSeed(seed, hunt), tally, range);
  function* jobs(): Generator<Seeds> {
    for (let seed = order.next(); seed !== null; seed = order.next()) yield { from: seed, count: 1 };
  }
  const run: Hunters['run'] = async (seeds, signals) => {
    const trials = await hunters.run(seeds, signals);
    order.ended(seeds.from, trials.length > 0);
    return trials;
  };
  return { jobs: jobs(), executor: { capacity: () => hunters.capacity(), run } };
}

function stoppedAt(cutoff: AbortSignal, hunt: Hunt, executor: Executor<Seeds>, tally: Tally): Executor<Seeds> {
  const isSimulated = hunt.plan === undefined;
  const code = isSimulated ? 'simulation-overdue' : 'budget-ended';
  return withCutoff(executor, {
    cutoff,
    plannedMs: ({ from }) => (isSimulated ? 0 : specOfSeed(from, hunt).timeMs),
    onStopped: ({ from, count }) => tally.stopped.push(...Array.from({ length: count }, (_, at) => from + at)),
    overdue: ({ from, count }, seconds) => ({
      ...withoutVerdict(from, 'unknown', because(code, { seconds, command: huntCommandOf(hunt, from, count) })),
      // The tally takes a trial without a trace for one on processes.
      traceHash: isSimulated ? '' : null,
    }),
  });
}

/** Simulated seeds are cheap and differ widely, so a few must be broken before the rest are given up. */
const BROKEN_SEEDS_MAX = { simulator: 3, processes: 1 };

/** A system that does not start, or a file with a mistake, would break every further trial. */
export function isAlwaysBroken({ plan }: Hunt, { trials, outcomes }: Tally): boolean {
  return outcomes.broken === trials && trials >= BROKEN_SEEDS_MAX[plan === undefined ? 'simulator' : 'processes'];
}

/** `limitMs` shortens the deadline of simulated trials. */
export function localHunters(hunt: Hunt, runner: Runner, limitMs?: () => number): Hunters {
  return {
    seedsPerJob: 1,
    startMs: runner.startMs,
    capacity: () => runner.capacity(hunt.plan === undefined ? 'simulator' : 'processes'),
    async run({ from: seed }, signals) {
      const spec = specOfSeed(seed, hunt);
      const settings =
        hunt.plan === undefined ? { limitMs: limitMs?.() } : { failFast: spec.timeMs >= JUDGED_LIVE_FROM_MS };
      const trial = await runner.run(spec, { ...signals, ...settings });
      if (trial === null) return [];
      // An aid disables a second safeguard. If the seed fails the same way with only the aid, the bug was not caught.
      const [bug, another] = spec.world === 'simulator' && trial.oracle !== null ? spec.bugs : [];
      const aid = bug === undefined || another !== undefined ? null : systemOf(spec).selfTest?.bugs.controlOf(bug);
      const control = typeof aid === 'string' ? await runner.run({ ...spec, bugs: [aid] }, signals) : undefined;
      if (control === null) return [];
      if (!sameOracle(trial.oracle, control?.oracle ?? null)) return [trial];
      return [{ ...trial, outcome: 'vacuous', oracle: null, reasons: [because('aid-alone-fails')] }];
    },
  };
}

/** The command that tries these seeds again. */
export function huntCommandOf(
  { hunted, bugs, timeMs, plan, programs }: Hunt,
  from: number,
  seeds: number,
  ...more: readonly string[]
): string {
  const { startMs, recoveryMs } = plan ?? programs ?? {};
  const fields: Fields =
    plan === undefined
      ? { world: 'simulator', timeMs, startMs, recoveryMs }
      : { world: 'processes', timeMs: plan.timeMs ?? undefined, startMs, recoveryMs };
  const flags = flagsOf({ system: DEFAULT_SYSTEM, ...hunted, ...fields, bugs: [...bugs] });
  return ordealCommand('hunt', ...flags, '--seed', from, '--seeds', seeds, ...more);
}
