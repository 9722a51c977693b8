/** Builds operations from records, strictly by their dialect. A record that does not fit is refused with its line. */

import { push } from '../../lists.ts';
import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type GrowingOperation, type Json } from '../../operation.ts';
import { findsSomething, isRead } from '../../operation-names.ts';
import type { Account } from '../account.ts';
import { type Dialect, isOfEvents } from '../dialect/dialect.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import type { Kind } from '../dialect/kinds.ts';
import { argumentIn, hasKeys, neededIn } from '../dialect/shapes.ts';
import { bareName, functionNamed, isNo, isYes } from '../dialect/words.ts';
import { HistoryError, READ_LIMITS, shortJson } from '../format.ts';
import { Integers } from './integers.ts';
import { KeyNames } from './key-names.ts';
import { Times } from './times.ts';

/** A process number or name; undefined if the record names no client. */
export type Who = number | string | undefined;

/** The end of an open operation until `finish`. With null, V8 would box every end time anew, which doubles the garbage collector's work. */
export const PENDING = Number.NaN;

export abstract class Builder {
  readonly dialect: Dialect;
  readonly fields: Fields;
  readonly account: Account;
  readonly times: Times;
  /** In the order of the file. */
  readonly operations: GrowingOperation[] = [];
  /** The lines of each operation's invocation and completion, by position. */
  readonly lines = new Integers();
  readonly answers = new Integers();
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

  /** Takes the record that `fields` holds. Returns the position of its operation, or -1 if the record was counted as ignored. */
  abstract add(kind: Kind): number;

  /** Whether the file has no times of its own. */
  abstract readonly timeless: boolean;

  /** Puts the operations in their order, once their times are in nanoseconds. Adds to `notes`. */
  abstract order(operations: GrowingOperation[], notes: string[]): FileTraits;

  protected begin(who: Who, f: string, key: string | null, value: Json, invokedAt: number): GrowingOperation {
    const { record, line } = this.fields;
    const index = this.operations.length;
    if (index >= READ_LIMITS.operationsMax)
      throw this.fields.error(`more than ${READ_LIMITS.operationsMax} operations`);
    if (typeof who !== 'number') push(this.unnumbered, who, index);
    if (key !== null) this.keyed++;
    const node = record[F.node];
    const operation: GrowingOperation = {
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
    throw this.fields.wrong(F.final, 'true or false; if it does not mark final reads, pass --columns final=none');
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

  /** An operation succeeded, and its record has no value. */
  protected saysNothing(f: string): void {
    if (findsSomething(f)) this.account.assume(this.untold, this.fields.line);
  }

  protected misfit(what: string, line = this.fields.line): HistoryError {
    return new HistoryError(`${what}, but every value in this file needs ${neededIn(this.dialect.shape)}`, line);
  }

  /** For files that give each operation's index. */
  protected sortByIndex(operations: GrowingOperation[]): void {
    if (operations.every(({ index }, at) => index === at)) return;
    operations.sort((a, b) => a.index - b.index);
    const twice = operations.find(({ index }, at) => operations[at + 1]?.index === index)?.index;
    if (twice === undefined) return;
    const [one, other] = this.operations.flatMap(({ index }, at) => (index === twice ? this.lines.at(at) : []));
    throw new HistoryError(`two operations have the index ${twice}; the other is on line ${one}`, other);
  }
}
