/**
 * Histories too long to enumerate: generated from busy clients of a correct system, then loosened, and sometimes
 * corrupted.
 */

import { generateBusyHistory } from '../bench/histories.ts';
import type { CheckOperation } from '../src/operation.ts';
import { createRandom, type Random, type Subject } from './histories.ts';

export interface LongerHistory<I, O> {
  readonly operations: readonly CheckOperation<I, O>[];
  /** A readable description of the changes made. */
  readonly made: string;
  /** True if it was at most loosened, and so is certainly linearizable. */
  readonly isRight: boolean;
}

export interface LongerShape {
  readonly operations: number;
  readonly clients: number;
}

/** Generates a correct history from the seed, and usually corrupts it in a few places. */
export const longerHistory = <S, I, O>(
  subject: Subject<S, I, O>,
  { operations, clients }: LongerShape,
  seed: number,
): LongerHistory<I, O> => {
  const random = createRandom(seed);
  let state = subject.model.init();
  let drawn = 0;
  const openPercent = random.nextInt(3) === 0 ? 1 + random.nextInt(6) : 0;
  let history: readonly CheckOperation<I, O>[] = generateBusyHistory<I, O>(
    { operations, clients, openPercent, seed },
    (source) => subject.input(source, drawn++),
    (input) => {
      const answer = subject.answer(state, input);
      if (answer === undefined) throw new RangeError('an operation that has to wait has no place here');
      ({ state } = answer);
      return answer.output;
    },
  );
  const made: string[] = [];
  const change = (by: Change, name: string): void => {
    history = by(history, random, subject as never);
    made.push(name);
  };
  for (const [name, by] of Object.entries(RELAXATIONS)) if (random.nextInt(5) === 0) change(by, name);
  const corruptions = Object.entries(CORRUPTIONS);
  const corruptionCount = random.nextInt(5) < 3 ? 1 + random.nextInt(CORRUPTIONS_MAX) : 0;
  for (let at = 0; at < corruptionCount; at++) {
    const [name, by] = corruptions[random.nextInt(corruptions.length)]!;
    change(by, name);
  }
  return { operations: history, made: made.join(', ') || 'as it was', isRight: corruptionCount === 0 };
};

type Change = <I, O>(
  operations: readonly CheckOperation<I, O>[],
  random: Random,
  subject: Subject<unknown, I, O>,
) => readonly CheckOperation<I, O>[];

/** Some models need several corruptions before one is visible. */
const CORRUPTIONS_MAX = 4;

/** The percentage of operations to loosen: either a few or many. */
const LOOSENED_PERCENTS = [3, 6, 25];

const changeSome =
  (change: <I, O>(operation: CheckOperation<I, O>, random: Random) => CheckOperation<I, O>): Change =>
  (operations, random) => {
    const percent = LOOSENED_PERCENTS[random.nextInt(LOOSENED_PERCENTS.length)]!;
    return operations.map((one) => (random.nextInt(100) < percent ? change(one, random) : one));
  };

const widenIntervals = (by: number): Change =>
  changeSome((one, random) => ({
    ...one,
    call: one.call - random.nextInt(by),
    return: one.return === null ? null : one.return + random.nextInt(by),
  }));

/** Any valid order of the original remains valid after these changes. */
export const RELAXATIONS: { readonly [name: string]: Change } = {
  'answers unknown': changeSome((one) => ({ ...one, output: undefined })),
  'answers never came': changeSome((one) => ({ ...one, output: undefined, return: null })),
  'returns lost that had an answer': changeSome((one, random) =>
    random.nextInt(4) === 0 ? { ...one, return: null } : one,
  ),
  'intervals widened': widenIntervals(20),
  'intervals widened far': widenIntervals(200),
  'a coarse clock': (operations, random) => {
    const tick = 2 + random.nextInt(8);
    const toTicks = (time: number): number => Math.floor(time / tick);
    return operations.map((one) => ({
      ...one,
      call: toTicks(one.call),
      return: one.return === null ? null : toTicks(one.return),
    }));
  },
};

/** The maximum distance between two nearby operations when one is given the other's result. */
const CLOSE = [2, 5, 15];

const MOVED_MAX = 300;

const listAnswered = <I, O>(operations: readonly CheckOperation<I, O>[]): number[] =>
  [...operations.keys()].filter((at) => operations[at]!.output !== undefined && operations[at]!.return !== null);

const pick = (random: Random, positions: readonly number[]): number | undefined =>
  positions[random.nextInt(positions.length)];

const replaceAt = <T>(all: readonly T[], at: number, by: (one: T) => T): readonly T[] =>
  all.map((one, index) => (index === at ? by(one) : one));

/** Two operations whose results differ but could be swapped; fewer if there is no such pair. */
const pickSwappablePair = (
  operations: readonly CheckOperation<unknown, unknown>[],
  random: Random,
  distance: number,
): number[] => {
  const known = listAnswered(operations);
  const one = pick(random, known);
  if (one === undefined) return [];
  const kind = kindOf(operations[one]!.input);
  const answer = JSON.stringify(operations[one]!.output);
  const others = known.filter(
    (at) =>
      Math.abs(at - one) <= distance &&
      kindOf(operations[at]!.input) === kind &&
      JSON.stringify(operations[at]!.output) !== answer,
  );
  const other = pick(random, others);
  return other === undefined ? [] : [one, other];
};

const swapAnswers =
  (distances: readonly number[]): Change =>
  (operations, random) => {
    const [one, other] = pickSwappablePair(operations, random, pick(random, distances)!);
    if (one === undefined || other === undefined) return operations;
    const first = operations[one]!.output;
    const second = operations[other]!.output;
    return operations.map((own, at) =>
      at === one ? { ...own, output: second } : at === other ? { ...own, output: first } : own,
    );
  };

/** Inputs of the same kind have the same type of result. */
const kindOf = (input: unknown): string => {
  const { f, key, steps } = input as { f?: string; key?: string; steps?: readonly unknown[] };
  return `${f} ${key} ${steps?.map(kindOf)}`;
};

/** These changes may make a history non-linearizable. */
const CORRUPTIONS: { readonly [name: string]: Change } = {
  'a wrong answer': (operations, random, subject) => {
    const at = pick(random, listAnswered(operations));
    if (at === undefined) return operations;
    return replaceAt(operations, at, (one) => ({ ...one, output: subject.wrong(random, one.input, one.output!) }));
  },
  'two answers exchanged': swapAnswers([Number.POSITIVE_INFINITY]),
  'two close answers exchanged': swapAnswers(CLOSE),
  'the answer of another': (operations, random) => {
    const [one, other] = pickSwappablePair(operations, random, pick(random, CLOSE)!);
    if (one === undefined || other === undefined) return operations;
    return replaceAt(operations, one, (own) => ({ ...own, output: operations[other]!.output }));
  },
  'an operation forgotten': (operations, random) => {
    const at = random.nextInt(operations.length);
    return operations.filter((_, index) => index !== at);
  },
  'an operation moved in time': (operations, random) => {
    const by = (random.nextInt(2) === 0 ? 1 : -1) * random.nextInt(MOVED_MAX);
    return replaceAt(operations, random.nextInt(operations.length), (one) => ({
      ...one,
      call: one.call + by,
      return: one.return === null ? null : one.return + by,
    }));
  },
  'a return that came at once': (operations, random) => {
    const at = pick(random, listAnswered(operations));
    return at === undefined ? operations : replaceAt(operations, at, (one) => ({ ...one, return: one.call }));
  },
};
