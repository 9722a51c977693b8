/**
 * Keeps the steps of a million transactions in a few arrays of integers. As lists they would take gigabytes, mostly
 * because every read repeats its key's elements. A packed operation builds its `value` and `result` anew at each use,
 * and is otherwise like any other. A pass over all transactions uses `everyStep`, which builds nothing.
 */

import type { Json, MutableOperation, Operation } from '../../operation.ts';
import { Integers } from './integers.ts';

/** If the value is a list, only its first `length` elements belong to the step. */
export type StepTest = (name: string, key: Json | undefined, value: Json, length: number) => boolean;

/** The steps of the request, or those of the answer. The request stands in for an answer that has no result. */
export type Side = 'asked' | 'answered';

/** Whether an operation has a list of steps like `["r", key, value]`, and all of them pass the test. */
export function everyStep(operation: Operation, side: Side, test: StepTest): boolean {
  if (operation instanceof Packed) return operation.everyStep(side, test);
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
  operation instanceof Packed ? operation.stepCount() : Array.isArray(operation.value) ? operation.value.length : 0;

/** A packed operation has steps of three items. Its result, if any, only fills in integers and flat lists. */
export const isPacked = (operation: Operation): boolean => operation instanceof Packed;

/**
 * What a step's number is: the value that the request gave, nothing, the value read, or the length of the list read.
 */
const GIVEN = 0;
const NOTHING = 1;
const READ = 2;
const LENGTH = 3;
const NAMES: readonly string[] = [':r', ':append', ':w', 'r', 'append', 'w'];
/** One integer holds a step's key, three bits for its name and two for what its number is. */
const KEY_SHIFT = 5;
/** Half of what a Map can hold. */
const KEYS_MAX = 2 ** 23;
const EMPTY: readonly Json[] = [];

const isSmall = (value: Json | undefined): value is number => typeof value === 'number' && Object.is(value, value | 0);

export class PackedSteps {
  /** For each transaction the number of steps, negative if it has no result, and then two integers for each step. */
  readonly #numbers = new Integers();
  readonly #keyNumbers = new Map<Json, number>();
  readonly #keys: Json[] = [];
  /** By the number of a key, the longest list that was read. */
  readonly #longest: (readonly Json[])[] = [];

  /** Returns the operation itself unless its values are small integers, or lists that agree with earlier ones. */
  pack(operation: MutableOperation): MutableOperation {
    const { value, result } = operation;
    const answers = result ?? value;
    if (!Array.isArray(value) || !Array.isArray(answers) || answers.length !== value.length) return operation;
    if (value.length === 0 || this.#keys.length >= KEYS_MAX) return operation;
    const from = this.#numbers.length;
    this.#numbers.push(result === null ? -value.length : value.length);
    for (let at = 0; at < value.length; at++) if (!this.#add(value[at], answers[at])) return operation;
    return new Packed(operation, this, from) as unknown as MutableOperation;
  }

  #add(asked: Json, answered: Json): boolean {
    if (!Array.isArray(asked) || !Array.isArray(answered) || asked.length !== 3 || answered.length !== 3) return false;
    const name = NAMES.indexOf(asked[0]);
    if (name < 0 || asked[0] !== answered[0] || asked[1] !== answered[1]) return false;
    if (!isSmall(answered[1]) && typeof answered[1] !== 'string') return false;
    const key = this.#numberOf(answered[1]);
    const found = answered[2];
    const kind = asked[2] !== null ? GIVEN : found === null ? NOTHING : Array.isArray(found) ? LENGTH : READ;
    const number = kind === NOTHING ? 0 : kind === LENGTH ? this.#lengthOf(key, found) : found;
    if (!isSmall(number) || (kind === GIVEN && asked[2] !== found)) return false;
    this.#numbers.push((key << KEY_SHIFT) | (name << 2) | kind);
    this.#numbers.push(number);
    return true;
  }

  #numberOf(key: Json): number {
    const known = this.#keyNumbers.get(key);
    if (known !== undefined) return known;
    this.#keyNumbers.set(key, this.#keys.length);
    this.#longest.push(EMPTY);
    return this.#keys.push(key) - 1;
  }

  #lengthOf(key: number, list: readonly Json[]): number | null {
    const longest = this.#longest[key] as readonly Json[];
    const common = Math.min(list.length, longest.length);
    for (let at = 0; at < common; at++) if (longest[at] !== list[at]) return null;
    for (let at = common; at < list.length; at++) if (typeof list[at] === 'object') return null;
    if (list.length > longest.length) this.#longest[key] = list;
    return list.length;
  }

  count(from: number): number {
    return Math.abs(this.#numbers.at(from) as number);
  }

  everyStep(from: number, side: Side, test: StepTest): boolean {
    const numbers = this.#numbers;
    const last = from + 2 * this.count(from);
    for (let at = from + 1; at < last; at += 2) {
      const code = numbers.at(at) as number;
      const number = numbers.at(at + 1) as number;
      const key = code >> KEY_SHIFT;
      const kind = side === 'asked' && (code & 3) !== GIVEN ? NOTHING : code & 3;
      const value = kind === NOTHING ? null : kind === LENGTH ? (this.#longest[key] as Json) : number;
      if (!test(NAMES[(code >> 2) & 7] as string, this.#keys[key], value, kind === LENGTH ? number : 0)) return false;
    }
    return true;
  }

  unpack(from: number, side: Side): Json {
    if (side === 'answered' && (this.#numbers.at(from) as number) < 0) return null;
    const steps: Json[] = [];
    this.everyStep(from, side, (name, key, value, length) => {
      steps.push([name, key as Json, Array.isArray(value) ? value.slice(0, length) : value]);
      return true;
    });
    return steps;
  }
}

class Packed {
  static readonly #VALUE = {
    enumerable: true,
    get(this: Packed): Json {
      return this.#steps.unpack(this.#from, 'asked');
    },
  };
  static readonly #RESULT = {
    enumerable: true,
    get(this: Packed): Json {
      return this.#steps.unpack(this.#from, 'answered');
    },
  };

  readonly #steps: PackedSteps;
  readonly #from: number;

  constructor(operation: MutableOperation, steps: PackedSteps, from: number) {
    this.#steps = steps;
    this.#from = from;
    // Own properties, so that a copy made with `...` has them too. They are quicker to define before the others.
    Object.defineProperty(this, 'value', Packed.#VALUE);
    Object.defineProperty(this, 'result', Packed.#RESULT);
    const own = this as unknown as MutableOperation;
    ({ index: own.index, process: own.process, f: own.f, key: own.key, node: own.node, error: own.error } = operation);
    ({ outcome: own.outcome, invokedAt: own.invokedAt } = operation);
    // V8 has boxed this number, even if it is a small integer.
    own.completedAt = isSmall(operation.completedAt) ? operation.completedAt | 0 : operation.completedAt;
  }

  stepCount(): number {
    return this.#steps.count(this.#from);
  }

  everyStep(side: Side, test: StepTest): boolean {
    return this.#steps.everyStep(this.#from, side, test);
  }
}
