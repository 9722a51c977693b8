/**
 * The interface of a model, which says what data type a history is about: the operation names that it accepts, and how
 * it translates recorded operations for the linearizability checker, porcupine-ts. The functions here are shared by the
 * implementations, which registry.ts lists.
 */

import { encodeBigInt, stringifyExactly } from '../../history/large-integers.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { type OperationRoles, returnsFoundValue } from '../../history/operation-names.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import type { Explainers } from '../explain/explainers.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Model, Partition, Value } from '../porcupine-ts/src/model.ts';
import type { Verdict } from '../verdict.ts';
import type { JudgedPartsByFunction } from './judged-parts.ts';
import type { ModelTraits } from './traits.ts';

/** The model cannot interpret an operation. `operation` is its index, or null if no single operation is at fault. */
export class ModelError extends Error {
  override readonly name = 'ModelError';
  readonly operation: number | null;

  constructor(message: string, operation: number | null = null) {
    super(message);
    this.operation = operation;
  }
}

/** An operation in the checker's form. `output` is undefined if the result is unknown. */
export interface TranslatedOperation {
  readonly input: unknown;
  readonly output: Value | undefined;
}

export interface InterpretedAnswers {
  readonly operations: readonly Operation[];
  /** The meanings that were chosen. */
  readonly assumed: readonly Reason[];
  /** The operations whose answers are not fully judged, although their function's answers have a meaning. */
  readonly unclear: ReadonlySet<Operation>;
}

/** What every model has, whether it is checked for linearizability or judges a whole history itself. */
export interface NamedModel {
  /** The name that --model accepts. */
  readonly name: string;
  /** Maelstrom's name for it, which --model accepts too. */
  readonly synonym?: string;
  readonly summary: string;
  /** A one-line description of the operation format, shown in --help and the reference. */
  readonly conventions: string;
  readonly traits: ModelTraits;
  /** The operations it knows, each with its role. Trials delete keys only if this lists a delete. */
  readonly functions?: OperationRoles;
  /** The arguments and answers that it judges. A pass names all others: see unjudged.ts. */
  readonly reads: JudgedPartsByFunction | 'everything';
  /** What it leaves unchecked in the parts that it reads, as in "not judged: …". */
  readonly blindSpot?: string;
  /** Rewrites answers that `reads` covers, if this history gives them another meaning than the usual one. */
  reviseAnswers?(operations: readonly Operation[], options: JudgeOptions): InterpretedAnswers | null;
  /** Rewrites answers that `reads` does not cover, if the whole history shows what they mean. */
  interpretAnswers?(operations: readonly Operation[], options: JudgeOptions): InterpretedAnswers;
  /**
   * For a successful operation whose answer has the wrong form, what was expected, such as "a number"; otherwise null.
   * The model never gets such an answer: see malformed.ts.
   */
  expectedForm(operation: Operation): string | null;
  /** Weaker models of the same functions. A violation names them if the user did not choose this one. */
  readonly weakerModels?: string;
  /**
   * The options that it uses; others are refused. `isolation`, `sessions` and `jobs` mean that `--expect` may name an
   * isolation level, a weak consistency model of registers, or a job guarantee.
   */
  readonly acceptedOptions?: readonly (
    | 'initial'
    | 'nilReads'
    | 'total'
    | 'negativeBalances'
    | 'holdMs'
    | 'clockFaults'
    | 'isolation'
    | 'sessions'
    | 'jobs'
  )[];
}

/** A model of a linearizable object. */
export interface HistoryModel extends NamedModel {
  /** The operations it knows, each with its role: `{ read: 'reads', write: 'puts' }`. */
  readonly functions: OperationRoles;
  /** Whether the history belongs to this model. Used to choose between models that share operation names. */
  recognises?(operations: readonly Operation[]): boolean;
  /** Returns a variant of the model for this history, if only all answers together show how to interpret them. */
  specialiseFor?(operations: readonly Operation[]): HistoryModel;
  /**
   * Builds the checker's model. `initial` is the initial value of each register or key; throws ModelError if that value
   * is invalid.
   */
  createStateMachine(initial: Value): Model<unknown, unknown, Value>;
  /** Throws ModelError for operations that are valid individually but not in combination. */
  validateHistory?(operations: readonly Operation[]): void;
  /** Revises the linearizability check's verdict, for a model that requires more or less than linearizability. */
  reviseVerdict?(verdict: Verdict, operations: readonly Operation[], options: JudgeOptions): Verdict;
  readonly explainers?: Explainers;
  /** The default initial value. */
  readonly initial: Value;
  /** Whether partitions are named by `keyTag(key)`. Otherwise the model chooses their names. */
  readonly byKey: boolean;
  /**
   * Set if each key is a register or a text, and only a transaction can connect keys. Such a model is judged from the
   * columns of a history (column-search.ts). Its methods that take all operations may get only the history's
   * `representatives`. They get the rest if one of them then has something to change or to report.
   */
  readonly hasRegisters?: true;
  /**
   * Whether each of these operations concerns only the element in its `value`, so that a long history can be checked
   * one element at a time: see easy-keys.ts.
   */
  hasIndependentElements?(operations: readonly Operation[]): boolean;
  /**
   * Translates an ok or info operation, or an observed mismatch. Throws ModelError if the operation is invalid for the
   * model.
   */
  translate(operation: Operation): TranslatedOperation;
}

