/**
 * A history as columns: one array for each field of its operations. The reader fills them, and the checker counts,
 * groups and searches them. An operation becomes an object only when somebody asks for it, because a million objects
 * keep the garbage collector busy, and each pass over them misses the processor's cache.
 */

import type { Json, MutableOperation, Operation, OperationOutcome } from './operation.ts';

/** The codes in the column `outcome`. */
export const OK = 0;
export const FAIL = 1;
export const INFO = 2;
const OUTCOMES: readonly OperationOutcome[] = ['ok', 'fail', 'info'];

/** Numbers the distinct names of a column. */
class Dictionary<Name extends string | null> {
  readonly names: Name[] = [];
  /** An object finds a text by its address, while a Map would read the other texts in its bucket. */
  readonly #codes: { [name: string]: number | undefined } = Object.create(null);
  #codeOfNull: number | undefined;

  codeOf(name: Name): number {
    return (name === null ? this.#codeOfNull : this.#codes[name]) ?? this.#add(name);
  }

  #add(name: Name): number {
    if (name === null) this.#codeOfNull = this.names.length;
    else this.#codes[name] = this.names.length;
    return this.names.push(name) - 1;
  }
}

/** V8 would keep even a small integer from a Float64Array on the heap. */
const unbox = (number: number): number => (number === (number | 0) ? number | 0 : number);

function enlarge<Column extends Int32Array | Float64Array | Uint8Array>(column: Column, length: number): Column {
  const larger = new (column.constructor as new (length: number) => Column)(length);
  larger.set(column);
  return larger;
}

/** Either form, for the entry points of the checker. `OperationColumns.of` converts it. */
export type History = OperationColumns | readonly Operation[];

export const listOperations = (history: History): readonly Operation[] =>
  history instanceof OperationColumns ? history.objects : history;

/**
 * An operation's "position" is its row. Typed columns may be longer than `length`.
 *
 * Once `objects` has been used, the objects are the history. Whoever changes them calls `refresh` afterwards.
 */
export class OperationColumns {
  length = 0;
  index = new Float64Array(0);
  process = new Float64Array(0);
  invokedAt = new Float64Array(0);
  /** NaN if there is no completion. */
  completedAt = new Float64Array(0);
  outcome = new Uint8Array(0);
  /** Codes of `functions` and of `keys`. */
  f = new Int32Array(0);
  key = new Int32Array(0);
  functions = new Dictionary<string>();
  keys = new Dictionary<string | null>();
  #values: Json[] = [];
  #results: Json[] = [];
  /** Codes of `#texts`. */
  #errors = new Int32Array(0);
  #nodes = new Int32Array(0);
  readonly #texts = new Dictionary<string | null>();
  #hasNodes = false;
  #objects: MutableOperation[] | undefined;
  #byInvocation: Int32Array | undefined;
  #byKey: readonly Int32Array[] | undefined;
  #representatives: readonly number[] | null | undefined;

  constructor() {
    this.#texts.codeOf(null);
  }

  static of(history: History): OperationColumns {
    if (history instanceof OperationColumns) return history;
    const columns = new OperationColumns();
    columns.#objects = history as MutableOperation[];
    return columns.refresh();
  }

  /** Makes the columns agree with the objects, if there are any. */
  refresh(): this {
    const objects = this.#objects;
    if (objects === undefined) return this;
    this.length = objects.length;
    this.functions = new Dictionary();
    this.keys = new Dictionary();
    this.#byInvocation = this.#byKey = undefined;
    if (this.length > this.outcome.length) this.#reserve(this.length);
    for (let at = 0; at < objects.length; at++) this.#setTyped(at, objects[at] as Operation);
    return this;
  }

  #reserve(rows: number): void {
    this.index = enlarge(this.index, rows);
    this.process = enlarge(this.process, rows);
    this.invokedAt = enlarge(this.invokedAt, rows);
    this.completedAt = enlarge(this.completedAt, rows);
    this.outcome = enlarge(this.outcome, rows);
    this.f = enlarge(this.f, rows);
    this.key = enlarge(this.key, rows);
    if (this.#objects !== undefined) return;
    this.#errors = enlarge(this.#errors, rows);
    this.#nodes = enlarge(this.#nodes, rows);
  }

  /** Adds a row for an operation that is not complete yet. The caller must `set` it later. */
  add(operation: MutableOperation): void {
    this.length++;
    if (this.#objects !== undefined) {
      this.#objects.push(operation);
      return;
    }
    if (this.length > this.outcome.length) this.#reserve(Math.max(256, 4 * this.outcome.length));
    this.#values.push(null);
    this.#results.push(null);
  }

