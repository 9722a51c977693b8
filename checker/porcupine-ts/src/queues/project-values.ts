/**
 * Finds a few values of a queue, stack or priority queue whose operations alone are not linearizable.
 *
 * Take any linearization and keep only the operations that put, took or saw these values, or found nothing. The result
 * is still legal: the other values do not affect which of these comes out first, and an empty container holds none of
 * these. A take with an unknown output may have removed one of these values, another value or nothing, so it is treated
 * as never returning. Hence if the projection is not linearizable, neither is the whole history.
 */

import type { Focus, Value } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Search } from '../search/search.ts';
import { buildTimeline, type Timeline } from '../timeline.ts';
import { displayValue } from '../value.ts';
import { type ContainerInput, NOTHING, numberValues, UNKNOWN } from './spans.ts';

type Operations<I extends ContainerInput> = readonly CheckOperation<I, Value>[];

/**
 * Project onto at most VALUES_MAX values. Try at most TRIES_MAX pairs, and as many triples, near the point of failure.
 */
const VALUES_MAX = 3;
const TRIES_MAX = 60;
/** Step budget for searching one projection. */
const STEPS_MIN = 2000;
const STEPS_PER_OPERATION = 10;

/**
 * @param operations in call order
 * @param stuck index of an operation that could not be placed; values near it are tried first
 * @param witness operations that no order explains, whatever the others did; their values are used directly. Null if
 * unknown.
 * @returns null if no such values are found in time. If no value is put twice, only a value seen before its put is
 * detected.
 */
export const projectValues = <I extends ContainerInput>(
  operations: Operations<I>,
  stuck: number,
  witness: Operations<I> | null,
  createSearch: (timeline: Timeline<I, Value>) => Search,
  isOver: () => boolean,
): Focus<I, Value> | null => {
  // For each operation, the number of the value that it put or saw. NOTHING and UNKNOWN are negative.
  const values = numberValues(operations);
  if (witness !== null) {
    const members = new Set(witness);
    const chosen = new Set(values.filter((value, at) => value >= 0 && members.has(operations[at]!)));
    return { operations: projectOnto(operations, values, chosen), about: null };
  }
  const puts = values.filter((_, at) => operations[at]!.input.f === 'put');
  if (new Set(puts).size === puts.length) {
    const putAt = new Map(
      operations.flatMap(({ input, call }, at) => (input.f === 'put' ? [[values[at]!, call]] : [])),
    );
    const seenBeforePut = operations.find(
      (operation, at) =>
        values[at]! >= 0 && operation.return !== null && operation.return < (putAt.get(values[at]!) ?? Infinity),
    );
    return seenBeforePut === undefined ? null : { operations: [seenBeforePut], about: null };
  }
  for (const chosen of generateCombinations(sortValuesByDistance(values, stuck))) {
    if (isOver()) return null;
    const projection = projectOnto(operations, values, new Set(chosen));
    const steps = Math.max(STEPS_MIN, STEPS_PER_OPERATION * projection.length);
    if (createSearch(buildTimeline(projection)).advance(steps, isOver) !== 'violation') continue;
    const nameOf = (id: number): string => {
      const { input, output } = operations[values.indexOf(id)]!;
      return displayValue(input.f === 'put' ? input.value : output);
    };
    const weakensTakes = operations.some(({ input, output }) => input.f === 'take' && output === undefined);
    const about = weakensTakes ? `what put, took or saw ${chosen.map(nameOf).join(', ')}` : null;
    return { operations: projection, about };
  }
  return null;
};

/** Values in order of distance from the operation. */
const sortValuesByDistance = (values: Int32Array, stuck: number): number[] => {
  const near = new Set<number>();
  for (let distance = 0; distance < values.length; distance++)
    for (const at of [stuck - distance, stuck + distance])
      if (values[at] !== undefined && values[at]! >= 0) near.add(values[at]!);
  return [...near];
};

/**
 * Yields each value alone, then up to TRIES_MAX pairs and TRIES_MAX triples. Values early in the list are tried first.
 */
function* generateCombinations(values: readonly number[]): Generator<readonly number[], void, void> {
  for (const value of values) yield [value];
  for (let size = 2; size <= Math.min(VALUES_MAX, values.length); size++) {
    let tries = 0;
    for (const chosen of generateIndexTuples(values.length, size)) {
      if (tries++ >= TRIES_MAX) break;
      yield chosen.map((at) => values[at]!);
    }
  }
}

/** All ascending tuples of `size` indices, ordered by their last index, so that tuples of low indices come first. */
function* generateIndexTuples(count: number, size: number): Generator<readonly number[], void, void> {
  if (size === 0) yield [];
  else
    for (let last = size - 1; last < count; last++)
      for (const rest of generateIndexTuples(last, size - 1)) yield [...rest, last];
}

const projectOnto = <I extends ContainerInput>(
  operations: Operations<I>,
  values: Int32Array,
  chosen: ReadonlySet<number>,
): Operations<I> =>
  operations.flatMap((operation, at) => {
    if (values[at] === NOTHING || chosen.has(values[at]!)) return [operation];
    const isUnknown = values[at] === UNKNOWN && operation.input.f === 'take';
    return isUnknown ? [{ ...operation, output: undefined, return: null }] : [];
  });
