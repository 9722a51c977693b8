/**
 * Numbers a model's states and caches its transitions. The model is called once per state and operation, and again only
 * if the cache entry was evicted.
 */

import type { Model } from '../model.ts';
import type { CheckOperation } from '../operation.ts';
import type { Timeline } from '../timeline.ts';

export const ILLEGAL = -1;
const STATE_BYTES = 100;
const ROWS_MIN = 128;
const ROWS_MAX = 1 << 16;

export class StepTable<S, I, O> {
  /** True once `interrupted` has returned true. Polled after each model step, since a step can be slow. */
  mustStop = false;
  private readonly model: Model<S, I, O>;
  private readonly operations: readonly CheckOperation<I, O>[];
  private readonly states: S[] = [];
  /** Maps state keys to numbers, so that equal states share a number. */
  private readonly numbers = new Map<string | number, number>();
  private stateBytes = 0;
  private interrupted: () => boolean = () => false;
  /**
   * A direct-mapped cache with rows of (state + 1, operation, next state). Adding 1 keeps an empty row from matching.
   */
  private readonly rows: Int32Array;
  private readonly mask: number;

  constructor(model: Model<S, I, O>, { operations, completed }: Timeline<I, O>) {
    this.model = model;
    this.operations = operations;
    // An operation that never returned is tried in many more states.
    const wanted = Math.min(ROWS_MAX, Math.max(ROWS_MIN, 4 * operations.length * (1 + operations.length - completed)));
    // Round up to a power of two.
    const rows = 1 << (32 - Math.clz32(wanted - 1));
    this.rows = new Int32Array(3 * rows);
    this.mask = rows - 1;
  }

  begin(interrupted: () => boolean): void {
    this.interrupted = interrupted;
    this.mustStop = false;
  }

  numberOf(state: S): number {
    const key = this.model.key(state);
    let stateNumber = this.numbers.get(key);
    if (stateNumber === undefined) {
      stateNumber = this.states.length;
      this.numbers.set(key, stateNumber);
      this.states.push(state);
      this.stateBytes += STATE_BYTES + (typeof key === 'string' ? 4 * key.length : 0);
    }
    return stateNumber;
  }

  stateOf(stateNumber: number): S {
    return this.states[stateNumber]!;
  }

  /** The number of the state after the operation, or -1 if it is not allowed. */
  step(state: number, index: number): number {
    const { rows } = this;
    const hash = Math.imul(state, 0x9e3779b1) ^ Math.imul(index, 0x85ebca6b);
    const row = 3 * ((hash ^ (hash >>> 15)) & this.mask);
    if (rows[row] === state + 1 && rows[row + 1] === index) return rows[row + 2]!;
    const { input, output } = this.operations[index]!;
    const before = this.states[state]!;
    const next = this.model.step(before, input, output);
    const stateNumber = next === undefined ? ILLEGAL : Object.is(next, before) ? state : this.numberOf(next);
    rows[row] = state + 1;
    rows[row + 1] = index;
    rows[row + 2] = stateNumber;
    this.poll();
    return stateNumber;
  }

  /** Whether to stop. */
  poll(): boolean {
    if (this.interrupted()) this.mustStop = true;
    return this.mustStop;
  }

  get memoryBytes(): number {
    return this.stateBytes + this.rows.byteLength;
  }
}
