/**
 * The top-level streaming parser of a history file. It finds the records and passes each to a `RecordSink`. They may be
 * EDN or JSON maps (alone, in a vector, or in a wrapper object such as `{"history": […]}`), lines of a log, or rows of
 * a table. An item that a chunk cuts off is parsed again when more bytes have arrived. Everything after the start of a
 * checker's report is skipped, because it repeats the events.
 */

import { stripVTControlCharacters } from 'node:util';
import type { Json } from '../../operation.ts';
import type { FieldNames } from '../dialect/field-names.ts';
import { EXPECTED_EVENT, HistoryError, READ_LIMITS } from '../format.ts';
import { type Location, locateRecord } from '../location.ts';
import { OTHER_LINES, type ReadAudit } from '../read-audit.ts';
import { describeInvalidUtf8, NEED_MORE } from './byte-reader.ts';
import { CLOSE_BRACKET, CLOSE_PAREN, COMMA, HASH, LF, OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, SPACE } from './bytes.ts';
import { type LineRecord, readLogRow, readUsualRow } from './jepsen-rows.ts';
import { EVENT_TYPE_FIELD, LineParser, PYTHON_OR_GO_MAP } from './lines.ts';
import { JSON_OBJECT, MapParser } from './maps.ts';
import { type RecordLayout, type RecordSink, rowLayout } from './record.ts';
import { SignsOfHistory } from './signs-of-history.ts';
import { TableParser } from './table.ts';
import { ValueReader } from './value-reader.ts';
import { WrapperScanner } from './wrappers.ts';

