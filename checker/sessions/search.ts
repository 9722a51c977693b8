/** Searches depth first for an order of steps, trying them in the order of their answers and visiting no state twice. */

import type { Limits } from '../porcupine-ts/src/limits.ts';
import { ConfigurationSet } from '../porcupine-ts/src/search/seen.ts';
import { HASH_WORDS, Prefix } from './prefix.ts';
import { areAlike, type Registers, type Step } from './steps.ts';

export interface Bounds {
  /** How many states the search may visit for each step. */
  readonly effort: number;
  /**
   * A step may not be chosen while more than this many steps that were answered before it began are still to come. A store that orders
   * its writes as they arrive and lets only reads lag needs 0, and the search then notices a wrong choice early.
   */
  readonly overtaking: number;
  readonly limits: Limits;
}

export type Searched =
  | { readonly order: readonly Step[] }
  | {
      /** Whether every possibility within `overtaking` was tried. */
      readonly isExhausted: boolean;
      /** The obstacles at the furthest dead end. */
      readonly stuckAt: readonly Step[];
    };

/** Small problems get the effort of this many more steps. */
const STEPS_GRANTED = 500;
const NO_MORE = Number.POSITIVE_INFINITY;

export function search(steps: readonly Step[], registers: Registers, { effort, overtaking, limits }: Bounds): Searched {
  const prefix = new Prefix(steps, registers, overtaking === Number.POSITIVE_INFINITY);
  const unwritten = steps.find((step) => prefix.isUnwritten(step));
  if (unwritten !== undefined) return { isExhausted: true, stuckAt: [unwritten] };
  const seen = new ConfigurationSet(HASH_WORDS);
  const statesMax = effort * (steps.length + STEPS_GRANTED);
  let stuckAt: readonly Step[] = [];
  /** For each choice so far: the length of the order before it, and the id of the step that was tried last. */
  const choices = [{ length: prefix.order.length, tried: -1 }];
  while (prefix.first < prefix.required) {
    const choice = choices.at(-1);
    // While the table grows, the old one and the new one both exist.
    if (3 * seen.memoryBytes > limits.memoryMax) limits.exceeded ??= 'memory';
    if (choice === undefined || seen.size > statesMax || !limits.spend(1) || limits.interrupted())
      return { isExhausted: choice === undefined, stuckAt };
    prefix.cutTo(choice.length);
    const step = choice.tried === NO_MORE ? undefined : nextChoice(prefix, steps, choice.tried, overtaking);
    if (step === undefined) {
      if (prefix.first > (stuckAt[0]?.id ?? -1)) stuckAt = prefix.obstacles();
      choices.pop();
      continue;
    }
    choice.tried = prefix.isSafe(step) ? NO_MORE : step.id;
    prefix.extend(step);
    if (seen.add(prefix.hash)) choices.push({ length: prefix.order.length, tried: -1 });
  }
  return { order: prefix.order };
}

function nextChoice(prefix: Prefix, steps: readonly Step[], triedId: number, overtaking: number): Step | undefined {
  const tried = steps[triedId];
  const horizon = prefix.horizon(overtaking);
  let next: Step | undefined;
  for (const step of prefix.ready) {
    if (step.id <= triedId || step.operation.invokedAt > horizon || !prefix.allows(step)) continue;
    if (prefix.isSafe(step)) return step;
    if (step.id < (next?.id ?? NO_MORE) && !areAlike(step, tried)) next = step;
  }
  return next;
}