  set(position: number, operation: MutableOperation): void {
    if (this.#objects !== undefined) {
      this.#objects[position] = operation;
      return;
    }
    this.#setTyped(position, operation);
    this.#values[position] = operation.value;
    this.#results[position] = operation.result;
    if (operation.error !== null) this.#errors[position] = this.#texts.codeOf(operation.error);
    if (operation.node === null) return;
    this.#nodes[position] = this.#texts.codeOf(operation.node);
    this.#hasNodes = true;
  }

  update(field: 'process' | 'invokedAt' | 'completedAt', position: number, number: number): void {
    this[field][position] = number;
    this.#byInvocation = this.#byKey = undefined;
    if (this.#objects !== undefined) (this.#objects[position] as MutableOperation)[field] = number;
  }

  #setTyped(position: number, { index, process, f, key, outcome, invokedAt, completedAt }: Operation): void {
    this.index[position] = index;
    this.process[position] = process;
    this.invokedAt[position] = invokedAt;
    this.completedAt[position] = completedAt ?? Number.NaN;
    this.outcome[position] = outcome === 'ok' ? OK : outcome === 'fail' ? FAIL : INFO;
    this.f[position] = this.functions.codeOf(f);
    this.key[position] = this.keys.codeOf(key);
  }

  valueAt(position: number): Json {
    return this.#objects === undefined ? (this.#values[position] as Json) : this.at(position).value;
  }

  resultAt(position: number): Json {
    return this.#objects === undefined ? (this.#results[position] as Json) : this.at(position).result;
  }

  errorAt(position: number): string | null {
    if (this.#objects !== undefined) return this.at(position).error;
    return this.#textAt(this.#errors, position);
  }

  #textAt(column: Int32Array, position: number): string | null {
    const { names } = this.#texts;
    return names.length === 1 ? null : (names[column[position] as number] as string | null);
  }