/** The `expectedForm` of a model for which no answer is malformed. A strange answer is then just a wrong value. */
export const acceptAnyForm = (): null => null;

export const supportsFunction = (model: HistoryModel, f: string): boolean => Object.hasOwn(model.functions, f);

/** Encodes a key as a string such that the null key cannot collide with a real one. */
export const keyTag = (key: string | null): string => (key === null ? '-' : `=${key}`);
export const keyOfTag = (tag: string): string | null => (tag.startsWith('=') ? tag.slice(1) : null);

interface Keyed {
  readonly key: string | null;
}

/**
 * Gives each key its own instance of the model, then applies the model's own partitioning within each key. Pass
 * `objectOf` if the object that an operation acts on is not identified by the input's `key`.
 */
export function partitionByKey<S, I, O>(
  model: Model<S, I, O>,
  objectOf: (input: I) => string | null = (input) => (input as Keyed).key,
): Model<unknown, unknown, Value> {
  const partition = (operations: Partition<I, O>['operations']): readonly Partition<I, O>[] => {
    const first = operations[0] && objectOf(operations[0].input);
    // Most long histories have one key, and need no second list.
    const hasOneKey = first !== undefined && operations.every(({ input }) => objectOf(input) === first);
    const groups = hasOneKey ? [[first, operations] as const] : Map.groupBy(operations, ({ input }) => objectOf(input));
    const keys = Array.from(groups, ([key, keyOperations]) => ({ key: keyTag(key), operations: keyOperations }));
    if (model.partition === undefined) return keys;
    const parts: Partition<I, O>[] = [];
    for (const { key, operations: keyOperations } of keys)
      for (const part of model.partition(keyOperations))
        parts.push({
          key: [keyOfTag(key), part.key || null].filter((name) => name !== null).join(': '),
          operations: part.operations,
        });
    return parts;
  };
  return { describe, ...model, partition } as unknown as Model<unknown, unknown, Value>;
}

/** The default for a model without `describe`: "level → 3" instead of the input's JSON. */
function describe(input: { readonly f?: string; readonly value?: Json }, output: Json | undefined): string {
  const { f = shortJson(input), value = null } = input;
  return `${f}${value === null ? '' : ` ${shortJson(value)}`} → ${output === undefined ? '?' : shortJson(output)}`;
}

/** An error that names the operation, the problem and what was expected. */
export function createOperationError(operation: Operation, problem: string, expected: string): ModelError {
  return new ModelError(
    `operation ${operation.index} (${operation.f}) ${problem}; expected ${expected}`,
    operation.index,
  );
}

export function createUnknownFunctionError(
  { index, f }: Operation,
  model: string,
  known: readonly string[],
): ModelError {
  return new ModelError(`operation ${index} is called "${f}"; the model ${model} knows ${known.join(', ')}`, index);
}

export function shortJson(value: Json): string {
  const text = stringifyExactly(value, encodeBigInt);
  return text.length > 80 ? `${text.slice(0, 77)}…` : text;
}

/** Removes the leading colon that an EDN keyword keeps when it is parsed. */
export const stripColon = (name: string): string => (name.startsWith(':') ? name.slice(1) : name);

/**
 * Some tables use one column for both arguments and results. For a custom operation, its role in the model decides
 * which is meant.
 */
export function moveValueToResult(operation: Operation, { functions }: HistoryModel): Operation {
  const { f, value, result } = operation;
  const isMisplaced = result === null && value !== null && (functions[f] === 'reads' || functions[f] === 'takes');
  return isMisplaced && !returnsFoundValue(f) ? { ...operation, value: null, result: value } : operation;
}
