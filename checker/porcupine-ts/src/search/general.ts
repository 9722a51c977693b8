/** The search for any model. It is one just-in-time search, or several if some operations never returned. */

import type { Model } from '../model.ts';
import type { Timeline } from '../timeline.ts';
import { Effects } from './effects.ts';
import { JustInTimeSearch } from './just-in-time.ts';
import type { DeadEndCheck, Relaxation, Search } from './search.ts';
import { StepTable } from './steps.ts';
import { kindsOf } from './unreturned/kinds.ts';
import { RefiningSearch } from './unreturned/refine.ts';

export const GENERAL_METHOD = 'just-in-time search';

export const generalSearch = <S, I, O>(
  model: Model<S, I, O>,
  timeline: Timeline<I, O>,
  { initial = model.init(), optional }: Relaxation<S> = {},
  deadEnds: DeadEndCheck<S> | null = null,
  method = GENERAL_METHOD,
): Search => {
  const table = new StepTable(model, timeline);
  const effects = new Effects(model, timeline);
  const isObserver = timeline.operations.map(({ input, output }) => model.observes?.(input, output) === true);
  const kinds = kindsOf(timeline, effects, isObserver);
  const findsIdle = model.observes === undefined && kinds.length > 0;
  const problem = { method, timeline, table, effects, isObserver, findsIdle, initial, optional, deadEnds };
  return kinds.length === 0 ? new JustInTimeSearch(problem, null) : new RefiningSearch(problem, kinds);
};
