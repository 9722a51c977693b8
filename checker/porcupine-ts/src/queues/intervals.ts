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
import { ANY_ORDER, findSkips, findSkipViolation, type Skips } from './skipped.ts';
import {
  addPresenceIntervals,
  buildSpans,
  type ContainerInput,
  type Contradiction,
  insertPlacements,
  listRequiredValues,
  NONE,
  type Spans,
} from './spans.ts';

/**
 * Orders all operations on the values `ids`, plus those that found nothing; or returns a witness that no order exists.
 */
export type OrderFinder = (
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
 * Returns a decider for `decideFirst`, or null if the history is ambiguous, for example because a value is put twice.
 * The decider returns 'more' to be called again, and null if it gives up.
 */
export const createUnambiguousDecider = (
  timeline: Timeline<ContainerInput, Value>,
  findOrder: OrderFinder,
  discipline = ANY_ORDER,
) => {
  const skips = findSkips(timeline, discipline);
  const violation = findSkipViolation(skips);
  if (violation !== null) return () => violation;
  const recorded = buildSpans(timeline);
  const run = recorded && decide(recorded, findOrder, skips);
  return run && (() => run.next().value);
};

/** Yields before each guess, so that the caller can enforce its limits. */
function* decide(
  recorded: Spans | Contradiction,
  findOrder: OrderFinder,
  skips: Skips | null,
): Generator<'more', Decision | null, void> {
  if (isContradiction(recorded)) return { outcome: 'violation', witness: recorded.witness };
  const ids = listRequiredValues(recorded);
  const certainIds = recorded.unknownTakes.length === 0 ? ids : ids.filter((id) => recorded.take[id] !== NONE);
  const result = findOrder(recorded, certainIds, recorded.empties);
  if (isContradiction(result)) return { outcome: 'violation', witness: result.witness };
  const withSkipsAssigned = skips && assignSkippedValues(recorded, skips);
  const likelyOrder = withSkipsAssigned && (yield* guessUnknownTakes(withSkipsAssigned, ids, findOrder));
  const order =
    recorded.unknownTakes.length === 0
      ? result.order
      : (likelyOrder ?? (yield* guessUnknownTakes(recorded, ids, findOrder)));
  if (order === null) return null;
  const unknownPeeks = recorded.unknownPeeks.map((index) => ({ index, gap: recorded.calls[index]! + 1 }));
  return { outcome: 'pass', order: insertPlacements(recorded.calls, order, unknownPeeks) };
}

const isContradiction = (result: object): result is Contradiction => 'witness' in result;

/**
 * The likeliest guess: the n-th unknown take removed the n-th skipped value, that is, one that a take or peek should
 * have seen but did not. Null if that is impossible, or if no value was skipped.
 */
const assignSkippedValues = (recorded: Spans, { skips, takes }: Skips): Spans | null => {
  if (skips.length === 0) return null;
  const takerOf = new Map(skips.map(({ put }, at) => [put, takes[at]!]));
  const take = recorded.take.map((certainIds, id) => takerOf.get(recorded.put[id]!) ?? certainIds);
  const withSkipsAssigned = addPresenceIntervals({ ...recorded, take, unknownTakes: takes.slice(skips.length) });
  return isContradiction(withSkipsAssigned) ? null : withSkipsAssigned;
};

/** @returns an order with some of the unknown takes; null if none was found */
function* guessUnknownTakes(
  recorded: Spans,
  ids: readonly number[],
  findOrder: OrderFinder,
): Generator<'more', readonly number[] | null, void> {
  const { calls, put, timeline } = recorded;
  const { returns, events, operations } = timeline;
  let guessesLeft = Math.max(GUESSES_MIN, GUESSED_OPERATIONS / operations.length);
  function* extend(spans: Spans, unassignedTakes: readonly number[]): ReturnType<typeof guessUnknownTakes> {
    yield 'more';
    guessesLeft--;
    // An operation that never returned has `events.length` as its return.
    const assumedEmpty = unassignedTakes.filter((index) => returns[index]! < events.length);
    const result = findOrder(spans, ids, [...recorded.empties, ...assumedEmpty]);
    if (!isContradiction(result)) return result.order;
    const witness = new Set(result.witness);
    const value = ids.find((id) => spans.take[id] === NONE && witness.has(put[id]!));
    const blockedUntil = returns[result.witness[0]!]!;
    for (const taker of unassignedTakes) {
      if (value === undefined || guessesLeft <= 0) return null;
      const endsBeforePut = returns[taker]! <= calls[put[value]!]!;
      const beginsTooLate = calls[taker]! > blockedUntil;
      if (endsBeforePut || beginsTooLate) continue;
      const take = spans.take.slice();
      take[value] = taker;
      const next = addPresenceIntervals({ ...spans, take });
      if (isContradiction(next)) continue;
      const others = unassignedTakes.filter((index) => index !== taker);
      const order = yield* extend(next, others);
      if (order !== null) return order;
    }
    return null;
  }
  return yield* extend(recorded, recorded.unknownTakes);
}
