/**
 * Keeps the steps (Elle's micro-operations) of a million transactions in a few arrays of integers. As lists they would
 * take gigabytes, mostly because every read repeats its key's elements. So only the longest list of each key is kept,
 * and a read is stored as the length of its prefix of that list.
 *
 * A packed operation builds its `value` and `result` anew at each use, and is otherwise like any other. A pass over all
 * transactions uses `everyStep`, which builds nothing.
 */

import type { Json, MutableOperation, Operation } from '../../operation.ts';
import { NumberList } from './number-list.ts';

/** If the value is a list, only its first `length` elements belong to the step. */
export type StepTest = (name: string, key: Json | undefined, value: Json, length: number) => boolean;

/**
 * 'asked' selects the steps of the invocation, and 'answered' those of the completion. Without a result, both select
 * those of the invocation.
 */
export type TransactionSide = 'asked' | 'answered';

/** Whether an operation has a list of steps like `["r", key, value]`, and all of them pass the test. */
export function everyStep(operation: Operation, side: TransactionSide, test: StepTest): boolean {
  if (operation instanceof PackedOperation) return operation.everyStep(side, test);
  const steps = (side === 'answered' ? operation.result : null) ?? operation.value;
  if (!Array.isArray(steps)) return false;
  for (const step of steps) {
    if (!Array.isArray(step) || typeof step[0] !== 'string') return false;
    const value = step[2] ?? null;
    if (!test(step[0], step[1], value, Array.isArray(value) ? value.length : 0)) return false;
  }
  return true;
}

export const stepCount = (operation: Operation): number =>
  operation instanceof PackedOperation
    ? operation.stepCount()
    : Array.isArray(operation.value)
      ? operation.value.length
      : 0;

/** A packed operation has steps of three items. Its result, if any, only fills in integers and flat lists. */
export const isPacked = (operation: Operation): boolean => operation instanceof PackedOperation;

/**
 * A step is two integers, a header and a payload. These are the kinds of payload: the invocation's argument, nothing,
 * the value read, or the length of the list read.
 */
const ARGUMENT = 0;
const READ_NIL = 1;
const READ_INTEGER = 2;
const READ_PREFIX = 3;
const STEP_NAMES: readonly string[] = [':r', ':append', ':w', 'r', 'append', 'w'];
/** From the lowest bit up, a header holds the kind of payload, the index of the step's name, and its key's number. */
const KIND_MASK = 0b11;
const NAME_SHIFT = 2;
const NAME_MASK = 0b111;
const KEY_SHIFT = 5;
/** Half of what a Map can hold. */
const KEYS_MAX = 2 ** 23;
const EMPTY: readonly Json[] = [];

const isInt32 = (value: Json | undefined): value is number => typeof value === 'number' && Object.is(value, value | 0);

export class PackedSteps {
  /** For each transaction the number of steps, negative if it has no result, and then two integers for each step. */
  readonly #numbers = new NumberList();
  readonly #keyNumbers = new Map<Json, number>();
  readonly #keys: Json[] = [];
  /** By the number of a key, the longest list that was read. */
  readonly #longest: (readonly Json[])[] = [];

  /** Returns the operation itself unless its values are small integers, or lists that agree with earlier ones. */
  pack(operation: MutableOperation): MutableOperation {
    const { value, result } = operation;
    const completedSteps = result ?? value;
    if (!Array.isArray(value) || !Array.isArray(completedSteps) || completedSteps.length !== value.length)
      return operation;
    if (value.length === 0 || this.#keys.length >= KEYS_MAX) return operation;
    const offset = this.#numbers.length;
    this.#numbers.push(result === null ? -value.length : value.length);
    for (let at = 0; at < value.length; at++) if (!this.#addStep(value[at], completedSteps[at])) return operation;
    return new PackedOperation(operation, this, offset) as unknown as MutableOperation;
  }

  #addStep(invoked: Json, completed: Json): boolean {
    if (!Array.isArray(invoked) || !Array.isArray(completed) || invoked.length !== 3 || completed.length !== 3)
      return false;
    const name = STEP_NAMES.indexOf(invoked[0]);
    if (name < 0 || invoked[0] !== completed[0] || invoked[1] !== completed[1]) return false;
    if (!isInt32(completed[1]) && typeof completed[1] !== 'string') return false;
    const key = this.#internKey(completed[1]);
    const found = completed[2];
    const kind =
      invoked[2] !== null ? ARGUMENT : found === null ? READ_NIL : Array.isArray(found) ? READ_PREFIX : READ_INTEGER;
    const payload = kind === READ_NIL ? 0 : kind === READ_PREFIX ? this.#internPrefix(key, found) : found;
    if (!isInt32(payload) || (kind === ARGUMENT && invoked[2] !== found)) return false;
    this.#numbers.push((key << KEY_SHIFT) | (name << NAME_SHIFT) | kind);
    this.#numbers.push(payload);
    return true;
  }

  #internKey(key: Json): number {
    const known = this.#keyNumbers.get(key);
    if (known !== undefined) return known;
    this.#keyNumbers.set(key, this.#keys.length);
    this.#longest.push(EMPTY);
    return this.#keys.push(key) - 1;
  }

