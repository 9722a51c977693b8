/**
 * Decides an unambiguous history of a queue, stack or priority queue (see spans.ts). Extends a method that needs the
 * output of every take to histories in which some of these outputs are unknown.
 *
 * An unknown take removed a value that no other take returned, found nothing, or did not happen. First drop these takes
 * and all untaken values. The rest is legal if the whole history is, so if the method rejects the rest, the history is
 * a violation. Otherwise, guess that unreturned takes did not happen and the other unknown takes found nothing. While
 * the witness against a guess contains an untaken value, assign that value to an unknown take, backtracking to another
 * take on failure. If any guess has an order, so does the history. After too many failed guesses, the method gives up.
 */

import type { Value } from '../model.ts';
import type { Decision } from '../search/decide.ts';
import type { Timeline } from '../timeline.ts';
import { ANY_ORDER, type Skips, skipsIn, tooManySkips } from './skipped.ts';
import {
  type Contradiction,
  NONE,
  readSpans,
  type Spans,
  type Step,
  valuesThatMatter,
  withFurther,
  withZones,
} from './spans.ts';

/**
 * Orders all operations on the values `ids`, plus those that found nothing; or returns a witness that no order exists.
 */
export type OrderOf = (
  spans: Spans,
  ids: readonly number[],
  empties: readonly number[],
) => { readonly order: readonly number[] } | Contradiction;

/**
 * The guess limit is at least GUESSES_MIN. Short histories get more, up to GUESSED_OPERATIONS operations over all
 * guesses.
 */
const GUESSES_MIN = 40;
const GUESSED_OPERATIONS = 400_000;

/**
 * Returns a decider for `decideFirst`, or null if the history is ambiguous. The decider itself returns null if it gives
 * up.
 */
export const unambiguousDecider = (timeline: Timeline<Step, Value>, orderOf: OrderOf, discipline = ANY_ORDER) => {
  const skips = skipsIn(timeline, discipline);
  const violation = tooManySkips(skips);
  if (violation !== null) return () => violation;
  const read = readSpans(timeline);
  const run = read && decide(read, orderOf, skips);
  return run && (() => run.next().value);
};

/** Pauses before each guess. */
function* decide(
  read: Spans | Contradiction,
  orderOf: OrderOf,
  skips: Skips | null,
): Generator<'more', Decision | null, void> {
  if (isContradiction(read)) return { outcome: 'violation', witness: read.witness };
  const ids = valuesThatMatter(read);
  const known = read.unknownTakes.length === 0 ? ids : ids.filter((id) => read.take[id] !== NONE);
  const result = orderOf(read, known, read.empties);
  if (isContradiction(result)) return { outcome: 'violation', witness: result.witness };
  const matched = skips && withSkipsTaken(read, skips);
  const likely = matched && (yield* guess(matched, ids, orderOf));
  const order = read.unknownTakes.length === 0 ? result.order : (likely ?? (yield* guess(read, ids, orderOf)));
  if (order === null) return null;
  const silent = read.silent.map((index) => ({ index, gap: read.calls[index]! + 1 }));
  return { outcome: 'pass', order: withFurther(read.calls, order, silent) };
}

const isContradiction = (result: object): result is Contradiction => 'witness' in result;

/** The likeliest guess: the n-th unknown take removed the n-th skipped value. Null if that is impossible or no help. */
const withSkipsTaken = (read: Spans, { skips, takes }: Skips): Spans | null => {
  if (skips.length === 0) return null;
  const takerOf = new Map(skips.map(({ put }, at) => [put, takes[at]!]));
  const take = read.take.map((known, id) => takerOf.get(read.put[id]!) ?? known);
  const matched = withZones({ ...read, take, unknownTakes: takes.slice(skips.length) });
  return isContradiction(matched) ? null : matched;
};

/** @returns an order with some of the unknown takes; null if none was found */
function* guess(
  read: Spans,
  ids: readonly number[],
  orderOf: OrderOf,
): Generator<'more', readonly number[] | null, void> {
  const { calls, put, timeline } = read;
  const { returns, events, operations } = timeline;
  let left = Math.max(GUESSES_MIN, GUESSED_OPERATIONS / operations.length);
  function* extend(spans: Spans, free: readonly number[]): ReturnType<typeof guess> {
    yield 'more';
    left--;
    const idle = free.filter((index) => returns[index]! < events.length);
    const result = orderOf(spans, ids, [...read.empties, ...idle]);
    if (!isContradiction(result)) return result.order;
    const blamed = new Set(result.witness);
    const value = ids.find((id) => spans.take[id] === NONE && blamed.has(put[id]!));
    const blockedUntil = returns[result.witness[0]!]!;
    for (const taker of free) {
      if (value === undefined || left <= 0) return null;
      if (returns[taker]! <= calls[put[value]!]! || calls[taker]! > blockedUntil) continue;
      const take = spans.take.slice();
      take[value] = taker;
      const next = withZones({ ...spans, take });
      if (isContradiction(next)) continue;
      const others = free.filter((index) => index !== taker);
      const order = yield* extend(next, others);
      if (order !== null) return order;
    }
    return null;
  }
  return yield* extend(read, read.unknownTakes);
}
