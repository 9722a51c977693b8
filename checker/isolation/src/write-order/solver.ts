/**
 * A search over yes-or-no choices that learns a clause from each conflict (CDCL: Marques-Silva and Sakallah, 1999).
 * Literals 2n and 2n + 1 are the two answers to choice n. A theory brings up the choices and finds the conflicts.
 */

import type { Budget } from '../budget.ts';

/** Literals that cannot all be true. */
export type Conflict = readonly number[];

export interface Theory {
  /** Makes a literal true. A conflict consists of this literal and earlier ones. */
  assume(literal: number): Conflict | null;
  /** Takes back all but the first `count` calls of `assume`. */
  retract(count: number): void;
  /** An open literal to try, or a conflict among literals that are true or open. Null if a solution is reached. */
  next(): number | Conflict | null;
}

/** At least one literal is true. The first two are watched. */
type Clause = number[];

/** Estimates of the memory in use, the theory's included. */
const CHOICE_BYTES = 300;
const CLAUSE_BYTES = 300;

export class Solver {
  private readonly theory: Theory;
  private readonly budget: Budget;
  /** By literal. */
  private readonly isTrue: boolean[] = [];
  private readonly watchers: Clause[][] = [];
  /** By choice: how many guesses it followed, and the clause that forced it. */
  private readonly depthOf: number[] = [];
  private readonly reasonOf: (Clause | null)[] = [];
  /** The true literals in order, how many of them the theory knows, and the positions of the guesses. */
  private readonly trail: number[] = [];
  private assumed = 0;
  private readonly guesses: number[] = [];
  private clauses: Clause[] = [];
  private clausesMax = 10_000;

  constructor(theory: Theory, budget: Budget) {
    this.theory = theory;
    this.budget = budget;
  }

  /** Whether a solution exists. */
  solve(): boolean | 'unknown' {
    for (;;) {
      const found = this.propagate() ?? this.theory.next();
      // A theory may stop early when the budget is spent, so its answer counts only after this test.
      if (!this.budget.spend(50)) return 'unknown';
      if (found === null) return true;
      if (CHOICE_BYTES * this.depthOf.length + CLAUSE_BYTES * this.clauses.length > this.budget.memoryBytes)
        return 'unknown';
      if (typeof found === 'number') this.guess(found);
      else {
        const open = found.find((literal) => this.isTrue[literal] !== true);
        if (open !== undefined) this.guess(open);
        else if (!this.learn(found)) return false;
      }
    }
  }

  private guess(literal: number): void {
    while (this.isTrue.length <= literal) {
      this.isTrue.push(false, false);
      this.watchers.push([], []);
      this.depthOf.push(0);
      this.reasonOf.push(null);
    }
    this.guesses.push(this.trail.length);
    this.set(literal, null);
  }

  private set(literal: number, reason: Clause | null): void {
    this.isTrue[literal] = true;
    this.depthOf[literal >> 1] = this.guesses.length;
    this.reasonOf[literal >> 1] = reason;
    this.trail.push(literal);
  }

  private propagate(): Conflict | null {
    while (this.assumed < this.trail.length) {
      const literal = this.trail[this.assumed++]!;
      const conflict = this.visitWatchers(literal ^ 1) ?? this.theory.assume(literal);
      if (conflict !== null) return conflict;
    }
    return null;
  }

  /** Each clause that watches a literal that became false watches another, or else forces its last one. */
  private visitWatchers(falsified: number): Conflict | null {
    const { isTrue } = this;
    const watchers = this.watchers[falsified]!;
    this.budget.spend(2 * watchers.length);
    for (let at = watchers.length - 1; at >= 0; at--) {
      const clause = watchers[at]!;
      const other = clause[0] === falsified ? clause[1]! : clause[0]!;
      if (isTrue[other]) continue;
      let free = 2;
      while (free < clause.length && isTrue[clause[free]! ^ 1]) free++;
      if (free < clause.length) {
        clause[0] = other;
        clause[1] = clause[free]!;
        clause[free] = falsified;
        this.watchers[clause[1]]!.push(clause);
        watchers[at] = watchers.at(-1)!;
        watchers.pop();
      } else if (isTrue[other ^ 1]) return clause.map((literal) => literal ^ 1);
      else this.set(other, clause);
    }
    return null;
  }

  /** Traces a conflict back to one literal since its last guess, and reverses it. False if no guess is to blame. */
  private learn(conflict: Conflict): boolean {
    const depthOf = (literal: number): number => this.depthOf[literal >> 1]!;
    const depth = conflict.reduce((deepest, literal) => Math.max(deepest, depthOf(literal)), 0);
    if (depth === 0) return false;
    const recent = new Set<number>();
    const earlier = new Set<number>();
    const blame = (literal: number): void => {
      if (depthOf(literal) > 0) (depthOf(literal) === depth ? recent : earlier).add(literal);
    };
    conflict.forEach(blame);
    for (let at = this.trail.length - 1; recent.size > 1; at--) {
      const literal = this.trail[at]!;
      if (recent.delete(literal))
        for (const other of this.reasonOf[literal >> 1]!) if (other !== literal) blame(other ^ 1);
    }
    const clause = [...recent, ...earlier].map((literal) => literal ^ 1).sort((a, b) => depthOf(b) - depthOf(a));
    this.budget.spend(20 * clause.length);
    this.backtrack(clause.length === 1 ? 0 : depthOf(clause[1]!));
    if (this.clauses.length >= this.clausesMax) this.forgetLongClauses();
    if (clause.length > 1) this.keep(clause);
    this.set(clause[0]!, clause);
    return true;
  }

  private backtrack(depth: number): void {
    this.assumed = this.guesses[depth]!;
    this.guesses.length = depth;
    while (this.trail.length > this.assumed) this.isTrue[this.trail.pop()!] = false;
    this.theory.retract(this.assumed);
  }

  private keep(clause: Clause): void {
    this.clauses.push(clause);
    this.watchers[clause[0]!]!.push(clause);
    this.watchers[clause[1]!]!.push(clause);
  }

  /** More are kept each time, so the search still ends. */
  private forgetLongClauses(): void {
    const shorter = this.clauses.sort((a, b) => a.length - b.length).slice(0, this.clauses.length >> 1);
    this.clauses = [];
    for (const watchers of this.watchers) watchers.length = 0;
    for (const clause of shorter) this.keep(clause);
    this.clausesMax += 2000;
  }
}
