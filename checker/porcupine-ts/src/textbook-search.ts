/**
 * The unmodified textbook search: Wing and Gong's algorithm with Lowe's memoization, as in Porcupine. It uses a doubly
 * linked list of calls and returns (an operation is lifted out when linearized and put back on backtracking), a bit set
 * over the whole history, and a cache of (bit set, state). It serves as the reference for testing the fast searches, as
 * a second opinion on violations, and as the benchmark baseline. It deliberately shares no search code with the fast
 * searches.
 */

import { guardModel } from './guard-model.ts';
import { Limits } from './limits.ts';
import type { GivenModel, Model } from './model.ts';
import { withRejectionCheck } from './model-checks/rejects-nothing.ts';
import type { CheckOperation } from './operation.ts';

type Cache = Map<number, { readonly linearized: Int32Array; readonly keys: Set<string | number> }[]>;

interface Entry {
  readonly index: number;
  /** Index among all calls and returns, in time order. */
  readonly position: number;
  /** The entry of the operation's return; null in the return itself. */
  match: Entry | null;
  previous: Entry | null;
  next: Entry | null;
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
  /** Limits the cache, which stores a state's key and one bit per operation for each step. */
  readonly memoryBytes?: number;
}

const BYTES_PER_STEP = 300;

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
  const linearized = new Int32Array((operations.length + 31) >>> 5);
  const cache: Cache = new Map();
  const calls: { entry: Entry; state: S }[] = [];
  let longest: number[] = [];
  let furthest: Entry = head;
  let remaining = completed;
  let state = model.init();
  let steps = 0;
  let bytes = 0;
  let entry = head.next;
  const currentIds = (): number[] => calls.map((call) => operations[call.entry.index]!.id);

  while (remaining > 0) {
    if (entry?.match) {
      if (mustPause(++steps, bytes)) yield { outcome: 'unknown', linearization: null, longest, stuckAt: null, steps };
      const operation = operations[entry.index]!;
      const next = model.step(state, operation.input, operation.output);
      if (next !== undefined) {
        const bits = linearized.slice();
        bits[entry.index >>> 5]! |= 1 << (entry.index & 31);
        const key = model.key(next);
        if (addIfNew(cache, bits, key)) {
          bytes += BYTES_PER_STEP + bits.byteLength + 2 * String(key).length;
          calls.push({ entry, state });
          state = next;
          linearized.set(bits);
          lift(entry);
          if (operation.return !== null) remaining--;
          entry = head.next;
          continue;
        }
      }
      entry = entry.next;
      continue;
    }
    // The search reached the end of the list, or the return of an operation that has not taken effect.
    if (calls.length > longest.length) longest = currentIds();
    if (entry !== null && entry.position > furthest.position) furthest = entry;
    const last = calls.pop();
    if (last === undefined) {
      const stuckAt = operations[furthest.index]?.id ?? null;
      return { outcome: 'violation', linearization: null, longest, stuckAt, steps };
    }
    entry = last.entry;
    state = last.state;
    linearized[entry.index >>> 5]! &= ~(1 << (entry.index & 31));
    if (operations[entry.index]!.return !== null) remaining++;
    unlift(entry);
    entry = entry.next;
  }
  const ids = currentIds();
  return { outcome: 'pass', linearization: ids, longest: ids, stuckAt: null, steps };
}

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

const addIfNew = (cache: Cache, linearized: Int32Array, key: string | number): boolean => {
  let hash = 0;
  for (const word of linearized) hash = Math.imul(hash ^ word, 0x9e3779b1) ^ (hash >>> 15);
  const entries = cache.get(hash) ?? [];
  const known = entries.find((other) => other.linearized.every((word, at) => word === linearized[at]));
  if (known?.keys.has(key)) return false;
  if (known === undefined) cache.set(hash, [...entries, { linearized, keys: new Set([key]) }]);
  else known.keys.add(key);
  return true;
};
