/**
 * A model says what a system is allowed to do: a record of pure functions over a sequential specification. The checker
 * relies on three things. `step` depends on nothing but its arguments and changes none of them. Two states with the
 * same `key` allow the same futures. An operation whose partition differs from another's never affects it.
 */

import type { CheckOperation } from './operation.ts';
import type { Relaxation, Search } from './search/search.ts';
import type { Timeline } from './timeline.ts';

/** A JSON value. The built-in models use this type for their inputs, outputs and stored values. */
export type Value = null | boolean | number | string | readonly Value[] | { readonly [name: string]: Value };

/** Marks a model whose functions are trusted or already wrapped in runtime checks (`guard-model.ts`). */
export const VETTED: unique symbol = Symbol('vetted');
/** Holds the nondeterministic model that a model over sets of states was made from. */
export const BRANCHING: unique symbol = Symbol('branching');

/** Marks a model that was wrapped, and so is not built in. It gets `model-checks/` and `search/user-models/`. */
export const USER_DEFINED: unique symbol = Symbol('user-defined');

/** Holds what the searches assume about a user's model, and must test afterwards (`states/assumptions.ts`). */
export const ASSUMPTIONS: unique symbol = Symbol('assumptions');

/** A user's model does not behave as `Model` requires. */
export class ModelContractError extends TypeError {}

export interface Model<State, Input, Output> {
  readonly name: string;
  readonly [VETTED]?: true;
  readonly [BRANCHING]?: unknown;
  readonly [USER_DEFINED]?: true;
  readonly [ASSUMPTIONS]?: unknown;

  /**
   * The initial state, never undefined. Later states may be null only if this is null, and false only if this is a
   * boolean.
   */
  init(): State;

  /**
   * The state after the operation, or undefined where the operation can't give this output in this state. An undefined
   * output means that the answer is unknown: the step must then allow whatever answer the state leads to.
   */
  step(state: State, input: Input, output: Output | undefined): State | undefined;

  /** Identifies a state. Two states must have the same key if and only if they are equal. */
  key(state: State): string | number;

  /**
   * Speeds up the verifier when states are large and `step` would copy them. Returns a function that applies operations
   * in place to a fresh state and reports whether each is allowed. It is not called again after it returns false.
   */
  replay?(): (input: Input, output: Output | undefined) => boolean;

  /**
   * A message saying why an operation is invalid for the model and what was expected; undefined if it is valid. A check
   * rejects a history with an invalid operation, because its verdict would be meaningless.
   */
  misfit?(input: unknown, output: unknown): string | undefined;

  /** Splits a history into parts that can be checked independently (Herlihy and Wing's locality). */
  partition?(operations: readonly CheckOperation<Input, Output>[]): readonly Partition<Input, Output>[];

  /**
   * True if an operation with this output never changes the state, such as a read or a failed compare-and-set. The
   * checker then needs to try it at only one position. When in doubt, return false.
   */
  observes?(input: Input, output: Output | undefined): boolean;

  /**
   * Names an operation's effect. Operations with the same effect, such as two writes of 5, are interchangeable in every
   * state, so only the one that returns first is tried. Return undefined if the operation is not interchangeable with
   * any other. By default, operations of a model with `key` have the same effect if their inputs and outputs are equal
   * JSON data.
   */
  effect?(input: Input, output: Output | undefined): string | undefined;

  /**
   * Returns, as text, the value that the reader may have got from the writer, or undefined if there is none.
   * Explanations use this to show a possible writer for each value read in a core.
   */
  provides?(writer: Operand<Input, Output>, reader: Operand<Input, Output>): string | undefined;

  /**
   * Shortens an explanation by projecting the history onto a few elements, keys or values. The projection must still be
   * non-linearizable. Returns null if none is found.
   * @param operations in call order
   * @param stuck index of an operation that no order gets past
   * @param blamed operations that no order explains, whatever the others did; null if unknown
   */
  focus?(
    operations: readonly CheckOperation<Input, Output>[],
    stuck: number,
    isOver: () => boolean,
    blamed: readonly CheckOperation<Input, Output>[] | null,
  ): Focus<Input, Output> | null;

  /**
   * Lists representative start states, including the initial state, so that an explanation can begin in the middle of a
   * long history. Whatever the real start state was, one of these must allow everything it allows. Returns undefined if
   * no such list is known.
   */
  cutStates?(operations: readonly CheckOperation<Input, Output>[]): readonly State[] | undefined;

  /**
   * Like `key`, but states may share a key if no sequence of these operations tells them apart. It lets the textbook
   * search confirm a core in which many operations never returned.
   */
  keyAmong?(operations: readonly CheckOperation<Input, Output>[]): Model<State, Input, Output>['key'] | undefined;

  /**
   * Returns the state after this operation, or undefined if that depends on the previous state. Used for explanations.
   */
  stateAfter?(input: Input, output: Output | undefined): State | undefined;

  /** A specialised search for histories of a particular shape, or null to use the general search. */
  specialised?(timeline: Timeline<Input, Output>, relaxation?: Relaxation<State>): Search | null;

