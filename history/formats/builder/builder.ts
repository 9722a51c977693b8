/**
 * The base class for building operations from the records of a history file. Subclasses handle files of events (an
 * invocation and a completion per operation) and files of whole operations. `fields` holds the current record, and
 * `dialect` says how this file is to be read. A record that does not fit throws a HistoryError with its line.
 *
 * An operation's "position" is its index in `operations`, which is in file order.
 */

import { pushToGroup } from '../../lists.ts';
import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import { addColumnsAdvice } from '../dialect/columns.ts';
import { type Dialect, isEventDialect } from '../dialect/dialect.ts';
import { FIELD } from '../dialect/field-names.ts';
import type { RecordFields } from '../dialect/fields.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import { describeShape, extractArgument, hasKeys } from '../dialect/shapes.ts';
import { bareName, isBlank, isNo, isYes, type ReportedOutcome, standardFunctionName } from '../dialect/vocabulary.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../format.ts';
import { formatLocation } from '../location.ts';
import type { ReadAudit } from '../read-audit.ts';
import { KeyNames } from './key-names.ts';
import { NumberList } from './number-list.ts';
import { isKnownFunction, ReplySignals, SIGNAL } from './replies/signals.ts';
import { RecordTimes } from './time/record-times.ts';

/** A process number or name; undefined if the record names no client. */
export type ClientId = number | string | undefined;

/**
 * The `completedAt` of an open operation until the file is finished. With null, V8 would box every end time anew, which
 * doubles the garbage collector's work.
 */
export const PENDING = Number.NaN;

/** For these functions, a value of "" means that there is no argument. */
const FUNCTIONS_WITHOUT_TEXT: ReadonlySet<string> = new Set(['delete', 'acquire', 'release', 'inc', 'dec', 'generate']);
const IGNORED_EXPECTED_NOTE = 'operations other than cas with an expected value, which is not judged';

export abstract class HistoryBuilder {
  readonly dialect: Dialect;
  readonly fields: RecordFields;
  readonly audit: ReadAudit;
  readonly times: RecordTimes;
  /** In the order of the file. */
  readonly operations: MutableOperation[] = [];
  /** The locations of each operation's invocation and completion, by position. */
  readonly invocationLines = new NumberList(Float64Array);
  readonly completionLines = new NumberList(Float64Array);
  readonly replies = new ReplySignals();
  /** The standard name of each function, by its spelling in the file. */
  readonly functions = new Map<Json, string>();
  /** The positions of the operations of each client that has no number. */
  readonly unnumbered = new Map<string | undefined, number[]>();
  /** The note for the user about reads that have no recorded result. */
  readonly missingResultNote: string;
  /** How many operations have a key. */
  keyedCount = 0;
  readonly #keys = new KeyNames();

  constructor(dialect: Dialect, fields: RecordFields, audit: ReadAudit) {
    this.dialect = dialect;
    this.fields = fields;
    this.audit = audit;
    this.times = new RecordTimes(fields);
    const [field, nothing] = isEventDialect(dialect) ? [':value', 'nil'] : ['"result"', 'null'];
    this.missingResultNote = `operations with no ${field} that says what was found, taken as ${nothing}`;
  }

  /**
   * Takes the record that `fields` holds. Returns the position of its operation, or -1 if the record was counted as
   * ignored.
   */
  abstract add(kind: RecordKind): number;

  /** Whether the file has no times of its own. */
  abstract readonly timeless: boolean;

  /** Puts the operations in their order, once their times are in nanoseconds. Adds to `notes`. */
  abstract order(operations: MutableOperation[], notes: string[]): FileTraits;

  at(position: number): MutableOperation {
    return this.operations[position] as MutableOperation;
  }

  /** Notes for the user that an operation's completion was read under the assumption `what`. */
  assume(position: number, what: string): void {
    this.audit.assume(what, this.completionLines.at(position) as number);
  }

  /** Gives an operation an unknown outcome, and says why. */
  markIndeterminate(position: number, why: string): void {
    Object.assign(this.at(position), { outcome: 'info', result: null });
    this.assume(position, why);
  }

  /** Uses a read's value field as its result, because its result field turned out to hold something else. */
  takeValueAsResult(position: number): void {
    const read = this.at(position);
    read.result = this.replies.valueFields[position] ?? null;
    if (read.value !== FINAL_READ || read.result === FINAL_READ) read.value = null;
  }

