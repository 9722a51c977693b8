/**
 * Chooses the next seed of a hunt on processes. What a seed means is fixed, so that it can be tried again. Only the
 * order is free: among the next few seeds, the classic scenarios go first, and then those with a fault or workload that
 * is still untested. A seed is left out if it cannot end in time.
 */

import type { TrialOutcome } from '../../../history/trial-records.ts';
import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import type { Tally } from '../../tally.ts';
import { UNTESTED_EXTRA_MS } from '../budget.ts';
import { type Hunt, specOfSeed } from '../hunt.ts';
import { nextClassic } from './classics/progress.ts';
import { classicTrial, type SeedTrial } from './classics/seeds.ts';
import { expectedMs } from './trial-length.ts';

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
const WINDOW = 48;
/** A fault may be unable to reach the system, and must not take over the hunt. */
const PREFERRED_TIMES_MAX = 4;
/** The time for starting, recovering and judging, until trials have shown it. */
const GUESSED_OVERHEAD_MS = 2000;
const OVERHEADS_KEPT = 9;

export class SeedOrder {
  readonly #hunt: Hunt;
  readonly #tally: Tally;
  readonly #range: SeedRange;
  #waiting: SeedTrial[] = [];
  #drawn: number;
  readonly #running = new Map<number, Running>();
  readonly #preferred = new Map<string, number>();
  #overheadsMs: number[] = [];

  constructor(hunt: Hunt, tally: Tally, range: SeedRange) {
    this.#hunt = hunt;
    this.#tally = tally;
    this.#range = range;
    this.#drawn = range.from;
    tally.planningMs ??= tally.effort.wallMs;
    tally.overheadMs ||= Math.max(GUESSED_OVERHEAD_MS, range.startMs);
  }

  /** Null if no seed is left that can end in time. */
  next(): number | null {
    const { end, endsAt } = this.#range;
    const { overheadMs, tested, onProcesses } = this.#tally;
    const leftMs = endsAt - performance.now() - overheadMs;
    const lengthOf = ({ spec }: SeedTrial): number => expectedMs(spec, overheadMs);
    const isNew = (trial: SeedTrial): boolean => namesIn(trial).some((name) => !tested.has(name));
    const fits = (trial: SeedTrial): boolean => lengthOf(trial) <= leftMs + (isNew(trial) ? UNTESTED_EXTRA_MS : 0);
    const [first] = this.#waiting;
    this.#waiting = this.#waiting.filter(fits);
    const last = Math.min(end, (this.#waiting[0]?.spec.seed ?? this.#drawn) + WINDOW);
    const drawn = Array.from({ length: last - this.#drawn }, () => this.#trialOf(this.#drawn++));
    this.#waiting.push(...drawn.filter(fits));
    // A hunt without any trial would be of no use.
    const isFirst = first === undefined && onProcesses === 0 && this.#running.size === 0;
    const trial =
      nextClassic(this.#waiting, [...this.#running.values()], this.#tally) ??
      this.#best() ??
      (isFirst ? drawn.sort((a, b) => lengthOf(a) - lengthOf(b))[0] : undefined);
    if (trial === undefined) return null;
    this.#waiting = this.#waiting.filter((one) => one !== trial);
    this.#running.set(trial.spec.seed, { ...trial, began: performance.now() });
    return trial.spec.seed;
  }

  /** A trial that was stopped has no outcome. */
  ended(seed: number, outcome: TrialOutcome | undefined): void {
    const { spec, names, began } = this.#running.get(seed) as Running;
    const tally = this.#tally;
    this.#running.delete(seed);
    if (outcome === undefined) return;
    for (const name of names) tally.classics.set(name, [...(tally.classics.get(name) ?? []), outcome]);
    // If a trial waited for the system, its length does not show its overhead.
    if (expectedMs(spec, tally.overheadMs) > spec.timeMs) return;
    this.#overheadsMs = [...this.#overheadsMs, Math.max(1, performance.now() - began - spec.timeMs)].slice(
      -OVERHEADS_KEPT,
    );
    tally.overheadMs = this.#overheadsMs.toSorted((a, b) => a - b)[this.#overheadsMs.length >> 1] as number;
  }

  #trialOf(seed: number): SeedTrial {
    const hunt = this.#hunt;
    const classic = hunt.kind === 'processes' ? classicTrial(seed, hunt.hunted, hunt.plan, hunt.bugs) : null;
    return classic ?? { names: [], spec: specOfSeed(seed, hunt) };
  }

  #best(): SeedTrial | undefined {
    const underWay = new Set([...this.#running.values()].flatMap(namesIn));
    const isWanted = (name: string): boolean =>
      !this.#tally.tested.has(name) && !underWay.has(name) && (this.#preferred.get(name) ?? 0) < PREFERRED_TIMES_MAX;
    const trial = this.#waiting.find((one) => namesIn(one).some(isWanted));
    for (const name of trial === undefined ? [] : namesIn(trial).filter(isWanted))
      this.#preferred.set(name, (this.#preferred.get(name) ?? 0) + 1);
    return trial ?? this.#waiting[0];
  }
}

type Running = SeedTrial & { readonly began: number };

const namesIn = ({ spec: { workload, faults, schedule } }: SeedTrial): string[] => [
  ...new Set([workload, ...faults, ...schedule.map(qualifiedFaultName)]),
];
