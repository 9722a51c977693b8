/**
 * The rule by which a nightly run spends its budget: work gets only the time that more telling work leaves.
 *
 * 1. Required work: regressions, canaries, trials with a number of `seeds`, and at least one trial or hunt.
 * 2. Core trials: the first to partition and the first to kill each system.
 * 3. Shrinking a new failure, or measuring its rate.
 * 4. The hunt's share. The hunt runs last, so it also gets whatever is left over.
 * 5. Optional trials: the other combinations, and then further seeds.
 *
 * The plan applies the rule to estimates, and `Budget` applies it again to the clock. The budget decides what begins,
 * and stops no trial. So a slow machine tests less or ends late, but reaches the same verdicts.
 */

import { OVERTIME_MS } from '../investigation/investigate.ts';
import type { HuntItem, PlanItem, TrialItem } from './plan-item.ts';

export interface TimeLeft {
  readonly leftMs: number;
  /** The part of it that is reserved for hunting. */
  readonly huntMs: number;
}

/** A worker's job that still runs this long after its time counts as hung. */
export const HUNG_AFTER_MS = 60_000;
/** A hunt whose seeds take milliseconds gets this long even if the run is late. */
export const QUICK_HUNT_MS = 3000;
/** A failure that is found at the very end may be shrunk for this share of the budget, within the overtime. */
const OVERTIME_SHARE = 0.03;
/** Replays may take this long even if required work fills the budget. Otherwise no failure could ever be closed. */
const REPLAY_MS_MIN = 30_000;

export const sumEstimatesMs = (items: readonly { readonly estimateMs: number }[]): number =>
  items.reduce((sum, { estimateMs }) => sum + estimateMs, 0);

/** The time within which a trial must be expected to end. */
export const computeRoomMs = ({ priority }: Pick<TrialItem, 'priority'>, { leftMs, huntMs }: TimeLeft): number =>
  priority === 'optional' ? leftMs - huntMs : leftMs;

export const isOptional = (item: PlanItem): boolean => item.kind === 'trial' && item.priority === 'optional';

const paceKeyOf = (item: TrialItem | HuntItem): string =>
  `${item.system} ${item.kind === 'trial' ? item.spec.world : item.world}`;

/** The clock of one machine's part of a plan. */
export class Budget implements TimeLeft {
  readonly huntMs: number;
  readonly overtimeMs: number;
  /** Whether a trial or a hunt has ended. */
  hasTested = false;
  readonly #items: readonly PlanItem[];
  readonly #budgetMs: number;
  readonly #startedAt: number;
  /** For each system and world, the factor by which its latest passing trial exceeded its estimate. */
  readonly #slowdowns = new Map<string, number>();

  constructor(items: readonly PlanItem[], budgetMs: number, spentMs = 0) {
    this.#startedAt = performance.now() - spentMs;
    this.#items = items;
    this.#budgetMs = budgetMs;
    this.huntMs = budgetMs * items.reduce((sum, item) => sum + (item.kind === 'hunt' ? item.share : 0), 0);
    this.overtimeMs = Math.min(budgetMs * OVERTIME_SHARE, OVERTIME_MS);
  }

  get leftMs(): number {
    return this.#startedAt + this.#budgetMs - performance.now();
  }

  /** The time for replaying earlier failures, before the first item. Half always remains for finding new ones. */
  get replayMs(): number {
    return Math.min(this.leftMs / 2, Math.max(this.#freeMsFrom(0), REPLAY_MS_MIN));
  }

  admits(item: PlanItem): boolean {
    if (item.kind === 'corpus' || item.kind === 'canary' || !this.hasTested) return true;
    if (item.kind === 'hunt') return item.leastMs <= QUICK_HUNT_MS || this.#expectMs(item) <= this.leftMs;
    if (item.priority !== 'required') return this.#expectMs(item) <= computeRoomMs(item, this);
    // It is left out only if the configuration asks for too much, and never because the machine is slow.
    const plannedEndMs = sumEstimatesMs(this.#items.slice(0, this.#items.indexOf(item) + 1));
    return item.estimateMs <= this.leftMs || plannedEndMs <= this.#budgetMs;
  }

  /** How long a hunt may run, or a trial together with the shrinking of its failure. */
  allotMs(item: PlanItem): number {
    const index = this.#items.indexOf(item);
    if (item.kind !== 'hunt') return this.#freeMsFrom(index + 1);
    const huntsLeft = this.#items.slice(index).filter(({ kind }) => kind === 'hunt').length;
    return Math.max(this.leftMs / huntsLeft, item.leastMs);
  }

  /** A failure says nothing about the machine's speed, because it may have waited for a recovery, or been shrunk. */
  recordEnd(item: PlanItem, wallMs: number, hasPassed: boolean): void {
    this.hasTested ||= item.kind === 'trial' || item.kind === 'hunt';
    if (item.kind === 'trial' && hasPassed) this.#slowdowns.set(paceKeyOf(item), Math.max(1, wallMs / item.estimateMs));
  }

  #expectMs(item: TrialItem | HuntItem): number {
    return (item.kind === 'hunt' ? item.leastMs : item.estimateMs) * (this.#slowdowns.get(paceKeyOf(item)) ?? 1);
  }

  /** The time that the required and core items from this position on will leave. */
  #freeMsFrom(index: number): number {
    return this.leftMs - sumEstimatesMs(this.#items.slice(index).filter((item) => !isOptional(item)));
  }
}
