/**
 * Keeps the steps of a million transactions in a few arrays of integers. As lists they would take gigabytes, mostly because every read repeats
 * its key's elements. A packed operation builds its `value` and `result` anew at each use, and is otherwise like any other.
 */

import type { GrowingOperation, Json } from '../../operation.ts';
import { Integers } from './integers.ts';

/** What a step's number is: the value written, nothing, the value read, or the length of the list read. */
const [WRITTEN, NOTHING, READ, LENGTH] = [0, 1, 2, 3];
const NAMES: readonly Json[] = [':append', ':w', ':r', 'append', 'w', 'r'];
const isSmall = (value: Json | undefined): value is number => typeof value === 'number' && Object.is(value, value | 0);

export class PackedSteps {
  /** For each transaction the number of steps, and for each step its name and kind, its key and its number. */
  readonly #numbers = new Integers();
  readonly #longest = new Map<number, Json[]>();

  /** Returns the operation itself unless its keys and values are small integers, and its lists agree with earlier ones. */
  pack(operation: GrowingOperation): GrowingOperation {
    const { value, result } = operation;
    const answers = result ?? value;
    if (!Array.isArray(value) || !Array.isArray(answers) || answers.length !== value.length) return operation;
    const from = this.#numbers.length;
    this.#numbers.push(result === null ? -value.length : value.length);
    for (let at = 0; at < value.length; at++) if (!this.#add(value[at], answers[at])) return operation;
    return new Packed(operation, this, from) as unknown as GrowingOperation;
  }

  #add(asked: Json, answered: Json): boolean {
    if (!Array.isArray(asked) || !Array.isArray(answered) || asked.length !== 3 || answered.length !== 3) return false;
    const [name, key, found] = [NAMES.indexOf(asked[0]), asked[1], answered[2]];
    if (name < 0 || !isSmall(key) || asked[0] !== answered[0] || key !== answered[1]) return false;
    const kind = asked[2] !== null ? WRITTEN : found === null ? NOTHING : Array.isArray(found) ? LENGTH : READ;
    const number = kind === NOTHING ? 0 : kind === LENGTH ? this.#lengthOf(key, found) : found;
    if (!isSmall(number) || (kind === WRITTEN && asked[2] !== found)) return false;
    this.#numbers.push(4 * name + kind);
    this.#numbers.push(key);
    this.#numbers.push(number);
    return true;
  }

  #lengthOf(key: number, list: readonly Json[]): number | null {
    const longest = this.#longest.get(key) ?? [];
    if (longest.length === 0) this.#longest.set(key, longest);
    for (let at = 0; at < list.length; at++) {
      if (at === longest.length) longest.push(list[at] as Json);
      else if (longest[at] !== list[at]) return null;
    }
    return list.length;
  }

  unpack(from: number, isResult: boolean): Json {
    const numbers = this.#numbers;
    const count = numbers.at(from) as number;
    if (isResult && count <= 0) return null;
    const steps: Json[] = [];
    for (let at = from + 1; steps.length < Math.abs(count); at += 3) {
      const code = numbers.at(at) as number;
      const [key, number] = [numbers.at(at + 1) as number, numbers.at(at + 2) as number];
      const kind = code & 3;
      const isEmpty = kind === NOTHING || (kind !== WRITTEN && !isResult);
      const found = isEmpty ? null : kind === LENGTH ? (this.#longest.get(key) as Json[]).slice(0, number) : number;
      steps.push([NAMES[code >> 2] as Json, key, found]);
    }
    return steps;
  }
}

class Packed {
  readonly #steps: PackedSteps;
  readonly #from: number;

  constructor(operation: GrowingOperation, steps: PackedSteps, from: number) {
    this.#steps = steps;
    this.#from = from;
    const own = this as unknown as GrowingOperation;
    ({ index: own.index, process: own.process, f: own.f, key: own.key, node: own.node, error: own.error } = operation);
    ({ outcome: own.outcome, invokedAt: own.invokedAt, completedAt: own.completedAt } = operation);
    // Own properties, so that a copy made with `...` has them too.
    Object.defineProperty(this, 'value', { enumerable: true, get: this.#value });
    Object.defineProperty(this, 'result', { enumerable: true, get: this.#result });
  }

  #value(): Json {
    return this.#steps.unpack(this.#from, false);
  }

  #result(): Json {
    return this.#steps.unpack(this.#from, true);
  }
}
