/** Builds operations from records, strictly by their dialect. A record that does not fit is refused with its line. */

import { pushToGroup } from '../../lists.ts';
import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import type { Account } from '../account.ts';
import { advisingColumns } from '../dialect/columns.ts';
import { type Dialect, isOfEvents } from '../dialect/dialect.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import type { Kind } from '../dialect/kinds.ts';
import { argumentIn, hasKeys, neededIn } from '../dialect/shapes.ts';
import { type Became, bareName, functionNamed, isBlank, isNo, isYes } from '../dialect/words.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../format.ts';
import { Integers } from './integers.ts';
import { KeyNames } from './key-names.ts';
import { isFamiliar, Replies, SAYS } from './replies/replies.ts';
import { Times } from './times.ts';

/** A process number or name; undefined if the record names no client. */
export type Who = number | string | undefined;

/**
 * The end of an open operation until `finish`. With null, V8 would box every end time anew, which doubles the garbage
 * collector's work.
 */
export const PENDING = Number.NaN;

const NEED_NO_TEXT: ReadonlySet<string> = new Set(['delete', 'acquire', 'release', 'inc', 'dec', 'generate']);
const NO_SWAP = 'operations other than cas with an expected value, which is not judged';

export abstract class Builder {
  readonly dialect: Dialect;
  readonly fields: Fields;
  readonly account: Account;
  readonly times: Times;
  /** In the order of the file. */
  readonly operations: MutableOperation[] = [];
  /** The lines of each operation's invocation and completion, by position. */
  readonly lines = new Integers();
  readonly answers = new Integers();
  readonly replies = new Replies();
  /** The standard name of each function, by its spelling in the file. */
  readonly functions = new Map<Json, string>();
  /** The positions of the operations of each client that has no number. */
  readonly unnumbered = new Map<string | undefined, number[]>();
  /** The assumption about a read that does not say what it found. */
  readonly untold: string;
  /** How many operations have a key. */
  keyed = 0;
  readonly #keys = new KeyNames();

  constructor(dialect: Dialect, fields: Fields, account: Account) {
    this.dialect = dialect;
    this.fields = fields;
    this.account = account;
    this.times = new Times(fields);
    const [field, nothing] = isOfEvents(dialect) ? [':value', 'nil'] : ['"result"', 'null'];
    this.untold = `operations with no ${field} that says what was found, taken as ${nothing}`;
  }

  /**
   * Takes the record that `fields` holds. Returns the position of its operation, or -1 if the record was counted as
   * ignored.
   */
  abstract add(kind: Kind): number;

  /** Whether the file has no times of its own. */
  abstract readonly timeless: boolean;

  /** Puts the operations in their order, once their times are in nanoseconds. Adds to `notes`. */
  abstract order(operations: MutableOperation[], notes: string[]): FileTraits;

  at(position: number): MutableOperation {
    return this.operations[position] as MutableOperation;
  }

  /** Counts an assumption about an operation's answer. */
  assume(position: number, what: string): void {
    this.account.assume(what, this.answers.at(position) as number);
  }

  /** Gives an operation an unknown outcome, and says why. */
  doubt(position: number, why: string): void {
    Object.assign(this.at(position), { outcome: 'info', result: null });
    this.assume(position, why);
  }

  /** For a read whose result field turned out to hold something else. */
  takeValueAsResult(position: number): void {
    const read = this.at(position);
    read.result = this.replies.beside[position] ?? null;
    if (read.value !== FINAL_READ || read.result === FINAL_READ) read.value = null;
  }

  /** What the record asks for: its value, and for a swap also what it expects. */
  protected askedOf(f: string): Json {
    const { record, line } = this.fields;
    const given = record[F.value] ?? null;
    const expected = record[F.expected];
    const value = given === '' && NEED_NO_TEXT.has(f) && this.dialect.records !== 'own operations' ? null : given;
    if (expected === undefined) return value;
    if (f === 'cas' || (!isFamiliar(f) && f !== 'txn' && expected !== null && expected !== ''))
      return [expected, value];
    if (!isBlank(expected)) this.account.assume(NO_SWAP, line);
    return value;
  }

