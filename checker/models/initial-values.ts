/**
 * The values that registers, keys, counters, sets and queues held before a history began. Files do not record them, so
 * if the store was not emptied, every first read looks like a violation. The checker receives each initial value as a
 * synthetic write that precedes all other operations.
 */

import type { Json, Operation } from '../../history/operation.ts';
import { namesWithRole } from '../../history/operation-names.ts';
import type { Value } from '../porcupine-ts/src/model.ts';
import type { Anomaly, Verdict } from '../verdict.ts';
import { type HistoryModel, stripColon } from './history-model.ts';
import { isCollection } from './traits.ts';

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
  if (isCollection(model.traits)) {
    const isByKey = typeof given === 'object' && !Array.isArray(given);
    const entries = isByKey ? Object.entries(given) : [...keysOf(operations)].map((key) => [key, given] as const);
    const elements = new Map(entries.map(([key, list]) => [key, Array.isArray(list) ? list : [list]]));
    return { initial: model.initial, initialWrites: buildInitialWrites(elements, model, operations) };
  }
  if (typeof given !== 'object' || Array.isArray(given)) return { initial: given, initialWrites: [] };
  const keys = keysOf(operations);
  const entriesOfKnownKeys = Object.entries(given).filter(([key]) => keys.has(key));
  // An object that names none of the history's keys is itself the value.
  if (entriesOfKnownKeys.length === 0) return { initial: given, initialWrites: [] };
  const values = new Map(entriesOfKnownKeys.map(([key, value]) => [key, [value]] as const));
  return { initial: model.initial, initialWrites: buildInitialWrites(values, model, operations) };
}

/** Synthetic operations that store these values before the history begins. Negative indexes mark them. */
function buildInitialWrites(values: InitialValues, model: HistoryModel, operations: readonly Operation[]): Operation[] {
  const [f] = namesWithRole(model.functions ?? {}, 'puts');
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
    return { ...anomaly, shape: 'no-order', core, culprit, argument: [], facts: {} };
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
