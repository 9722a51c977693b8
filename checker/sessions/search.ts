/**
 * Searches depth first for a legal order of steps: the register reads and writes of steps.ts, with the ordering
 * constraints of a weak consistency model. It tries steps in order of completion, and remembers a hash of each state so
 * that it visits none twice. prefix.ts has the pruning rules. Only an unbounded search that runs out of choices, or a
 * read of a value that nobody writes, proves that there is no order.
 */

import type { Limits } from '../porcupine-ts/src/limits.ts';
import { ConfigurationSet } from '../porcupine-ts/src/search/configuration-set.ts';
import { HASH_WORDS, OrderPrefix } from './prefix.ts';
import { areInterchangeable, type EncodedHistory, isRequired, type OrderStep } from './steps.ts';

/** How far an order may stray from the order in time. Within narrow bounds, the search notices a wrong choice early. */
export interface SearchBounds {
  /**
   * How many steps that were answered before a step began may come after it. A read may always come early, so 0
   * suffices if only reads lag.
   */
  readonly overtaking: number;
  /** How many steps may be answered between the start of a write of unknown outcome and its effect. */
  readonly delay: number;
}

export const UNBOUNDED: SearchBounds = { overtaking: Number.POSITIVE_INFINITY, delay: Number.POSITIVE_INFINITY };

export interface OrderNotFound {
  /** Whether there is certainly no order. */
  readonly isRejected: boolean;
  /** The order at the furthest dead end, and the id of the first step that it lacks. */
  readonly deadEnd: readonly OrderStep[];
  readonly reached: number;
}

export type OrderSearchResult = { readonly order: readonly OrderStep[] } | OrderNotFound;

/** Added to the number of steps when the budget is computed, so that small problems get a useful one. */
const EXTRA_STEPS = 500;
/** In place of the id that was tried last: no alternative is left to try. */
const EXHAUSTED = Number.POSITIVE_INFINITY;

/** `effort` is how many states the search may visit for each step. */
export function searchOrder(
  steps: readonly OrderStep[],
  registers: EncodedHistory,
  bounds: SearchBounds,
  effort: number,
  limits: Limits,
): OrderSearchResult {
  const prefix = new OrderPrefix(steps, registers, bounds === UNBOUNDED);
  if (steps.some((step) => prefix.lacksWriter(step))) return { isRejected: true, deadEnd: [], reached: 0 };
  const seen = new ConfigurationSet(HASH_WORDS);
  const statesMax = effort * (steps.length + EXTRA_STEPS);
  const deadEnd: OrderStep[] = [];
  let reached = -1;
  /** How many leading steps `deadEnd` and the current order have in common. Only the rest needs to be copied. */
  let sharedLength = 0;
  /** For each choice so far: the length of the order before it, and the id of the step that was tried last. */
  const choices = [{ length: prefix.order.length, tried: -1 }];
  while (prefix.firstPendingId < prefix.requiredCount) {
    const choice = choices.at(-1);
    // While the table grows, the old one and the new one both exist.
    if (3 * seen.memoryBytes > limits.memoryMax) limits.exceeded ??= 'memory';
    if (choice === undefined || seen.size > statesMax || !limits.spend(1) || limits.interrupted())
      return { isRejected: choice === undefined && bounds === UNBOUNDED, deadEnd, reached };
    prefix.truncate(choice.length);
    sharedLength = Math.min(sharedLength, choice.length);
    const step = choice.tried === EXHAUSTED ? undefined : chooseNextStep(prefix, steps, choice.tried, bounds);
    if (step === undefined) {
      if (prefix.firstPendingId > reached) {
        reached = prefix.firstPendingId;
        for (deadEnd.length = sharedLength; sharedLength < choice.length; sharedLength++)
          deadEnd.push(prefix.order[sharedLength]!);
      }
      choices.pop();
      continue;
    }
    choice.tried = prefix.isSafe(step) ? EXHAUSTED : step.id;
    prefix.extend(step);
    if (seen.add(prefix.hash)) choices.push({ length: prefix.order.length, tried: -1 });
  }
  return { order: prefix.order };
}

/**
 * Among the allowed steps within the bounds and after `triedId`: a safe one, which cannot lose a solution, or else the
 * one with the lowest id. Required (acknowledged) steps are numbered first, in order of completion.
 */
function chooseNextStep(
  prefix: OrderPrefix,
  steps: readonly OrderStep[],
  triedId: number,
  { overtaking, delay }: SearchBounds,
): OrderStep | undefined {
  const tried = steps[triedId];
  const completionTimeOf = (id: number): number =>
    id < 0
      ? Number.NEGATIVE_INFINITY
      : id < prefix.requiredCount
        ? Number(steps[id]?.operation.completedAt)
        : Number.POSITIVE_INFINITY;
  const earliest = completionTimeOf(prefix.firstPendingId - delay);
  const latest = completionTimeOf(prefix.firstPendingId + overtaking);
  let next: OrderStep | undefined;
  for (const step of prefix.ready) {
    const { invokedAt } = step.operation;
    if (step.id <= triedId) continue;
    const overtakesTooMany = invokedAt > latest;
    const isDelayedTooLong = invokedAt < earliest && !isRequired(step);
    if (overtakesTooMany || isDelayedTooLong) continue;
    if (!prefix.allows(step)) continue;
    if (prefix.isSafe(step)) return step;
    if (step.id < (next?.id ?? EXHAUSTED) && !areInterchangeable(step, tried, prefix.deadline)) next = step;
  }
  return next;
}
