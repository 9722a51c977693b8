/** Finds the lists of records in an object that wraps them: `{"test": "x", "history": [{…}, {…}]}`. */

import type { FieldNames } from '../dialect/field-names.ts';
import { HistoryError, READ_LIMITS } from '../format.ts';
import type { ReadAudit } from '../read-audit.ts';
import { NEED_MORE } from './byte-reader.ts';
import { CLOSE_BRACE, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN } from './bytes.ts';
import type { ValueReader } from './value-reader.ts';

/** A list under one of these names holds the records, whatever they look like. */
const RECORD_LIST_NAME = /^(?:history|operations|ops|events|entries|records|calls|log)$/;
/** An object's names are looked for this far ahead. */
const LOOKAHEAD_BYTES = 1 << 20;

export class WrapperScanner {
  readonly #reader: ValueReader;
  readonly #fields: FieldNames;
  readonly #audit: ReadAudit;
  #outerResemblesOperation: ReturnType<FieldNames['resemblesOperation']> = 'no';
  /** The number of objects that enclose the reader. */
  depth = 0;
  /** Whether the file has had a wrapper. */
  found = false;

  constructor(reader: ValueReader, fields: FieldNames, audit: ReadAudit) {
    this.#reader = reader;
    this.#fields = fields;
    this.#audit = audit;
  }

  /** Enters the next object if it is a wrapper. An operation is never a wrapper, even if it holds lists. */
  enter(): boolean {
    const reader = this.#reader;
    this.#outerResemblesOperation = this.#fields.resemblesOperation(this.#peekNames());
    if (this.#outerResemblesOperation === 'surely') return false;
    if (this.#fields.isMapped && !this.found && this.#isFollowedByObject()) return false;
    const { position, line } = reader;
    reader.position++;
    this.depth = 1;
    try {
      const skippedLines = this.#skipToRecordList();
      if (this.depth > 0) return this.#noteWrapper(skippedLines);
    } catch (thrown) {
      if (!(thrown instanceof HistoryError)) throw thrown;
    }
    this.depth = 0;
    reader.rewind(position, line);
    return false;
  }

  /** The names in a mapped file tell nothing, so one object among several counts as a record. */
  #isFollowedByObject(): boolean {
    const reader = this.#reader;
    const { position, line } = reader;
    try {
      reader.readLeniently(0);
      return reader.next() === OPEN_BRACE;
    } catch (thrown) {
      if (thrown !== NEED_MORE && !(thrown instanceof HistoryError)) throw thrown;
      reader.rewind(position, line);
      reader.requireBuffered(LOOKAHEAD_BYTES);
      return false;
    } finally {
      reader.rewind(position, line);
    }
  }

  /** Advances to the next list of records, or past the end of the wrapper. */
  advance(): void {
    this.#noteWrapper(this.#skipToRecordList());
  }

  #noteWrapper(skippedLines: readonly number[]): true {
    for (const line of skippedLines) this.#audit.ignore('objects outside the lists of operations', line);
    this.found = true;
    return true;
  }

  /** Returns the line numbers of the skipped values that could be records. */
  #skipToRecordList(): number[] {
    const reader = this.#reader;
    const skippedLines: number[] = [];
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
      const firstItemNames = opening === OPEN_BRACKET || opening === OPEN_PAREN ? this.#peekFirstItemNames() : null;
      if (firstItemNames !== null && this.#holdsRecords(name, firstItemNames)) break;
      const isRecord = opening === OPEN_BRACE && this.#fields.resemblesOperation(this.#peekNames()) === 'surely';
      if (firstItemNames !== null || isRecord) skippedLines.push(reader.line);
      if (opening === OPEN_BRACE && !isRecord && this.depth < READ_LIMITS.nestingMax) {
        this.depth++;
        reader.position++;
      } else reader.readLeniently(1);
    }
    return skippedLines;
  }

  /**
   * Decides by the list's name and its first item. If the enclosing object may itself be an operation, both must fit.
   */
  #holdsRecords(name: string, firstItemNames: readonly string[]): boolean {
    const isNamed = RECORD_LIST_NAME.test(name);
    const hasRecords = this.#fields.canFormRecord(firstItemNames);
    return this.#outerResemblesOperation === 'no'
      ? isNamed || (hasRecords && this.#reader.json && this.#fields.resemblesOperation(firstItemNames) !== 'no')
      : isNamed && hasRecords;
  }

  /** The names of the first item of the list that comes next, with those of its objects. Null if it is no object. */
  #peekFirstItemNames(): string[] | null {
    const reader = this.#reader;
    const { position, line } = reader;
    reader.position++;
    const names = reader.next() === OPEN_BRACE ? this.#peekNames(true) : null;
    reader.rewind(position, line);
    return names;
  }

  #peekNames(withInner = false): string[] {
    const reader = this.#reader;
    const { position, line } = reader;
    const names: string[] = [];
    try {
      for (reader.position++; reader.next() !== CLOSE_BRACE;) {
        names.push(reader.name(1));
        const isObject = reader.next() === OPEN_BRACE;
        const value = reader.readLeniently(1);
        if (withInner && isObject) for (const name of Object.keys(value as object)) names.push(name);
      }
    } catch (thrown) {
      if (thrown !== NEED_MORE && !(thrown instanceof HistoryError)) throw thrown;
      reader.rewind(position, line);
      reader.requireBuffered(LOOKAHEAD_BYTES);
    }
    reader.rewind(position, line);
    return names;
  }
}
