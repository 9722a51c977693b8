/**
 * Chooses the next seed of a hunt on real processes, which has time for only a few trials. The trial of a seed is
 * fixed, so that it can be tried again, but the order is free. Within a window of upcoming seeds, the standard
 * scenarios (standard/) go first, then a cluster's first rounds, a trial with many keys, and then seeds with a fault or
 * workload that is still untested. A seed is skipped if it cannot end within the budget, or would only wait again for a
 * store to close. After a part in the simulator, what that could not test goes before all these.
 *
 * A seed that would take over a quarter of the budget waits while a cheaper scenario is untried. But a standard
 * scenario waits only for other standard ones, because a short hunt would otherwise never get to it.
 */

import type { TrialOutcome } from '../../../history/trial-records.ts';
import { stopsCleanly } from '../../../nemesis/lookup.ts';
import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import { SWEEP_KEYS } from '../../../trial/shapes/shapes.ts';
import { UNTESTED_EXTRA_MS } from '../budget.ts';
import { buildSeedSpec, type Hunt } from '../hunt.ts';
import type { HuntTally } from '../hunt-tally.ts';
import { plainRounds } from './scenarios.ts';
import { chooseStandardTrial } from './standard/progress.ts';
import { buildStandardTrial, type SeedTrial } from './standard/seeds.ts';
import { estimateMainPhaseMs } from './trial-length.ts';

export interface SeedRange {
  readonly from: number;
  /** Exclusive. */
  readonly end: number;
  /** When every trial should have ended, on the clock of `performance.now`. */
  readonly endsAt: number;
  /** How long the system takes to start, or 0 if that is not known. */
  readonly startMs: number;
}

/** No seed runs further ahead of the lowest one that is waiting. */
const LOOKAHEAD_SEEDS = 48;
/**
 * How often one untested fault or workload gets priority. A fault may be unable to reach the system, and must not take
 * over the hunt.
 */
const PREFERRED_TIMES_MAX = 4;
const CHEAP_SHARE = 0.25;
/** The time for starting, recovering and judging, until trials have shown it. */
const GUESSED_OVERHEAD_MS = 2000;
/** The overhead is estimated as the median of this many recent trials. */
const OVERHEADS_KEPT = 9;

export class SeedOrder {
  readonly #hunt: Hunt;
  readonly #tally: HuntTally;
  readonly #range: SeedRange;
  #waiting: SeedTrial[] = [];
  #nextUndrawnSeed: number;
  readonly #running = new Map<number, RunningTrial>();
  readonly #timesPreferred = new Map<string, number>();
  /** The scenarios that have had a seed. */
  readonly #begun = new Set<string | undefined>();
  readonly #cheapMs: number;
  #overheadsMs: number[] = [];
  #chosenCount = 0;
  #hasChosenShapes = false;

  constructor(hunt: Hunt, tally: HuntTally, range: SeedRange) {
    this.#hunt = hunt;
    this.#tally = tally;
    this.#range = range;
    this.#nextUndrawnSeed = range.from;
    this.#cheapMs = CHEAP_SHARE * (tally.effort.wallMs + range.endsAt - performance.now());
    tally.planningMs ??= tally.effort.wallMs;
    tally.overheadMs ||= Math.max(GUESSED_OVERHEAD_MS, range.startMs);
  }