/** One event as a vector: `[0 :invoke :write 3]`. */
const ROW_AS_VECTOR = /^[[(]\s*(?:"[^"]*"|[\w:-]+)[\s,]+:(?:invoke|ok|fail|info)[\s,]/;
const VECTOR_OF_RECORDS = /^[[(]\s*(?:[[({#;\])]|$)/;
const TAGGED_COLLECTION = /^#[\w.:/-]+\s*[[{(]/;
const CHECKER_REPORT = /linearizable prefix was|^analysis invalid/i;
/** Jepsen logs this before the test's options. Its events are rows, and the maps in its log are options and results. */
const JEPSEN_LOG_START = /\bjepsen\.(?:core|cli)\b\W+(?:Running test|Test options|Command line|Test version)/;
const RECORD_OPENERS = [OPEN_BRACE, OPEN_BRACKET, OPEN_PAREN, HASH];
const VECTOR_ROW_LAYOUT = rowLayout('EDN');

export class DocumentParser {
  readonly #reader = new ValueReader();
  readonly #fields: FieldNames;
  readonly #sink: RecordSink;
  readonly #audit: ReadAudit;
  readonly #maps: MapParser;
  readonly #lines: LineParser;
  readonly #wrappers: WrapperScanner;
  #table: TableParser | null = null;
  /** The vector or list that encloses the records, with the byte that closes it. */
  #vector: { readonly closing: number; readonly line: number } | null = null;
  /**
   * Bytes to wait for before retrying an incomplete item. This backoff ensures that each byte is parsed only a few
   * times.
   */
  #awaitedBytes = 0;
  #bytes = 0;
  #hadMaps = false;
  #hadRows = false;
  readonly #row: (Json | undefined)[] = [];
  #isJepsenLog = false;
  /** The last line that holds several records, and how many of them were read. */
  #sharedLine = 0;
  #recordsOnLine = 0;
  readonly signs = new SignsOfHistory();
  hadVector = false;
  /** Not empty once the rest of the file is to be skipped. */
  readonly notes: string[] = [];

  constructor(fields: FieldNames, sink: RecordSink, audit: ReadAudit) {
    this.#fields = fields;
    this.#sink = sink;
    this.#audit = audit;
    this.#maps = new MapParser(fields);
    this.#lines = new LineParser(fields);
    this.#wrappers = new WrapperScanner(this.#reader, fields, audit);
  }

  get isTable(): boolean {
    return this.#table !== null;
  }

  push(chunk: Uint8Array): void {
    if (this.notes.length > 0) return;
    this.#reader.push(chunk);
    this.#awaitedBytes -= chunk.length;
    if (this.#awaitedBytes <= 0) this.#readAll();
    this.#bytes += chunk.length;
    if (!this.#sink.hasRecords && this.#bytes > 2 * READ_LIMITS.itemCharsMax)
      throw new HistoryError(`there is no event in the first ${this.#bytes} bytes`);
  }

  end(): void {
    this.#reader.finish();
    this.#readAll();
    if (this.#vector === null || !this.#sink.hasRecords) return;
    const kind = this.#vector.closing === CLOSE_BRACKET ? 'vector' : 'list';
    throw this.#reader.error(`the file ends inside the ${kind} that began on line ${this.#vector.line}: it is cut off`);
  }

  #readAll(): void {
    const reader = this.#reader;
    const wrappers = this.#wrappers;
    while (this.notes.length === 0) {
      const { position, line } = reader;
      const { depth } = wrappers;
      try {
        if (this.#table !== null) {
          if (reader.rest === 0) return;
          const cells = this.#table.readRow(reader);
          if (cells !== null) this.#sink.add(this.#table.layout, cells, line);
          continue;
        }
        const c = reader.next();
        if (depth > 0 && this.#vector === null && c !== OPEN_BRACKET && c !== OPEN_PAREN) wrappers.advance();
        else if (c === -1) return;
        else if (!this.#hadRows || !this.#tryReadRow()) this.#readItem(c, position);
      } catch (thrown) {
        if (thrown !== NEED_MORE) throw thrown;
        reader.rewind(position, line);
        wrappers.depth = depth;
        this.#awaitedBytes = reader.rest;
        return;
      }
    }
  }

  #tryReadRow(): boolean {
    const reader = this.#reader;
    const { position, line } = reader;
    const layout = this.#vector === null ? readUsualRow(reader, this.#row) : null;
    if (layout === null) reader.rewind(position, line);
    else this.#sink.add(layout, this.#row, line);
    return layout !== null;
  }

  /** Reads a map, a line of text, or a bracket that opens or closes a vector of records. */
  #readItem(first: number, since: number): void {
    const reader = this.#reader;
    const { position, line } = reader;
    if (this.#isJepsenLog) {
      this.#readLine(reader.wholeLine(since), line);
      return;
    }
    let c = first;
    if (c === HASH && !reader.json && TAGGED_COLLECTION.test(reader.peekText(100))) {
      reader.skipTag();
      c = reader.next();
    }
    const isPythonOrGo = c === OPEN_BRACE && !this.#hadMaps && PYTHON_OR_GO_MAP.test(reader.peekText(100));
    if (c === OPEN_BRACE && !isPythonOrGo) {
      if (this.#tryReadMap(position, line)) return;
    } else if (c === this.#vector?.closing) {
      this.#vector = null;
      reader.position++;
      return;
    } else if ((c === OPEN_BRACKET || c === OPEN_PAREN) && this.#tryReadVector(line)) return;
    reader.rewind(position, line);
    if (this.#vector !== null)
      throw reader.error(
        `${isPythonOrGo ? 'expected JSON, as json.dumps writes it' : EXPECTED_EVENT}, not ${reader.excerptHere()}`,
      );
    this.#readLine(reader.wholeLine(since), line);
  }

  /** False for other text that starts with a brace. */
  #tryReadMap(start: number, line: number): boolean {
    const reader = this.#reader;
    const { hasRecords } = this.#sink;
    if (!hasRecords) reader.json = JSON_OBJECT.test(reader.peekText(1000));
    if ((!hasRecords || this.#wrappers.found) && this.#vector === null && this.#wrappers.enter()) return true;
    const layout = this.#layoutOfMap(start, line);
    if (layout !== null) this.#sink.add(layout, this.#maps.values, this.#locateRecord(line));
    this.#hadMaps ||= layout !== null && this.#sink.hasRecords;
    return layout !== null;
  }

  /** The location of the record that began on `line`, and has just been read. */
  #locateRecord(line: number): Location {
    if (line !== this.#sharedLine) {
      const reader = this.#reader;
      if (reader.peek(0) === LF) return line;
      let ahead = 0;
      while (reader.peek(ahead) === COMMA || reader.peek(ahead) === SPACE) ahead++;
      if (reader.line !== line || !RECORD_OPENERS.includes(reader.peek(ahead))) return line;
      this.#sharedLine = line;
      this.#recordsOnLine = 0;
    }
    return locateRecord(line, ++this.#recordsOnLine);
  }

  #layoutOfMap(start: number, line: number): RecordLayout | null {
    const reader = this.#reader;
    try {
      return this.#maps.read(reader);
    } catch (thrown) {
      if (!(thrown instanceof HistoryError)) throw thrown;
      reader.rewind(start, line);
      const text = reader.peekText(1000);
      // Outside a vector, a map that does not parse is an error only if it has an event type or begins with a known
      // field.
      const name = /^(?:#[^{]*)?\{\s*:?["“”]?([\w:/-]+)/.exec(text)?.[1] ?? '';
      const isField = this.#fields.isMapped || this.#fields.isField(name);
      if (this.#vector === null && !EVENT_TYPE_FIELD.test(text) && !isField) return null;
      if (thrown.line === this.#sharedLine)
        throw new HistoryError(thrown.what, locateRecord(line, this.#recordsOnLine + 1));
      // A missing bracket or quote is detected several lines later, so also report the line where the event began.
      if (thrown.line === null || thrown.line <= line) throw thrown;
      throw new HistoryError(`${thrown.what} (in the event that began on line ${line})`, thrown.line);
    }
  }

  /**
   * Opens a vector of records, or reads one such as `[0 :invoke :write 3]`. False for other text that starts with a
   * bracket.
   */
  #tryReadVector(line: number): boolean {
    const reader = this.#reader;
    const ahead = reader.peekText(300);
    if (ROW_AS_VECTOR.test(ahead)) {
      this.#sink.add(VECTOR_ROW_LAYOUT, reader.value(1) as readonly Json[], this.#locateRecord(line));
      return true;
    }
    if (this.#vector !== null || !VECTOR_OF_RECORDS.test(ahead)) return false;
    this.#vector = { closing: ahead.startsWith('[') ? CLOSE_BRACKET : CLOSE_PAREN, line };
    this.hadVector = true;
    reader.position++;
    return true;
  }

  #readLine(given: string, line: number): void {
    const text = given.includes('\x1b') ? stripVTControlCharacters(given) : given;
    const { hasRecords } = this.#sink;
    if (!hasRecords) this.signs.inspectLine(text);
    else if (CHECKER_REPORT.test(text)) {
      this.notes.push(`the text after the checker report on line ${line} was ignored`);
      return;
    }
    if (!hasRecords) this.#isJepsenLog ||= JEPSEN_LOG_START.test(text);
    const record = this.#isJepsenLog ? this.#readLogLine(text, line) : this.#lines.read(text, line);
    if (record === null && !hasRecords && !this.#isJepsenLog)
      this.#table = TableParser.fromHeader(text, line, this.#fields, this.#audit);
    if ((record ?? this.#table) !== null && !this.#reader.isLineUtf8)
      throw new HistoryError(describeInvalidUtf8(text), line);
    this.#hadRows ||= record?.layout.syntax.endsWith('rows') === true;
    if (record !== null) this.#sink.add(record.layout, record.values, line);
    else if (this.#table === null && this.notes.length === 0 && /[\p{L}\d]/u.test(text))
      this.#audit.ignore(OTHER_LINES, line);
  }

  /** An interrupted run may stop in the middle of a row. Without that row, its operation is open or never began. */
  #readLogLine(text: string, line: number): LineRecord | null {
    if (this.#reader.rest > 0) return readLogRow(text, line);
    let row: LineRecord | null = null;
    try {
      row = readLogRow(text, line);
    } catch (thrown) {
      if (!(thrown instanceof HistoryError)) throw thrown;
      this.notes.push(`the log ends in the middle of line ${line}, which was ignored`);
    }
    if (row === null || !/\w$/.test(text) || /\s(?:nil|true|false)$/.test(text)) return row;
    throw new HistoryError('the log ends in a value that may be cut off; delete this line, or end it', line);
  }
}
