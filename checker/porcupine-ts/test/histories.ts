/** Random histories for the tests: correct or tampered with, and with some unknown outcomes. */

import type { Model } from '../src/model.ts';
import type { CheckOperation } from '../src/operation.ts';

/** A small generator of pseudo-random numbers (mulberry32), so that a failing history can be named by its seed. */
export interface Random {
  /** An integer from 0 to below - 1. */
  nextInt(below: number): number;
}

export const createRandom = (seed: number): Random => {
  let state = seed | 0;
  return {
    nextInt(below) {
      state = (state + 0x6d2b79f5) | 0;
      let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
      mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
      return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296) * below);
    },
  };
};

/** How to generate a model's inputs and results; one record per model under test. */
export interface Subject<S, I, O> {
  readonly model: Model<S, I, O>;
  input(random: Random, index: number): I;
  /** The result and next state of a correct system; undefined if the operation would block. */
  answer(state: S, input: I): { state: S; output: O } | undefined;
  /** A wrong answer, plausible where possible. */
  wrong(random: Random, input: I, output: O): O;
}

export interface Shape {
  readonly operations: number;
  readonly processes: number;
  /** Percentages: operations with an unknown outcome, and histories that are tampered with. */
  readonly openPercent: number;
  readonly wrongPercent: number;
}

/**
 * A history of a correct system: each operation takes effect at an instant between call and return. Then, maybe, one
 * answer is changed. Times are small integers, so that ties occur.
 */
export const randomHistory = <S, I, O>(
  subject: Subject<S, I, O>,
  shape: Shape,
  seed: number,
): CheckOperation<I, O>[] => {
  const random = createRandom(seed);
  const clocks = new Array<number>(shape.processes).fill(0);
  const drawn: { process: number; input: I; call: number; at: number; end: number; order: number }[] = [];
  for (let index = 0; index < shape.operations; index++) {
    const process = random.nextInt(shape.processes);
    const call = clocks[process]! + 1 + random.nextInt(3);
    const at = call + random.nextInt(4);
    const end = at + random.nextInt(4);
    clocks[process] = end;
    drawn.push({ process, input: subject.input(random, index), call, at, end, order: random.nextInt(1 << 20) });
  }
  let state = subject.model.init();
  const operations: CheckOperation<I, O>[] = [];
  drawn.sort((a, b) => a.at - b.at || a.order - b.order);
  for (const { process, input, call, end } of drawn) {
    const answer = subject.answer(state, input);
    const isOpen = answer === undefined || random.nextInt(100) < shape.openPercent;
    const happened = answer !== undefined && (!isOpen || random.nextInt(2) === 0);
    if (answer !== undefined && happened) state = answer.state;
    // A returned operation may have an unknown output, too; it has taken effect.
    const returned = !isOpen || (happened && random.nextInt(3) === 0);
    const output = isOpen ? undefined : answer.output;
    operations.push({ id: 0, process, input, call, output, return: returned ? end : null });
  }
  operations.sort((a, b) => a.call - b.call);
  const numbered = operations.map((operation, id) => ({ ...operation, id }));
  if (random.nextInt(100) < shape.wrongPercent) {
    const victim = random.nextInt(numbered.length);
    const { input, output } = numbered[victim]!;
    if (output !== undefined) numbered[victim] = { ...numbered[victim]!, output: subject.wrong(random, input, output) };
  }
  return numbered;
};
