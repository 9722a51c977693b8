/**
 * Finds events and operations in any supported syntax: EDN maps or JSON objects (alone or in a vector), log lines, and tables. Skips other
 * text between them, and everything after the start of a checker's report, which repeats the events. Text that looks like an event but
 * can't be parsed causes an error with its line number.
 */

import { stripVTControlCharacters } from 'node:util';
import type { Json } from '../operation.ts';
import { eventType } from './event.ts';
import {
  type Columns,
  type EventRecord,
  F,
  FIELD_COUNT,
  FieldNames,
  isVacant,
  OTHER_NAME,
  parseColumns,
  proposedColumns,
  UNKNOWN,
} from './fields.ts';
import { HistoryError, type ParsedHistory, type ParserOptions, READ_LIMITS } from './format.ts';
import { IgnoredLines } from './ignored-lines.ts';
import { missingNote, refuseMissing } from './missing-columns.ts';
import { OperationBuilder } from './operation-builder.ts';
import { Rows } from './rows.ts';
import { SignsOfHistory } from './signs-of-history.ts';
import { isHarmless, refuseWritesOfNothing, UnknownFields } from './unknown-fields.ts';
import { NEED_MORE, notUtf8, standsTwice, ValueReader } from './value-reader.ts';

const [SPACE, HASH, OPEN_PAREN, CLOSE_PAREN, OPEN_BRACKET, CLOSE_BRACKET, OPEN_BRACE, CLOSE_BRACE] = [
  32, 35, 40, 41, 91, 93, 123, 125,
];
const EXPECTED = 'expected an event like {:process 0, :type :invoke, :f :read, :value nil}';
/** Matches a JSON object's first name and colon. A colon directly followed by a letter starts an EDN keyword instead. */
const JSON_OBJECT = /^\{\s*"(?:[^"\\]|\\.)*"\s*:(?!(?!true|false|null)[a-zA-Z])/;
/** Matches an event's type field if it comes before any nested map. */
const TYPED = /^(?:[^{]*\{)?[^{]*[:"]type"?\s*:?\s*[:"]+(?:invoke|ok|fail|info)\b/;
/** Field names under which a map may hold its list of events. */
const LIST = /^(?:history|operations|ops|events|entries|records|calls|log)$/;
const ROW_AS_VECTOR = /^[[(]\s*(?:"[^"]*"|[\w:-]+)[\s,]+:(?:invoke|ok|fail|info)[\s,]/;
const VECTOR = /^[[(]\s*(?:[[({#;\])]|$)/;
const TAGGED = /^#[\w.:/-]+\s*[[{(]/;
const REPORT = /linearizable prefix was|^analysis invalid/i;
const jsonNames = (text: string): string[] =>
  text.includes('":') || text.includes('" :') ? [...text.matchAll(/"([^"]+)"\s*:/g)].map(([, name = '']) => name) : [];

/** A dictionary as Python prints it: like JSON, but with single quotes. */
const PYTHON = /\{'\w+': /;
const fromPython = (text: string): string =>
  text
    .replaceAll("'", '"')
    .replace(/\bNone\b/g, 'null')
    .replace(/\b(?:True|False)\b/g, (word) => word.toLowerCase());

/** A struct as Go prints it: {Client:1 Op:read}. */
const GO = /\{[A-Za-z]\w*:[^\s:]/;
const fromGo = (text: string): string => text.replace(/([\s{])([A-Za-z]\w*):(?=\S)/g, '$1$2=');
const PRINTED = new RegExp(`^(?:${PYTHON.source}|${GO.source})`);

/** A field name and its raw bytes, including the delimiter after it. */
interface Named {
  readonly bytes: Uint8Array;
  readonly name: string;
  readonly place: number;
}
const LAYOUT_MAX = 4;
const CELL_LINES_MAX = 1000;

export class EventFinder {
  readonly #columns: Columns;
  readonly #isPart: boolean;
  readonly #reader = new ValueReader();
  readonly #names: FieldNames;
  readonly #rows: Rows;
  readonly #builder: OperationBuilder;
  readonly #unknown = new UnknownFields();
  readonly #ignored = new IgnoredLines('lines that are not events');
  readonly #record: EventRecord = new Array(FIELD_COUNT).fill(undefined);
  /** The number of objects that enclose the current list of events. */
  #depth = 0;
  /** Whether each event is wrapped in an object with additional fields. */
  #nested = false;
  /** The byte that closes the enclosing vector or list; 0 if there is none. */
  #closing = 0;
  #openedAt = 0;
  #inVector = false;
  #structured = false;
  #tagged = false;
  #reportOn: number | null = null;
  /** Bytes to wait for before retrying an incomplete value. This backoff ensures that each byte is parsed only a few times. */
  #enough = 0;
  #searched = 0;
  /** A parse error from before the first valid event. It is deferred because the file may not be a history at all. */
  spoilt: HistoryError | null = null;
  readonly signs = new SignsOfHistory();

  constructor(options: ParserOptions) {
    this.#columns = options.columns === undefined ? {} : parseColumns(options.columns);
    this.#isPart = options.join === true;
    this.#names = new FieldNames(this.#columns);
    this.#rows = new Rows(this.#names, this.#unknown);
    this.#builder = new OperationBuilder(options, this.#names);
  }

  push(piece: Uint8Array): void {
    if (this.#reportOn !== null) return;
    this.#reader.push(piece);
    this.#enough -= piece.length;
    if (this.#enough <= 0) this.#readAll();
    this.#searched += piece.length;
    if (this.#builder.count === 0 && this.#searched > 2 * READ_LIMITS.itemCharsMax)
      throw this.spoilt ?? new HistoryError(`there is no event in the first ${this.#searched} bytes`);
  }

  /** Null if there was no event. */
  end(): (ParsedHistory & { readonly format: string }) | null {
    this.#reader.finish();
    if (this.#reportOn === null) this.#readAll();
    if (this.#builder.count === 0) {
      if (this.#rows.isTable && !this.#builder.hasBystanders)
        this.spoilt ??= new HistoryError('the table has a header row but no operations');
      if (this.spoilt !== null || !this.#builder.hasBystanders) return null;
    }
    if (this.#closing !== 0)
      throw this.#reader.error(
        `the file ends inside the ${this.#closing === CLOSE_BRACKET ? 'vector' : 'list'} that began on line ${this.#openedAt}: it is cut off`,
      );
    const { missing } = this.#names;
    // A table has all its columns in every row, but other files may leave out a field such as the error.
    if (this.#rows.isTable && missing.length > 0)
      throw new HistoryError(`--columns names ${missing.join(', ')}, but the table has no such column`);
    if (this.#builder.count > 0) refuseMissing(this.#columns, (name) => missing.includes(name), this.#isPart);
    const parsed = this.#builder.end(this.#rows.isTable);
    this.#unknown.refuse(parsed.operations, this.#columns);
    if (!this.#exact && !this.#builder.own) refuseWritesOfNothing(parsed);
    const notes = [...parsed.notes, ...this.#notes()];
    return { ...parsed, notes, missingColumns: missing, format: this.#format(parsed) };
  }

  #format({ operations }: ParsedHistory): string {
    if (this.#rows.isTable || (this.#builder.whole && !this.#structured && !this.#rows.prefixed)) return 'table';
    if (!this.#structured) return this.#rows.prefixed ? 'jepsen-log' : 'jepsen-txt';
    if (this.#reader.json) return this.#builder.whole ? 'ndjson' : 'json-events';
    // The servers behind Porcupine's files return "" for a key that was never written.
    const isPorcupine =
      this.#builder.keyed &&
      operations.every(
        ({ f, outcome, result }) =>
          /^(?:put|append)$/.test(f) || (f === 'get' && (outcome !== 'ok' || result !== null)),
      );
    if (isPorcupine) return 'porcupine-kv';
    return this.#inVector && this.#builder.timeless && !this.#builder.indexed ? 'knossos-edn' : 'jepsen-edn';
  }

  #notes(): string[] {
    const others = this.#names.others(this.#others | this.#rows.others);
    return [
      ...(others.length === 0 ? [] : [`fields were mapped: ${others.join(', ')}`]),
      ...this.#names.missing.map(missingNote),
      ...this.#rows.notes(),
      ...this.#ignored.notes(),
      ...(this.#reportOn === null ? [] : [`the text after the checker report on line ${this.#reportOn} was ignored`]),
    ];
  }

  #readAll(): void {
    const reader = this.#reader;
    while (this.#reportOn === null) {
      const start = reader.position;
      const line = reader.line;
      const depth = this.#depth;
      try {
        if (this.#rows.isTable) {
          if (reader.rest === 0) return;
          this.#line(this.#row(), line);
        } else {
          const c = reader.next();
          if (this.#depth > 0 && this.#closing === 0 && c !== OPEN_BRACKET && c !== OPEN_PAREN) this.#toList();
          else if (c === -1) return;
          else this.#item(c, start);
        }
      } catch (thrown) {
        if (thrown !== NEED_MORE) throw thrown;
        reader.rewind(start, line);
        this.#depth = depth;
        this.#enough = reader.rest;
        return;
      }
    }
  }

  /** Reads a table row. A quoted cell may span several lines. */
  #row(): string {
    const reader = this.#reader;
    const line = reader.line;
    let text = reader.restOfLine();
    reader.endLine();
    let isOpen = this.#rows.isOpen(text);
    for (let lines = 1; isOpen; lines++) {
      if (reader.rest === 0 || lines === CELL_LINES_MAX)
        throw new HistoryError('a quoted cell starts here and has no closing quote', line);
      const more = reader.restOfLine();
      reader.endLine();
      text += `\n${more}`;
      isOpen = more.split('"').length % 2 === 1;
    }
    return text;
  }

  /** Enters an object that wraps lists of events. For any other object, rewinds and returns false. */
  #isAround(): boolean {
    const reader = this.#reader;
    const [start, line] = [reader.position, reader.line];
    reader.skip();
    this.#depth = 1;
    try {
      if (this.#toList()) return true;
    } catch (thrown) {
      this.#depth = 0;
      if (!(thrown instanceof HistoryError)) throw thrown;
    }
    reader.rewind(start, line);
    return false;
  }

  /** Advances to the next list of events in the enclosing objects. If there is none, consumes the objects and returns false. */
  #toList(): boolean {
    const reader = this.#reader;
    while (this.#depth > 0) {
      const c = reader.next();
      if (c === -1) throw reader.error('the file ends inside this object: it is cut off');
      if (c === CLOSE_BRACE) {
        this.#depth--;
        reader.skip();
        continue;
      }
      const name = reader.name(1);
      const opening = reader.next();
      const isUnknown = this.#names.placeOf(name) === UNKNOWN;
      if (
        isUnknown &&
        (opening === OPEN_BRACKET || opening === OPEN_PAREN) &&
        this.#holdsEvents(name, reader.ahead(1000))
      )
        return true;
      if (isUnknown && opening === OPEN_BRACE && this.#depth < READ_LIMITS.nestingMax) {
        this.#depth++;
        reader.skip();
      } else reader.passOver(1);
    }
    return false;
  }

  #holdsEvents(name: string, list: string): boolean {
    if (!/^[[(]\s*\{/.test(list)) return false;
    return LIST.test(name) || (this.#reader.json && this.#names.makeRecords(jsonNames(list)));
  }

  /** Reads the next item: an event, a line of other text, or a bracket that opens or closes a vector of events. */
  #item(first: number, since: number): void {
    const reader = this.#reader;
    const start = reader.position;
    const line = reader.line;
    let c = first;
    if (c === HASH && !reader.json && (this.#tagged || TAGGED.test(reader.ahead(200)))) {
      this.#tagged = true;
      reader.tag();
      c = reader.next();
    }
    const isLine = c === OPEN_BRACE && !this.#structured && PRINTED.test(reader.ahead(100));
    if (c === OPEN_BRACE && !isLine) this.#map(start, line, since);
    else if (c === this.#closing) {
      this.#closing = 0;
      reader.skip();
    } else if ((c === OPEN_BRACKET || c === OPEN_PAREN) && this.#vector(line)) return;
    else {
      reader.rewind(start, line);
      if (this.#closing !== 0)
        throw reader.error(`${isLine ? 'expected JSON, as json.dumps writes it' : EXPECTED}, not ${reader.here()}`);
      this.#line(reader.wholeLine(since), line);
    }
  }

  /** Opens a vector of events, or reads an event such as `[0 :invoke :write 3]`. False for other text that starts with a bracket. */
  #vector(line: number): boolean {
    const reader = this.#reader;
    const ahead = reader.ahead(300);
    if (ROW_AS_VECTOR.test(ahead)) {
      const row = reader.value(1) as readonly Json[];
      const record: EventRecord = new Array(FIELD_COUNT).fill(undefined);
      [F.process, F.type, F.f, F.value, F.error].forEach((place, at) => {
        record[place] = row[at];
      });
      this.#structured = true;
      this.#builder.add(record, line, false);
      return true;
    }
    if (this.#closing !== 0 || !VECTOR.test(ahead)) return false;
    this.#closing = ahead.startsWith('[') ? CLOSE_BRACKET : CLOSE_PAREN;
    this.#openedAt = line;
    this.#inVector = true;
    reader.skip();
    return true;
  }

  #line(given: string, line: number): void {
    const bare = given.includes('\x1b') ? stripVTControlCharacters(given) : given;
    const brace = bare.includes('{');
    const text = !brace ? bare : PYTHON.test(bare) ? fromPython(bare) : GO.test(bare) ? fromGo(bare) : bare;
    if (this.#builder.count > 0 && REPORT.test(text)) {
      this.#reportOn = line;
      return;
    }
    if (this.#builder.count === 0) this.signs.see(text);
    this.#unlessOther(() => {
      // A log may print its events as maps.
      const map =
        brace && (TYPED.test(text) || this.#names.makeRecords(jsonNames(text))) ? text.slice(text.indexOf('{')) : '';
      if (map.startsWith('{')) {
        const reader = ValueReader.of(map);
        reader.json = JSON_OBJECT.test(map);
        reader.line = line;
        reader.skip();
        this.#readFields(reader);
        if (this.#take(this.#record, line, reader.json)) this.#rows.prefixed = true;
        return;
      }
      const { isTable } = this.#rows;
      const record = this.#rows.read(text, line);
      if (record === null && this.#rows.isTable && !isTable && !this.#reader.lineIsText)
        throw new HistoryError(notUtf8(text), line);
      if (record === null) {
        if (!this.#rows.isTable && /[\p{L}\d]/u.test(text)) this.#ignored.add(line);
        return;
      }
      if (!this.#reader.lineIsText) throw new HistoryError(notUtf8(text), line);
      this.#take(record, line, false);
    });
  }

  /** Throws for a malformed event, but defers the error until a valid event shows that the file is a history. */
  #unlessOther(read: () => void): void {
    const before = this.#builder.count;
    try {
      read();
    } catch (thrown) {
      if (!(thrown instanceof HistoryError) || before > 0) throw thrown;
      this.spoilt ??= thrown;
    }
    if (this.spoilt !== null && this.#builder.count > 0) throw this.spoilt;
  }

  #map(start: number, line: number, since: number): void {
    const reader = this.#reader;
    if (this.#builder.count === 0) {
      reader.json = JSON_OBJECT.test(reader.ahead(1000));
      if (this.#closing === 0 && this.#isAround()) return;
    }
    reader.skip();
    try {
      this.#readFields(reader);
    } catch (thrown) {
      if (!(thrown instanceof HistoryError)) throw thrown;
      reader.rewind(start, line);
      if (this.#closing === 0 && !this.#isEvent(reader.ahead(1000))) {
        this.#line(reader.wholeLine(since), line);
        return;
      }
      // A missing bracket or quote is detected several lines later, so also report the line where the event began.
      if (thrown.line === null || thrown.line <= line) throw thrown;
      throw new HistoryError(
        `${thrown.message.replace(/^line \d+: /, '')} (in the event that began on line ${line})`,
        thrown.line,
      );
    }
    if (this.#take(this.#record, line, reader.json)) this.#structured = true;
  }

  /** Whether an unparsable map starts like an event. */
  #isEvent(text: string): boolean {
    const name = /^(?:#[^{]*)?\{\s*:?["“”]?([\w:/-]+)/.exec(text)?.[1];
    return TYPED.test(text) || (name !== undefined && this.#names.makeRecord(name));
  }

  #take(record: EventRecord, line: number, json: boolean): boolean {
    const taken = this.#build(record, line, json);
    if (!taken) this.#ignored.add(line);
    return taken;
  }

  #build(record: EventRecord, line: number, json: boolean): boolean {
    const exact = json && this.#exact;
    if (!this.#unknown.looking) return this.#builder.add(record, line, exact);
    const type = eventType(record[F.type]);
    const isNone = type === null && record[F.invokedAt] === undefined && record[F.duration] === undefined;
    const proposed = isNone ? proposedColumns(this.#unknown.pending) : null;
    if (proposed !== null)
      throw new HistoryError(`these fields describe neither an event nor an operation; try: ${proposed}`, line);
    const before = this.#builder.count;
    const taken = this.#builder.add(record, line, exact);
    if (taken) this.#unknown.belongTo(this.#builder.lastOperation, this.#builder.count > before, type !== 'invoke');
    else this.#unknown.forget();
    return taken;
  }

  /** Caches the names seen at each field position, as raw bytes. Nearly all records have the same layout. */
  readonly #layout: Named[][] = [];

  #expected(reader: ValueReader, field: number): Named | null {
    const names = this.#layout[field];
    if (names !== undefined) for (const named of names) if (reader.take(named.bytes)) return named;
    return null;
  }

  #newName(reader: ValueReader, field: number): string {
    const start = reader.position;
    const name = reader.name(1);
    if (/[“”\u00a0]/.test(name))
      throw reader.error(
        'found curly quotes or special spaces from a word processor: replace them with " and plain spaces',
      );
    this.#layout[field] ??= [];
    const names = this.#layout[field] as Named[];
    // Include the space after a keyword, so that it cannot match the start of a longer one.
    const bytes = reader.since(start, reader.json ? 0 : 1);
    if (names.length < LAYOUT_MAX && (reader.json || bytes.at(-1) === SPACE))
      names.push({ bytes, name, place: this.#names.placeOf(name) });
    return name;
  }

  /** Whether the record uses the exact field names of our own format, in which unknown fields are errors. */
  #exact = false;
  /** A bit mask of the fields that were read under an alias. */
  #others = 0;

  #readFields(reader: ValueReader): void {
    const record = this.#record;
    const looking = this.#unknown.looking;
    record.fill(undefined);
    this.#unknown.forget();
    this.#exact = false;
    let unknown: string | null = null;
    let inner: Json = null;
    let others = 0;
    let field = 0;
    for (let c = reader.next(); c !== CLOSE_BRACE; c = reader.next()) {
      if (c === -1) throw reader.error('the file ends inside this event: it is cut off');
      const known = this.#expected(reader, field++);
      const name = known === null ? this.#newName(reader, field - 1) : known.name;
      const place = known === null ? this.#names.placeOf(name) : known.place;
      if (place === UNKNOWN) {
        const value = reader.passOver(1);
        if (!isHarmless(name)) unknown ??= name;
        if (typeof value === 'object' && this.#names.tellsFunction(value)) inner = value;
        else if (looking) this.#unknown.see(name, value);
      } else if (place >= OTHER_NAME) {
        const value = reader.value(1);
        if (isVacant(record, place - OTHER_NAME)) {
          others |= 1 << (place - OTHER_NAME);
          record[place - OTHER_NAME] = value;
        } else if (looking) this.#unknown.see(name, value);
      } else {
        if (record[place] !== undefined && (others & (1 << place)) === 0) throw reader.error(standsTwice(name));
        if (place === F.invokedAt && name === 'invokedAt') this.#exact = true;
        record[place] = reader.value(1);
        others &= ~(1 << place);
      }
    }
    reader.skip();
    if (this.#exact && unknown !== null)
      throw reader.error(
        `an unknown field ${JSON.stringify(unknown)}; expected only index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node`,
      );
    if (reader.json && inner !== null && record[F.f] === undefined && (this.#nested || this.#builder.count === 0)) {
      this.#nested = true;
      this.#names.addFields(record, inner);
    }
    if (others === 0) return;
    this.#others |= others;
    this.#names.unpack(record, others);
  }
}
