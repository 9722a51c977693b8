/**
 * The base class for building operations from the records of a history file. Subclasses handle files of events (an
 * invocation and a completion per operation) and files of whole operations. `fields` holds the current record, and
 * `dialect` says how this file is to be read. A record that does not fit throws a HistoryError with its line.
 *
 * An operation is an object only while it is open, and then goes into `history`. Its "position" is its row there, which
 * is in file order.
 */

import { OperationColumns, REGISTER_ACCESSES } from '../../columns.ts';
import { readsManyKeys } from '../../declarations/key-reads.ts';
import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import { addColumnsAdvice } from '../dialect/columns.ts';
import { type Dialect, isEventDialect } from '../dialect/dialect.ts';
import type { RecordFields } from '../dialect/fields.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import { describeShape, extractArgument, extractResult, hasKeys } from '../dialect/shapes.ts';
import * as FIELD from '../dialect/slots.ts';
import { bareName, isBlank, isNo, isYes } from '../dialect/vocabulary.ts';
import { Echoes } from '../echoes.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../format.ts';
import { formatLocation } from '../location.ts';
import type { ReadAudit } from '../read-audit.ts';
import type { CallReader } from './call-reader.ts';
import { KeyNames } from './key-names.ts';
import { NumberList } from './number-list.ts';
import { RecordTimes } from './time/record-times.ts';

/** A process number or name; undefined if the record names no client. */
export type ClientId = number | string | undefined;

/** Defined outside the class, so that the closure does not keep the whole reader in memory. */
const createEchoes = (history: OperationColumns) => new Echoes((at) => history.objects[at] as MutableOperation);

const LOOKALIKE_KEYS_NOTE = 'keys that differ from another only in their type, like 1 and "1", taken as separate keys';

export interface OrderedHistory extends FileTraits {
  readonly operations: OperationColumns;
}

export abstract class HistoryBuilder {
  readonly dialect: Dialect;
  readonly fields: RecordFields;
  readonly audit: ReadAudit;
  readonly times: RecordTimes;
  /** In the order of the file. */
  readonly history = new OperationColumns();
  /** The operation of the last record. */
  current!: MutableOperation;
  position = 0;
  /** The locations of each operation's invocation and completion, by position. */
  readonly invocationLines = new NumberList();
  readonly completionLines = new NumberList();
  readonly calls: CallReader;
  readonly echoes = createEchoes(this.history);
  /** The updates whose result was taken for an unused field, by that result. */
  readonly clearedBlanks = new Map<Json, MutableOperation[]>();
  /** The name of each function in `operations`, by its spelling in the file. */
  readonly functions = new Map<Json, string>();
  /** The positions of the operations of each client that has no number. */
  readonly unnumbered = new Map<string | undefined, number[]>();
  /** The note for the user about reads that have no recorded result. */
  readonly missingResultNote: string;
  /** How many operations have a key. */
  keyedCount = 0;
  readonly #keys = new KeyNames(() => this.audit.assume(LOOKALIKE_KEYS_NOTE, this.fields.line));

  constructor(
    dialect: Dialect,
    fields: RecordFields,
    audit: ReadAudit,
    createCalls: (builder: HistoryBuilder) => CallReader,
  ) {
    this.dialect = dialect;
    this.fields = fields;
    this.audit = audit;
    this.times = new RecordTimes(fields);
    const [field, nothing] = isEventDialect(dialect) ? [':value', 'nil'] : ['"result"', 'null'];
    this.missingResultNote = `operations with no ${field} that says what was found, taken as ${nothing}`;
    this.calls = createCalls(this);
  }

  /**
   * Takes the record that `fields` holds, and sets `current` and `position`. False if the record was counted as
   * ignored. The caller stores an operation that is complete.
   */
  abstract add(kind: RecordKind): boolean;

  /** Stores the operations that never completed. */
  storeOpenOperations(): void {}

  /** Whether the file has no times of its own. */
  abstract readonly timeless: boolean;

  /** Returns the operations in their order, once their times are in nanoseconds. Adds to `notes`. */
  abstract order(history: OperationColumns, notes: string[]): OrderedHistory;

  protected addOperation(
    clientId: ClientId,
    f: string,
    key: string | null,
    value: Json,
    invokedAt: number,
  ): MutableOperation {
    const { record, line } = this.fields;
    const index = this.history.length;
    if (index >= READ_LIMITS.operationsMax)
      throw this.fields.error(`more than ${READ_LIMITS.operationsMax} operations`);
    if (typeof clientId !== 'number') this.unnumbered.getOrInsert(clientId, []).push(index);
    const node = record[FIELD.node];
    const operation: MutableOperation = {
      index,
      process: typeof clientId === 'number' ? clientId : -1,
      f,
      key,
      value,
      outcome: 'info',
      result: null,
      error: null,
      invokedAt,
      completedAt: null,
      node: typeof node === 'string' ? node : null,
    };
    this.history.add(operation);
    this.current = operation;
    this.position = index;
    this.invocationLines.push(line);
    this.completionLines.push(line);
    return operation;
  }

