/**
 * Decides a history in which some operations never returned, by refining two approximations. Such operations are
 * grouped into kinds of equal effect. An exact search would visit a configuration once for each set of them that it
 * could have used on the way. Two cheaper searches take turns instead, and each gets closer to the exact one whenever
 * it ends without a proof.
 *
 * The strict search under-approximates: it counts exactly, but visits a configuration only a few times. An order that
 * it finds is a pass. If it finds none and skipped no visit, that is a violation. Otherwise it starts again and allows
 * more visits.
 *
 * The relaxed search over-approximates: it lets unreturned operations repeat freely. If it finds no order, that is a
 * violation. An order that uses no more of any kind than were called is a pass. Otherwise it starts again and counts
 * the overspent kinds. Where repeating leads to ever new states, as in a counter, it also limits the total of the other
 * kinds.
 */

import { JustInTimeSearch } from '../just-in-time.ts';
import type { SearchProblem } from '../problem.ts';
import type { Search, SearchStatus } from '../search.ts';
import { assignMembers, type UnreturnedKind } from './kinds.ts';
import { Supply } from './supply.ts';

const FIRST_VISITS_MAX = 1;
const VISITS_GROWTH = 4;
/** The relaxed search gets this many steps for each step of the strict one. */
const RELAXED_SHARE = 4;
const SLICE_STEPS = 500;

export class RefiningSearch<S, I, O> implements Search {
  readonly method: string;
  steps = 0;
  furthestEvent = 0;
  private readonly problem: SearchProblem<S, I, O>;
  private readonly kinds: readonly UnreturnedKind[];
  private status: SearchStatus = 'more';
  private order: readonly number[] = [];

  private strict: JustInTimeSearch<S, I, O> | null = null;
  private visitsMax = FIRST_VISITS_MAX;

  private relaxed: JustInTimeSearch<S, I, O> | null = null;
  private readonly counted = new Set<UnreturnedKind>();
  private limitsTotal = false;
  /** The relaxed search has its turn until `steps` reaches this. */
  private relaxedUntil = 0;

  constructor(problem: SearchProblem<S, I, O>, kinds: readonly UnreturnedKind[]) {
    this.method = problem.method;
    this.problem = problem;
    this.kinds = kinds;
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    const end = this.steps + budget;
    while (this.status === 'more' && this.steps < end) {
      const isRelaxed = this.steps < this.relaxedUntil;
      const search = isRelaxed ? this.getRelaxedSearch() : this.getStrictSearch();
      const before = search.steps;
      const status = search.advance(Math.min(SLICE_STEPS, end - this.steps), interrupted);
      this.steps += search.steps - before;
      if (!isRelaxed) this.furthestEvent = Math.max(this.furthestEvent, search.furthestEvent);
      if (status === 'pass') this.onOrder(search.linearization());
      else if (status === 'violation') this.onNoOrder(search);
      else if (isRelaxed) this.limitEndlessRepeats(search);
      if (this.problem.table.mustStop) break;
    }
    return this.status;
  }

  linearization(): readonly number[] {
    return this.order;
  }

  get memoryBytes(): number {
    return this.problem.table.memoryBytes + (this.strict?.ownBytes ?? 0) + (this.relaxed?.ownBytes ?? 0);
  }

  private getStrictSearch(): JustInTimeSearch<S, I, O> {
    const { problem, kinds } = this;
    this.strict ??= new JustInTimeSearch(problem, new Supply(kinds, toSeparateAccounts(kinds)), this.visitsMax);
    return this.strict;
  }

  private getRelaxedSearch(): JustInTimeSearch<S, I, O> {
    const { problem, kinds, counted } = this;
    const others = this.limitsTotal ? kinds.filter((kind) => !counted.has(kind)) : [];
    this.relaxed ??= new JustInTimeSearch(problem, new Supply(kinds, [...toSeparateAccounts(counted), others]));
    return this.relaxed;
  }

  private onOrder(found: readonly number[]): void {
    const { order, overspent } = assignMembers(this.problem.timeline, this.kinds, found);
    if (overspent.size === 0) {
      this.status = 'pass';
      this.order = order;
    }
    for (const kind of overspent) this.counted.add(kind);
    this.relaxed = null;
  }

  private onNoOrder({ isExhaustive, furthestEvent, steps }: JustInTimeSearch<S, I, O>): void {
    if (isExhaustive) {
      this.status = 'violation';
      this.furthestEvent = furthestEvent;
      return;
    }
    this.strict = null;
    this.visitsMax *= VISITS_GROWTH;
    this.relaxedUntil = this.steps + RELAXED_SHARE * steps;
  }

  /**
   * A detour is a run of unreturned operations. One that is longer than their number shows that repeats may never end.
   */
  private limitEndlessRepeats({ longestDetour }: JustInTimeSearch<S, I, O>): void {
    const { operations, completed } = this.problem.timeline;
    if (longestDetour <= operations.length - completed) return;
    this.limitsTotal = true;
    this.relaxed = null;
  }
}

/** A `Supply` counts per account, so an account for each kind makes the count exact. */
const toSeparateAccounts = (kinds: Iterable<UnreturnedKind>): UnreturnedKind[][] => Array.from(kinds, (kind) => [kind]);
