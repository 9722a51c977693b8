/**
 * Chooses which operations the register search tries when an operation returns before it has taken effect (rules 3 and
 * 4 of search.ts). A write is tried only if something needs its value, and of operations with the same effect only the
 * one that returns first. A heuristic orders the candidates to avoid most backtracking.
 *
 * An open operation is "owed" (it must still take effect), "done", or "free" (it may, but need not). `from` and `to`
 * hold the value that each operation expects and the one it writes. Sets of open operations are bit sets. Operations
 * that never return are instead counted in classes of equal effect.
 */

import { CAS, CAS_UNKNOWN, MISMATCH, READ, WRITE } from './history.ts';
import { RegisterReach } from './reach.ts';
import type { RegisterConfiguration } from './state.ts';

/** Pseudo-candidate: leave out the returning operation. */
export const SKIP = -1;
/** No obvious best candidate: all must be generated. */
export const NONE = -2;

/**
 * A stack of candidates. The best candidate of the latest choice point is on top.
 *
 * Of the configuration's bit sets, `matchers` and `writers` have, for each value, the operations that expect it and the
 * writes that produce it. `observers` are reads and failed cas operations, and `mismatchers` are satisfied by any value
 * but the expected one. `firstCas` and `nextCas` link the classes that expect a value, as class id + 1.
 */
export class RegisterCandidates {
  count = 0;
  /**
   * Limits how many unreturned operations may take effect at one return. Those that lead directly to the needed value
   * are exempt.
   */
  unreturnedMax = Number.POSITIVE_INFINITY;
  /** Whether `unreturnedMax` caused candidates to be skipped. */
  hitUnreturnedMax = false;
  private readonly stack: number[] = [];
  private readonly configuration: RegisterConfiguration;
  private readonly kinds: Int32Array;
  private readonly from: Int32Array;
  private readonly to: Int32Array;
  private readonly returns: Int32Array;
  readonly reach: RegisterReach;
  /** For each value, visit marks for the traversal of open cas operations. */
  private readonly visited: Int32Array;
  private visit = 0;

  constructor(configuration: RegisterConfiguration) {
    const { history, classes } = configuration;
    this.configuration = configuration;
    this.kinds = history.kinds;
    this.from = history.from;
    this.to = history.to;
    this.returns = history.timeline.returns;
    this.reach = new RegisterReach(configuration);
    this.visited = new Int32Array(classes.count > 0 ? history.valueCount : 0);
  }

  pop(): number {
    return this.stack[--this.count]!;
  }

  /** Removes a candidate that has been tried, if it is on the stack at index `below` or higher. */
  remove(candidate: number, below: number): void {
    const { stack } = this;
    for (let index = this.count - 1; index >= below; index--) {
      if (stack[index] !== candidate) continue;
      stack.copyWithin(index, index + 1, this.count);
      this.count--;
      return;
    }
  }

  /**
   * The candidate to try first, if it is cheap to find; otherwise NONE, or OUT_OF_REACH if no candidate can help. Most
   * choices are never revisited, so the other candidates are generated lazily.
   */
  findBest(returning: number): number {
    const { configuration } = this;
    const goal = this.from[returning]!;
    let best = NONE;
    switch (this.kinds[returning]) {
      case WRITE:
        if (configuration.isFree(returning) && !this.isWanted(this.to[returning]!)) return SKIP;
        best = returning;
        break;
      case READ:
      case CAS:
        if (goal === configuration.state) return returning;
        best = this.firstWriteOf(goal);
        if (best < 0) return this.reach.findFirstStep(goal);
        if (configuration.classes.count > 0) return NONE;
        break;
      case CAS_UNKNOWN:
        return NONE;
    }
    // A cas that could match now goes before the value is overwritten: as in preferCas.
    const matching = this.firstToReturn(configuration.matchers, configuration.state);
    return matching < 0 ? best : matching;
  }

