/**
 * For the register search: decides whether the value that a returning operation needs is still reachable, and which
 * operation starts a shortest path to it.
 *
 * Only operations that are open and not done can take effect before the return. A value is reachable only if a chain of
 * open cas operations leads to it from the current value or from the value of an open write. (The chain may reuse
 * operations. That allows more than the history does, so a value unreachable here really is unreachable.) A hundred
 * unreturned operations have far too many sequences to try, so this test is much faster. Taking the shortest path is a
 * heuristic that uses up few of them.
 */

import { WRITE } from './history.ts';
import type { RegisterConfiguration } from './state.ts';

/** Returned instead of an operation when the value is unreachable. */
export const OUT_OF_REACH = -3;

/**
 * Open operations that will return are kept in bit sets of `words` words: `matchers` has those that expect each value,
 * and `observers` those that write nothing. Unreturned ones are counted in classes of equal effect. `firstCas` and
 * `nextCas` link the classes that expect a value, as class id + 1.
 */
export class RegisterReach {
  private readonly configuration: RegisterConfiguration;
  private readonly to: Int32Array;
  /**
   * For each value, the last walk that reached it, and the first operation on the path to it. Each call of
   * `findFirstStep` is one numbered breadth-first walk, so the marks never need clearing.
   */
  private readonly reached: Int32Array;
  private readonly firstSteps: Int32Array;
  /** Values in the order in which they are reached. */
  private readonly queue: Int32Array;
  private length = 0;
  private walk = 0;
  /** For each value, the last walk in which it led to the goal. */
  private readonly leading: Int32Array;

  constructor(configuration: RegisterConfiguration) {
    const { valueCount, to } = configuration.history;
    this.configuration = configuration;
    this.to = to;
    this.reached = new Int32Array(valueCount);
    this.firstSteps = new Int32Array(valueCount);
    this.queue = new Int32Array(valueCount);
    this.leading = new Int32Array(valueCount);
  }

  /** The first operation on a shortest path from the current value to `goal`, or OUT_OF_REACH. */
  findFirstStep(goal: number): number {
    const { configuration, queue, reached, firstSteps } = this;
    const { words, state, writes, classes } = configuration;
    this.walk++;
    this.length = 0;
    reached[state] = this.walk;
    this.followReturning(state, -1);
    for (let word = 0; word < words; word++) this.reachAll(word, writes[word]!, -1);
    this.followUnreturned(state, -1);
    for (const id of classes.writes) this.reachUnreturned(id, -1);
    for (let next = 0; next < this.length && reached[goal] !== this.walk; next++) {
      const value = queue[next]!;
      this.followReturning(value, firstSteps[value]!);
      this.followUnreturned(value, firstSteps[value]!);
    }
    return reached[goal] === this.walk ? firstSteps[goal]! : OUT_OF_REACH;
  }

  /**
   * How far to backjump when a value is unreachable: no later choice could have produced it.
   *
   * Call a value "leading" if it is the goal, or if a chain of cas operations that are now open and not done turns it
   * into the goal. Let u be the last operation that took effect on a leading value; the register has held no leading
   * value since. Whatever is chosen after u, reaching the goal requires an operation that writes a leading value after
   * u. That operation was not done at u and has not taken effect since (or the value would have been leading). Unless
   * it has been left out since, it is open now. If it is a cas, its expected value is also leading, and so on back to a
   * write. But that write would make the goal reachable.
   */
  findBackjumpTarget(goal: number): { readonly trail: number; readonly event: number } {
    const { to, leading, walk } = this;
    const { trail, history } = this.configuration;
    this.markLeading(goal);
    let last = -1;
    /** Trail index of the latest left-out operation that would have written a leading value; -1 if there is none. */
    let leftOut = -1;
    // The trail has i if operation i took effect, and ~i if it was left out. Position -1 stands for the initial value.
    for (let at = trail.length - 1; at >= -1; at--) {
      const index = at < 0 ? 0 : trail.indexes[at]!;
      const value = at < 0 ? history.initial : to[index < 0 ? ~index : index]!;
      const isLeading = value >= 0 && leading[value] === walk;
      if (index < 0) {
        if (isLeading && leftOut < 0) leftOut = at;
      } else if (isLeading) break;
      else if (value >= 0) {
        last = leftOut < 0 ? at : leftOut;
        if (leftOut >= 0) break;
      }
    }
    return { trail: last, event: last < 0 ? -1 : trail.positions[last]! };
  }

  /** Marks the values that open cas operations can turn into the goal. */
  private markLeading(goal: number): void {
    const { leading, walk, configuration, to } = this;
    const { words, cas, done, classes, used, called } = configuration;
    const { from, kinds } = configuration.history;
    leading[goal] = walk;
    const markExpectedValue = (index: number): boolean => {
      if (leading[to[index]!] !== walk || leading[from[index]!] === walk) return false;
      leading[from[index]!] = walk;
      return true;
    };
    for (let hasChanged = true; hasChanged;) {
      hasChanged = false;
      for (let id = 0; id < classes.count; id++) {
        const index = classes.members[id]![0]!;
        if (used[id]! < called[id]! && kinds[index] !== WRITE && markExpectedValue(index)) hasChanged = true;
      }
      for (let word = 0; word < words; word++)
        for (let rest = cas[word]! & ~done[word]!; rest !== 0; rest &= rest - 1)
          if (markExpectedValue(this.configuration.lowestOf(word, rest))) hasChanged = true;
    }
  }

  private reach(value: number, firstStep: number): void {
    if (this.reached[value] === this.walk) return;
    this.reached[value] = this.walk;
    this.firstSteps[value] = firstStep;
    this.queue[this.length++] = value;
  }

  /** @param firstStep the first operation on the path to `value`; -1 if it is the current value */
  private followReturning(value: number, firstStep: number): void {
    const { words, matchers, observers } = this.configuration;
    for (let word = 0; word < words; word++)
      this.reachAll(word, matchers[value * words + word]! & ~observers[word]!, firstStep);
  }

  private reachAll(word: number, slots: number, firstStep: number): void {
    const { done } = this.configuration;
    for (let rest = slots & ~done[word]!; rest !== 0; rest &= rest - 1) {
      const index = this.configuration.lowestOf(word, rest);
      this.reach(this.to[index]!, firstStep < 0 ? index : firstStep);
    }
  }

  private followUnreturned(value: number, firstStep: number): void {
    const { classes } = this.configuration;
    if (classes.count === 0) return;
    for (let id = classes.firstCas[value]! - 1; id >= 0; id = classes.nextCas[id]! - 1)
      this.reachUnreturned(id, firstStep);
  }

  private reachUnreturned(id: number, firstStep: number): void {
    const { classes, used, called } = this.configuration;
    if (used[id]! >= called[id]!) return;
    const index = classes.members[id]![used[id]!]!;
    this.reach(this.to[index]!, firstStep < 0 ? index : firstStep);
  }
}
