/**
 * Chooses the next seed of a hunt on processes. What a seed means is fixed, so that it can be tried again. Only the order is free: among
 * the next few seeds, one goes first if it has a fault or workload that is still untested, and one is left out if it cannot end in time.
 */

import { aimedName } from '../../../nemesis/schedule.ts';
import type { CompleteSpec } from '../../../trial/spec/schema.ts';
import type { Tally } from '../../tally.ts';
import { UNTESTED_EXTRA_MS } from '../budget.ts';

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
  readonly #specOf: (seed: number) => CompleteSpec;
  readonly #tally: Tally;
  readonly #range: SeedRange;
  #waiting: CompleteSpec[] = [];
  #drawn: number;
  readonly #running = new Map<number, { readonly spec: CompleteSpec; readonly began: number }>();
  readonly #preferred = new Map<string, number>();
  #overheadsMs: number[] = [];

  constructor(specOf: (seed: number) => CompleteSpec, tally: Tally, range: SeedRange) {
    this.#specOf = specOf;
    this.#tally = tally;
    this.#range = range;
    this.#drawn = range.from;
  }

  /** Null if no seed is left that can end in time. */
  next(): number | null {
    const { end, endsAt } = this.#range;
    const leftMs = endsAt - performance.now() - this.#usualOverheadMs();
    const isNew = (spec: CompleteSpec): boolean => namesIn(spec).some((name) => !this.#tally.tested.has(name));
    const fits = (spec: CompleteSpec): boolean => spec.timeMs <= leftMs + (isNew(spec) ? UNTESTED_EXTRA_MS : 0);
    const [first] = this.#waiting;
    this.#waiting = this.#waiting.filter(fits);
    const last = Math.min(end, (this.#waiting[0]?.seed ?? this.#drawn) + WINDOW);
    const drawn = Array.from({ length: last - this.#drawn }, () => this.#specOf(this.#drawn++));
    this.#waiting.push(...drawn.filter(fits));
    // A hunt without any trial would be of no use.
    const isFirst = first === undefined && this.#tally.onProcesses === 0 && this.#running.size === 0;
    const spec = this.#best() ?? (isFirst ? drawn.sort((a, b) => a.timeMs - b.timeMs)[0] : undefined);
    if (spec === undefined) return null;
    this.#waiting = this.#waiting.filter((one) => one !== spec);
    this.#running.set(spec.seed, { spec, began: performance.now() });
    return spec.seed;
  }

  ended(seed: number, hasResult: boolean): void {
    const { spec, began } = this.#running.get(seed) as { spec: CompleteSpec; began: number };
    this.#running.delete(seed);
    const overheadMs = Math.max(0, performance.now() - began - spec.timeMs);
    if (hasResult) this.#overheadsMs = [...this.#overheadsMs, overheadMs].slice(-OVERHEADS_KEPT);
  }

  #best(): CompleteSpec | undefined {
    const underWay = new Set([...this.#running.values()].flatMap(({ spec }) => namesIn(spec)));
    const isWanted = (name: string): boolean =>
      !this.#tally.tested.has(name) && !underWay.has(name) && (this.#preferred.get(name) ?? 0) < PREFERRED_TIMES_MAX;
    const spec = this.#waiting.find((one) => namesIn(one).some(isWanted));
    for (const name of spec === undefined ? [] : namesIn(spec).filter(isWanted))
      this.#preferred.set(name, (this.#preferred.get(name) ?? 0) + 1);
    return spec ?? this.#waiting[0];
  }

  #usualOverheadMs(): number {
    const guessedMs = Math.max(GUESSED_OVERHEAD_MS, this.#range.startMs);
    return this.#overheadsMs.toSorted((a, b) => a - b)[this.#overheadsMs.length >> 1] ?? guessedMs;
  }
}

const namesIn = ({ workload, faults, schedule }: CompleteSpec): string[] => [
  ...new Set([workload, ...faults, ...schedule.map(aimedName)]),
];