  /** Pushes the candidates at the return of an operation that is not done. */
  pushAll(returning: number): void {
    const start = this.count;
    const { configuration, to, from } = this;
    switch (this.kinds[returning]) {
      case READ:
        this.pushPredecessors(returning, from[returning]!);
        if (this.firstWriteOf(from[returning]!) >= 0) this.preferCas(start);
        return;
      case MISMATCH:
        this.pushPredecessors(returning, -1);
        this.preferCas(start);
        return;
      case WRITE: {
        const mayBeLeftOut = configuration.isFree(returning);
        const wantedNow = this.isWanted(to[returning]!);
        this.pushPredecessors(returning, -1);
        if (mayBeLeftOut && wantedNow) this.push(SKIP);
        this.push(returning);
        if (mayBeLeftOut && !wantedNow) this.push(SKIP);
        else this.preferCas(start);
        return;
      }
      default:
        this.pushPredecessors(returning, from[returning]!);
        if (from[returning] === configuration.state) this.push(returning);
        else if (this.firstWriteOf(from[returning]!) >= 0) this.preferCas(start);
        if (configuration.isFree(returning)) this.push(SKIP);
    }
  }

  private push(candidate: number): void {
    this.stack[this.count++] = candidate;
  }

  /**
   * Pushes the operations that could take effect before the returning one. Those that lead straight to `goal` go on
   * top.
   */
  private pushPredecessors(returning: number, goal: number): void {
    const { configuration, kinds, to } = this;
    const { state, words, classes } = configuration;
    const start = this.count;
    if (classes.count > 0)
      if (this.countUnreturnedUsedHere() >= this.unreturnedMax) this.hitUnreturnedMax = true;
      else {
        for (const id of classes.writes) this.pushUnreturned(id);
        for (let id = classes.firstCas[state]! - 1; id >= 0; id = classes.nextCas[id]! - 1) this.pushUnreturned(id);
      }
    for (let word = 0; word < words; word++) {
      const enabled =
        configuration.writes[word]! | (configuration.matchers[state * words + word]! & ~configuration.observers[word]!);
      for (let rest = enabled & ~configuration.done[word]!; rest !== 0; rest &= rest - 1) {
        const index = this.configuration.lowestOf(word, rest);
        if (index === returning || (kinds[index] === WRITE && !this.isWorthWriting(to[index]!))) continue;
        if (this.isBestOfItsEffect(index)) this.push(index);
      }
    }
    const { stack } = this;
    let end = this.count - 1;
    for (let i = start; i <= end;) {
      if (to[stack[i]!] === goal) {
        const swapped = stack[end]!;
        stack[end] = stack[i]!;
        stack[i] = swapped;
        end--;
      } else i++;
    }
  }

  /** Counts the unreturned operations that have taken effect at the current event. */
  private countUnreturnedUsedHere(): number {
    const { configuration } = this;
    const { indexes, positions, length } = configuration.trail;
    let spent = 0;
    for (let i = length - 1; i >= 0 && positions[i] === configuration.position; i--)
      if (indexes[i]! >= 0 && configuration.isNeverReturning(indexes[i]!)) spent++;
    return spent;
  }

  /** Pushes the next operation of a class, if it can take effect now and is useful. */
  private pushUnreturned(id: number): void {
    const { used, called, classes } = this.configuration;
    if (used[id]! >= called[id]!) return;
    const index = classes.members[id]![used[id]!]!;
    const written = this.to[index]!;
    const isUseful = this.kinds[index] === CAS ? this.isWanted(written) : this.isWorthWriting(written);
    if (isUseful && this.isBestOfItsEffect(index)) this.push(index);
  }

  /**
   * Whether an open operation that is not done needs this value, or an owed one needs any value but the current one. An
   * unreturned cas counts only if the value it writes is also wanted; otherwise it need not have happened.
   */
  private isWanted(value: number): boolean {
    if (this.isWantedByOwed(value)) return true;
    if (this.configuration.classes.count === 0) return false;
    this.visit++;
    return this.isWantedByUnreturned(value);
  }

