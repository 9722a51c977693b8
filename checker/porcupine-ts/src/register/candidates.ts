/**
 * Chooses which operations to try when an operation returns before it has taken effect (rules 3 and 4 of search.ts). A
 * heuristic orders these candidates to avoid most backtracking.
 */

import { CAS, CAS_UNKNOWN, MISMATCH, READ, WRITE } from './history.ts';
import { RegisterReach } from './reach.ts';
import type { RegisterConfiguration } from './state.ts';

/** Pseudo-candidate: leave out the returning operation. */
export const SKIP = -1;
/** No obvious best candidate: all must be generated. */
export const NONE = -2;

/** A stack of candidates. The best candidate of the latest choice point is on top. */
export class RegisterCandidates {
  count = 0;
  /**
   * Limits how many unreturned operations may take effect at one return. Those that lead directly to the needed value
   * are exempt.
   */
  spendingMax = Number.POSITIVE_INFINITY;
  /** Whether `spendingMax` caused candidates to be skipped. */
  hasSpared = false;
  private readonly stack: number[] = [];
  private readonly at: RegisterConfiguration;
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
    this.at = configuration;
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
    for (let at = this.count - 1; at >= below; at--) {
      if (stack[at] !== candidate) continue;
      stack.copyWithin(at, at + 1, this.count);
      this.count--;
      return;
    }
  }

  /**
   * The candidate to try first, if it is cheap to find; otherwise NONE, or OUT_OF_REACH if no candidate can help. Most
   * choices are never revisited, so the other candidates are generated lazily.
   */
  best(returning: number): number {
    const { at } = this;
    const goal = this.from[returning]!;
    let best = NONE;
    switch (this.kinds[returning]) {
      case WRITE:
        if (at.isFree(returning) && !this.isWanted(this.to[returning]!)) return SKIP;
        best = returning;
        break;
      case READ:
      case CAS:
        if (goal === at.state) return returning;
        best = this.firstWriteOf(goal);
        if (best < 0) return this.reach.beginning(goal);
        if (at.classes.count > 0) return NONE;
        break;
      case CAS_UNKNOWN:
        return NONE;
    }
    // A cas that could match now goes before the value is overwritten: as in preferCas.
    const matching = this.firstToReturn(at.finders, at.state);
    return matching < 0 ? best : matching;
  }

  /** Pushes the candidates at the return of an operation that is not done. */
  pushAll(returning: number): void {
    const start = this.count;
    const { at, to, from } = this;
    switch (this.kinds[returning]) {
      case READ:
        this.pushVoluntary(returning, from[returning]!);
        if (this.firstWriteOf(from[returning]!) >= 0) this.preferCas(start);
        return;
      case MISMATCH:
        this.pushVoluntary(returning, -1);
        this.preferCas(start);
        return;
      case WRITE: {
        const mayBeLeftOut = at.isFree(returning);
        const wantedNow = this.isWanted(to[returning]!);
        this.pushVoluntary(returning, -1);
        if (mayBeLeftOut && wantedNow) this.push(SKIP);
        this.push(returning);
        if (mayBeLeftOut && !wantedNow) this.push(SKIP);
        else this.preferCas(start);
        return;
      }
      default:
        this.pushVoluntary(returning, from[returning]!);
        if (from[returning] === at.state) this.push(returning);
        else if (this.firstWriteOf(from[returning]!) >= 0) this.preferCas(start);
        if (at.isFree(returning)) this.push(SKIP);
    }
  }

  private push(candidate: number): void {
    this.stack[this.count++] = candidate;
  }

  /**
   * Pushes the operations that could take effect before the returning one. Those that lead straight to `goal` go on
   * top.
   */
  private pushVoluntary(returning: number, goal: number): void {
    const { at, kinds, to } = this;
    const { state, words, classes } = at;
    const start = this.count;
    if (classes.count > 0)
      if (this.spentHere() >= this.spendingMax) this.hasSpared = true;
      else {
        for (const id of classes.writes) this.pushOpen(id);
        for (let id = classes.firstCas[state]! - 1; id >= 0; id = classes.nextCas[id]! - 1) this.pushOpen(id);
      }
    for (let word = 0; word < words; word++) {
      const able = at.writes[word]! | (at.finders[state * words + word]! & ~at.observers[word]!);
      for (let rest = able & ~at.done[word]!; rest !== 0; rest &= rest - 1) {
        const index = this.at.lowestOf(word, rest);
        if (index === returning || (kinds[index] === WRITE && !this.isWorthWriting(to[index]!))) continue;
        if (this.isBestOfItsEffect(index)) this.push(index);
      }
    }
    const { stack } = this;
    let end = this.count - 1;
    for (let i = start; i <= end; ) {
      if (to[stack[i]!] === goal) {
        const swapped = stack[end]!;
        stack[end] = stack[i]!;
        stack[i] = swapped;
        end--;
      } else i++;
    }
  }

  /** Counts the unreturned operations that have taken effect at the current event. */
  private spentHere(): number {
    const { at } = this;
    const { indexes, positions, length } = at.trail;
    let spent = 0;
    for (let i = length - 1; i >= 0 && positions[i] === at.position; i--)
      if (indexes[i]! >= 0 && at.isNeverReturning(indexes[i]!)) spent++;
    return spent;
  }

  /** Pushes the next operation of a class, if it can take effect now and is useful. */
  private pushOpen(id: number): void {
    const { used, called, classes } = this.at;
    if (used[id]! >= called[id]!) return;
    const index = classes.members[id]![used[id]!]!;
    const left = this.to[index]!;
    const isOfUse = this.kinds[index] === CAS ? this.isWanted(left) : this.isWorthWriting(left);
    if (isOfUse && this.isBestOfItsEffect(index)) this.push(index);
  }

  /**
   * Whether an open operation that is not done needs this value, or an owed one needs any value but the current one. An
   * unreturned cas counts only if the value it writes is also wanted; otherwise it need not have happened.
   */
  private isWanted(value: number): boolean {
    if (this.isWantedByOwed(value)) return true;
    if (this.at.classes.count === 0) return false;
    this.visit++;
    return this.isWantedByOpen(value);
  }

  private isWantedByOwed(value: number): boolean {
    const { words, finders, avoiders, done, free, state } = this.at;
    const base = value * words;
    for (let word = 0; word < words; word++) {
      if ((finders[base + word]! & ~done[word]!) !== 0) return true;
      // An owed avoider compares against the current state, so any other value satisfies it.
      if (value !== state && (avoiders[word]! & ~done[word]! & ~free[word]!) !== 0) return true;
    }
    return false;
  }

  private isWantedByOpen(value: number): boolean {
    const { visited, visit, to } = this;
    const { classes, used, called } = this.at;
    if (visited[value] === visit) return false;
    visited[value] = visit;
    for (let id = classes.firstCas[value]! - 1; id >= 0; id = classes.nextCas[id]! - 1) {
      if (used[id]! >= called[id]!) continue;
      const left = to[classes.members[id]![0]!]!;
      if (this.isWantedByOwed(left) || this.isWantedByOpen(left)) return true;
    }
    return false;
  }

  /** Rewriting the current value is useful only if it frees an owed write. */
  private isWorthWriting(value: number): boolean {
    return (value !== this.at.state || this.hasOwedWrite()) && this.isWanted(value);
  }

  private hasOwedWrite(): boolean {
    const { words, writes, done, free } = this.at;
    for (let word = 0; word < words; word++) if ((writes[word]! & ~done[word]! & ~free[word]!) !== 0) return true;
    return false;
  }

  /** The open write of the value that returns first, or -1. */
  private firstWriteOf(value: number): number {
    return this.firstToReturn(this.at.writers, value);
  }

  /**
   * Finds the open operation on this value that returns first, or -1. Pass `writers` for a write, or `finders` for a
   * cas.
   */
  private firstToReturn(byValue: Int32Array, value: number): number {
    const { words, observers, done } = this.at;
    let first = -1;
    for (let word = 0; word < words; word++)
      for (let rest = byValue[value * words + word]! & ~observers[word]! & ~done[word]!; rest !== 0; rest &= rest - 1) {
        const index = this.at.lowestOf(word, rest);
        if (first < 0 || this.returns[index]! < this.returns[first]!) first = index;
      }
    return first;
  }

  private isBestOfItsEffect(index: number): boolean {
    if (this.kinds[index] !== WRITE) return !this.hasBetterTwin(index);
    const first = this.firstWriteOf(this.to[index]!);
    return first < 0 || first === index;
  }

  /** Whether another open cas with the same values and the same owed/free status returns earlier. */
  private hasBetterTwin(index: number): boolean {
    const { at, kinds, from, to, returns } = this;
    const base = from[index]! * at.words;
    for (let word = 0; word < at.words; word++) {
      for (let rest = at.finders[base + word]! & ~at.observers[word]! & ~at.done[word]!; rest !== 0; rest &= rest - 1) {
        const other = this.at.lowestOf(word, rest);
        if (to[other] !== to[index] || kinds[other] !== kinds[index] || returns[other]! >= returns[index]!) continue;
        // For cas operations with unknown outcomes, an owed one and a free one are not interchangeable.
        if (kinds[index] === CAS || at.isFree(other) === at.isFree(index)) return true;
      }
    }
    return false;
  }

  /**
   * The state is about to be overwritten and may never recur, so first try the cas operations that match it, earliest
   * return first.
   */
  private preferCas(start: number): void {
    const { stack, kinds, returns, at } = this;
    for (let i = start, end = this.count; i < end; ) {
      const candidate = stack[i]!;
      if (candidate === SKIP || kinds[candidate] === WRITE || at.isNeverReturning(candidate)) {
        i++;
        continue;
      }
      stack.copyWithin(i, i + 1, this.count);
      let place = --end;
      while (place < this.count - 1 && returns[stack[place]!]! > returns[candidate]!) place++;
      stack.copyWithin(place + 1, place, this.count - 1);
      stack[place] = candidate;
    }
  }
}