  /** The record's value, or `[expected, new]` for a compare-and-set with a separate field for the expected value. */
  protected readInvokedValue(f: string): Json {
    const { record, line } = this.fields;
    const given = record[FIELD.value] ?? null;
    const expected = record[FIELD.expected];
    const isOrdealExport = this.dialect.records === 'own operations';
    const value = given === '' && FUNCTIONS_WITHOUT_TEXT.has(f) && !isOrdealExport ? null : given;
    if (expected === undefined) return value;
    // An unknown function with an expected value may be a cas under another name.
    if (f === 'cas' || (!isKnownFunction(f) && f !== 'txn' && expected !== null && expected !== ''))
      return [expected, value];
    if (!isBlank(expected)) this.audit.assume(IGNORED_EXPECTED_NOTE, line);
    return value;
  }

  /** Whether `"ok": false` may mean something other than a failure, which replies/flags.ts decides at the end. */
  protected defersFlag(f: string, status: ReportedOutcome | null): boolean {
    return this.fields.plan.hasFlags && (isKnownFunction(f) || (status === 'ok' && f !== 'txn'));
  }

  protected addOperation(
    clientId: ClientId,
    f: string,
    key: string | null,
    value: Json,
    invokedAt: number,
  ): MutableOperation {
    const { record, line } = this.fields;
    const index = this.operations.length;
    if (index >= READ_LIMITS.operationsMax)
      throw this.fields.error(`more than ${READ_LIMITS.operationsMax} operations`);
    if (typeof clientId !== 'number') pushToGroup(this.unnumbered, clientId, index);
    if (key !== null) this.keyedCount++;
    const node = record[FIELD.node];
    const operation: MutableOperation = {
      index,
      process: typeof clientId === 'number' ? clientId : -1,
      f,
      key,
      value: this.isFinal() && isRead(f) ? FINAL_READ : value,
      outcome: 'info',
      result: null,
      error: null,
      invokedAt,
      completedAt: PENDING,
      node: typeof node === 'string' ? node : null,
    };
    this.operations.push(operation);
    this.invocationLines.push(line);
    this.completionLines.push(line);
    return operation;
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
    if (known === undefined) this.functions.set(f, standardFunctionName(bareName(String(f))));
    return known ?? this.resolveFunction(f);
  }

  protected requireArgument(f: string, given: Json): Json {
    const argument = extractArgument(this.dialect.shape, f, given);
    if (argument === undefined) throw this.createShapeError(`:${f} has the value ${shortJson(given)}`);
    return argument;
  }

  /** The key in its own field, or in the value. */
  protected readKey(given: Json): string | null {
    const key = this.fields.record[FIELD.key] ?? null;
    if (!hasKeys(this.dialect.shape)) return key === null ? null : this.#keys.nameOf(key);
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

  /** Call this for a successful operation whose record has no result. `signals` are its SIGNAL bits. */
  protected noteMissingResult(f: string, signals = 0): void {
    if (returnsFoundValue(f) && (signals & (SIGNAL.notFound | SIGNAL.notSucceeded)) === 0)
      this.audit.assume(this.missingResultNote, this.fields.line);
  }

  protected createShapeError(what: string, line = this.fields.line): HistoryError {
    const { shape } = this.dialect;
    const error = new HistoryError(`${what}, but every value in this file needs ${describeShape(shape)}`, line);
    return shape.packing === 'tuple'
      ? error.advising('; if it has no keys, pass --no-tuples', { tuples: false })
      : error;
  }

  /** For files that give each operation's index. */
  protected sortByIndex(operations: MutableOperation[]): void {
    if (operations.every(({ index }, at) => index === at)) return;
    operations.sort((a, b) => a.index - b.index);
    const duplicate = operations.find(({ index }, at) => operations[at + 1]?.index === index)?.index;
    if (duplicate === undefined) return;
    const [firstLine, secondLine] = this.operations.flatMap(({ index }, at) =>
      index === duplicate ? this.invocationLines.at(at) : [],
    );
    throw new HistoryError(
      `two operations have the index ${duplicate}; the other is on ${formatLocation(firstLine)}`,
      secondLine,
    );
  }
}
