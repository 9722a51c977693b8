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
  const kinds = groupUnreturnedByEffect(timeline, effects, isObserver);
  const findsIdle = model.observes === undefined && kinds.length > 0;
  const problem = { method, timeline, table, effects, isObserver, findsIdle, initial, optional, deadEnds };
  return kinds.length === 0 ? new JustInTimeSearch(problem, null) : new RefiningSearch(problem, kinds);
};
