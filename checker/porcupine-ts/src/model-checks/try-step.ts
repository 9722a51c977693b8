/** What the model checks share. They call a user's `step` with answers that were never recorded. */

import type { Model, ModelByEquality } from '../model.ts';

export const THREW: unique symbol = Symbol('threw');

/** A model need not cope with a made-up answer, so an exception is no error here. */
export const tryStep = <S, I, O>(
  model: Model<S, I, O>,
  state: S,
  input: I,
  answer: unknown,
): S | undefined | typeof THREW => {
  try {
    return model.step(state, input, answer as O);
  } catch {
    return THREW;
  }
};

/** Asks `equal` too, because the keys derived from it may differ for equal states. False if the comparison throws. */
export const isSameState = <S, I, O>(model: Model<S, I, O>, a: S, b: S): boolean => {
  try {
    const compared = model as Partial<Pick<ModelByEquality<S, I, O>, 'equal'>>;
    return a === b || model.key(a) === model.key(b) || compared.equal?.(a, b) === true;
  } catch {
    return false;
  }
};

/** The name of an input's operation, if it is in one of the usual places. */
export const kindOf = (input: unknown): unknown => {
  if (typeof input !== 'object' || input === null) return typeof input === 'string' ? input : undefined;
  const { f, op, type, kind } = input as { readonly [field: string]: unknown };
  return f ?? op ?? type ?? kind;
};
