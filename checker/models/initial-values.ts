/**
 * The values that registers, keys, counters, sets and queues held before a history began. Files do not record them, so
 * if the store was not emptied, every first read looks like a violation. The checker receives each initial value as a
 * synthetic write that precedes all other operations.
 */

import { type History, listOperations } from '../../history/columns.ts';
import { KnownKeys } from '../../history/declarations/key-reads.ts';
import { rangeOf } from '../../history/declarations/keys-and-values.ts';
import { isPlainWrite, isSetWrite, storesValue } from '../../history/declarations/questions.ts';
import { groupByKey } from '../../history/lists.ts';
import { isRecord, type Json, type Operation } from '../../history/operation.ts';
import type { AnomalyFacts, AnomalyRole } from '../../history/schemas/anomaly-facts.ts';
import { ANOMALY_KINDS, kindOf } from '../explain/kinds.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { listFunctions } from './function-names.ts';
import { type HistoryModel, type NamedModel, shortJson, stripColon } from './history-model.ts';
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
  history: History,
  given: Json | undefined,
): { readonly initial: Value; readonly initialWrites: readonly Operation[] } {
  if (given === undefined || given === null) return { initial: model.initial, initialWrites: [] };
  if (!isCollection(model.traits) && !namesKeys(given, history)) return { initial: given, initialWrites: [] };
  const operations = listOperations(history);
  const keys = keysOf(operations);
  const values = [...listInitialValues(model, operations, given)].filter(
    ([key]) => isCollection(model.traits) || keys.has(key),
  );
  return { initial: model.initial, initialWrites: buildInitialWrites(new Map(values), model, operations) };
}

/** An object that names none of the history's keys is itself the value, unless a range may hold its keys. */
function namesKeys(given: Json, history: History): boolean {
  if (!isRecord(given)) return false;
  const operations = listOperations(history);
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

/**
 * Removes the synthetic initial writes from a verdict, because they are not in the recorded history. An anomaly that
 * relies on some gets their values as its `startsFrom`, with a negative index.
 */
export function removeInitialWrites(verdict: Verdict, initialWrites: readonly Operation[]): Verdict {
  const keepRecorded = (anomaly: Anomaly): Anomaly => {
    const core = anomaly.core.filter((index) => index >= 0);
    if (core.length === anomaly.core.length) return anomaly;
    const culprit = anomaly.culprit !== null && anomaly.culprit >= 0 ? anomaly.culprit : null;
    const indexes = new Set(anomaly.core);
    const needed = initialWrites.filter(({ index }) => indexes.has(index));
    const startsFrom = { operation: -1, state: describeInitialValues(needed) };
    const kept = keepRecordedFacts(anomaly);
    const facts = { ...(kept ?? (anomaly.facts.wholeRange && { wholeRange: true })), startsFrom };
    // The steps of the argument may mention a synthetic write.
    return { ...anomaly, shape: kept === null ? 'no-order' : anomaly.shape, core, culprit, argument: [], facts };
  };
  return { ...verdict, anomalies: verdict.anomalies.map(keepRecorded) };
}

/** Null if the kind's sentence may need to name an initial write, which is then more than a premise. */
function keepRecordedFacts(anomaly: Anomaly): AnomalyFacts | null {
  const { roles } = kindOf(anomaly);
  const { premises = [], ...facts } = anomaly.facts;
  const isInitial = (role: AnomalyRole): boolean => (facts[role] ?? 0) < 0;
  const hasFreeText = facts.steps !== undefined || facts.circle !== undefined || anomaly.shape === 'judged';
  if (roles.length === 0 || roles.some(isInitial) || hasFreeText) return null;
  for (const kind of Object.values(ANOMALY_KINDS))
    for (const role of kind.roles) if (isInitial(role)) delete facts[role];
  const recorded = premises.filter((index) => index >= 0);
  return { ...facts, ...(recorded.length > 0 && { premises: recorded }) };
}

const NAMED_VALUES_MAX = 5;

/** "m held 7 and n held 8" */
function describeInitialValues(writes: readonly Operation[]): string {
  const clauses = [...groupByKey(writes.slice(0, NAMED_VALUES_MAX))].map(
    ([key, ofKey]) => `${key ?? 'the store'} held ${ofKey.map(({ value }) => shortJson(value)).join(', ')}`,
  );
  return `${clauses.join(' and ')}${writes.length > NAMED_VALUES_MAX ? ', among others' : ''}`;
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
