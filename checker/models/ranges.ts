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
import type { Json, Operation } from '../../history/operation.ts';
import { type AlternativeInterpretation, createOperationError, shortJson } from './history-model.ts';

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

const withEnd = (call: Operation, end: Json): Operation => ({
  ...call,
  value: Array.isArray(call.value) ? call.value.with(0, end) : end,
});

/** Some stores include the end in the range. */
export const INCLUSIVE_END: AlternativeInterpretation = {
  options: {},
  rewrite: (operations) =>
    operations.map((call) => {
      const end = recordedEndOf(call);
      if (typeof end === 'number') return withEnd(call, end + 1);
      return typeof end === 'string' && !isNumericKey(end) ? withEnd(call, `${end}\0`) : call;
    }),
  note: 'a violation only if a range excludes its end; if it includes it, it passes: record the first key beyond the range as its end',
};

/** Some stores, such as LevelDB, call the end of a range its limit. With numbers for keys, the two look alike. */
export const LIMIT_AS_END: AlternativeInterpretation = {
  options: {},
  rewrite: (operations) =>
    operations.map((call) => {
      const limit = recordedLimitOf(call);
      return limit !== null && recordedEndOf(call) === null ? { ...call, value: limit } : call;
    }),
  note: 'a violation only if the limit of a scan counts keys; if it is the end of the range, it passes: record it as the value',
};

/** A call with a key and no end may have asked for the keys that begin with it. */
export const PREFIX_INSTEAD_OF_NO_END: AlternativeInterpretation = {
  options: {},
  rewrite: (operations) =>
    operations.map((call) => {
      if (call.key === null || recordedEndOf(call) !== null) return call;
      return withEnd(call, `${call.key}\u{10ffff}`);
    }),
  note: 'a violation only if a range without an end goes on to the last key; if its key is a prefix, it passes: record the first key beyond that prefix as its end',
};

/** The longest answers may have been cut off by a limit that the history does not show. */
export const UNRECORDED_LIMIT: AlternativeInterpretation = {
  options: {},
  rewrite(operations) {
    const countKeys = (call: Operation): number => (readsManyKeys(call) ? listReads(call).length : 0);
    const limit = operations.reduce((most, call) => Math.max(most, countKeys(call)), 1);
    const mayBeCut = (call: Operation): boolean => countKeys(call) === limit && !Array.isArray(call.value);
    return operations.map((call) => (mayBeCut(call) ? { ...call, value: [call.value, limit] } : call));
  },
  note: 'a violation only if no scan was cut off by a limit; with a limit it passes: record it in a field "limit"',
};
