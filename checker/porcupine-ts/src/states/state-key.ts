/** Gives a user's model the `key` by which the searches remember states: its own, checked, or one made from `equal`. */

import type { GivenModel, Model } from '../model.ts';
import { StateSerializer } from '../state-serializer.ts';
import { whyNotJson } from '../value.ts';
import { StateNumbers } from './state-numbers.ts';

/** States with the same key are equal. With `equal`, the reverse is only likely. */
export const createStateKey = <S, I, O>(model: GivenModel<S, I, O>): Model<S, I, O>['key'] => {
  if (model.key !== undefined) return guardKey(model);
  const numbers = new StateNumbers(model);
  return (state) => numbers.numberOf(state);
};

const guardKey = <S, I, O>(model: Model<S, I, O>): Model<S, I, O>['key'] => {
  const serializer = new StateSerializer();
  return (state) => {
    const key: unknown = model.key(state);
    if (typeof key === 'string') return omitsContents(key, state) ? `${key} ${serializer.serialize(state)}` : key;
    if (typeof key === 'bigint') return `${key}n`;
    if (typeof key === 'number' && !Number.isNaN(key)) return key;
    throw new TypeError(`key of the model ${model.name} answers ${key}: expected a string or a number`);
  };
};

/** Whether a key seems to come from `String` or `JSON.stringify`, applied to something that these cannot show. */
const omitsContents = (key: string, state: unknown): boolean => {
  if (key.includes('[object ')) return true;
  const looksLikeJson = key[0] === '[' || key[0] === '{' || key === 'null';
  if (!looksLikeJson || whyNotJson(state) === null) return false;
  try {
    return key.includes('{}') || key === JSON.stringify(state);
  } catch {
    return false;
  }
};
