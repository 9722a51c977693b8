/** What users write to judge a history: a sequential state machine, or a function over the whole history. */

import type { Invocation, Json, Operation } from '../../../history/operation.ts';
import type { ClassifiedAnomaly } from '../../explain/detection.ts';
import type { ModelByEquality } from '../../porcupine-ts/src/model.ts';
import type { Anomaly } from '../../verdict.ts';

/** The optional functions that mean the same as in `ordeal/checker`. */
export const OPTIONAL_FUNCTIONS = [
  'equal',
  'hash',
  'observes',
  'effect',
  'stateAfter',
  'cutStates',
  'provides',
  'describe',
  'describeState',
  'misfit',
  'partition',
  'replay',
  'keyAmong',
  'focus',
  'specialised',
] as const;
export type OptionalFunction = (typeof OPTIONAL_FUNCTIONS)[number];

type Hints<State> = Partial<Pick<ModelByEquality<State, Invocation, Json>, OptionalFunction>>;

/**
 * Each key is judged separately. The functions must be pure and must not modify their arguments. A nondeterministic
 * model has the type `Model<State, State[]>`.
 */
export interface Model<State = unknown, Next = State> extends Hints<State> {
  readonly name?: string;
  /** If true, `init` and `step` return a list of all possible states, which is empty if `result` is impossible. */
  readonly nondeterministic?: boolean;
  /** The state before any operation. Not undefined. */
  init(): Next;
  /**
   * The state after an operation, or undefined if `result` is impossible in this state. An undefined `result` means
   * that the response is unknown: accept whichever response this state would produce.
   */
  step(state: State, operation: Invocation, result: Json | undefined): Next | undefined;
  /** Identifies a state: keys must be equal exactly when states are. Defaults to the state's contents. */
  key?(state: State): string | number;
}

/** One thing that is wrong with a history. */
export interface Finding {
  /** A sentence: "order 7 was shipped twice". */
  readonly text: string;
  /** The operations that show the problem; the last one is the culprit. */
  readonly operations: readonly Operation[];
  /** A known kind of anomaly. If set, its sentence is reported instead of `text`. */
  readonly found?: ClassifiedAnomaly;
  /** Set if the finding rests on what a final read lacks. */
  readonly isAbsence?: boolean;
  /** The steps of the proof, if `text` is not enough. */
  readonly argument?: Anomaly['argument'];
  /** The second method that rejects these operations too. */
  readonly confirmedBy?: string;
}

/**
 * Returns the problems in a history (an empty list is a pass), or a sentence that says why the history can't be judged.
 */
export type Judge = (history: readonly Operation[]) => readonly Finding[] | string;

/**
 * A user's model or judge (`own`) with its name. The name is never that of a built-in model, because pages and stored
 * verdicts know a model only by its name.
 */
export interface UserModel {
  readonly name: string;
  readonly own: Model | Judge;
  /** The workload that it came with, if any. */
  readonly workload?: string;
}

export const nameOfModel = (model: string | UserModel = 'auto'): string =>
  typeof model === 'string' ? model : model.name;