  /** Whether `"ok": false` may mean something other than a failure. */
  protected defersFlag(f: string, status: Became | null): boolean {
    return this.fields.plan.hasFlags && (isFamiliar(f) || (status === 'ok' && f !== 'txn'));
  }

  protected begin(who: Who, f: string, key: string | null, value: Json, invokedAt: number): MutableOperation {
    const { record, line } = this.fields;
    const index = this.operations.length;
    if (index >= READ_LIMITS.operationsMax)
      throw this.fields.error(`more than ${READ_LIMITS.operationsMax} operations`);
    if (typeof who !== 'number') pushToGroup(this.unnumbered, who, index);
    if (key !== null) this.keyed++;
    const node = record[F.node];
    const operation: MutableOperation = {
      index,
      process: typeof who === 'number' ? who : -1,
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
    this.lines.push(line);
    this.answers.push(line);
    return operation;
  }

  protected isFinal(): boolean {
    const mark = this.fields.record[F.final];
    if (mark === undefined || isNo(mark)) return false;
    if (isYes(mark)) return true;
    const error = this.fields.wrong(F.final, 'true or false');
    throw advisingColumns(error, '; if it does not mark final reads, pass', [['final', 'none']]);
  }

  protected functionNamed(f: string | number): string {
    const known = this.functions.get(f);
    if (known === undefined) this.functions.set(f, functionNamed(bareName(String(f))));
    return known ?? this.functionNamed(f);
  }

  protected argumentIn(f: string, given: Json): Json {
    const argument = argumentIn(this.dialect.shape, f, given);
    if (argument === undefined) throw this.misfit(`:${f} has the value ${shortJson(given)}`);
    return argument;
  }

  /** The key in its own field, or in the value. */
  protected keyIn(given: Json): string | null {
    const key = this.fields.record[F.key] ?? null;
    if (!hasKeys(this.dialect.shape)) return key === null ? null : this.#keys.nameOf(key);
    if (key !== null) throw this.misfit(`there is a field "${this.fields.nameOf(F.key)}"`);
    return this.#keys.nameOf((given as readonly Json[])[0] as Json);
  }

  /** A completion need not repeat its key, but must not have another. */
  protected refuseOtherKey({ key, index }: MutableOperation): void {
    const given = this.fields.record[F.key] ?? null;
    if (key === null || given === key || isBlank(given) || String(given) === key || this.#keys.nameOf(given) === key)
      return;
    throw this.fields.wrong(F.key, `${shortJson(key)}, the key of its invocation on line ${this.lines.at(index)}`);
  }

  /** An operation succeeded, and its record has no value. */
  protected saysNothing(f: string, says = 0): void {
    if (returnsFoundValue(f) && (says & (SAYS.notFound | SAYS.notSucceeded)) === 0)
      this.account.assume(this.untold, this.fields.line);
  }

  protected misfit(what: string, line = this.fields.line): HistoryError {
    const { shape } = this.dialect;
    const error = new HistoryError(`${what}, but every value in this file needs ${neededIn(shape)}`, line);
    return shape.packing === 'tuple'
      ? error.advising('; if it has no keys, pass --no-tuples', { tuples: false })
      : error;
  }

  /** For files that give each operation's index. */
  protected sortByIndex(operations: MutableOperation[]): void {
    if (operations.every(({ index }, at) => index === at)) return;
    operations.sort((a, b) => a.index - b.index);
    const twice = operations.find(({ index }, at) => operations[at + 1]?.index === index)?.index;
    if (twice === undefined) return;
    const [one, other] = this.operations.flatMap(({ index }, at) => (index === twice ? this.lines.at(at) : []));
    throw new HistoryError(`two operations have the index ${twice}; the other is on line ${one}`, other);
  }
}
