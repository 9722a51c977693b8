/**
 * Refuses ranges of keys that have no clear meaning. Stores disagree about an empty end, a limit of 0 and the order of
 * numbers, and a wrong guess would accuse a correct store or pass a broken one.
 */

import { compareNumbers, isNumericKey, parseNumericKey } from '../../history/declarations/key-order.ts';
import { readsManyKeys } from '../../history/declarations/key-reads.ts';
import {
  findKeyOrder,
  type KeyRange,
  listReads,
  listTypedKeys,
  rangeOf,
  recordedEndOf,
  recordedLimitOf,
} from '../../history/declarations/keys-and-values.ts';
import type { Operation } from '../../history/operation.ts';
import { createOperationError, shortJson } from './history-model.ts';

const END_FORM = 'the first key beyond the range, or null if the range goes on to the last key';
/** In some stores these mean "to the last key", and in others "only this key". */
const UNCLEAR_ENDS = ['', '\0'];

const hasKeysInAnswer = (call: Operation): boolean => listReads(call).length > 0;
const isNumber = (key: string): boolean => !Number.isNaN(parseNumericKey(key));

/** Throws ModelError. */
export function requireClearRanges(operations: readonly Operation[]): void {
  const calls = operations.filter((operation) => recordedEndOf(operation) !== undefined);
  calls.forEach(requireClearForm);
  requireOneKeyOrder(calls, operations);
  const compare = findKeyOrder(calls);
  const emptyRanges = calls.filter((call) => {
    const { from, to } = rangeOf(call) as KeyRange;
    return to !== null && compare(to, from) <= 0;
  });
  // A test that draws its bounds may ask for an empty range now and then.
  const backwards = emptyRanges.length === calls.length ? calls[0] : emptyRanges.find(hasKeysInAnswer);
  if (backwards !== undefined) {
    const problem = `has the end ${shortJson(recordedEndOf(backwards) ?? null)}, which is not above its first key`;
    throw createOperationError(backwards, problem, `${END_FORM}, and the keys in ascending order`);
  }
  const withZeroLimit = calls.filter((call) => Number(recordedLimitOf(call) ?? 1) <= 0);
  const [first] = withZeroLimit;
  if (first !== undefined && !withZeroLimit.some(hasKeysInAnswer)) {
    const problem = `has the limit ${recordedLimitOf(first)}, which may mean no keys or all`;
    throw createOperationError(first, problem, 'a limit from 1, or null for none');
  }
}

function requireClearForm(call: Operation): void {
  const range = rangeOf(call);
  if (range !== null && UNCLEAR_ENDS.some((end) => end === range.to))
    throw createOperationError(
      call,
      `has the end ${shortJson(range.to)}, which stores read in different ways`,
      END_FORM,
    );
  const limit = recordedLimitOf(call);
  const hasFurtherArguments = readsManyKeys(call) && Array.isArray(call.value) && call.value.length > 2;
  if (range === null || hasFurtherArguments || (limit !== null && !Number.isSafeInteger(limit)))
    throw createOperationError(call, `has the value ${shortJson(call.value)}`, `${END_FORM}; or [end, limit]`);
  if (mayHoldBothBounds(call))
    throw createOperationError(
      call,
      `has no key and the value ${shortJson(call.value)}, which may be [first key, end] or [end, limit]`,
      'its first key as the key',
    );
}

/** A limit is a number, so it cannot be the end of a range that begins with a text. */
function mayHoldBothBounds(call: Operation): boolean {
  const end = recordedEndOf(call) ?? null;
  if (call.key !== null || !readsManyKeys(call) || !Array.isArray(call.value) || end === null) return false;
  return isNumericKey(end) || recordedLimitOf(call) === null;
}

function requireOneKeyOrder(calls: readonly Operation[], operations: readonly Operation[]): void {
  const expected = 'keys that are all texts, ordered by their bytes, or all numbers';
  const isNumeric = findKeyOrder(calls) === compareNumbers;
  let isOrderKnown = false;
  for (const call of calls)
    for (const key of listTypedKeys(call)) {
      isOrderKnown = true;
      if (isNumericKey(key) !== isNumeric)
        throw createOperationError(
          call,
          `has the key ${shortJson(key)} among ${isNumeric ? 'numbers' : 'texts'}`,
          expected,
        );
    }
  if (isOrderKnown && !isNumeric) return;
  const text = operations.find(({ key }) => key !== null && !isNumber(key));
  if (isNumeric && text !== undefined)
    throw createOperationError(text, `has the key ${shortJson(text.key)}, but ranges have numbers`, expected);
  const open = calls.find(({ key, outcome }) => key !== null && outcome === 'ok');
  if (!isOrderKnown && text === undefined && open !== undefined)
    throw createOperationError(open, 'does not show whether its keys are ordered as texts or as numbers', 'an end');
}
