/**
 * Of a queue, stack or priority queue: a few values whose operations no order explains.
 *
 * Take an order that explains the history, and of it what put, took or saw these values alone, and what found nothing. That is an order of
 * a smaller queue, stack or priority queue: the other values lay between, and made no difference to which of these came first; and where
 * there was nothing at all, there was none of these. A take of unknown answer took one of these, or another or none: it is as if it
 * never returned. So if no order explains these operations, nothing explains the whole.
 */

import type { Focus, Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Search } from '../search/search.ts';
import { layOut, type Timeline } from '../timeline.ts';
import { show } from '../value.ts';
import { NOTHING, numberValues, type Step, UNKNOWN } from './spans.ts';

type Operations<I extends Step> = readonly CheckOperation<I, Value>[];

/** So many values at once are looked at, and so many pairs, or triples, of those near the point of failure. */
const VALUES_MAX = 3;
const TRIES_MAX = 60;
/** Steps of a search for an order of one part. */
const STEPS_MIN = 2000;
const STEPS_PER_OPERATION = 10;

/**
 * @param operations in order of call
 * @param stuck position of an operation that has no place: values near it are looked at first
 * @param blamed some that have no order, whatever the others did: then it is their values; null if none are known
 * @returns null if there are no such values, or time has run out. If no value is put twice, it looks only for one found before its put.
 */
export const projectValues = <I extends Step>(
  operations: Operations<I>,
  stuck: number,
  blamed: Operations<I> | null,
  searchOf: (timeline: Timeline<I, Value>) => Search,
  isOver: () => boolean,
): Focus<I, Value> | null => {
  const values = numberValues(operations);
  if (blamed !== null) {
    const members = new Set(blamed);
    const chosen = new Set(values.filter((value, at) => value >= 0 && members.has(operations[at]!)));
    return { operations: ofValues(operations, values, chosen), about: null };
  }
  const puts = values.filter((_, at) => operations[at]!.input.f === 'put');
  if (new Set(puts).size === puts.length) {
    const putAt = new Map(
      operations.flatMap(({ input, call }, at) => (input.f === 'put' ? [[values[at]!, call]] : [])),
    );
    const early = operations.find(
      (one, at) => values[at]! >= 0 && one.return !== null && one.return < (putAt.get(values[at]!) ?? Infinity),
    );
    return early === undefined ? null : { operations: [early], about: null };
  }
  for (const chosen of combinations(nearest(values, stuck))) {
    if (isOver()) return null;
    const part = ofValues(operations, values, new Set(chosen));
    const steps = Math.max(STEPS_MIN, STEPS_PER_OPERATION * part.length);
    if (searchOf(layOut(part)).advance(steps, isOver) !== 'violation') continue;
    const nameOf = (id: number): string => {
      const { input, output } = operations[values.indexOf(id)]!;
      return show(input.f === 'put' ? input.value : output);
    };
    const saysLess = operations.some(({ input, output }) => input.f === 'take' && output === undefined);
    const about = saysLess ? `what put, took or saw ${chosen.map(nameOf).join(', ')}` : null;
    return { operations: part, about };
  }
  return null;
};

/** Values in order of distance from the operation. */
const nearest = (values: Int32Array, stuck: number): number[] => {
  const near = new Set<number>();
  for (let distance = 0; distance < values.length; distance++)
    for (const at of [stuck - distance, stuck + distance])
      if (values[at] !== undefined && values[at]! >= 0) near.add(values[at]!);
  return [...near];
};

/** Each alone, then so many pairs, and so many triples, of those that come first. */
function* combinations(values: readonly number[]): Generator<readonly number[], void, void> {
  for (const value of values) yield [value];
  for (let size = 2; size <= Math.min(VALUES_MAX, values.length); size++) {
    let tries = 0;
    for (const chosen of positions(values.length, size)) {
      if (tries++ >= TRIES_MAX) break;
      yield chosen.map((at) => values[at]!);
    }
  }
}

/** So many ascending positions, in order of the last of them: those among the first few come first. */
function* positions(count: number, size: number): Generator<readonly number[], void, void> {
  if (size === 0) yield [];
  else
    for (let last = size - 1; last < count; last++) for (const rest of positions(last, size - 1)) yield [...rest, last];
}

const ofValues = <I extends Step>(
  operations: Operations<I>,
  values: Int32Array,
  chosen: ReadonlySet<number>,
): Operations<I> =>
  operations.flatMap((operation, at) => {
    if (values[at] === NOTHING || chosen.has(values[at]!)) return [operation];
    const isUnknown = values[at] === UNKNOWN && operation.input.f === 'take';
    return isUnknown ? [{ ...operation, output: undefined, return: null }] : [];
  });
