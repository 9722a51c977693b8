/**
 * Numbers the effects of operations. Operations with the same number, such as two writes of 5, are interchangeable in
 * every state, so a search tries only one. The model's `effect` names them; without a name, an operation is unique.
 */

import type { Model } from '../model.ts';
import { StateSerializer } from '../state-serializer.ts';
import type { Timeline } from '../timeline.ts';
import { whyNotJson } from '../value.ts';

export class Effects<I, O> {
  private readonly nameOf: Model<unknown, I, O>['effect'];
  private readonly operations: Timeline<I, O>['operations'];
  /** By operation; 0 until first needed. */
  private readonly numbers: Int32Array;
  private readonly byName = new Map<string, number>();

  constructor(model: Pick<Model<unknown, I, O>, 'effect'>, { operations, completed }: Timeline<I, O>) {
    // If every operation returned, few are open at once, and comparing their contents does not pay.
    this.nameOf = model.effect?.bind(model) ?? (completed < operations.length ? serializeOperation : undefined);
    this.operations = operations;
    this.numbers = new Int32Array(this.areKnown ? operations.length : 0);
  }

  /** `idOf` may be called only if this is true. */
  get areKnown(): boolean {
    return this.nameOf !== undefined;
  }

  idOf(index: number): number {
    const { numbers, byName } = this;
    if (numbers[index] === 0) {
      const { input, output } = this.operations[index]!;
      const name = this.nameOf!(input, output);
      if (name !== undefined && !byName.has(name)) byName.set(name, index + 1);
      numbers[index] = name === undefined ? index + 1 : byName.get(name)!;
    }
    return numbers[index]!;
  }
}

const serializer = new StateSerializer();

/** A step depends only on its arguments, so equal data has the same effect. */
const serializeOperation = (input: unknown, output: unknown): string | undefined =>
  whyNotJson([input, output ?? null]) === null ? serializer.serialize([input, output]) : undefined;
