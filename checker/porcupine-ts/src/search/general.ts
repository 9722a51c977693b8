/**
 * Sets up the linearizability search that works for any model: Lowe's just-in-time search. If some operations never
 * returned, they are grouped into kinds of equal effect, and a `RefiningSearch` runs several such searches.
 */

import type { Model } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import { Effects } from './effects.ts';
import { JustInTimeSearch } from './just-in-time.ts';
import type { DeadEndCheck, Relaxation, Search } from './search.ts';
import { StepTable } from './step-table.ts';
import { groupUnreturnedByEffect } from './unreturned/kinds.ts';
import { RefiningSearch } from './unreturned/refine.ts';

export const GENERAL_METHOD = 'just-in-time search';

/** `optional` flags operations that need not take effect, and `deadEnds` is a model's own lookahead for pruning. */
export const createGeneralSearch = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  { initial = model.init(), optional }: Relaxation<S> = {},
  deadEnds: DeadEndCheck<S> | null = null,
  method = GENERAL_METHOD,
): Search => {
  const table = new StepTable(model, timeline);
  const effects = new Effects(model, timeline);
  const isObserver = timeline.operations.map(({ input, output }) => model.observes?.(input, output) === true);
  const unreturnedKinds = groupUnreturnedByEffect(timeline, effects, isObserver);
  // If the model does not name its read-only operations (observers), the search detects those that change nothing.
  const findsIdle = model.observes === undefined && unreturnedKinds.length > 0;
  const problem = { method, timeline, table, effects, isObserver, findsIdle, initial, optional, deadEnds };
  return unreturnedKinds.length === 0
    ? new JustInTimeSearch(problem, null)
    : new RefiningSearch(problem, unreturnedKinds);
};
