/**
 * The textbook search: Wing and Gong's algorithm with Lowe's memoization, as in Porcupine. It uses a doubly linked list
 * of calls and returns (an operation is lifted out when linearized and put back on backtracking), and a cache of
 * (linearized operations, state). It serves as the reference for testing the fast searches, and as a second opinion on
 * violations. It deliberately shares no search code with the fast searches.
 */

import { guardModel } from './guard-model.ts';
import { Limits } from './limits.ts';
import type { GivenModel, Model } from './model.ts';
import { withRejectionCheck } from './model-checks/rejects-nothing.ts';
import type { CheckOperation } from './operation.ts';

interface Entry {
  readonly index: number;
  /** Index among all calls and returns, in time order. */
  readonly position: number;
  /** The entry of the operation's return; null in the return itself. */
  match: Entry | null;
  previous: Entry | null;
  next: Entry | null;
}

/** A linearized operation, with the state before it and the operations before it. */
interface Call<S> {
  readonly entry: Entry;
  readonly state: S;
  readonly earlier: Call<S> | null;
  readonly count: number;
}

export interface TextbookResult {
  readonly outcome: 'pass' | 'violation' | 'unknown';
  /** For a pass: the ids in order. */
  readonly linearization: readonly number[] | null;
  /** Ids of the longest order that was tried. */
  readonly longest: readonly number[];
  /** For a violation: the id of the operation whose return no order gets past. */
  readonly stuckAt: number | null;
  readonly steps: number;
}

export interface TextbookLimits {
  readonly timeMs?: number;
  readonly stepsMax?: number;
  /** Limits the cache, which stores a state's key and the open operations for each step. */
  readonly memoryBytes?: number;
}

/** The cached visits with one number of linearized operations. */
interface Level {
  readonly visits: Set<string>;
  bytes: number;
}

const BYTES_PER_STEP = 100;
/**
 * To reject a long history, the search backtracks through all of it, and seldom gets far ahead again. So a cache of
 * this size forgets the levels that lie more than `levelsAhead` beyond the search. That can only repeat work.
 */
const FULL_CACHE = { bytes: 2 ** 26, levelsAhead: 1000 };

/**
 * Decides one partition, or returns `unknown` if a limit is reached. Time and memory are O(n · 2^c · states) at best.
 */
export const textbookSearch = <S, I, O>(
  given: GivenModel<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  limits: TextbookLimits = {},
): TextbookResult => {
  const { stepsMax = Number.POSITIVE_INFINITY, memoryBytes = Number.POSITIVE_INFINITY } = limits;
  const { interrupted } = new Limits(limits, performance.now());
  const isOver = (steps: number, bytes: number): boolean => steps > stepsMax || bytes >= memoryBytes || interrupted();
  const model = guardModel(given);
  const search = (): TextbookResult => resumableTextbookSearch(model, operations, isOver).next().value;
  // A model that is already guarded comes from a check, which tests it on the whole history.
  return model === given ? search() : withRejectionCheck(model, () => operations, search);
};

