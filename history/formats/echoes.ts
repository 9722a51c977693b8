/**
 * In a file of events, a completion's `value` is either the answer or an echo of the argument. One completion cannot
 * show which: a counter that lost its key answers an increment by 1 with 1. So the values of a function are echoes only
 * if they repeat the argument in all its successful calls, in all files of the run.
 */

import type { Json, MutableOperation } from '../operation.ts';
import { sameJson } from '../same-json.ts';

export class Echoes {
  readonly #answering = new Set<string>();
  /** By function, the positions of the calls whose completions count as echoes so far. They have no result. */
  readonly #calls = new Map<string, number[]>();
  readonly #operationAt: (position: number) => MutableOperation;

  constructor(operationAt: (position: number) => MutableOperation) {
    this.#operationAt = operationAt;
  }

  /** Takes the value of a successful call's completion. Returns false if it counts as an echo so far. */
  observe(operation: MutableOperation, value: Json, position = operation.index): boolean {
    const { f } = operation;
    if (this.#answering.has(f)) return true;
    if (sameJson(value, operation.value)) {
      if (value !== null) (this.#calls.get(f) ?? this.#calls.getOrInsert(f, [])).push(position);
      return false;
    }
    this.takeAsAnswers(f);
    return true;
  }

  hasAnswers = (f: string): boolean => this.#answering.has(f);

  /** By function, the positions of the calls whose completions count as echoes. */
  get calls(): ReadonlyMap<string, readonly number[]> {
    return this.#calls;
  }

  /** Gives the function's earlier calls their answers. */
  takeAsAnswers(f: string): void {
    this.#answering.add(f);
    for (const call of (this.#calls.get(f) ?? []).map(this.#operationAt))
      if (call.outcome === 'ok') call.result ??= call.value;
    this.#calls.delete(f);
  }

  /** Leaves the results of the function's calls as they are, whatever is decided later. */
  forget(f: string): void {
    this.#calls.delete(f);
  }

  /** Decides for a whole run. `copyOf` finds an operation of one file in the joined history. */
  static join(files: readonly Echoes[], copyOf: (operation: MutableOperation) => MutableOperation): Echoes {
    const copies: MutableOperation[] = [];
    const joined = new Echoes((position) => copies[position] as MutableOperation);
    for (const file of files)
      for (const [f, calls] of file.#calls)
        for (const at of calls) joined.#calls.getOrInsert(f, []).push(copies.push(copyOf(file.#operationAt(at))) - 1);
    for (const file of files) for (const f of file.#answering) joined.takeAsAnswers(f);
    return joined;
  }
}