  private isWantedByOwed(value: number): boolean {
    const { words, matchers, mismatchers, done, free, state } = this.configuration;
    const base = value * words;
    for (let word = 0; word < words; word++) {
      if ((matchers[base + word]! & ~done[word]!) !== 0) return true;
      // An owed mismatcher compares against the current state, so any other value satisfies it.
      if (value !== state && (mismatchers[word]! & ~done[word]! & ~free[word]!) !== 0) return true;
    }
    return false;
  }

  private isWantedByUnreturned(value: number): boolean {
    const { visited, visit, to } = this;
    const { classes, used, called } = this.configuration;
    if (visited[value] === visit) return false;
    visited[value] = visit;
    for (let id = classes.firstCas[value]! - 1; id >= 0; id = classes.nextCas[id]! - 1) {
      if (used[id]! >= called[id]!) continue;
      const written = to[classes.members[id]![0]!]!;
      if (this.isWantedByOwed(written) || this.isWantedByUnreturned(written)) return true;
    }
    return false;
  }

  /** Rewriting the current value is useful only if it frees an owed write. */
  private isWorthWriting(value: number): boolean {
    return (value !== this.configuration.state || this.hasOwedWrite()) && this.isWanted(value);
  }

  private hasOwedWrite(): boolean {
    const { words, writes, done, free } = this.configuration;
    for (let word = 0; word < words; word++) if ((writes[word]! & ~done[word]! & ~free[word]!) !== 0) return true;
    return false;
  }

  /** The open write of the value that returns first, or -1. */
  private firstWriteOf(value: number): number {
    return this.firstToReturn(this.configuration.writers, value);
  }

  /**
   * Finds the open operation on this value that returns first, or -1. Pass `writers` for a write, or `matchers` for a
   * cas.
   */
  private firstToReturn(byValue: Int32Array, value: number): number {
    const { words, observers, done } = this.configuration;
    let first = -1;
    for (let word = 0; word < words; word++)
      for (let rest = byValue[value * words + word]! & ~observers[word]! & ~done[word]!; rest !== 0; rest &= rest - 1) {
        const index = this.configuration.lowestOf(word, rest);
        if (first < 0 || this.returns[index]! < this.returns[first]!) first = index;
      }
    return first;
  }

  private isBestOfItsEffect(index: number): boolean {
    if (this.kinds[index] !== WRITE) return !this.hasEarlierEquivalent(index);
    const first = this.firstWriteOf(this.to[index]!);
    return first < 0 || first === index;
  }

  /** Whether another open cas with the same values and the same owed/free status returns earlier. */
  private hasEarlierEquivalent(index: number): boolean {
    const { configuration, kinds, from, to, returns } = this;
    const base = from[index]! * configuration.words;
    for (let word = 0; word < configuration.words; word++) {
      for (
        let rest = configuration.matchers[base + word]! & ~configuration.observers[word]! & ~configuration.done[word]!;
        rest !== 0;
        rest &= rest - 1
      ) {
        const other = this.configuration.lowestOf(word, rest);
        if (to[other] !== to[index] || kinds[other] !== kinds[index] || returns[other]! >= returns[index]!) continue;
        // For cas operations with unknown outcomes, an owed one and a free one are not interchangeable.
        if (kinds[index] === CAS || configuration.isFree(other) === configuration.isFree(index)) return true;
      }
    }
    return false;
  }

  /**
   * The state is about to be overwritten and may never recur, so first try the cas operations that match it, earliest
   * return first.
   */
  private preferCas(start: number): void {
    const { stack, kinds, returns, configuration } = this;
    for (let i = start, end = this.count; i < end;) {
      const candidate = stack[i]!;
      if (candidate === SKIP || kinds[candidate] === WRITE || configuration.isNeverReturning(candidate)) {
        i++;
        continue;
      }
      stack.copyWithin(i, i + 1, this.count);
      let insertAt = --end;
      while (insertAt < this.count - 1 && returns[stack[insertAt]!]! > returns[candidate]!) insertAt++;
      stack.copyWithin(insertAt + 1, insertAt, this.count - 1);
      stack[insertAt] = candidate;
    }
  }
}
