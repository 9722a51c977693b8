/**
 * Completions without invocations, as in Elle's examples and in excerpts of long histories. Such an operation is taken to have begun as early
 * as possible: after its client's previous operation, or before everything else. That rules out no order that could have happened.
 */

import { FINAL_READ, type GrowingOperation, inOrderOfInvocation } from '../../operation.ts';

const EXCERPT_NOTE = 'the file seems to be an excerpt, so what the store held at its start is unknown';

export class LoneCompletions {
  /** Their positions in the file. */
  readonly #operations = new Set<number>();
  #firstLine = 0;

  add(position: number, line: number): void {
    this.#firstLine ||= line;
    this.#operations.add(position);
  }

  /** Whether only some of the operations lack their invocation. */
  isExcerpt(operations: readonly GrowingOperation[]): boolean {
    return this.#operations.size > 0 && this.#operations.size < operations.length;
  }

  among(inFile: readonly GrowingOperation[]): GrowingOperation[] {
    return [...this.#operations].map((at) => inFile[at] as GrowingOperation);
  }

  /** Moves the invocations back and renumbers all operations. Returns notes for the user. */
  settle(operations: GrowingOperation[], lone: GrowingOperation[]): string[] {
    const { size } = this.#operations;
    if (size === 0) return [];
    const start = operations.reduce((first, { invokedAt }) => Math.min(first, invokedAt), Infinity);
    const freeFrom = new Map<number, number>();
    for (const operation of lone.sort((a, b) => a.index - b.index)) {
      // A final read begins when all else is over.
      if (operation.value !== FINAL_READ)
        operation.invokedAt = Math.min(operation.invokedAt, freeFrom.get(operation.process) ?? start);
      freeFrom.set(operation.process, Number(operation.completedAt) + 1);
    }
    inOrderOfInvocation(operations);
    return [
      `completions without an invocation are taken to have begun as early as possible: ${size}, the first on line ${this.#firstLine}`,
      ...(this.isExcerpt(operations) ? [EXCERPT_NOTE] : []),
    ];
  }
}
