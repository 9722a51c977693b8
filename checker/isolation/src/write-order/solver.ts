/**
 * A small SAT solver with conflict-driven clause learning (CDCL: Marques-Silva and Sakallah, 1999) and two watched
 * literals. Literals 2n and 2n + 1 are the two values of variable n, so `literal ^ 1` negates. It starts without
 * variables or clauses: a theory proposes the variables and finds the conflicts. In theory.ts, a variable is the order
 * of two writes and a conflict is a dependency cycle.
 */

import type { Budget } from '../budget.ts';

/** Literals that cannot all be true. */
export type Conflict = readonly number[];

export interface Theory {
  /** Makes a literal true. A conflict consists of this literal and earlier ones. */
  assume(literal: number): Conflict | null;
  /** Takes back all but the first `count` calls of `assume`. */
  retract(count: number): void;
  /**
   * An unassigned literal to try, or a conflict among literals that are true or unassigned. Null if a solution is
   * reached.
   */
  next(): number | Conflict | null;
}

/** At least one literal is true. The first two are watched. */
type Clause = number[];

/** Estimates of the memory in use, the theory's included. */
const VARIABLE_BYTES = 300;
const CLAUSE_BYTES = 300;

export class Solver {
  private readonly theory: Theory;
  private readonly budget: Budget;
  /** These two are indexed by literal. A variable is unassigned if neither of its literals is true. */
  private readonly isTrue: boolean[] = [];
  private readonly watchers: Clause[][] = [];
  /** Indexed by variable: its decision level, and the clause that forced it (null for a decision). */
  private readonly levelOf: number[] = [];
  private readonly reasonOf: (Clause | null)[] = [];
  /** The true literals in order, how many of them the theory knows, and the positions of the decisions among them. */
  private readonly trail: number[] = [];
  private assumed = 0;
  private readonly decisions: number[] = [];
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
      if (VARIABLE_BYTES * this.levelOf.length + CLAUSE_BYTES * this.clauses.length > this.budget.memoryBytes)
        return 'unknown';
      if (typeof found === 'number') this.decide(found);
      else {
        const unassigned = found.find((literal) => this.isTrue[literal] !== true);
        if (unassigned !== undefined) this.decide(unassigned);
        else if (!this.learn(found)) return false;
      }
    }
  }

  private decide(literal: number): void {
    while (this.isTrue.length <= literal) {
      this.isTrue.push(false, false);
      this.watchers.push([], []);
      this.levelOf.push(0);
      this.reasonOf.push(null);
    }
    this.decisions.push(this.trail.length);
    this.assign(literal, null);
  }

  private assign(literal: number, reason: Clause | null): void {
    this.isTrue[literal] = true;
    this.levelOf[literal >> 1] = this.decisions.length;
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
      let replacement = 2;
      while (replacement < clause.length && isTrue[clause[replacement]! ^ 1]) replacement++;
      if (replacement < clause.length) {
        clause[0] = other;
        clause[1] = clause[replacement]!;
        clause[replacement] = falsified;
        this.watchers[clause[1]]!.push(clause);
        watchers[at] = watchers.at(-1)!;
        watchers.pop();
      } else if (isTrue[other ^ 1]) return clause.map((literal) => literal ^ 1);
      else this.assign(other, clause);
    }
    return null;
  }

  /**
   * Learns the clause of the first unique implication point, backjumps and asserts it. False if the conflict depends on
   * no decision, so that there is no solution.
   */
  private learn(conflict: Conflict): boolean {
    const levelOf = (literal: number): number => this.levelOf[literal >> 1]!;
    const level = conflict.reduce((deepest, literal) => Math.max(deepest, levelOf(literal)), 0);
    if (level === 0) return false;
    const atConflictLevel = new Set<number>();
    const atLowerLevels = new Set<number>();
    const addCause = (literal: number): void => {
      if (levelOf(literal) > 0) (levelOf(literal) === level ? atConflictLevel : atLowerLevels).add(literal);
    };
    conflict.forEach(addCause);
    for (let at = this.trail.length - 1; atConflictLevel.size > 1; at--) {
      const literal = this.trail[at]!;
      if (atConflictLevel.delete(literal))
        for (const other of this.reasonOf[literal >> 1]!) if (other !== literal) addCause(other ^ 1);
    }
    const clause = [...atConflictLevel, ...atLowerLevels]
      .map((literal) => literal ^ 1)
      .sort((a, b) => levelOf(b) - levelOf(a));
    this.budget.spend(20 * clause.length);
    this.backtrack(clause.length === 1 ? 0 : levelOf(clause[1]!));
    if (this.clauses.length >= this.clausesMax) this.forgetLongClauses();
    if (clause.length > 1) this.addClause(clause);
    this.assign(clause[0]!, clause);
    return true;
  }

  private backtrack(level: number): void {
    this.assumed = this.decisions[level]!;
    this.decisions.length = level;
    while (this.trail.length > this.assumed) this.isTrue[this.trail.pop()!] = false;
    this.theory.retract(this.assumed);
  }

  private addClause(clause: Clause): void {
    this.clauses.push(clause);
    this.watchers[clause[0]!]!.push(clause);
    this.watchers[clause[1]!]!.push(clause);
  }

  /** Drops the longer half of the learned clauses. The limit grows each time, so the search still terminates. */
  private forgetLongClauses(): void {
    const shorter = this.clauses.sort((a, b) => a.length - b.length).slice(0, this.clauses.length >> 1);
    this.clauses = [];
    for (const watchers of this.watchers) watchers.length = 0;
    for (const clause of shorter) this.addClause(clause);
    this.clausesMax += 2000;
  }
}