  at(position: number): Operation {
    if (this.#objects !== undefined) return this.#objects[position] as Operation;
    const completedAt = this.completedAt[position] as number;
    return {
      index: unbox(this.index[position] as number),
      process: unbox(this.process[position] as number),
      f: this.functions.names[this.f[position] as number] as string,
      key: this.keys.names[this.key[position] as number] as string | null,
      value: this.#values[position] as Json,
      outcome: OUTCOMES[this.outcome[position] as number] as OperationOutcome,
      result: this.#results[position] as Json,
      error: this.errorAt(position),
      invokedAt: unbox(this.invokedAt[position] as number),
      completedAt: Number.isNaN(completedAt) ? null : unbox(completedAt),
      node: this.#textAt(this.#nodes, position),
    };
  }

  select(positions: ArrayLike<number>): Operation[] {
    const operations: Operation[] = [];
    for (let at = 0; at < positions.length; at++) operations.push(this.at(positions[at] as number));
    return operations;
  }

  /** The operations with these indexes, in the order of the history. */
  selectIndexes(indexes: ReadonlySet<number | null>): Operation[] {
    const found: Operation[] = [];
    for (let position = 0; position < this.length && found.length < indexes.size; position++)
      if (indexes.has(this.index[position] as number)) found.push(this.at(position));
    return found;
  }

  /**
   * The operations of these keys, and the last one for the length of the history. It is all operations if they are
   * objects already, or if they name nodes, which a diagnosis counts.
   */
  selectKeys(keys: ReadonlySet<string | null>): readonly Operation[] {
    if (this.#objects !== undefined || this.#hasNodes) return this.objects;
    const parts = this.byKey.filter((_, code) => keys.has(this.keys.names[code] as string | null));
    return this.select(Int32Array.from(new Set([...parts.flatMap((part) => [...part]), this.length - 1])).sort());
  }

  /** All operations as objects. They are built at the first use. */
  get objects(): MutableOperation[] {
    if (this.#objects !== undefined) return this.#objects;
    const objects = new Array<Operation>(this.length);
    for (let position = 0; position < objects.length; position++) objects[position] = this.at(position);
    this.#objects = objects;
    this.#values = [];
    this.#results = [];
    return this.#objects;
  }

  /** The positions in the order of their invocations. */
  get byInvocation(): Int32Array {
    if (this.#byInvocation !== undefined) return this.#byInvocation;
    const positions = new Int32Array(this.length);
    for (let position = 0; position < positions.length; position++) positions[position] = position;
    this.#byInvocation = sortPositions(positions, this.invokedAt);
    return positions;
  }

  /** For each code of a key, the positions of its operations in the order of their invocations. */
  get byKey(): readonly Int32Array[] {
    this.#byKey ??= groupByCode(this.byInvocation, this.key, this.keys.names.length);
    return this.#byKey;
  }

  /**
   * The history without the operations that repeat the form of an earlier one. So it shows which functions, outcomes,
   * errors, flags and types of values occur together, usually in a dozen operations. It answers whether some or every
   * operation has a form, and never how many. Only plain histories of registers and key-value stores get shorter, and
   * only while they have no objects: otherwise this is `objects`.
   */
  get representatives(): readonly Operation[] {
    if (this.#objects !== undefined) return this.#objects;
    this.#representatives ??= this.#findRepresentatives();
    return this.#representatives === null ? this.objects : this.select(this.#representatives);
  }

  #findRepresentatives(): number[] | null {
    const accesses = this.functions.names.map((name) => REGISTER_ACCESSES.get(name));
    if (accesses.includes(undefined)) return null;
    const nullKey = this.keys.names.indexOf(null);
    const forms = new Set<number | string>();
    const positions: number[] = [];
    for (let position = 0; position < this.length; position++) {
      const f = this.f[position] as number;
      const access = accesses[f] as RegisterAccess;
      const result = this.resultAt(position);
      // What such an answer means depends on the rest of the history.
      if (access !== 'read' && result !== null && typeof result !== 'boolean') return null;
      const valueType = classifyArgument(access, this.valueAt(position));
      const resultType = classifyScalar(result);
      const flags = (this.key[position] === nullKey ? 2 : 0) | (Number.isNaN(this.completedAt[position]) ? 1 : 0);
      const types =
        (f << 10) | ((this.outcome[position] as number) << 8) | (valueType << 5) | (resultType << 2) | flags;
      const error = this.errorAt(position);
      const form = error === null ? types : `${types} ${error}`;
      if (valueType !== OTHER && resultType !== OTHER && forms.has(form)) continue;
      forms.add(form);
      if (positions.push(position) > REPRESENTATIVES_MAX) return null;
    }
    return positions;
  }
}

export type RegisterAccess = 'read' | 'write' | 'cas' | 'append' | 'delete';

/** The functions of registers and key-value stores. */
export const REGISTER_ACCESSES: ReadonlyMap<string, RegisterAccess> = new Map([
  ['read', 'read'],
  ['get', 'read'],
  ['write', 'write'],
  ['put', 'write'],
  ['cas', 'cas'],
  ['append', 'append'],
  ['delete', 'delete'],
]);

const REPRESENTATIVES_MAX = 10_000;
/** The type of a value that no other can stand for. */
const OTHER = 7;

function classifyScalar(value: Json): number {
  if (value === null) return 0;
  if (typeof value === 'string') return value === '' ? 1 : 2;
  if (typeof value === 'boolean') return value ? 3 : 4;
  return Number.isFinite(value) ? 5 : OTHER;
}

function classifyArgument(access: RegisterAccess, value: Json): number {
  if (access === 'write' || access === 'append') return classifyScalar(value);
  if (access !== 'cas') return value === null ? 0 : OTHER;
  if (!Array.isArray(value) || value.length !== 2) return OTHER;
  return classifyScalar(value[0]) === OTHER || classifyScalar(value[1]) === OTHER ? OTHER : 0;
}

/** A counting sort. */
function groupByCode(positions: Int32Array, codes: Int32Array, codeCount: number): Int32Array[] {
  const ends = new Int32Array(codeCount + 1);
  for (let at = 0; at < positions.length; at++) (ends[(codes[at] as number) + 1] as number)++;
  for (let code = 1; code < codeCount; code++) (ends[code] as number) += ends[code - 1] as number;
  const grouped = new Int32Array(positions.length);
  for (let at = 0; at < positions.length; at++) {
    const position = positions[at] as number;
    grouped[(ends[codes[position] as number] as number)++] = position;
  }
  return Array.from({ length: codeCount }, (_, code) => grouped.subarray(ends[code - 1] ?? 0, ends[code]));
}

/** Sorts in place, and keeps ties in order. Histories are nearly sorted, so a bounded insertion sort comes first. */
export function sortPositions(positions: Int32Array, times: Float64Array): Int32Array {
  if (sortByInsertion(positions, times, 32 * positions.length)) return positions;
  return positions.sort((a, b) => (times[a] as number) - (times[b] as number) || a - b);
}

function sortByInsertion(positions: Int32Array, times: Float64Array, movesMax: number): boolean {
  for (let next = 1, moves = 0; next < positions.length; next++) {
    const position = positions[next] as number;
    const time = times[position] as number;
    let at = next;
    for (; at > 0 && (times[positions[at - 1] as number] as number) > time; at--)
      positions[at] = positions[at - 1] as number;
    positions[at] = position;
    moves += next - at;
    if (moves > movesMax) return false;
  }
  return true;
}
