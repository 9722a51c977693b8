/**
 * The values that registers, keys, counters, sets and queues held before a history began. Files do not record them, so
 * if the store was not emptied, every first read looks like a violation. The checker receives each initial value as a
 * synthetic write that precedes all other operations.
 */

import { KnownKeys } from '../../history/declarations/key-reads.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isPlainWrite, isSetWrite, storesValue } from '../../history/declarations/questions.ts';
import { isRecord, type Json, type Operation } from '../../history/operation.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { listFunctions } from './function-names.ts';
import { type HistoryModel, type NamedModel, stripColon } from './history-model.ts';
import { isCollection } from './traits.ts';
import type { WholeModel } from './whole/whole-model.ts';

/** Initial values by key (null in a history without keys). A collection can have several. */
type InitialValues = ReadonlyMap<string | null, readonly Json[]>;

/**
 * Interprets `--initial`: either one value for all keys, or an object that maps the history's keys to their values.
 * Per-key values become synthetic writes at the start of the history.
 */
export function resolveInitial(
  model: HistoryModel,
  operations: readonly Operation[],
  given: Json | undefined,
): { readonly initial: Value; readonly initialWrites: readonly Operation[] } {
  if (given === undefined || given === null) return { initial: model.initial, initialWrites: [] };
  if (!isCollection(model.traits) && !namesKeys(given, operations)) return { initial: given, initialWrites: [] };
  const keys = keysOf(operations);
  const values = [...listInitialValues(model, operations, given)].filter(
    ([key]) => isCollection(model.traits) || keys.has(key),
  );
  return { initial: model.initial, initialWrites: buildInitialWrites(new Map(values), model, operations) };
}

/** An object that names none of the history's keys is itself the value, unless a range may hold its keys. */
function namesKeys(given: Json, operations: readonly Operation[]): boolean {
  if (!isRecord(given)) return false;
  const keys = keysOf(operations);
  return Object.keys(given).some((key) => keys.has(key)) || operations.some(hasRange);
}

const hasRange = (operation: Operation): boolean => rangeOf(operation) !== null;

function listInitialValues(model: NamedModel, operations: readonly Operation[], given: Json): InitialValues {
  const hasElements = isCollection(model.traits);
  const isByKey = hasElements ? isRecord(given) : namesKeys(given, operations);
  const keys = isByKey ? [] : operations.some(hasRange) ? new KnownKeys(operations).all : [...keysOf(operations)];
  const entries = isByKey ? Object.entries(given ?? {}) : keys.map((key) => [key, given] as const);
  return new Map(entries.map(([key, value]) => [key, hasElements && Array.isArray(value) ? value : [value]]));
}

const findStoringFunction = (model: NamedModel): string | undefined =>
  listFunctions(model).find((f) => storesValue({ f }) || isSetWrite({ f }));

/** Whether the model gets `--initial` as writes. Those of counters and transactions read the option themselves. */
export function takesInitialWrites(model: WholeModel): boolean {
  const f = findStoringFunction(model);
  return f !== undefined && (isPlainWrite({ f }) || isCollection(model.traits));
}

export const acceptInitialWrites = (model: WholeModel): WholeModel =>
  takesInitialWrites(model) ? { ...model, acceptedOptions: [...(model.acceptedOptions ?? []), 'initial'] } : model;

/** For a model that `takesInitialWrites`. */
export const listInitialWrites = (model: WholeModel, operations: readonly Operation[], given: Json): Operation[] =>
  buildInitialWrites(listInitialValues(model, operations, given), model, operations);

export const isInitialWrite = ({ index }: Operation): boolean => index < 0;

/** Synthetic operations that store these values before the history begins. Negative indexes mark them. */
function buildInitialWrites(values: InitialValues, model: NamedModel, operations: readonly Operation[]): Operation[] {
  const f = findStoringFunction(model);
  if (f === undefined) return [];
  let start = Number.POSITIVE_INFINITY;
  for (const { invokedAt } of operations) start = Math.min(start, invokedAt);
  const puts = [...values].flatMap(([key, list]) => list.map((value) => ({ key, value })));
  return puts.map(({ key, value }, position) => ({
    index: position - puts.length,
    process: position - puts.length,
    f,
    key,
    value,
    outcome: 'ok',
    result: null,
    error: null,
    // Run the writes one after another, because their order may matter.
    invokedAt: start - 2 * (puts.length - position),
    completedAt: start - 2 * (puts.length - position) + 1,
    node: null,
  }));
}

/** Removes the synthetic initial writes from a verdict, because they are not in the recorded history. */
export function removeInitialWrites(verdict: Verdict): Verdict {
  const keepRecorded = (anomaly: Anomaly): Anomaly => {
    const core = anomaly.core.filter((index) => index >= 0);
    if (core.length === anomaly.core.length) return anomaly;
    const culprit = anomaly.culprit !== null && anomaly.culprit >= 0 ? anomaly.culprit : null;
    // The explanation may mention a synthetic write, so report the anomaly as unclassified.
    const facts = anomaly.facts.wholeRange ? { wholeRange: true } : {};
    return { ...anomaly, shape: 'no-order', core, culprit, argument: [], facts };
  };
  return { ...verdict, anomalies: verdict.anomalies.map(keepRecorded) };
}

/** A step of a transaction, with its key as a string. */
interface KeyedStep {
  readonly f: string;
  readonly key: string;
  readonly value: Json;
}

export function parseKeyedSteps(value: Json): KeyedStep[] {
  if (!Array.isArray(value)) return [];
  const steps: KeyedStep[] = [];
  for (const step of value as readonly Json[]) {
    if (!Array.isArray(step) || typeof step[0] !== 'string') continue;
    const key = step[1] as Json;
    steps.push({
      f: stripColon(step[0]),
      key: typeof key === 'object' ? JSON.stringify(key) : String(key),
      value: (step[2] ?? null) as Json,
    });
  }
  return steps;
}

function keysOf(operations: readonly Operation[]): ReadonlySet<string | null> {
  const keys = new Set<string | null>();
  for (const { f, key, value } of operations)
    if (f === 'txn') for (const step of parseKeyedSteps(value)) keys.add(step.key);
    else keys.add(key);
  return keys;
}
