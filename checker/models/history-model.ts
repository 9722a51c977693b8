/**
 * The interface of a history model: the operation names it accepts, and how it translates operations for the checker.
 */

import { groupBy } from '../../history/lists.ts';
import type { Json, Operation } from '../../history/operation.ts';
import { type OperationRoles, returnsFoundValue } from '../../history/operation-names.ts';
import type { Explainers } from '../explain/explainers.ts';
import type { JudgeOptions } from '../judge-options.ts';
import type { Model, Partition, Value } from '../porcupine-ts/src/model.ts';
import type { Verdict } from '../verdict.ts';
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
export interface Meaning {
  readonly input: unknown;
  readonly output: Value | undefined;
}

/** Another tool's default, or a weaker promise that a store may have meant. */
export interface OtherReading {
  readonly options: JudgeOptions;
  /** What to tell if a file with a violation passes with these options. */
  readonly note: string;
}

export const NIL_AS_UNKNOWN: OtherReading = {
  options: { nilReads: 'any' },
  note:
    'a violation only if a read of nil found nothing; ' +
    'if its result is unknown, as in Knossos, it passes: --nil-reads any',
};

export const eventually = (model: string): OtherReading => ({
  options: { model },
  note: `a violation only if reads must be up to date; as an eventually consistent store it passes: --model ${model}`,
});

export interface NamedModel {
  /** The name that --model accepts. */
  readonly name: string;
  /** Maelstrom's name for it, which --model accepts too. */
  readonly synonym?: string;
  readonly summary: string;
  /** A one-line description of the operation format, shown in --help and the reference. */
  readonly conventions: string;
  readonly traits: ModelTraits;
  /**
   * For a successful operation whose answer has the wrong form, what was expected, such as "a number"; otherwise null.
   * The model never gets such an answer: see malformed.ts.
   */
  expectedForm(operation: Operation): string | null;
  readonly otherReadings?: readonly OtherReading[];
  /** The options that it uses; others are refused. `isolation`, `sessions` and `jobs` are the families of `expect`. */
  readonly takes?: readonly (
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
  /** The variant for this history, where only all its answers together show what they mean. */
  fittedTo?(operations: readonly Operation[]): HistoryModel;
  /**
   * Builds the checker's model. `initial` is the initial value of each register or key; throws ModelError if that value
   * is invalid.
   */
  checked(initial: Value): Model<unknown, unknown, Value>;
  /** Throws ModelError for operations that are valid individually but not in combination. */
  refuse?(operations: readonly Operation[]): void;
  /** Replaces the verdict, for a model that asks more or less than one order of the operations. */
  reconsider?(verdict: Verdict, operations: readonly Operation[], options: JudgeOptions): Verdict;
  readonly explainers?: Explainers;
  /** The default initial value. */
  readonly initial: Value;
  /** Whether partitions are named by `keyTag(key)`. Otherwise the model chooses their names. */
  readonly byKey: boolean;
  /**
   * Translates an ok or info operation, or an observed mismatch. Throws ModelError if the operation is invalid for the
   * model.
   */
  meaning(operation: Operation): Meaning;
}

/** For a model to which any answer means something. A strange one is then a wrong value like any other. */
export const anyForm = (): null => null;

export const knows = (model: HistoryModel, f: string): boolean => Object.hasOwn(model.functions, f);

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
export function perKey<S, I, O>(
  model: Model<S, I, O>,
  objectOf: (input: I) => string | null = (input) => (input as Keyed).key,
): Model<unknown, unknown, Value> {
  const partition = (operations: Partition<I, O>['operations']): readonly Partition<I, O>[] => {
    const first = operations[0] && objectOf(operations[0].input);
    // Most long histories have one key, and need no second list.
    const isOne = first !== undefined && operations.every(({ input }) => objectOf(input) === first);
    const groups = isOne ? [[first, operations] as const] : groupBy(operations, ({ input }) => objectOf(input));
    const keys = Array.from(groups, ([key, own]) => ({ key: keyTag(key), operations: own }));
    if (model.partition === undefined) return keys;
    const parts: Partition<I, O>[] = [];
    for (const { key, operations: own } of keys)
      for (const part of model.partition(own))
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
export function wrongOperation(operation: Operation, what: string, expected: string): ModelError {
  return new ModelError(`operation ${operation.index} (${operation.f}) ${what}; expected ${expected}`, operation.index);
}

export function unknownFunction({ index, f }: Operation, model: string, known: readonly string[]): ModelError {
  return new ModelError(`operation ${index} is called "${f}"; the model ${model} knows ${known.join(', ')}`, index);
}

export function shortJson(value: Json): string {
  const text = JSON.stringify(value);
  return text.length > 80 ? `${text.slice(0, 77)}…` : text;
}

/** EDN's keywords keep their colon when they are read. */
export const plainName = (name: string): string => (name.startsWith(':') ? name.slice(1) : name);

/**
 * Some tables use one column for both arguments and results. For a custom operation, its role in the model decides
 * which is meant.
 */
export function withResult(operation: Operation, { functions }: HistoryModel): Operation {
  const { f, value, result } = operation;
  const isMisplaced = result === null && value !== null && (functions[f] === 'reads' || functions[f] === 'takes');
  return isMisplaced && !returnsFoundValue(f) ? { ...operation, value: null, result: value } : operation;
}
