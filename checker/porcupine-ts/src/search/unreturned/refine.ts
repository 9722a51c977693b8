/**
 * Decides a history in which operations never returned. An exact search would visit a configuration once for each set
 * of them that it could have spent on the way. Two cheaper searches take turns instead, and each gets closer to the
 * exact one whenever it ends without a proof.
 *
 * The strict search counts exactly, but visits a configuration only a few times. An order that it finds is a pass. If
 * it finds none and skipped no visit, that is a violation. Otherwise it starts again and allows more visits.
 *
 * The generous search lets unreturned operations repeat freely. If it finds no order, that is a violation. An order
 * that overspends nothing is a pass. Otherwise it starts again and counts the overspent kinds. Where repeating leads to
 * ever new states, as in a counter, it also limits the total of the other kinds.
 */

import { JustInTimeSearch } from '../just-in-time.ts';
import type { Problem } from '../problem.ts';
import type { Search, SearchStatus } from '../search.ts';
import { assignMembers, type Kind } from './kinds.ts';
import { Supply } from './supply.ts';

const FIRST_VISITS_MAX = 1;
const VISITS_GROWTH = 4;
/** The generous search gets this many steps for each step of the strict one. */
const GENEROUS_SHARE = 4;
const SLICE_STEPS = 500;

export class RefiningSearch<S, I, O> implements Search {
  readonly method: string;
  steps = 0;
  furthestEvent = 0;
  private readonly problem: Problem<S, I, O>;
  private readonly kinds: readonly Kind[];
  private status: SearchStatus = 'more';
  private order: readonly number[] = [];

  private strict: JustInTimeSearch<S, I, O> | null = null;
  private visitsMax = FIRST_VISITS_MAX;

  private generous: JustInTimeSearch<S, I, O> | null = null;
  private readonly counted = new Set<Kind>();
  private limitsTotal = false;
  /** The generous search has its turn until `steps` reaches this. */
  private generousUntil = 0;

  constructor(problem: Problem<S, I, O>, kinds: readonly Kind[]) {
    this.method = problem.method;
    this.problem = problem;
    this.kinds = kinds;
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    const end = this.steps + budget;
    while (this.status === 'more' && this.steps < end) {
      const isGenerous = this.steps < this.generousUntil;
      const search = isGenerous ? this.generousSearch() : this.strictSearch();
      const before = search.steps;
      const status = search.advance(Math.min(SLICE_STEPS, end - this.steps), interrupted);
      this.steps += search.steps - before;
      if (!isGenerous) this.furthestEvent = Math.max(this.furthestEvent, search.furthestEvent);
      if (status === 'pass') this.onOrder(search.linearization());
      else if (status === 'violation') this.onNoOrder(search);
      else if (isGenerous) this.limitEndlessRepeats(search);
      if (this.problem.table.mustStop) break;
    }
    return this.status;
  }

  linearization(): readonly number[] {
    return this.order;
  }

  get memoryBytes(): number {
    return this.problem.table.memoryBytes + (this.strict?.ownBytes ?? 0) + (this.generous?.ownBytes ?? 0);
  }

  private strictSearch(): JustInTimeSearch<S, I, O> {
    const { problem, kinds } = this;
    this.strict ??= new JustInTimeSearch(problem, new Supply(kinds, oneEach(kinds)), this.visitsMax);
    return this.strict;
  }

  private generousSearch(): JustInTimeSearch<S, I, O> {
    const { problem, kinds, counted } = this;
    const others = this.limitsTotal ? kinds.filter((kind) => !counted.has(kind)) : [];
    this.generous ??= new JustInTimeSearch(problem, new Supply(kinds, [...oneEach(counted), others]));
    return this.generous;
  }

  private onOrder(found: readonly number[]): void {
    const { order, overspent } = assignMembers(this.problem.timeline, this.kinds, found);
    if (overspent.size === 0) [this.status, this.order] = ['pass', order];
    for (const kind of overspent) this.counted.add(kind);
    this.generous = null;
  }

  private onNoOrder({ isExhaustive, furthestEvent, steps }: JustInTimeSearch<S, I, O>): void {
    if (isExhaustive) {
      [this.status, this.furthestEvent] = ['violation', furthestEvent];
      return;
    }
    this.strict = null;
    this.visitsMax *= VISITS_GROWTH;
    this.generousUntil = this.steps + GENEROUS_SHARE * steps;
  }

  private limitEndlessRepeats({ longestDetour }: JustInTimeSearch<S, I, O>): void {
    const { operations, completed } = this.problem.timeline;
    if (longestDetour <= operations.length - completed) return;
    this.limitsTotal = true;
    this.generous = null;
  }
}

const oneEach = (kinds: Iterable<Kind>): Kind[][] => Array.from(kinds, (kind) => [kind]);