  /**
   * Set if the specialised search rejects invalid operations itself, so that the check can skip validating them first.
   */
  readonly searchRefusesMisfits?: true;

  /** Formats an operation for display: `read → 3`. */
  describe?(input: Input, output: Output | undefined): string;

  /** Formats a state for display: `5`. */
  describeState?(state: State): string;
}

/** A model that compares states with `equal` instead of `key`. */
export interface ModelByEquality<State, Input, Output> extends Omit<Model<State, Input, Output>, 'key'> {
  readonly key?: undefined;

  /** Whether two states are equivalent, meaning that they allow the same future operations. */
  equal(a: State, b: State): boolean;

  /** Must be the same for equal states. Without it, one is guessed from the states' contents. */
  hash?(state: State): string | number;
}

/** Either form of model that a check accepts. */
export type GivenModel<State, Input, Output> = Model<State, Input, Output> | ModelByEquality<State, Input, Output>;

/** A model in which an operation may lead to several states. `key` and `equal` are still about one state. */
export type NondeterministicModel<State, Input, Output> = {
  readonly nondeterministic: true;
  /** Every possible initial state. */
  init(): readonly State[];
  /** Every possible state after the operation; empty if it can't give this output in this state. */
  step(state: State, input: Input, output: Output | undefined): readonly State[];
} & (Omit<Model<State, Input, Output>, 'init' | 'step'> | Omit<ModelByEquality<State, Input, Output>, 'init' | 'step'>);

export interface Focus<Input, Output> {
  /** A subset of the operations, with weakened outputs. Any order that explains the originals also explains these. */
  readonly operations: readonly CheckOperation<Input, Output>[];
  /** The part of the outputs that was kept, such as `whether it has 3`. Null if the outputs were not weakened. */
  readonly about: string | null;
}

export interface Operand<Input, Output> {
  readonly input: Input;
  readonly output: Output | undefined;
}

export interface Partition<Input, Output> {
  /** The key that its operations act on, as shown to people. */
  readonly key: string;
  readonly operations: readonly CheckOperation<Input, Output>[];
}

/** Partitions by a key that every input has. Partitions are listed in order of first appearance. */
export const partitionBy =
  <Input, Output>(keyOf: (input: Input) => string) =>
  (operations: readonly CheckOperation<Input, Output>[]): readonly Partition<Input, Output>[] => {
    const first = operations[0] && keyOf(operations[0].input);
    if (first !== undefined && operations.every(({ input }) => keyOf(input) === first))
      return [{ key: first, operations }];
    const byKey = new Map<string, CheckOperation<Input, Output>[]>();
    for (const operation of operations) {
      const key = keyOf(operation.input);
      const part = byKey.get(key);
      if (part === undefined) byKey.set(key, [operation]);
      else part.push(operation);
    }
    return Array.from(byKey, ([key, part]) => ({ key, operations: part }));
  };

/**
 * Partitions inputs that may have several keys. Keys that occur in the same input share a partition, transitively. An
 * input without keys constrains nothing and is assigned to the empty key.
 */
export const partitionByConnected =
  <Input, Output>(keysOf: (input: Input) => readonly string[]) =>
  (operations: readonly CheckOperation<Input, Output>[]): readonly Partition<Input, Output>[] => {
    const parents = new Map<string, string>();
    const rootOf = (key: string): string => {
      let root = key;
      for (let parent = parents.get(root); parent !== undefined; parent = parents.get(root)) root = parent;
      if (root !== key) parents.set(key, root);
      return root;
    };
    const names = new Map<string, Set<string>>();
    for (const { input } of operations) {
      const keys = keysOf(input);
      for (let at = 1; at < keys.length; at++) {
        const first = rootOf(keys[0]!);
        const other = rootOf(keys[at]!);
        if (first !== other) parents.set(other, first);
      }
    }
    const parts = partitionBy<Input, Output>((input) => rootOf(keysOf(input)[0] ?? ''))(operations);
    if (parents.size === 0) return parts;
    for (const key of [...parents.keys(), ...parts.map((part) => part.key)]) {
      const root = rootOf(key);
      names.set(root, (names.get(root) ?? new Set()).add(key));
    }
    return parts.map((part) => ({ ...part, key: [...(names.get(part.key) ?? [part.key])].sort().join(', ') }));
  };

export const describeOperation = <S, I, O>(model: Model<S, I, O>, input: I, output: O | undefined): string =>
  model.describe?.(input, output) ?? `${formatJson(input)} → ${output === undefined ? '?' : formatJson(output)}`;

/** The text is whole, because only a comparison with other states shows which parts matter. */
export const describeState = <S, I, O>(model: Pick<Model<S, I, O>, 'describeState'>, state: S): string =>
  model.describeState?.(state) ?? stringify(state);

const stringify = (value: unknown): string =>
  JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? String(part) : part)) ?? String(value);

const formatJson = (value: unknown): string => {
  const json = stringify(value);
  return json.length > 200 ? `${json.slice(0, 200)}… (${json.length} characters)` : json;
};