  /** Marks the operation as a final read if the record says so. */
  markIfFinal(operation: MutableOperation): void {
    if (this.isFinal() && isRead(operation.f)) operation.value = FINAL_READ;
  }

  /** Whether the record is marked as a final read, as with Jepsen's `:final? true`. */
  protected isFinal(): boolean {
    const flag = this.fields.record[FIELD.final];
    if (flag === undefined || isNo(flag)) return false;
    if (isYes(flag)) return true;
    const error = this.fields.createFieldError(FIELD.final, 'true or false');
    throw addColumnsAdvice(error, '; if it does not mark final reads, pass', [['final', 'none']]);
  }

  protected resolveFunction(f: string | number): string {
    const known = this.functions.get(f);
    if (known !== undefined) return known;
    const name = this.calls.nameFunction(bareName(String(f)));
    this.functions.set(f, name);
    // The models of other data types take objects, so these are kept from here on.
    if (!REGISTER_ACCESSES.has(name)) void this.history.objects;
    return name;
  }

  requireArgument(f: string, given: Json): Json {
    const argument = extractArgument(this.dialect.shape, f, given);
    if (argument === undefined) throw this.createShapeError(`:${f} has the value ${shortJson(given)}`);
    return argument;
  }

  /** The key in its own field, or in the value. */
  readKey(given: Json): string | null {
    const key = this.fields.record[FIELD.key] ?? null;
    const isInValue = hasKeys(this.dialect.shape);
    if (key === null && !isInValue) return null;
    this.keyedCount++;
    if (!isInValue) return this.#keys.nameOf(key);
    if (key !== null) throw this.createShapeError(`there is a field "${this.fields.nameOf(FIELD.key)}"`);
    return this.#keys.nameOf((given as readonly Json[])[0] as Json);
  }

  /** A completion need not repeat its key, but must not have another. */
  protected requireSameKey({ key, index }: MutableOperation): void {
    const given = this.fields.record[FIELD.key] ?? null;
    if (key === null || given === key || isBlank(given) || String(given) === key || this.#keys.nameOf(given) === key)
      return;
    throw this.fields.createFieldError(
      FIELD.key,
      `${shortJson(key)}, the key of its invocation on ${formatLocation(this.invocationLines.at(index))}`,
    );
  }

  /** Call this for a successful operation whose record has no result. */
  noteMissingResult(f: string): void {
    if (returnsFoundValue(f) || readsManyKeys({ f })) this.audit.assume(this.missingResultNote, this.fields.line);
  }

  /** The result that `given` holds, without its key. */
  requireResult(f: string, invokedValue: Json, given: Json): Json {
    const result = extractResult(this.dialect.shape, f, invokedValue, given);
    if (result !== undefined) return result;
    if (!isEventDialect(this.dialect)) throw this.createShapeError(`the result ${shortJson(given)} has another key`);
    throw this.fields.error(`:ok of :${f} ${shortJson(given)} does not fit its invocation, ${shortJson(invokedValue)}`);
  }

  createShapeError(what: string, line = this.fields.line): HistoryError {
    const { shape } = this.dialect;
    const error = new HistoryError(`${what}, but every value in this file needs ${describeShape(shape)}`, line);
    return shape.packing === 'tuple'
      ? error.advising('; if it has no keys, pass --no-tuples', { tuples: false })
      : error;
  }

  /** For files that give each operation's index. */
  protected sortByIndex(history: OperationColumns): OperationColumns {
    const indexes = history.index.subarray(0, history.length);
    if (indexes.every((index, at) => at === 0 || index > (indexes[at - 1] as number))) return history;
    const operations = history.objects.toSorted((a, b) => a.index - b.index);
    const duplicate = operations.find(({ index }, at) => operations[at + 1]?.index === index)?.index;
    if (duplicate === undefined) return OperationColumns.of(operations);
    const [firstLine, secondLine] = history.objects.flatMap(({ index }, at) =>
      index === duplicate ? this.invocationLines.at(at) : [],
    );
    throw new HistoryError(
      `two operations have the index ${duplicate}; the other is on ${formatLocation(firstLine)}`,
      secondLine,
    );
  }
}
