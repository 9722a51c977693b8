/**
 * Searches depth first for an order of steps, trying them in the order of their answers and visiting no state twice.
 */

import type { Limits } from '../porcupine-ts/src/limits.ts';
import { ConfigurationSet } from '../porcupine-ts/src/search/seen.ts';
import { HASH_WORDS, Prefix } from './prefix.ts';
import { areAlike, isRequired, type Registers, type Step } from './steps.ts';

/** How far an order may stray from the order in time. Within narrow bounds, the search notices a wrong choice early. */
export interface Bounds {
  /**
   * How many steps that were answered before a step began may come after it. A read may always come early, so 0
   * suffices if only reads lag.
   */
  readonly overtaking: number;
  /** How many steps may be answered between the start of a write of unknown outcome and its effect. */
  readonly delay: number;
}

export const UNBOUNDED: Bounds = { overtaking: Number.POSITIVE_INFINITY, delay: Number.POSITIVE_INFINITY };

export interface Failure {
  /** Whether there is certainly no order. */
  readonly isRejected: boolean;
  /** The order at the furthest dead end, and the id of the first step that it lacks. */
  readonly deadEnd: readonly Step[];
  readonly reached: number;
}

export type Searched = { readonly order: readonly Step[] } | Failure;

/** Small problems get the effort of this many more steps. */
const STEPS_GRANTED = 500;
const NO_MORE = Number.POSITIVE_INFINITY;

/** `effort` is how many states the search may visit for each step. */
export function search(
  steps: readonly Step[],
  registers: Registers,
  bounds: Bounds,
  effort: number,
  limits: Limits,
): Searched {
  const prefix = new Prefix(steps, registers, bounds === UNBOUNDED);
  if (steps.some((step) => prefix.isUnwritten(step))) return { isRejected: true, deadEnd: [], reached: 0 };
  const seen = new ConfigurationSet(HASH_WORDS);
  const statesMax = effort * (steps.length + STEPS_GRANTED);
  const deadEnd: Step[] = [];
  /** `shared` is how much of the dead end the order still begins with. */
  let reached = -1;
  let shared = 0;
  /** For each choice so far: the length of the order before it, and the id of the step that was tried last. */
  const choices = [{ length: prefix.order.length, tried: -1 }];
  while (prefix.first < prefix.required) {
    const choice = choices.at(-1);
    // While the table grows, the old one and the new one both exist.
    if (3 * seen.memoryBytes > limits.memoryMax) limits.exceeded ??= 'memory';
    if (choice === undefined || seen.size > statesMax || !limits.spend(1) || limits.interrupted())
      return { isRejected: choice === undefined && bounds === UNBOUNDED, deadEnd, reached };
    prefix.cutTo(choice.length);
    shared = Math.min(shared, choice.length);
    const step = choice.tried === NO_MORE ? undefined : nextChoice(prefix, steps, choice.tried, bounds);
    if (step === undefined) {
      if (prefix.first > reached) {
        reached = prefix.first;
        for (deadEnd.length = shared; shared < choice.length; shared++) deadEnd.push(prefix.order[shared]!);
      }
      choices.pop();
      continue;
    }
    choice.tried = prefix.isSafe(step) ? NO_MORE : step.id;
    prefix.extend(step);
    if (seen.add(prefix.hash)) choices.push({ length: prefix.order.length, tried: -1 });
  }
  return { order: prefix.order };
}

function nextChoice(
  prefix: Prefix,
  steps: readonly Step[],
  triedId: number,
  { overtaking, delay }: Bounds,
): Step | undefined {
  const tried = steps[triedId];
  const answeredAt = (id: number): number =>
    id < 0
      ? Number.NEGATIVE_INFINITY
      : id < prefix.required
        ? Number(steps[id]?.operation.completedAt)
        : Number.POSITIVE_INFINITY;
  const earliest = answeredAt(prefix.first - delay);
  const latest = answeredAt(prefix.first + overtaking);
  let next: Step | undefined;
  for (const step of prefix.ready) {
    const { invokedAt } = step.operation;
    if (step.id <= triedId || invokedAt > latest || (invokedAt < earliest && !isRequired(step))) continue;
    if (!prefix.allows(step)) continue;
    if (prefix.isSafe(step)) return step;
    if (step.id < (next?.id ?? NO_MORE) && !areAlike(step, tried)) next = step;
  }
  return next;
}
