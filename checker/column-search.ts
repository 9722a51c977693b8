/**
 * Looks for a linearization of one key of a register or key-value store, with its state in typed arrays. This is Wing
 * and Gong's search with little bookkeeping and a budget. It never rejects a key, and nothing relies on it: the model
 * replays the order that it proposes, and a key without one goes to the complete searches of porcupine-ts.
 */

import { type OperationColumns, sortPositions } from '../history/columns.ts';
import { type Json, KEY_ABSENT_ERROR, type Operation } from '../history/operation.ts';
import { isRead } from '../history/operation-names.ts';
import { sameJson } from '../history/same-json.ts';
import { isObservedMismatch } from './models/mismatch.ts';
import { hasSubstringAt } from './porcupine-ts/src/value.ts';

const READ = 0;
const MISMATCH = 1;
const WRITE = 2;
const CAS = 3;
const APPEND = 4;

/** The search gives up after it has looked at this many operations without getting further than before. */
const LOOKS_WITHOUT_PROGRESS_MAX = 50_000;
const LOOKS_PER_OPERATION_MAX = 200;
/** A text is wanted if one of this many operations reads it, perhaps after further appends. */
const TEXT_LOOKAHEAD = 16;
const DEAD_ENDS_MASK = 2 ** 12 - 1;
const NONE = -1;
/** Two circular lists begin at these rows: the operations that return, and those that never do. */
const RETURNING = 0;
const UNRETURNED = 1;
const FIRST_ROW = 2;

function mix(number: number): number {
  const product = Math.imul(number ^ (number >>> 15), 0x9e3779b1);
  return Math.imul(product ^ (product >>> 13), 0x85ebca6b);
}

const isSame = (a: Json, b: Json): boolean => a === b || (typeof a === 'object' && a !== null && sameJson(a, b));

export class ColumnSearch {
  steps = 0;
  /** The most operations of one key that were open at once. */
  concurrencyMax = 0;
  readonly #initial: Json;
  /** The operations of the current key, by row, in the order of their invocations. */
  readonly #indexes: number[] = [0, 0];
  readonly #kinds: Uint8Array;
  readonly #starts: Float64Array;
  readonly #ends: Float64Array;
  readonly #expected: Json[] = [null, null];
  readonly #written: Json[] = [null, null];
  /** The lists hold the rows that are not linearized yet. */
  readonly #next: Int32Array;
  readonly #previous: Int32Array;
  /** By depth: the row that was linearized, and the state before it with its hash. */
  readonly #order: Int32Array;
  readonly #states: Json[] = [];
  readonly #stateHashes: Int32Array;
  /** Hashes of configurations that led nowhere. A collision only loses an order. */
  readonly #deadEnds = new Int32Array(DEAD_ENDS_MASK + 1);
  #looks = 0;
  #searches = 0;

  constructor(history: OperationColumns, initial: Json) {
    this.#initial = initial;
    const rows = FIRST_ROW + history.byKey.reduce((most, { length }) => Math.max(most, length), 0);
    this.#kinds = new Uint8Array(rows);
    this.#starts = new Float64Array(rows);
    this.#ends = new Float64Array(rows);
    this.#next = new Int32Array(rows);
    this.#previous = new Int32Array(rows);
    this.#order = new Int32Array(rows);
    this.#stateHashes = new Int32Array(rows);
  }

