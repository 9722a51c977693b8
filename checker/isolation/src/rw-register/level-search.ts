/**
 * Shares a budget among the consistency models to decide for a register history, where one decision can take
 * exponential time. A consistency model is a level at a strength (plain, strong session or strong). Each decision also
 * settles others: a model that holds implies all weaker ones, and a broken one breaks all stronger ones.
 *
 * Strengths are the numbers 0 to 2, in that order, and a threshold of 3 lies above them all. Levels have an ordering of
 * their own: `impliedBy(level)` lists a level and all weaker ones.
 */

import type { Budget } from '../budget.ts';
import type { Edges } from '../graph/edges.ts';
import type { Decision } from '../judgement.ts';
import {
  type ConsistencyModel,
  impliedBy,
  implies,
  type Level,
  NO_LEVEL_BROKEN,
  NO_LEVEL_PROVEN,
  type StrengthBound,
} from '../levels/levels.ts';

/**
 * In units of budget for each read or write of the history: the least that makes an attempt worthwhile, and a model's
 * first turn.
 */
const MIN_WORK_PER_STEP = 70;
const FIRST_TURN_WORK_PER_STEP = 2000;

export class LevelSearch {
  /** Each level is proven to hold below this strength. */
  readonly heldBelowStrength: Record<Level, StrengthBound> = { ...NO_LEVEL_PROVEN };
  /** The strength from which a level was found broken by an attempt of its own, rather than by implication. */
  readonly brokenFromStrength: Record<Level, StrengthBound> = { ...NO_LEVEL_BROKEN };
  /** For each such level, a graph that contains a forbidden cycle. */
  readonly violationGraphs = new Map<Level, Edges>();
  readonly attempted = new Set<ConsistencyModel>();
  private readonly orders: (ConsistencyModel & { readonly events: Int32Array })[] = [];
  private readonly decide: (model: ConsistencyModel, budget: Budget) => Decision;
  private readonly stepCount: number;

  /** @param stepCount the number of steps in the history */
  constructor(decide: (model: ConsistencyModel, budget: Budget) => Decision, stepCount: number) {
    this.decide = decide;
    this.stepCount = stepCount;
  }

  isBroken({ level, strength }: ConsistencyModel): boolean {
    return impliedBy(level).some((weaker) => this.brokenFromStrength[weaker] <= strength);
  }

  isUndecided(model: ConsistencyModel): boolean {
    return model.strength >= this.heldBelowStrength[model.level] && !this.isBroken(model);
  }

  /** Snapshots and commits in an order that satisfies the level. */
  eventsFor({ level, strength }: ConsistencyModel): Int32Array | undefined {
    return this.orders.find((order) => order.strength >= strength && implies(order.level, level))?.events;
  }

  attempt(model: ConsistencyModel, budget: Budget): void {
    if (!this.isUndecided(model)) return;
    this.attempted.add(model);
    const { level, strength } = model;
    const decision = this.decide(model, budget);
    if (decision.outcome === 'broken') {
      this.brokenFromStrength[level] = strength;
      this.violationGraphs.set(level, decision.edges);
    } else if (decision.outcome === 'holds') {
      for (const weaker of impliedBy(level))
        this.heldBelowStrength[weaker] = Math.max(this.heldBelowStrength[weaker], strength + 1) as StrengthBound;
      if (decision.events !== undefined) this.orders.push({ ...model, events: decision.events });
    }
  }

  /** The models take turns of growing length, so that a hard one does not keep the others undecided. */
  decideInTurns(models: readonly ConsistencyModel[], budget: Budget, isDone = (): boolean => false): void {
    const waiting = new Set(models);
    for (let turnWork = FIRST_TURN_WORK_PER_STEP * (this.stepCount + 100); waiting.size > 0; turnWork *= 4)
      for (const model of waiting) {
        if (isDone() || (this.isUndecided(model) && !budget.ensureRemaining(MIN_WORK_PER_STEP * this.stepCount)))
          return;
        const isLast = [...waiting].every((other) => other === model || !this.isUndecided(other));
        const turn = isLast ? budget : budget.createShare(turnWork);
        this.attempt(model, turn);
        const needsLongerTurn = this.isUndecided(model) && turn.isSpent && !budget.isSpent;
        if (!needsLongerTurn) waiting.delete(model);
      }
  }
}
