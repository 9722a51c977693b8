/**
 * The models of a FIFO queue, a stack and a priority queue. They share one implementation, and differ in where a value
 * is inserted and in which algorithm of queues/ decides their histories without a search.
 */

import { type Model, type Value, VETTED } from '../model.ts';
import { createUnambiguousDecider, type OrderFinder } from '../queues/intervals.ts';
import { createPriorityOrderFinder } from '../queues/priority-queue-order.ts';
import { projectValues } from '../queues/project-values.ts';
import { findQueueOrder } from '../queues/queue-order.ts';
import { createRepeatedQueueSearch } from '../queues/repeated-values.ts';
import type { Discipline } from '../queues/skipped.ts';
import { findStackOrder } from '../queues/stack-order.ts';
import { countKnown, mayHaveSeenUnknown, UNKNOWN_CONTENTS } from '../queues/unknown-contents.ts';
import { decideFirst } from '../search/decide.ts';
import { createGeneralSearch } from '../search/general.ts';
import type { Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { createValidator, ELEMENT, throwUnknownOperation, VALUE } from '../validate-operation.ts';
import { displayValue, isSameValue, toCanonicalJson } from '../value.ts';

/**
 * put adds any value except null. take removes and returns the next element, or null if there is none. peek returns it
 * without removing it.
 */
export type QueueInput = { readonly f: 'put'; readonly value: Value } | { readonly f: 'take' } | { readonly f: 'peek' };
export type QueueOutput = Value;
export type QueueModel = Model<readonly Value[], QueueInput, QueueOutput>;

/**
 * For containers in which a new value can come out before older ones. Their histories can be checked from the middle,
 * with unknown older contents.
 */
interface Overtaking {
  /** Whether an older value is taken before a newer one; null if that never happens. */
  readonly precedes: ((a: Value, b: Value) => boolean) | null;
}

/** A mutable container, used by `replay`. */
interface MutableContainer {
  put(value: Value): void;
  /** The next to be taken; undefined if there is none. */
  first(): Value | undefined;
  take(): void;
}

/**
 * @param insert returns the state with a value added; the first element is the next to be taken
 * @param createContainer creates the equivalent mutable container
 * @param findOrder decides histories in which every value is put once
 * @param overtaking null unless new values can come out before older ones
 * @param searchRepeated searches histories with repeated values, if there is a better method than the general search
 */
const createContainerModel = (
  name: string,
  insert: (state: readonly Value[], value: Value) => readonly Value[],
  createContainer: () => MutableContainer,
  findOrder: OrderFinder,
  discipline: Discipline,
  overtaking: Overtaking | null,
  searchRepeated: typeof createRepeatedQueueSearch = () => null,
): QueueModel => {
  const createSearch = (timeline: Timeline<QueueInput, QueueOutput>): Search =>
    searchRepeated(timeline) ?? createGeneralSearch(model, timeline);
  const model: QueueModel = {
    name,
    [VETTED]: true,
    init: () => [],
    step(state, input, output) {
      if (input.f === 'put') return insert(state, input.value);
      if (input.f !== 'take' && input.f !== 'peek') return throwUnknownOperation(input);
      if (overtaking !== null && mayHaveSeenUnknown(state, output, overtaking.precedes)) return state;
      if (!matchesOutput(state[0], output)) return undefined;
      return input.f === 'peek' || state.length === 0 ? state : state.slice(1);
    },
    replay() {
      const container = createContainer();
      return (input, output) => {
        if (input.f === 'put') container.put(input.value);
        else if (!matchesOutput(container.first(), output)) return false;
        else if (input.f === 'take') container.take();
        else if (input.f !== 'peek') throwUnknownOperation(input);
        return true;
      };
    },
    key: toCanonicalJson,
    misfit: createValidator({ put: { input: { value: ELEMENT } }, take: { output: VALUE }, peek: { output: VALUE } }),
    focus: (operations, stuck, isOver, witness) => projectValues(operations, stuck, witness, createSearch, isOver),
    specialised(timeline, relaxation) {
      // A relaxation makes operations optional, or starts with other contents. Null selects the general search.
      if (relaxation !== undefined)
        return (relaxation.initial ?? []).length === 0 ? searchRepeated(timeline, relaxation.optional) : null;
      const fallback = (): Search => createSearch(timeline);
      const decide = createUnambiguousDecider(timeline, findOrder, discipline);
      return decide === null ? fallback() : decideFirst(`intervals of values (${name})`, timeline, decide, fallback);
    },
    observes: (input, output) => input.f === 'peek' || (input.f === 'take' && output === null),
    ...(overtaking === null ? {} : { cutStates: () => [UNKNOWN_CONTENTS] }),
    stateAfter: (input, output) => (input.f !== 'put' && output === null ? [] : undefined),
    effect: (input, output) =>
      input.f === 'put'
        ? `put ${toCanonicalJson(input.value)}`
        : `${input.f} ${output === undefined ? '?' : toCanonicalJson(output)}`,
    provides: (writer, reader) =>
      writer.input.f === 'put' &&
      reader.input.f !== 'put' &&
      reader.output !== undefined &&
      isSameValue(writer.input.value, reader.output)
        ? toCanonicalJson(reader.output)
        : undefined,
    describe: (input, output) =>
      input.f === 'put' ? `put ${displayValue(input.value)}` : `${input.f} → ${displayValue(output)}`,
    describeState: (state) =>
      state.length === 0
        ? 'empty'
        : `[${state.slice(0, 20).map(displayValue).join(', ')}${state.length > 20 ? ', …' : ''}]`,
  };
  return model;
};

const matchesOutput = (first: Value | undefined, output: Value | undefined): boolean =>
  output === undefined || isSameValue(first ?? null, output);

/**
 * `isAhead`: the put's value surely comes out before the other's. `outranks`: it is ahead of every value that the other
 * is ahead of. queues/skipped.ts finds lost values with these.
 */
export const OLDEST_FIRST: Discipline = {
  isAhead: (put, other) => (put.return ?? Infinity) < other.call,
  outranks: (put, other) => put.return! < other.return!,
};

export const NEWEST_FIRST: Discipline = {
  isAhead: (put, other) => OLDEST_FIRST.isAhead(other, put),
  outranks: (put, other) => put.call > other.call,
};

const isSmaller: Discipline['isAhead'] = (put, other) => precedes(put.input.value ?? null, other.input.value ?? null);
export const SMALLEST_FIRST: Discipline = { isAhead: isSmaller, outranks: isSmaller };

/** First in, first out. */
export const queue = (): QueueModel =>
  createContainerModel(
    'queue',
    (state, value) => [...state, value],
    createMutableQueue,
    findQueueOrder,
    OLDEST_FIRST,
    null,
    createRepeatedQueueSearch,
  );

const createMutableQueue = (): MutableContainer => {
  const values: Value[] = [];
  let next = 0;
  return {
    put: (value) => void values.push(value),
    first: () => values[next],
    take() {
      if (next < values.length) next++;
    },
  };
};

/** Last in, first out. */
export const stack = (): QueueModel =>
  createContainerModel('stack', (state, value) => [value, ...state], createMutableStack, findStackOrder, NEWEST_FIRST, {
    precedes: null,
  });

const createMutableStack = (): MutableContainer => {
  const values: Value[] = [];
  return { put: (value) => void values.push(value), first: () => values.at(-1), take: () => void values.pop() };
};

/**
 * Takes the smallest first. Strings sort by code unit, numbers by value, and the rest by JSON text. Strings precede
 * numbers.
 */
export const priorityQueue = (): QueueModel =>
  createContainerModel(
    'priority-queue',
    (state, value) => {
      let at = countKnown(state);
      while (at > 0 && precedes(value, state[at - 1]!)) at--;
      return [...state.slice(0, at), value, ...state.slice(at)];
    },
    createMutableHeap,
    createPriorityOrderFinder(precedes),
    SMALLEST_FIRST,
    { precedes },
  );

/** A total order in which only equal values tie, so each queue state has exactly one representation. */
export const precedes = (a: Value, b: Value): boolean => {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  // Comparing JSON text would be wrong here: the closing quote sorts after a space.
  if (typeof a === 'string' && typeof b === 'string') return a < b;
  return toCanonicalJson(a) < toCanonicalJson(b);
};

/** A binary heap: no value precedes its parent. */
const createMutableHeap = (): MutableContainer => {
  const values: Value[] = [];
  const swap = (a: number, b: number): void => {
    [values[a], values[b]] = [values[b]!, values[a]!];
  };
  const siftDown = (from: number): void => {
    let least = from;
    for (const child of [2 * from + 1, 2 * from + 2])
      if (child < values.length && precedes(values[child]!, values[least]!)) least = child;
    if (least === from) return;
    swap(from, least);
    siftDown(least);
  };
  return {
    put(value) {
      values.push(value);
      for (let at = values.length - 1; at > 0;) {
        const parent = (at - 1) >> 1;
        if (!precedes(values[at]!, values[parent]!)) break;
        swap(at, parent);
        at = parent;
      }
    },
    first: () => values[0],
    take() {
      const last = values.pop();
      if (last === undefined || values.length === 0) return;
      values[0] = last;
      siftDown(0);
    },
  };
};
