/**
 * Finds out whether a model reads the order of a state's fields, after a search that ignored that order has rejected a
 * history. Many steps of each operation are taken again with the order reversed. Most models that read it then accept
 * another answer, or reach another state.
 *
 * Reversing misses a step that asks whether a name in the middle comes first. So each accepted operation is also tried
 * in one random order. The latest ones of each function, and all that the search never accepted, are tried in many, and
 * in the order in which they mention the names. If an answer's function was never accepted either and it mentions no
 * name, as with a checksum, then nothing is known, and the order must count.
 */

import { createReorderer, type Entry } from '../states/reorder.ts';
import type { SuppliedFunctions } from '../states/supplied-functions.ts';
import type { UnorderedKey } from '../states/unordered-key.ts';
import { kindOf } from './try-step.ts';

const REJECTING_STATES_KEPT = 4;
const ACCEPTED_STEPS_KEPT = 3;
/** Of one operation, this many accepted steps are tried, as many rejected ones, and then ever fewer. */
const FIRST_STEPS = 4;
const KINDS_MAX = 20;
const SHUFFLES = 24;

type Arrange = (entries: readonly Entry[]) => readonly Entry[];

interface TakenStep<S, I, O> {
  readonly state: S;
  readonly input: I;
  readonly output: O | undefined;
  readonly next: S | undefined;
}

export class FieldOrderCheck<S, I, O> {
  readonly #model: SuppliedFunctions<S, I, O>;
  readonly #unorderedKey: UnorderedKey;
  readonly #reverse: (state: S) => S;
  readonly #shuffles: readonly ((state: S) => S)[];
  readonly #acceptedInputs = new Set<I>();
  readonly #stepCounts = new Map<I, { accepted: number; rejected: number }>();
  readonly #shuffledInputs = new Set<I>();
  readonly #latestStepsByKind = new Map<unknown, TakenStep<S, I, O>[]>();
  /** Those accepted in a state that has another order. */
  readonly #acceptedKinds = new Set<unknown>();
  readonly #rejections = new Map<I, { readonly output: O; readonly states: S[] }>();
  #hasDiffered = false;

  constructor(model: SuppliedFunctions<S, I, O>, unorderedKey: UnorderedKey) {
    this.#model = model;
    this.#unorderedKey = unorderedKey;
    this.#reverse = this.#createReorderer((entries) => [...entries].reverse());
    this.#shuffles = Array.from({ length: SHUFFLES }, (_, seed) => this.#createReorderer(createShuffler(seed)));
  }

