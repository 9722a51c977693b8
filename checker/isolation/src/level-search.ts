/** Shares a budget among the levels to decide, and keeps what each decision implies for the others. */

import type { Budget } from './budget.ts';
import type { Edges } from './graph/edges.ts';
import type { Decision } from './judgement.ts';
import { type From, impliedBy, implies, type Level, type Model, NOTHING_HELD, UNBROKEN } from './levels.ts';

/** For each step of the history: the least work that makes an attempt worthwhile, and the length of a first turn. */
const LEAST_STEPS = 70;
const FIRST_STEPS = 2000;

export class LevelSearch {
  readonly heldBelow: Record<Level, From> = { ...NOTHING_HELD };
  /** Only the levels that were found broken themselves, with the edges that show it. */
  readonly brokenFrom: Record<Level, From> = { ...UNBROKEN };
  readonly proofs = new Map<Level, Edges>();
  readonly attempted = new Set<Model>();
  private readonly orders: (Model & { readonly events: Int32Array })[] = [];
  private readonly decide: (model: Model, budget: Budget) => Decision;
  private readonly size: number;

  /** @param size the number of steps in the history */
  constructor(decide: (model: Model, budget: Budget) => Decision, size: number) {
    this.decide = decide;
    this.size = size;
  }

  isBroken({ level, strength }: Model): boolean {
    return impliedBy(level).some((weaker) => this.brokenFrom[weaker] <= strength);
  }

  isOpen(model: Model): boolean {
    return model.strength >= this.heldBelow[model.level] && !this.isBroken(model);
  }

  /** Snapshots and commits in an order that satisfies the level. */
  eventsFor({ level, strength }: Model): Int32Array | undefined {
    return this.orders.find((order) => order.strength >= strength && implies(order.level, level))?.events;
  }

  attempt(model: Model, budget: Budget): void {
    if (!this.isOpen(model)) return;
    this.attempted.add(model);
    const { level, strength } = model;
    const decision = this.decide(model, budget);
    if (decision.outcome === 'broken') {
      this.brokenFrom[level] = strength;
      this.proofs.set(level, decision.edges);
    } else if (decision.outcome === 'holds') {
      for (const weaker of impliedBy(level))
        this.heldBelow[weaker] = Math.max(this.heldBelow[weaker], strength + 1) as From;
      if (decision.events !== undefined) this.orders.push({ ...model, events: decision.events });
    }
  }

  /** The levels take turns of growing length, so that a hard one does not keep the others undecided. */
  takeTurns(models: readonly Model[], budget: Budget, isDone = (): boolean => false): void {
    const waiting = new Set(models);
    for (let steps = FIRST_STEPS * (this.size + 100); waiting.size > 0; steps *= 4)
      for (const model of waiting) {
        if (isDone() || (this.isOpen(model) && !budget.require(LEAST_STEPS * this.size))) return;
        const isLast = [...waiting].every((other) => other === model || !this.isOpen(other));
        const turn = isLast ? budget : budget.part(steps);
        this.attempt(model, turn);
        const needsLongerTurn = this.isOpen(model) && turn.isSpent && !budget.isSpent;
        if (!needsLongerTurn) waiting.delete(model);
      }
  }
}