  /** Returns the list's length, or null unless it is flat and is a prefix or an extension of the key's longest list. */
  #internPrefix(key: number, list: readonly Json[]): number | null {
    const longest = this.#longest[key] as readonly Json[];
    const common = Math.min(list.length, longest.length);
    for (let at = 0; at < common; at++) if (longest[at] !== list[at]) return null;
    for (let at = common; at < list.length; at++) if (typeof list[at] === 'object') return null;
    if (list.length > longest.length) this.#longest[key] = list;
    return list.length;
  }

  count(offset: number): number {
    return Math.abs(this.#numbers.at(offset) as number);
  }

  everyStep(offset: number, side: TransactionSide, test: StepTest): boolean {
    const numbers = this.#numbers;
    const last = offset + 2 * this.count(offset);
    for (let at = offset + 1; at < last; at += 2) {
      const header = numbers.at(at) as number;
      const payload = numbers.at(at + 1) as number;
      const key = header >> KEY_SHIFT;
      const kind = side === 'asked' && (header & KIND_MASK) !== ARGUMENT ? READ_NIL : header & KIND_MASK;
      const value = kind === READ_NIL ? null : kind === READ_PREFIX ? (this.#longest[key] as Json) : payload;
      if (
        !test(
          STEP_NAMES[(header >> NAME_SHIFT) & NAME_MASK] as string,
          this.#keys[key],
          value,
          kind === READ_PREFIX ? payload : 0,
        )
      )
        return false;
    }
    return true;
  }

  unpack(offset: number, side: TransactionSide): Json {
    if (side === 'answered' && (this.#numbers.at(offset) as number) < 0) return null;
    const steps: Json[] = [];
    this.everyStep(offset, side, (name, key, value, length) => {
      steps.push([name, key as Json, Array.isArray(value) ? value.slice(0, length) : value]);
      return true;
    });
    return steps;
  }
}

class PackedOperation {
  static readonly #VALUE = {
    enumerable: true,
    get(this: PackedOperation): Json {
      return this.#steps.unpack(this.#offset, 'asked');
    },
  };
  static readonly #RESULT = {
    enumerable: true,
    get(this: PackedOperation): Json {
      return this.#steps.unpack(this.#offset, 'answered');
    },
  };

  readonly #steps: PackedSteps;
  readonly #offset: number;

  constructor(operation: MutableOperation, steps: PackedSteps, offset: number) {
    this.#steps = steps;
    this.#offset = offset;
    // Own properties, so that a copy made with `...` has them too. They are quicker to define before the others.
    Object.defineProperty(this, 'value', PackedOperation.#VALUE);
    Object.defineProperty(this, 'result', PackedOperation.#RESULT);
    const packed = this as unknown as MutableOperation;
    ({
      index: packed.index,
      process: packed.process,
      f: packed.f,
      key: packed.key,
      node: packed.node,
      error: packed.error,
    } = operation);
    ({ outcome: packed.outcome, invokedAt: packed.invokedAt } = operation);
    // V8 has boxed this number, even if it is a small integer.
    packed.completedAt = isInt32(operation.completedAt) ? operation.completedAt | 0 : operation.completedAt;
  }

  stepCount(): number {
    return this.#steps.count(this.#offset);
  }

  everyStep(side: TransactionSide, test: StepTest): boolean {
    return this.#steps.everyStep(this.#offset, side, test);
  }
}