  observe(state: S, input: I, output: O | undefined, next: S | undefined): void {
    if (this.#hasDiffered) return;
    const isAccepted = this.#listStates(next).length > 0;
    if (isAccepted) {
      this.#acceptedInputs.add(input);
      this.#rejections.delete(input);
    }
    if (!this.#isSample(input, isAccepted) || this.#reverse(state) === state) return;
    const step = { state, input, output, next };
    this.#hasDiffered = !this.#stepsAlike(step, this.#reverse);
    if (isAccepted && !this.#shuffledInputs.has(input)) this.#shuffleAndKeep(step);
    if (isAccepted && output !== undefined) this.#acceptedKinds.add(kindOf(input));
    if (output === undefined || this.#acceptedInputs.has(input)) return;
    const { states = [] } = this.#rejections.get(input) ?? {};
    this.#rejections.set(input, { output, states: [state, ...states].slice(0, REJECTING_STATES_KEPT) });
  }

  mayReadOrder(): boolean {
    if (this.#hasDiffered) return true;
    for (const [input, { output, states }] of this.#rejections) {
      if (!this.#acceptedKinds.has(kindOf(input)) && this.#isOpaque(output)) return true;
      if (states.some((state) => this.#differsInSomeOrder({ state, input, output, next: undefined }))) return true;
    }
    return [...this.#latestStepsByKind.values()].flat().some((step) => this.#differsInSomeOrder(step));
  }

  #isSample(input: I, isAccepted: boolean): boolean {
    const counts = this.#stepCounts.get(input) ?? { accepted: 0, rejected: 0 };
    this.#stepCounts.set(input, counts);
    const count = isAccepted ? ++counts.accepted : ++counts.rejected;
    return count <= FIRST_STEPS || (count & (count - 1)) === 0;
  }

  #shuffleAndKeep(step: TakenStep<S, I, O>): void {
    this.#hasDiffered ||= !this.#stepsAlike(step, this.#shuffles[this.#shuffledInputs.size % SHUFFLES]!);
    this.#shuffledInputs.add(step.input);
    const stepsByKind = this.#latestStepsByKind;
    const kind = stepsByKind.size < KINDS_MAX || stepsByKind.has(kindOf(step.input)) ? kindOf(step.input) : undefined;
    stepsByKind.set(kind, [step, ...(stepsByKind.get(kind) ?? [])].slice(0, ACCEPTED_STEPS_KEPT));
  }

  #differsInSomeOrder(step: TakenStep<S, I, O>): boolean {
    const byMention = listMentions([step.output, step.input])
      .map(createMentionSorter)
      .flatMap((sort) => [sort, (entries: readonly Entry[]) => [...sort(entries)].reverse()])
      .map((arrange) => this.#createReorderer(arrange));
    return [...byMention, ...this.#shuffles].some((reorder) => !this.#stepsAlike(step, reorder));
  }

  /** Leaves alone the containers that the search saw in only one order, such as a record with fixed fields. */
  #createReorderer(arrange: Arrange): (state: S) => S {
    return createReorderer((entries) =>
      entries.some(([name]) => this.#unorderedKey.isMoved(name)) ? arrange(entries) : null,
    );
  }

  #stepsAlike({ state, input, output, next }: TakenStep<S, I, O>, reorder: (state: S) => S): boolean {
    const reordered = reorder(state);
    const expected = next === state ? reordered : next;
    try {
      const reached = this.#model.step(reordered, input, output);
      return reached === expected || this.#identify(reached) === this.#identify(expected);
    } catch {
      return false;
    }
  }

  #identify(next: S | undefined): string {
    const keys = this.#listStates(next).map((state) => this.#unorderedKey.serialize(state));
    return [...new Set(keys)].sort().join();
  }

  #listStates(next: S | undefined): readonly unknown[] {
    return next === undefined ? [] : this.#model.isNondeterministic && Array.isArray(next) ? next : [next];
  }

  #isOpaque(output: O): boolean {
    const values = listLeaves(output).filter((leaf) => leaf !== null && leaf !== '' && typeof leaf !== 'boolean');
    return values.length > 0 && !values.some((value) => this.#unorderedKey.isMoved(value));
  }
}

/** The field names and values inside, in order. */
const listLeaves = (value: unknown): unknown[] => {
  if (typeof value !== 'object' || value === null) return [value];
  if (Array.isArray(value)) return value.flatMap(listLeaves);
  return Object.entries(value).flatMap(([name, field]) => [name, ...listLeaves(field)]);
};

/** A text may be a joined list. Its items may contain the first of these characters, or only letters and digits. */
const SEPARATORS = [/[^\w.:@-]+/, /[\W_]+/];

/** The ways to read the values of a call as a list of words. */
const listMentions = (call: unknown): string[][] => {
  const leaves = listLeaves(call).map(String);
  return [leaves, ...SEPARATORS.map((separator) => leaves.flatMap((leaf) => leaf.split(separator)))];
};

/** Each word takes the next entry that has it as its name, or else as its value. The other entries go last. */
const createMentionSorter =
  (words: readonly string[]): Arrange =>
  (entries) => {
    const byWord = new Map<string, Entry[]>();
    for (const side of [0, 1] as const)
      for (const entry of entries) {
        const word = entry[side];
        if (Object(word) === word) continue;
        const alike = byWord.get(String(word)) ?? [];
        if (alike.push(entry) === 1) byWord.set(String(word), alike);
      }
    return [...new Set([...words.flatMap((word) => byWord.get(word)?.splice(0, 1) ?? []), ...entries])];
  };

const createShuffler = (seed: number): Arrange => {
  let draw = seed;
  return (entries) => {
    const shuffled = [...entries];
    for (let last = shuffled.length - 1; last > 0; last--) {
      draw = (Math.imul(draw, 1103515245) + 12345) >>> 0;
      const other = (draw >>> 8) % (last + 1);
      [shuffled[last], shuffled[other]] = [shuffled[other]!, shuffled[last]!];
    }
    return shuffled;
  };
};
