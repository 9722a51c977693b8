/**
 * The search for a user's model, which has no method of its own and usually no hints. The greedy search finds most
 * orders, and the sweep proves most violations. Each runs alone while it gets on well, and otherwise takes turns with
 * the general search. While the greedy search is stuck, the sweep also gets as many calls of the model as that has
 * spent there. Whichever ends first decides.
 */

import type { Model } from '../../model.ts';
import type { Timeline } from '../../timeline.ts';
import { createGeneralSearch, GENERAL_METHOD } from '../general.ts';
import type { Search, SearchStatus } from '../search.ts';
import type { Attempt } from './attempt.ts';
import { GreedySearch } from './greedy.ts';
import { Sweep } from './sweep.ts';

const SLICE_STEPS = 200;
/** An attempt that is in trouble gets this share of the general search's steps. */
const EXCESS_SHARE = 1 / 2;
/** The sweep begins once the greedy search has called the model this often without getting further. */
const STUCK_CALLS_MIN = 500;

export class Portfolio<S, I, O> implements Search {
  steps = 0;
  private readonly createGeneral: () => Search;
  private readonly memoryMax: number;
  private attempts: readonly Attempt[];
  private general: Search | undefined;
  private decider: Attempt | Search | undefined;
  private status: SearchStatus = 'more';

  constructor(model: Model<S, I, O>, timeline: Timeline<I, O>, memoryMax: number) {
    this.createGeneral = () => createGeneralSearch(model, timeline);
    this.memoryMax = memoryMax;
    this.attempts = [new GreedySearch(model, timeline), new Sweep(model, timeline)];
  }

  advance(budget: number, interrupted: () => boolean): SearchStatus {
    const end = this.steps + budget;
    while (this.status === 'more' && this.steps < end && !interrupted()) {
      const search = this.chooseSearch();
      const before = search.steps;
      const status = search.advance(Math.min(SLICE_STEPS, end - this.steps), interrupted);
      this.steps += search.steps - before;
      if (status === 'given up') this.attempts = this.attempts.filter((attempt) => attempt !== search);
      else if (status !== 'more') {
        this.status = status;
        this.decider = search;
      }
      // The attempts must not use up the memory with which the general search could decide.
      if (this.memoryBytes > this.memoryMax / 2) this.attempts = [];
    }
    return this.status;
  }

  linearization(): readonly number[] {
    return this.decider!.linearization();
  }

  get method(): string {
    return (this.decider ?? this.general ?? this.attempts[0])?.method ?? GENERAL_METHOD;
  }

  get furthestEvent(): number {
    return (this.decider ?? this.general ?? this.attempts[0])?.furthestEvent ?? 0;
  }

  get memoryBytes(): number {
    return this.attempts.reduce((sum, { memoryBytes }) => sum + memoryBytes, this.general?.memoryBytes ?? 0);
  }

  private chooseSearch(): Attempt | Search {
    const [greedy, sweep] = this.attempts;
    if (greedy instanceof GreedySearch && sweep instanceof Sweep && sweep.excessSteps <= 0)
      if (greedy.stuckCalls > STUCK_CALLS_MIN + sweep.calls) return sweep;
    const attempt = this.attempts.find(({ excessSteps }) => excessSteps <= EXCESS_SHARE * (this.general?.steps ?? 0));
    if (attempt !== undefined) return attempt;
    this.general ??= this.createGeneral();
    return this.general;
  }
}
