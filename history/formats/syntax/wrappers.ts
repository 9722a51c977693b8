/** Finds the lists of records in an object that wraps them: `{"test": "x", "history": [{…}, {…}]}`. */

import type { FieldNames } from '../dialect/field-names.ts';
import { HistoryError, READ_LIMITS } from '../format.ts';
import type { ReadAudit } from '../read-audit.ts';
import { NEED_MORE } from './byte-reader.ts';
import { CLOSE_BRACE, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN } from './bytes.ts';
import type { ValueReader } from './value-reader.ts';

/** A list under one of these names holds the records, whatever they look like. */
const LIST = /^(?:history|operations|ops|events|entries|records|calls|log)$/;
/** An object's names are looked for this far ahead. */
const LOOK_BYTES = 1 << 20;

export class Wrappers {
  readonly #reader: ValueReader;
  readonly #fields: FieldNames;
  readonly #account: ReadAudit;
  #isOperation: ReturnType<FieldNames['describeOperation']> = 'no';
  /** The number of objects that enclose the reader. */
  depth = 0;
  /** Whether the file has had a wrapper. */
  found = false;

  constructor(reader: ValueReader, fields: FieldNames, account: ReadAudit) {
    this.#reader = reader;
    this.#fields = fields;
    this.#account = account;
  }

  /** Enters the object that comes next if it is a wrapper. An operation is none, whatever lists it holds. */
  enter(): boolean {
    const reader = this.#reader;
    this.#isOperation = this.#fields.describeOperation(this.#namesAhead());
    if (this.#isOperation === 'surely') return false;
    const { position, line } = reader;
    reader.position++;
    this.depth = 1;
    try {
      const passed = this.#toList();
      if (this.depth > 0) return this.#entered(passed);
    } catch (thrown) {
      if (!(thrown instanceof HistoryError)) throw thrown;
    }
    this.depth = 0;
    reader.rewind(position, line);
    return false;
  }

  /** Advances to the next list of records, or past the end of the wrapper. */
  goOn(): void {
    this.#entered(this.#toList());
  }

  #entered(passed: readonly number[]): true {
    for (const line of passed) this.#account.ignore('objects outside the lists of operations', line);
    this.found = true;
    return true;
  }

  /** Returns the lines of what it passes over that could be records. */
  #toList(): number[] {
    const reader = this.#reader;
    const passed: number[] = [];
    while (this.depth > 0) {
      const c = reader.next();
      if (c === -1) throw reader.error('the file ends inside this object: it is cut off');
      if (c === CLOSE_BRACE) {
        this.depth--;
        reader.position++;
        continue;
      }
      const name = reader.name(1);
      const opening = reader.next();
      const first = opening === OPEN_BRACKET || opening === OPEN_PAREN ? this.#namesOfFirst() : null;
      if (first !== null && this.#holdsRecords(name, first)) break;
      const isRecord = opening === OPEN_BRACE && this.#fields.describeOperation(this.#namesAhead()) === 'surely';
      if (first !== null || isRecord) passed.push(reader.line);
      if (opening === OPEN_BRACE && !isRecord && this.depth < READ_LIMITS.nestingMax) {
        this.depth++;
        reader.position++;
      } else reader.passOver(1);
    }
    return passed;
  }

  #holdsRecords(name: string, first: readonly string[]): boolean {
    const isNamed = LIST.test(name);
    const hasRecords = this.#fields.makeRecords(first);
    return this.#isOperation === 'no'
      ? isNamed || (hasRecords && this.#reader.json && this.#fields.describeOperation(first) !== 'no')
      : isNamed && hasRecords;
  }

  /** The names of the first item of the list that comes next, with those of its objects. Null if it is no object. */
  #namesOfFirst(): string[] | null {
    const reader = this.#reader;
    const { position, line } = reader;
    reader.position++;
    const names = reader.next() === OPEN_BRACE ? this.#namesAhead(true) : null;
    reader.rewind(position, line);
    return names;
  }

  #namesAhead(withInner = false): string[] {
    const reader = this.#reader;
    const { position, line } = reader;
    const names: string[] = [];
    try {
      for (reader.position++; reader.next() !== CLOSE_BRACE; ) {
        names.push(reader.name(1));
        const isObject = reader.next() === OPEN_BRACE;
        const value = reader.passOver(1);
        if (withInner && isObject) for (const name of Object.keys(value as object)) names.push(name);
      }
    } catch (thrown) {
      if (thrown !== NEED_MORE && !(thrown instanceof HistoryError)) throw thrown;
      reader.rewind(position, line);
      reader.hold(LOOK_BYTES);
    }
    reader.rewind(position, line);
    return names;
  }
}
