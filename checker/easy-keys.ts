/**
 * A first pass of the linearizability check (linearizability.ts) over a long history with many independent parts: its
 * keys, or the elements of a set. Most parts pass after a few search steps, and what was built for them is freed right
 * away. Only the remaining parts get the full search, which shares its time among them and explains violations.
 */

import { type OperationColumns, REGISTER_ACCESSES } from '../history/columns.ts';
import { canonicalJson } from '../history/formats/syntax/map-keys.ts';
import type { Json, Operation } from '../history/operation.ts';
import { ColumnSearch } from './column-search.ts';
import { type HistoryModel, ModelError } from './models/history-model.ts';
import { isConstraining } from './models/registry.ts';
import { HistoryError } from './porcupine-ts/src/operation.ts';

/** On a shorter history, compiling a second search takes longer than it saves. */
export const COLUMN_SEARCH_OPERATIONS_MIN = 500;
/** Shorter histories fit the cache as they are. */
export const LONG_HISTORY_OPERATIONS = 50_000;
const BATCH_OPERATIONS = 1000;
const STEPS_PER_OPERATION = 10;
const END = -1;

/** Both must verify the linearization of a pass. */
export interface QuickChecks {
  /** Whether the operations on one element are a linearization as they stand. */
  passesInCallOrder(operations: readonly Operation[]): boolean;
  passesWithin(stepsMax: number, batch: readonly Operation[]): boolean;
}

/** The model's side of `dropEasyKeys`. */
export interface Certifier {
  /** Throws if an operation is invalid for the model. */
  validate(operations: readonly Operation[]): unknown;
  /** Replays the operations of a key in the order of these indexes. */
  isLinearization(operations: readonly Operation[], order: readonly number[]): boolean;
  isInterrupted(): boolean;
  addEffort(effort: { readonly concurrencyMax: number; readonly steps: number }): void;
}

/** Judges registers from their columns. Returns the operations of the keys that are not known to pass. */
export function dropEasyKeys(history: OperationColumns, initial: Json, certifier: Certifier): readonly Operation[] {
  const hasOnlyRegisters = history.functions.names.every((f) => REGISTER_ACCESSES.has(f));
  if (history.length < COLUMN_SEARCH_OPERATIONS_MIN || !hasOnlyRegisters) return history.objects;
  if (!passesIfValid(() => certifier.validate(history.representatives) !== null)) return history.objects;
  const search = new ColumnSearch(history, initial);
  const remaining: number[] = [];
  for (const positions of history.byKey) {
    const operations = history.select(positions);
    const order = certifier.isInterrupted() ? null : search.findOrder(operations);
    if (order !== null && certifier.isLinearization(operations, order)) continue;
    for (const position of positions) remaining.push(position);
  }
  certifier.addEffort(search);
  return remaining.length === history.length ? history.objects : history.select(Int32Array.from(remaining).sort());
}

/** Returns the operations of the parts that are not known to pass. */
export function dropEasyParts(
  operations: readonly Operation[],
  model: HistoryModel,
  keyCount: number,
  checks: QuickChecks,
): readonly Operation[] {
  const isByElement = model.hasIndependentElements?.(operations) === true;
  if (!isByElement && !(model.byKey && keyCount > 1)) return operations;
  const partOf = isByElement ? nameElement : ({ key }: Operation) => key;
  const remainingParts = new Set<unknown>();
  const remainingKeys = new Set<string | null>();
  /** Keeps the parts of these operations. */
  const keep = (undecided: readonly Operation[]): void => {
    for (const operation of undecided) {
      remainingParts.add(partOf(operation));
      remainingKeys.add(operation.key);
    }
  };
  let batch: Operation[] = [];
  const tryBatch = (): void => {
    const stepsMax = STEPS_PER_OPERATION * (batch.length + BATCH_OPERATIONS);
    if (!passesIfValid(() => checks.passesWithin(stepsMax, batch))) keep(batch);
    batch = [];
  };
  forEachPart(operations, partOf, (part) => {
    if (part.length > LONG_HISTORY_OPERATIONS) return keep(part.slice(0, 1));
    // An element has few operations, which seldom overlap. Setting up a search would take most of the time.
    if (isByElement && passesIfValid(() => checks.passesInCallOrder(part))) return;
    for (const operation of part) batch.push(operation);
    if (batch.length >= BATCH_OPERATIONS) tryBatch();
  });
  if (batch.length > 0) tryBatch();
  if (remainingParts.size === 0) return [];
  // A verdict lists keys in the order of their first operations, so these stay.
  const unseenKeys = new Set(remainingKeys);
  for (const operation of operations)
    if (isConstraining(operation, model) && unseenKeys.delete(operation.key)) remainingParts.add(partOf(operation));
  // An explanation looks at all failed operations of its key, whatever their element.
  return operations.filter((operation) =>
    isConstraining(operation, model) ? remainingParts.has(partOf(operation)) : remainingKeys.has(operation.key),
  );
}

/** A string that looks like such JSON shares its part with another element. That is harmless: their values differ. */
const nameElement = ({ key, value }: Operation): unknown =>
  key === null && typeof value !== 'object' ? value : canonicalJson([key, value]);

/** An invalid operation is left to the full search, which names the first one of the history. */
function passesIfValid(passes: () => boolean): boolean {
  try {
    return passes();
  } catch (error) {
    if (error instanceof ModelError || error instanceof HistoryError) return false;
    throw error;
  }
}

/**
 * Visits the parts in the order of their first operations. They are kept as linked lists, because an array for each of
 * a million parts would keep the garbage collector busy.
 */
function forEachPart(
  operations: readonly Operation[],
  partOf: (operation: Operation) => unknown,
  visit: (part: readonly Operation[]) => void,
): void {
  const next = new Int32Array(operations.length).fill(END);
  const firstPositions: number[] = [];
  const lastPositions = new Map<unknown, number>();
  for (let at = 0; at < operations.length; at++) {
    const name = partOf(operations[at] as Operation);
    const previous = lastPositions.get(name);
    if (previous === undefined) firstPositions.push(at);
    else next[previous] = at;
    lastPositions.set(name, at);
  }
  for (const first of firstPositions) {
    const part: Operation[] = [];
    for (let at = first; at !== END; at = next[at] as number) part.push(operations[at] as Operation);
    visit(part);
  }
}