/** Yields `unknown` whenever `mustPause` returns true for the steps and bytes used so far. */
export function* resumableTextbookSearch<S, I, O>(
  model: Model<S, I, O>,
  operations: readonly CheckOperation<I, O>[],
  mustPause: (steps: number, bytes: number) => boolean,
): Generator<TextbookResult, TextbookResult> {
  const { head, completed } = buildEntryList(operations);
  const cache: Level[] = [];
  let last: Call<S> | null = null;
  let longest: Call<S> | null = null;
  let furthest: Entry = head;
  let remaining = completed;
  let state = model.init();
  let steps = 0;
  let bytes = 0;
  let entry = head.next;
  const listIds = (latest: Call<S> | null): number[] => {
    const ids: number[] = [];
    for (let call = latest; call !== null; call = call.earlier) ids.push(operations[call.entry.index]!.id);
    return ids.reverse();
  };

  while (remaining > 0) {
    if (entry?.match) {
      if (mustPause(++steps, bytes))
        yield { outcome: 'unknown', linearization: null, longest: listIds(longest), stuckAt: null, steps };
      const operation = operations[entry.index]!;
      const next = model.step(state, operation.input, operation.output);
      if (next !== undefined) {
        lift(entry);
        const visit = nameVisit(head, model.key(next));
        const level: Level = cache[countOf(last)] ?? { visits: new Set(), bytes: 0 };
        if (!level.visits.has(visit)) {
          cache[countOf(last)] = level;
          level.visits.add(visit);
          const added = BYTES_PER_STEP + 2 * visit.length;
          level.bytes += added;
          bytes += added;
          last = { entry, state, earlier: last, count: countOf(last) + 1 };
          state = next;
          if (operation.return !== null) remaining--;
          entry = head.next;
          continue;
        }
        unlift(entry);
      }
      entry = entry.next;
      continue;
    }
    // The search reached the end of the list, or the return of an operation that has not taken effect.
    if (countOf(last) > countOf(longest)) longest = last;
    if (entry !== null && entry.position > furthest.position) furthest = entry;
    if (last === null) {
      const stuckAt = operations[furthest.index]?.id ?? null;
      return { outcome: 'violation', linearization: null, longest: listIds(longest), stuckAt, steps };
    }
    ({ entry, state, earlier: last } = last as Call<S>);
    while (bytes > FULL_CACHE.bytes && cache.length > countOf(last) + FULL_CACHE.levelsAhead)
      bytes -= cache.pop()!.bytes;
    if (operations[entry.index]!.return !== null) remaining++;
    unlift(entry);
    entry = entry.next;
  }
  const ids = listIds(last);
  return { outcome: 'pass', linearization: ids, longest: ids, stuckAt: null, steps };
}

const countOf = (call: Call<unknown> | null): number => call?.count ?? 0;

const buildEntryList = (
  operations: readonly CheckOperation<unknown, unknown>[],
): { head: Entry; completed: number } => {
  const times: { time: number; isReturn: boolean; index: number }[] = [];
  operations.forEach((operation, index) => {
    times.push({ time: operation.call, isReturn: false, index });
    times.push({ time: operation.return ?? Number.POSITIVE_INFINITY, isReturn: true, index });
  });
  times.sort((a, b) => (a.time === b.time ? Number(a.isReturn) - Number(b.isReturn) : a.time < b.time ? -1 : 1));
  const head: Entry = { index: -1, position: -1, match: null, previous: null, next: null };
  const calls: Entry[] = [];
  let tail = head;
  for (const { isReturn, index } of times) {
    const entry: Entry = { index, position: tail.position + 1, match: null, previous: tail, next: null };
    tail.next = entry;
    tail = entry;
    if (isReturn) calls[index]!.match = entry;
    else calls[index] = entry;
  }
  return { head, completed: operations.filter((operation) => operation.return !== null).length };
};

const lift = (entry: Entry): void => {
  const match = entry.match!;
  entry.previous!.next = entry.next;
  entry.next!.previous = entry.previous;
  match.previous!.next = match.next;
  if (match.next) match.next.previous = match.previous;
};

const unlift = (entry: Entry): void => {
  const match = entry.match!;
  match.previous!.next = match;
  if (match.next) match.next.previous = match;
  entry.previous!.next = entry;
  entry.next!.previous = entry;
};

/**
 * No operation after the first return in the list has been linearized. So the calls before that return identify the
 * linearized operations, in far less room than a bit for each operation of a long history.
 */
const nameVisit = (head: Entry, key: string | number): string => {
  const parts: (string | number)[] = [];
  for (let entry = head.next; entry?.match; entry = entry.next) parts.push(entry.index);
  parts.push(typeof key === 'string' ? '"' : '#', key);
  return parts.join();
};