  /** Null if no seed is left that can end in time. */
  next(): number | null {
    const { end, endsAt } = this.#range;
    const { overheadMs, tested, onProcesses } = this.#tally;
    const leftMs = endsAt - performance.now() - overheadMs;
    const lengthOf = ({ spec }: SeedTrial): number => estimateMainPhaseMs(spec, overheadMs);
    const coversUntested = (trial: SeedTrial): boolean =>
      listWorkloadAndFaults(trial).some((name) => !tested.has(name));
    const fitsBudget = (trial: SeedTrial): boolean =>
      lengthOf(trial) <= leftMs + (coversUntested(trial) ? UNTESTED_EXTRA_MS : 0);
    const isWorthRunning = (trial: SeedTrial): boolean => fitsBudget(trial) && !this.#repeatsFutileStops(trial);
    const [first] = this.#waiting;
    this.#waiting = this.#waiting.filter(isWorthRunning);
    const windowEnd = Math.min(end, (this.#waiting[0]?.spec.seed ?? this.#nextUndrawnSeed) + LOOKAHEAD_SEEDS);
    const drawn = Array.from({ length: windowEnd - this.#nextUndrawnSeed }, () =>
      this.#buildTrial(this.#nextUndrawnSeed++),
    );
    this.#waiting.push(...drawn.filter(isWorthRunning));
    // If no seed fits the budget, the shortest still runs, because a hunt without any trial would be useless.
    const isFirst = first === undefined && onProcesses === 0 && this.#running.size === 0;
    // Several standard scenarios share a trial only where that is the cheapest way to have them.
    const cheap = this.#waiting.filter((one) => one.names.length > 1 || lengthOf(one) + overheadMs <= this.#cheapMs);
    const hasCheapUntried = cheap.some(({ names, spec }) => names.length === 0 && !this.#begun.has(spec.scenario));
    const candidates = hasCheapUntried ? cheap : this.#waiting;
    const running = [...this.#running.values()];
    const trial =
      this.#chooseAfterSimulator() ??
      chooseStandardTrial(cheap, running, this.#tally) ??
      chooseStandardTrial(this.#waiting, running, this.#tally) ??
      this.#chooseFirstRounds(candidates) ??
      this.#chooseFirstShapes(candidates) ??
      this.#chooseUntested(candidates, (name) => !tested.has(name)) ??
      candidates[0] ??
      (isFirst ? drawn.sort((a, b) => lengthOf(a) - lengthOf(b))[0] : undefined);
    if (trial === undefined) return null;
    this.#chosenCount++;
    this.#begun.add(trial.spec.scenario);
    this.#waiting = this.#waiting.filter((candidate) => candidate !== trial);
    this.#running.set(trial.spec.seed, { ...trial, began: performance.now() });
    return trial.spec.seed;
  }

  /** Records a trial's outcome, and updates the estimate of the overhead. A trial that was stopped has no outcome. */
  recordEnd(seed: number, outcome: TrialOutcome | undefined): void {
    const { spec, names, began } = this.#running.get(seed) as RunningTrial;
    const tally = this.#tally;
    this.#running.delete(seed);
    if (outcome === undefined) return;
    for (const name of names) tally.standardOutcomes.set(name, [...(tally.standardOutcomes.get(name) ?? []), outcome]);
    // If a trial waited for the system, its length does not show its overhead.
    if (estimateMainPhaseMs(spec, tally.overheadMs) > spec.timeMs) return;
    this.#overheadsMs = [...this.#overheadsMs, Math.max(1, performance.now() - began - spec.timeMs)].slice(
      -OVERHEADS_KEPT,
    );
    tally.overheadMs = this.#overheadsMs.toSorted((a, b) => a - b)[this.#overheadsMs.length >> 1] as number;
  }

  #buildTrial(seed: number): SeedTrial {
    const hunt = this.#hunt;
    const standard = hunt.kind === 'processes' ? buildStandardTrial(seed, hunt) : null;
    return standard ?? { names: [], spec: buildSeedSpec(seed, hunt) };
  }

  /** Whether it is the standard scenario of clean stops, and the store has not closed in any so far. */
  #repeatsFutileStops({ names, spec }: SeedTrial): boolean {
    const { ineffectiveFaults, tested } = this.#tally;
    const stops = names.length === 0 ? [] : spec.schedule.filter(stopsCleanly);
    return stops.some(({ kind }) => ineffectiveFaults.has(kind) && !tested.has(kind));
  }

  /** After the scenario of full speed: the faults that a pass needs, and the highest load in every other trial. */
  #chooseAfterSimulator(): SeedTrial | undefined {
    const { trials, onProcesses, untested } = this.#tally;
    if (trials === onProcesses || this.#chosenCount === 0) return undefined;
    const required = this.#chooseUntested(this.#waiting, (name) => untested.includes(name));
    if (required !== undefined || this.#chosenCount % 2 === 0) return required;
    const rateOf = ({ spec }: SeedTrial): number => spec.ratePerSecond || Number.MAX_SAFE_INTEGER;
    return this.#waiting.toSorted((a, b) => rateOf(b) - rateOf(a))[0];
  }

  #chooseFirstRounds(candidates: readonly SeedTrial[]): SeedTrial | undefined {
    if (this.#begun.has(plainRounds.name)) return undefined;
    return candidates.find(({ spec }) => spec.scenario === plainRounds.name && spec.nodes > 1);
  }

  #chooseFirstShapes(candidates: readonly SeedTrial[]): SeedTrial | undefined {
    if (this.#hasChosenShapes) return undefined;
    const shaped = candidates.filter(({ spec }) => spec.shapes !== undefined);
    this.#hasChosenShapes = shaped.length > 0;
    return shaped.find(({ spec }) => (spec.shapes?.bulkKeys ?? 0) > SWEEP_KEYS) ?? shaped[0];
  }

  /** Takes the seed with the most untested faults and workloads. */
  #chooseUntested(candidates: readonly SeedTrial[], isUntested: (name: string) => boolean): SeedTrial | undefined {
    const underWay = new Set([...this.#running.values()].flatMap(listWorkloadAndFaults));
    const isWanted = (name: string): boolean =>
      isUntested(name) && !underWay.has(name) && (this.#timesPreferred.get(name) ?? 0) < PREFERRED_TIMES_MAX;
    const countWanted = (candidate: SeedTrial): number => listWorkloadAndFaults(candidate).filter(isWanted).length;
    const [trial] = candidates.filter(countWanted).sort((a, b) => countWanted(b) - countWanted(a));
    for (const name of trial === undefined ? [] : listWorkloadAndFaults(trial).filter(isWanted))
      this.#timesPreferred.set(name, (this.#timesPreferred.get(name) ?? 0) + 1);
    return trial;
  }
}

type RunningTrial = SeedTrial & { readonly began: number };

const listWorkloadAndFaults = ({ spec: { workload, faults, schedule } }: SeedTrial): string[] => [
  ...new Set([workload, ...faults, ...schedule.map(qualifiedFaultName)]),
];
