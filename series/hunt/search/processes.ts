/**
 * The search on real processes, which has time for only a few trials. The trial of a seed is fixed, so that it can be
 * tried again, but the order is free. Within a window of upcoming seeds, the standard scenarios go first, then rounds
 * and many keys, and then seeds with a fault or workload that is still untested. A seed is skipped if it cannot end
 * within the budget, or would only wait again for a store to close. After a part in the simulator, what that could not
 * test goes before all these.
 *
 * A seed that would take over a quarter of the budget waits while a cheaper scenario is untried. But a standard
 * scenario waits only for other standard ones, because a short hunt would otherwise never get to it.
 */

import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import { isCounted } from '../../purposes.ts';
import type { TrialSummary } from '../../summary.ts';
import { increment } from '../../tally.ts';
import { UNTESTED_EXTRA_MS } from '../budget.ts';
import type { Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import { cleanStops } from '../scenarios/clean-stops.ts';
import { manyKeys } from '../scenarios/many-keys.ts';
import { rounds } from '../scenarios/rounds.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { SCENARIOS } from '../scenarios/table.ts';
import type { SeedBatch } from '../seed-spec.ts';
import { buildSeedSpec } from '../seed-spec.ts';
import type { Search, SeedRange } from './search.ts';
import { isConclusive } from './standard-coverage.ts';
import { estimateMainPhaseMs } from './trial-length.ts';

interface ProcessLimits extends SeedRange {
  readonly tally: HuntTally;
  readonly budgetMs: number;
  /** How long the system takes to start, or 0 if that is not known. */
  readonly startMs: number;
}

/** No seed runs further ahead of the lowest one that is waiting. */
const LOOKAHEAD_SEEDS = 48;
/**
 * How often a standard scenario, and an untested fault or workload, gets priority. A fault may be unable to reach the
 * system, and must not take over the hunt.
 */
const TRIES_MAX = { standard: 2, untested: 4 };
const CHEAP_SHARE = 0.25;
/** The time for starting, recovering and judging, until trials have shown it. */
const GUESSED_OVERHEAD_MS = 2000;
/** The overhead is estimated as the median of this many recent trials. */
const OVERHEADS_KEPT = 9;

export class ProcessSearch implements Search {
  readonly #hunt: Hunt;
  readonly #tally: HuntTally;
  readonly #end: number;
  readonly #endsAt: number;
  #waiting: CompleteSpec[] = [];
  #nextUndrawnSeed: number;
  readonly #running = new Map<number, CompleteSpec>();
  readonly #timesPreferred = new Map<string, number>();
  /** The scenario of each seed that has begun. */
  readonly #begun: (string | undefined)[] = [];
  readonly #cheapMs: number;
  #overheadsMs: number[] = [];

  constructor(hunt: Hunt, { from, end, tally, budgetMs, startMs }: ProcessLimits) {
    this.#hunt = hunt;
    this.#tally = tally;
    this.#end = end;
    this.#endsAt = performance.now() + budgetMs;
    this.#nextUndrawnSeed = from;
    this.#cheapMs = CHEAP_SHARE * (tally.effort.wallMs + budgetMs);
    tally.planningMs ??= tally.effort.wallMs;
    tally.overheadMs ||= Math.max(GUESSED_OVERHEAD_MS, startMs);
  }

  next(): SeedBatch | null {
    const { overheadMs, tested, onProcesses } = this.#tally;
    const leftMs = this.#endsAt - performance.now() - overheadMs;
    const lengthOf = (spec: CompleteSpec): number => estimateMainPhaseMs(spec, overheadMs);
    const isUntested = (name: string): boolean => !tested.has(name);
    const isWorthRunning = (spec: CompleteSpec): boolean =>
      lengthOf(spec) <= leftMs + (listWorkloadAndFaults(spec).some(isUntested) ? UNTESTED_EXTRA_MS : 0) &&
      !this.#repeatsFutileStops(spec);
    const [first] = this.#waiting;
    this.#waiting = this.#waiting.filter(isWorthRunning);
    const windowEnd = Math.min(this.#end, (this.#waiting[0]?.seed ?? this.#nextUndrawnSeed) + LOOKAHEAD_SEEDS);
    const drawn = Array.from({ length: windowEnd - this.#nextUndrawnSeed }, () =>
      buildSeedSpec(this.#nextUndrawnSeed++, this.#hunt),
    );
    this.#waiting.push(...drawn.filter(isWorthRunning));
    // If no seed fits the budget, the shortest still runs, because a hunt without any trial would be useless.
    const isFirst = first === undefined && onProcesses === 0 && this.#running.size === 0;
    const cheap = this.#waiting.filter((spec) => lengthOf(spec) + overheadMs <= this.#cheapMs);
    const isNew = ({ scenario }: CompleteSpec): boolean => !this.#begun.includes(scenario);
    const candidates = cheap.some(isNew) ? cheap : this.#waiting;
    const findNew = ({ name }: Scenario) => candidates.find((spec) => spec.scenario === name && isNew(spec));
    const spec =
      this.#chooseAfterSimulator() ??
      this.#chooseStandard(cheap) ??
      this.#chooseStandard(this.#waiting) ??
      findNew(rounds) ??
      findNew(manyKeys) ??
      this.#chooseUntested(candidates, isUntested) ??
      candidates[0] ??
      (isFirst ? drawn.sort((a, b) => lengthOf(a) - lengthOf(b))[0] : undefined);
    if (spec === undefined) return null;
    this.#begun.push(spec.scenario);
    this.#waiting = this.#waiting.filter((candidate) => candidate !== spec);
    this.#running.set(spec.seed, spec);
    return { from: spec.seed, count: 1 };
  }

  /** Records a trial's outcome, and updates the estimate of the overhead. A trial that was stopped has no outcome. */
  learn({ from: seed }: SeedBatch, trials: readonly TrialSummary[], ms: number): readonly TrialSummary[] {
    const spec = this.#running.get(seed) as CompleteSpec;
    const tally = this.#tally;
    const outcome = trials.findLast(isCounted)?.outcome;
    this.#running.delete(seed);
    if (outcome !== undefined) tally.processOutcomes.getOrInsert(spec.scenario ?? '', []).push(outcome);
    // If a trial waited for the system, its length does not show its overhead.
    if (outcome === undefined || estimateMainPhaseMs(spec, tally.overheadMs) > spec.timeMs) return trials;
    this.#overheadsMs = [...this.#overheadsMs, Math.max(1, ms - spec.timeMs)].slice(-OVERHEADS_KEPT);
    tally.overheadMs = this.#overheadsMs.toSorted((a, b) => a - b)[this.#overheadsMs.length >> 1] as number;
    return trials;
  }

  /** Whether it has only clean stops, and the store has not closed in any so far. */
  #repeatsFutileStops({ scenario, schedule }: CompleteSpec): boolean {
    const { ineffectiveFaults, tested } = this.#tally;
    return (
      scenario === cleanStops.name && schedule.some(({ kind }) => ineffectiveFaults.has(kind) && !tested.has(kind))
    );
  }

  /** After the scenario of full speed: the faults that a pass needs, and the highest load in every other trial. */
  #chooseAfterSimulator(): CompleteSpec | undefined {
    const { trials, onProcesses, untested } = this.#tally;
    if (trials === onProcesses || this.#begun.length === 0) return undefined;
    const required = this.#chooseUntested(this.#waiting, (name) => untested.includes(name));
    if (required !== undefined || this.#begun.length % 2 === 0) return required;
    const rateOf = ({ ratePerSecond }: CompleteSpec): number => ratePerSecond || Number.MAX_SAFE_INTEGER;
    return this.#waiting.toSorted((a, b) => rateOf(b) - rateOf(a))[0];
  }

  /** Takes a standard scenario that is still untested, and has had the fewest tries. */
  #chooseStandard(candidates: readonly CompleteSpec[]): CompleteSpec | undefined {
    const outcomesOf = ({ name }: Scenario) => this.#tally.processOutcomes.get(name) ?? [];
    return SCENARIOS.filter((scenario) => scenario.standardName && !outcomesOf(scenario).some(isConclusive))
      .filter((scenario) => outcomesOf(scenario).length < TRIES_MAX.standard)
      .filter(({ name }) => !this.#running.values().some(({ scenario }) => scenario === name))
      .sort((a, b) => outcomesOf(a).length - outcomesOf(b).length)
      .flatMap(({ name }) => candidates.find(({ scenario }) => scenario === name) ?? [])[0];
  }

  /** Takes the seed with the most untested faults and workloads. */
  #chooseUntested(
    candidates: readonly CompleteSpec[],
    isUntested: (name: string) => boolean,
  ): CompleteSpec | undefined {
    const underWay = new Set(this.#running.values().flatMap(listWorkloadAndFaults));
    const isWanted = (name: string): boolean =>
      isUntested(name) && !underWay.has(name) && (this.#timesPreferred.get(name) ?? 0) < TRIES_MAX.untested;
    const listWanted = (spec: CompleteSpec): string[] => listWorkloadAndFaults(spec).filter(isWanted);
    const [spec] = candidates.toSorted((a, b) => listWanted(b).length - listWanted(a).length);
    const wanted = spec === undefined ? [] : listWanted(spec);
    for (const name of wanted) increment(this.#timesPreferred, name);
    return wanted.length > 0 ? spec : undefined;
  }
}

const listWorkloadAndFaults = ({ workload, faults, schedule }: CompleteSpec): string[] => [
  ...new Set([workload, ...faults, ...schedule.map(qualifiedFaultName)]),
];
