/** FIFO queue, stack and priority queue. */

import { type Model, type Value, VETTED } from '../model.ts';
import { type OrderOf, unambiguousDecider } from '../queues/intervals.ts';
import { priorityQueueOrder } from '../queues/priority-queue-order.ts';
import { projectValues } from '../queues/project-values.ts';
import { repeatedQueueSearch } from '../queues/queue.ts';
import { queueOrder } from '../queues/queue-order.ts';
import type { Discipline } from '../queues/skipped.ts';
import { stackOrder } from '../queues/stack-order.ts';
import { countKnown, sawUnknown, UNKNOWN_CONTENTS } from '../queues/unknown-contents.ts';
import { decideFirst } from '../search/decide.ts';
import { generalSearch } from '../search/general.ts';
import type { Search } from '../search/search.ts';
import type { Timeline } from '../timeline.ts';
import { ELEMENT, refuseInput, VALUE, validatorOf } from '../validate-operation.ts';
import { canonical, sameValue, show } from '../value.ts';

/**
 * put adds any value except null. take removes and returns the next element, or null if there is none. peek returns it
 * without removing it.
 */
export type QueueInput = { readonly f: 'put'; readonly value: Value } | { readonly f: 'take' } | { readonly f: 'peek' };
export type QueueOutput = Value;
export type QueueModel = Model<readonly Value[], QueueInput, QueueOutput>;

interface Hiding {
  /** Whether an older value is taken before a newer one; null if that never happens. */
  readonly precedes: ((a: Value, b: Value) => boolean) | null;
}

/** A mutable container, used by `replay`. */
interface Held {
  put(value: Value): void;
  /** The next to be taken; undefined if there is none. */
  first(): Value | undefined;
  take(): void;
}

/**
 * @param insert returns the state with a value added; the first element is the next to be taken
 * @param hold creates the equivalent mutable container
 * @param orderOf decides histories in which every value is put once
 * @param hides null unless new values can hide older ones
 * @param searchRepeated searches histories with repeated values, if there is a better method than the general search
 */
const ordered = (
  name: string,
  insert: (state: readonly Value[], value: Value) => readonly Value[],
  hold: () => Held,
  orderOf: OrderOf,
  discipline: Discipline,
  hides: Hiding | null,
  searchRepeated: typeof repeatedQueueSearch = () => null,
): QueueModel => {
  const otherwise = (timeline: Timeline<QueueInput, QueueOutput>): Search =>
    searchRepeated(timeline) ?? generalSearch(model, timeline);
  const model: QueueModel = {
    name,
    [VETTED]: true,
    init: () => [],
    step(state, input, output) {
      if (input.f === 'put') return insert(state, input.value);
      if (input.f !== 'take' && input.f !== 'peek') return refuseInput(input);
      if (hides !== null && sawUnknown(state, output, hides.precedes)) return state;
      if (!answers(state[0], output)) return undefined;
      return input.f === 'peek' || state.length === 0 ? state : state.slice(1);
    },
    replay() {
      const held = hold();
      return (input, output) => {
        if (input.f === 'put') held.put(input.value);
        else if (!answers(held.first(), output)) return false;
        else if (input.f === 'take') held.take();
        else if (input.f !== 'peek') refuseInput(input);
        return true;
      };
    },
    key: canonical,
    misfit: validatorOf({ put: { input: { value: ELEMENT } }, take: { output: VALUE }, peek: { output: VALUE } }),
    focus: (operations, stuck, isOver, blamed) => projectValues(operations, stuck, blamed, otherwise, isOver),
    specialised(timeline, relaxation) {
      if (relaxation !== undefined)
        return (relaxation.initial ?? []).length === 0 ? searchRepeated(timeline, relaxation.optional) : null;
      const instead = (): Search => otherwise(timeline);
      const decide = unambiguousDecider(timeline, orderOf, discipline);
      return decide === null ? instead() : decideFirst(`intervals of values (${name})`, timeline, decide, instead);
    },
    observes: (input, output) => input.f === 'peek' || (input.f === 'take' && output === null),
    ...(hides === null ? {} : { cutStates: () => [UNKNOWN_CONTENTS] }),
    stateAfter: (input, output) => (input.f !== 'put' && output === null ? [] : undefined),
    effect: (input, output) =>
      input.f === 'put'
        ? `put ${canonical(input.value)}`
        : `${input.f} ${output === undefined ? '?' : canonical(output)}`,
    provides: (writer, reader) =>
      writer.input.f === 'put' &&
      reader.input.f !== 'put' &&
      reader.output !== undefined &&
      sameValue(writer.input.value, reader.output)
        ? canonical(reader.output)
        : undefined,
    describe: (input, output) => (input.f === 'put' ? `put ${show(input.value)}` : `${input.f} → ${show(output)}`),
    describeState: (state) =>
      state.length === 0 ? 'empty' : `[${state.slice(0, 20).map(show).join(', ')}${state.length > 20 ? ', …' : ''}]`,
  };
  return model;
};

const answers = (first: Value | undefined, output: Value | undefined): boolean =>
  output === undefined || sameValue(first ?? null, output);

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
  ordered('queue', (state, value) => [...state, value], holdQueue, queueOrder, OLDEST_FIRST, null, repeatedQueueSearch);

const holdQueue = (): Held => {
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
  ordered('stack', (state, value) => [value, ...state], holdStack, stackOrder, NEWEST_FIRST, { precedes: null });

const holdStack = (): Held => {
  const values: Value[] = [];
  return { put: (value) => void values.push(value), first: () => values.at(-1), take: () => void values.pop() };
};

/**
 * Takes the smallest first. Strings sort by code unit, numbers by value, and the rest by JSON text. Strings precede
 * numbers.
 */
export const priorityQueue = (): QueueModel =>
  ordered(
    'priority-queue',
    (state, value) => {
      let at = countKnown(state);
      while (at > 0 && precedes(value, state[at - 1]!)) at--;
      return [...state.slice(0, at), value, ...state.slice(at)];
    },
    holdHeap,
    priorityQueueOrder(precedes),
    SMALLEST_FIRST,
    { precedes },
  );

/** A total order in which only equal values tie, so each queue state has exactly one representation. */
export const precedes = (a: Value, b: Value): boolean => {
  if (typeof a === 'number' && typeof b === 'number') return a < b;
  // Comparing JSON text would be wrong here: the closing quote sorts after a space.
  if (typeof a === 'string' && typeof b === 'string') return a < b;
  return canonical(a) < canonical(b);
};

/** A binary heap: no value precedes its parent. */
const holdHeap = (): Held => {
  const values: Value[] = [];
  const swap = (a: number, b: number): void => {
    [values[a], values[b]] = [values[b]!, values[a]!];
  };
  const sink = (from: number): void => {
    let least = from;
    for (const child of [2 * from + 1, 2 * from + 2])
      if (child < values.length && precedes(values[child]!, values[least]!)) least = child;
    if (least === from) return;
    swap(from, least);
    sink(least);
  };
  return {
    put(value) {
      values.push(value);
      for (let at = values.length - 1; at > 0; ) {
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
      sink(0);
    },
  };
};
