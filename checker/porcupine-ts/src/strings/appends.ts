/**
 * Strings that grow: get, put, append, cas and delete on one key. This is the general search, with states and
 * operations merged where no answer tells them apart. `next-target.ts` does that for states.
 */

import type { Model, Value } from '../model.ts';
import { generalSearch } from '../search/general.ts';
import type { Relaxation, Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { isAt } from '../value.ts';
import type { GrowthOf } from './growth.ts';
import { LOST_STRING, NextTargetCheck } from './next-target.ts';

/** Looking for unseen writes cannot be interrupted, so it stops after this many characters. */
const SCANNED_MAX = 2 ** 26;

/** @returns the search for a history of such operations on one key */
export const appendPath = <I, O>(
  model: Model<Value, I, O>,
  growth: GrowthOf<I, O>,
): ((timeline: Timeline<I, O>, relaxation?: Relaxation<Value>) => Search) => {
  const withLost: Model<Value, I, O> = {
    ...model,
    step(state, input, output) {
      if (state !== LOST_STRING || growth.appends(input) === undefined) return model.step(state, input, output);
      return growth.target(input, output) === undefined ? state : undefined;
    },
  };
  return (timeline, relaxation = {}) => {
    const deadEnds = new NextTargetCheck(timeline, growth, relaxation.optional ?? null);
    const haveAllReturned = timeline.completed === timeline.operations.length;
    const merged = haveAllReturned ? withLost : withUnseenAlike(withLost, timeline, growth);
    return generalSearch(merged, timeline, relaxation, deadEnds, 'append-only strings');
  };
};

/**
 * A write whose text is in no answer and no comparison always leads to the lost string, so all such appends have one
 * effect, and all such puts another. They cannot be dropped: one of them may be the reason why a cas was refused.
 */
const withUnseenAlike = <I, O>(
  model: Model<Value, I, O>,
  { operations }: Timeline<I, O>,
  growth: GrowthOf<I, O>,
): Model<Value, I, O> => {
  const seen = operations
    .flatMap(({ input, output }) => growth.compares(input) ?? growth.target(input, output) ?? [])
    .filter((text, at, texts) => !isAt(texts[at + 1] ?? '', text, 0));
  const length = seen.reduce((sum, text) => sum + text.length, 0);
  let scanned = 0;
  const isUnseen = (piece: string | undefined): boolean => {
    if (piece === undefined || piece === '') return false;
    scanned += length;
    return scanned < SCANNED_MAX && !seen.some((text) => text.includes(piece));
  };
  return {
    ...model,
    effect(input, output) {
      const isBlind = growth.compares(input) === undefined && growth.target(input, output) === undefined;
      if (isBlind && isUnseen(growth.appends(input))) return 'unseen append';
      return isBlind && isUnseen(growth.resets(input, output)) ? 'unseen put' : model.effect?.(input, output);
    },
  };
};