  /** Takes a key's operations, sorted by invocation. Returns the indexes of those that took effect, in order. */
  findOrder(operations: readonly Operation[]): number[] | null {
    this.#load(operations);
    const order = this.#order;
    const next = this.#next;
    const previous = this.#previous;
    let state = this.#initial;
    let stateHash = 0;
    let setHash = mix(~++this.#searches);
    let depth = 0;
    let deepest = 0;
    let undone = NONE;
    let looksMax = this.#looks + LOOKS_WITHOUT_PROGRESS_MAX;
    const budget = looksMax + LOOKS_PER_OPERATION_MAX * operations.length;
    while (next[RETURNING] !== RETURNING) {
      if (this.#looks > looksMax) return null;
      this.steps++;
      const hash = setHash ^ mix(stateHash);
      // An observer was taken because it fitted, and leaving it for later gains nothing.
      const isExhausted =
        undone === NONE ? this.#deadEnds[hash & DEAD_ENDS_MASK] === hash : (this.#kinds[undone] as number) < WRITE;
      const row = isExhausted ? NONE : this.#chooseRow(state, undone);
      if (row === NONE) {
        if (depth === 0) return null;
        this.#deadEnds[hash & DEAD_ENDS_MASK] = hash;
        undone = order[--depth] as number;
        state = this.#states[depth] as Json;
        stateHash = this.#stateHashes[depth] as number;
        setHash ^= mix(undone);
        next[previous[undone] as number] = previous[next[undone] as number] = undone;
        continue;
      }
      this.#states[depth] = state;
      this.#stateHashes[depth] = stateHash;
      order[depth++] = row;
      setHash ^= mix(row);
      next[previous[row] as number] = next[row] as number;
      previous[next[row] as number] = previous[row] as number;
      const kind = this.#kinds[row] as number;
      if (kind >= WRITE) {
        state = this.#apply(row, state);
        stateHash = mix(kind === APPEND ? stateHash + row : ~row);
      }
      undone = NONE;
      if (depth <= deepest) continue;
      deepest = depth;
      looksMax = Math.min(budget, this.#looks + LOOKS_WITHOUT_PROGRESS_MAX);
    }
    const indexes: number[] = [];
    for (let at = 0; at < depth; at++) indexes.push(this.#indexes[order[at] as number] as number);
    return indexes;
  }

  #load(operations: readonly Operation[]): void {
    const next = this.#next;
    const previous = this.#previous;
    next[RETURNING] = previous[RETURNING] = RETURNING;
    next[UNRETURNED] = previous[UNRETURNED] = UNRETURNED;
    let row = FIRST_ROW;
    for (let at = 0; at < operations.length; at++) {
      const operation = operations[at] as Operation;
      if (!this.#loadEffect(row, operation)) continue;
      const list = operation.outcome === 'info' ? UNRETURNED : RETURNING;
      this.#indexes[row] = operation.index;
      this.#starts[row] = operation.invokedAt;
      this.#ends[row] = list === UNRETURNED ? Number.POSITIVE_INFINITY : (operation.completedAt ?? Number.NaN);
      next[row] = list;
      previous[row] = previous[list] as number;
      next[previous[list] as number] = row;
      previous[list] = row++;
    }
    this.#measureConcurrency(row - FIRST_ROW);
  }

  #measureConcurrency(rowCount: number): void {
    const rows = this.#order;
    let returning = 0;
    for (let row = this.#next[RETURNING] as number; row !== RETURNING; row = this.#next[row] as number)
      rows[returning++] = row;
    sortPositions(rows.subarray(0, returning), this.#ends);
    for (let called = 0, returned = 0; called < rowCount; called++) {
      const start = this.#starts[FIRST_ROW + called] as number;
      while (returned < returning && (this.#ends[rows[returned] as number] as number) < start) returned++;
      this.concurrencyMax = Math.max(this.concurrencyMax, called + 1 - returned);
    }
  }

  /** False for an operation that constrains nothing. */
  #loadEffect(row: number, operation: Operation): boolean {
    const { f, outcome, value } = operation;
    if (outcome === 'fail' ? !isObservedMismatch(operation) : outcome === 'info' && isRead(f)) return false;
    let kind = isRead(f) ? READ : f === 'append' ? APPEND : WRITE;
    let expected = operation.result;
    let written = f === 'delete' ? this.#initial : value;
    if (f === 'cas' && Array.isArray(value)) {
      const isAbsent = outcome !== 'info' && operation.error === KEY_ABSENT_ERROR;
      kind = isAbsent ? READ : outcome === 'fail' || expected === false ? MISMATCH : CAS;
      expected = isAbsent ? null : value[0];
      written = value[1] as Json;
    }
    this.#kinds[row] = kind;
    this.#expected[row] = expected;
    this.#written[row] = written;
    return true;
  }

  #apply(row: number, state: Json): Json {
    const written = this.#written[row] as Json;
    return this.#kinds[row] === APPEND ? ((state ?? '') as string) + (written as string) : written;
  }

  #allows(row: number, state: Json): boolean {
    const kind = this.#kinds[row];
    const expected = this.#expected[row] as Json;
    if (kind === WRITE) return true;
    if (kind === APPEND) return typeof expected !== 'string' || expected === this.#apply(row, state);
    return isSame(expected, state) !== (kind === MISMATCH);
  }

  /**
   * The next row to linearize: an observer that fits, or else the update that returns first, or else one that never
   * returns. The updates up to `tried` in that order have failed.
   */
  #chooseRow(state: Json, tried: number): number {
    const next = this.#next;
    const starts = this.#starts;
    const ends = this.#ends;
    const triedEnd = tried === NONE ? Number.NEGATIVE_INFINITY : (ends[tried] as number);
    let deadline = Number.POSITIVE_INFINITY;
    let best = NONE;
    for (let row = next[RETURNING] as number; row !== RETURNING; row = next[row] as number) {
      if ((starts[row] as number) > deadline) break;
      this.#looks++;
      const end = ends[row] as number;
      if (end < deadline) deadline = end;
      const isObserver = (this.#kinds[row] as number) < WRITE;
      const isUntried = end > triedEnd || (end === triedEnd && row > tried);
      const isWanted = isObserver ? tried === NONE : isUntried && (best === NONE || end < (ends[best] as number));
      if (!isWanted || !this.#allows(row, state)) continue;
      if (isObserver) return row;
      best = row;
    }
    if (best !== NONE) return best;
    const first = next[triedEnd === Number.POSITIVE_INFINITY ? tried : UNRETURNED] as number;
    for (let row = first; row !== UNRETURNED && (starts[row] as number) <= deadline; row = next[row] as number) {
      this.#looks++;
      if (this.#allows(row, state) && this.#isAwaited(this.#apply(row, state), state, deadline)) return row;
    }
    return NONE;
  }

  /** Whether an operation that comes soon needs this change of state. */
  #isAwaited(state: Json, before: Json, deadline: number): boolean {
    const next = this.#next;
    let lookahead = typeof state === 'string' ? TEXT_LOOKAHEAD : 0;
    for (let row = next[RETURNING] as number; row !== RETURNING; row = next[row] as number) {
      const isOpen = (this.#starts[row] as number) <= deadline;
      if (!isOpen && lookahead-- <= 0) break;
      this.#looks++;
      const expected = this.#expected[row];
      if (isOpen && this.#allows(row, state) && !this.#allows(row, before)) return true;
      if (typeof expected === 'string' && typeof state === 'string' && hasSubstringAt(expected, state, 0)) return true;
    }
    return false;
  }
}
