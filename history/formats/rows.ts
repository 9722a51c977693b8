/**
 * Events as lines of text: rows that Jepsen prints to its log and its history.txt (process, type, function, value), whatever stands
 * before them and between their fields, and tables with a row of names, as spreadsheets save them.
 */

import type { Json } from '../operation.ts';
import { eventType, isRead } from './event.ts';
import { type EventRecord, F, FIELD_COUNT, type FieldNames, isVacant, OTHER_NAME, UNKNOWN } from './fields.ts';
import { excerpt, HistoryError } from './format.ts';
import type { UnknownFields } from './unknown-fields.ts';
import { ValueReader } from './value-reader.ts';

const ROW = /(?:^|\s)(:?[^\s:]+)[ \t]+(:(?:invoke|ok|fail|info))[ \t]+(:[^\s]+)(?:[ \t]+(.*))?$/s;
/** The same without colons, where nothing else stands on the line but numbers and times. */
const BARE_ROW = /^\s*(?:[\d:.,TZ/-]+[ \t]+)*(\d+)[ \t]+(invoke|ok|fail|info)[ \t]+([a-z][\w-]*)(?:[ \t]+(.*))?$/s;
/**
 * An event that was spoilt or cut off: a type after a tab; a process and, after it and a tab, a keyword in one of the next two
 * fields; or what jepsen.util logs, with whatever blanks between the fields.
 */
const LIKE_ROW = new RegExp(
  [
    /\t:(?:invoke|ok|fail|info)\b/,
    /(?:^|\s)(?:\d+|:[^\s:]+)\t(?::|[^\t]*\t:)/,
    /jepsen\.util\s*[-:]?\s+(?:(?:\d+|:[^\s:]+)[ \t]+:|\d+\s*$)/,
  ]
    .map(({ source }) => source)
    .join('|'),
);
const EXPECTED = 'expected process, :type, :f and value separated by tabs, like "0\\t:invoke\\t:read\\tnil"';
const SEPARATORS = [';', ',', '\t', '|'];
/** Columns may also be set apart by blanks, where every cell holds something. */
const BLANKS = ' ';
/** What loggers write: client=1 op=read key="a b". */
const FIELD_OF_LOG = /(?:^|[\s,[({])([\w.-]+)=("(?:[^"\\]|\\.)*"|\[[^\]]*\]|\S*?)(?=[,;)}\]]*(?:\s|$)|,[\w.-]+=)/g;
const KEPT_AS_TEXT: ReadonlySet<number> = new Set([F.f, F.type, F.time, F.invokedAt, F.completedAt, F.duration]);

/** What a line is: an event, as a record; text; or a table's row of names, after which rows are records. */
export class Rows {
  readonly #names: FieldNames;
  readonly #unknown: UnknownFields;
  /** Of a table: what stands between cells, and the place of each column's field. */
  #separator: string | null = null;
  #places: readonly number[] | null = null;
  #columns: readonly string[] = [];
  /** Rows of a table without an operation. */
  #passed: { rows: number; readonly line: number } | null = null;
  #begun = false;
  /** Whether anything stood before the process on the line of an event. */
  prefixed = false;

  constructor(names: FieldNames, unknown: UnknownFields) {
    this.#names = names;
    this.#unknown = unknown;
  }

  get isTable(): boolean {
    return this.#places !== null;
  }

  /** Places of the fields that have other names, as a mask. */
  get others(): number {
    return (this.#places ?? []).reduce(
      (mask, place) => (place >= OTHER_NAME ? mask | (1 << (place - OTHER_NAME)) : mask),
      0,
    );
  }

  /** What of a table was passed over. */
  notes(): string[] {
    const columns = this.#columns.filter((name, at) => name !== '' && this.#places?.[at] === UNKNOWN);
    const passed = this.#passed;
    return [
      ...(columns.length === 0 ? [] : [`columns were passed over: ${columns.join(', ')}`]),
      ...(passed === null
        ? []
        : [`rows without an operation were passed over: ${passed.rows}, the first on line ${passed.line}`]),
    ];
  }

  /** Whether this line of a table ends within a cell in quotes. */
  isOpen(line: string): boolean {
    return (
      line.includes('"') &&
      cellsOf(line, this.#separator ?? ',')
        .at(-1)
        ?.startsWith('"') === true &&
      quotesIn(line) % 2 === 1
    );
  }

  /** The event on this line, or null for other text. Throws HistoryError for an event that was spoilt. */
  read(line: string, number: number): EventRecord | null {
    if (this.#places !== null) return this.#tableRow(line, number);
    const cells = this.#separator === null ? null : cellsOf(line, this.#separator);
    const row =
      ROW.exec(line) ?? BARE_ROW.exec(line) ?? (cells === null ? this.#separatedRow(line) : eventCells(cells));
    if (row === null) {
      if (this.#isHeader(line)) return null;
      const fields = [...line.matchAll(FIELD_OF_LOG)].map(
        ([, name = '', text = '']) => [name, text.replace(/^"|"$/g, '')] as const,
      );
      const names = fields.map(([name]) => name);
      // What happened may stand before them, behind the level of a logger.
      const message = /([a-z]+)[:\s]*$/i.exec(line.slice(0, line.indexOf(`${names[0]}=`)))?.[1] ?? '';
      if (!this.#names.makeRecords(names) && !/^(?:info|error)$/i.test(message) && eventType(message) !== null) {
        fields.push(['type', message]);
        names.push('type');
      }
      if (this.#names.makeRecords(names))
        return this.#record(
          names.map((name) => this.#names.placeOf(name)),
          fields.map(([, text]) => text),
        );
      if (!LIKE_ROW.test(line)) return null;
      throw new HistoryError(`${excerpt(line)}; ${EXPECTED}`, number);
    }
    const [, who = '', type = '', f = '', rest = ''] = row;
    const process = /^\d+(?:\.0*)?(?:[eE]\+?0+)?$/.test(who) ? Number(who) : who;
    // Other programs log such words, too; Jepsen puts tabs between them.
    if (
      typeof process === 'string' &&
      ((line.trimStart() !== line.slice(line.indexOf(who)) && !LIKE_ROW.test(line)) || who === ':type')
    )
      return null;
    if (!/^\s*(?:\d+\s+)?$/.test(line.slice(0, row.index + row[0].indexOf(who)))) this.prefixed = true;
    return this.#event(process, type, f, rest, line, number);
  }

  #event(process: Json, type: string, f: string, rest: string, line: string, number: number): EventRecord {
    const record: EventRecord = new Array(FIELD_COUNT).fill(undefined);
    record[F.process] = process;
    record[F.type] = type;
    record[F.f] = f;
    const outcome = eventType(type);
    const name = f.replace(/^:/, '');
    // Jepsen prints the value of every event. Where it can be told without, a line may do without.
    if (
      rest.trim() === '' &&
      typeof process === 'number' &&
      (outcome === 'ok' || (outcome === 'invoke' && !isRead(name)))
    )
      throw new HistoryError(
        `${excerpt(line)} has no value, which would be nil if there were none; ${EXPECTED}`,
        number,
      );
    const [value, after] =
      rest.trim() === '' ? [null, ''] : readValue(rest, number, outcome === 'fail' || outcome === 'info');
    // What stands after the value is the error; older logs print it in place of the value: `:info :cas :timed-out`.
    const named = outcome !== 'ok' && outcome !== 'invoke' && typeof value === 'string' && value.startsWith(':');
    // Jepsen prints an error after a tab.
    const isAsked = outcome === 'ok' || (outcome === 'invoke' && !isRead(name));
    if (isAsked && after !== '' && !rest.includes('\t'))
      throw new HistoryError(
        `${excerpt(rest)} is more than one value; expected one, like [x 1] for a key and a value`,
        number,
      );
    record[F.value] = named ? null : value;
    if (after !== '') record[F.error] = after;
    else if (named) record[F.error] = (value as string).slice(1);
    return record;
  }

  /** A row that a spreadsheet saved: its cells are separated otherwise, and may stand in quotes. */
  #separatedRow(line: string): RegExpExecArray | null {
    if (!/invoke|:info/.test(line)) return null;
    for (const separator of SEPARATORS) {
      if (!line.includes(separator)) continue;
      const row = eventCells(cellsOf(line, separator));
      if (row !== null) {
        this.#separator = separator;
        return row;
      }
    }
    return null;
  }

  /** A row of names: of a function, and of a type or a start. */
  #isHeader(line: string): boolean {
    for (const separator of [...SEPARATORS, BLANKS]) {
      if (!line.includes(separator)) continue;
      const names = cellsOf(line, separator).map((cell) => cell.trim());
      if (!this.#names.makeRecords(names)) continue;
      // A sentence may have such words, too.
      if (separator === BLANKS && (names.length < 4 || !names.every((name) => this.#names.makeRecord(name)))) continue;
      [this.#separator, this.#columns] = [separator, names];
      this.#places = names.map((name) => (name === '' ? UNKNOWN : this.#names.placeOf(name)));
      return true;
    }
    return false;
  }

  #tableRow(line: string, number: number): EventRecord | null {
    const cells = cellsOf(line, this.#separator ?? ',');
    // Tables that were put together have their names once more.
    if (cells.every((cell, at) => cell.trim() === '' || cell.trim() === this.#columns[at])) return null;
    const places = this.#places ?? [];
    const isFirst = !this.#begun;
    this.#begun = true;
    // Below the names may stand units, or a line.
    if (isFirst && !cells.some((cell) => /\d/.test(cell) || eventType(cell) !== null)) return null;
    const record = this.#record(places, cells);
    // Below the table may stand text, and sums.
    const isTimed = [F.type, F.time, F.invokedAt, F.completedAt].some((place) => record[place] !== undefined);
    if (!isTimed && !/[a-z]/i.test(String(record[F.f] ?? ''))) {
      this.#passed ??= { rows: 0, line: number };
      this.#passed.rows++;
      return null;
    }
    const slack = this.#separator === BLANKS ? 0 : 1;
    if (Math.abs(cells.length - places.length) > slack)
      throw new HistoryError(`${cells.length} cells in a table of ${places.length} columns: ${excerpt(line)}`, number);
    return record;
  }

  #record(places: readonly number[], cells: readonly string[]): EventRecord {
    const record: EventRecord = new Array(FIELD_COUNT).fill(undefined);
    for (const [at, place] of places.entries()) {
      const cell = (cells[at] ?? '').trim();
      const own = place % OTHER_NAME;
      if (cell === '') continue;
      // Semicolons separate cells where a comma stands in numbers.
      const text = this.#separator === ';' ? cell.replace(/^(-?\d+),(\d+)$/, '$1.$2') : cell;
      if (place === UNKNOWN || (place >= OTHER_NAME && !isVacant(record, own))) {
        if (this.#unknown.looking) this.#unknown.see(this.#columns[at] ?? '', cellValue(text));
      } else record[own] = KEPT_AS_TEXT.has(own) ? text : cellValue(text);
    }
    return record;
  }
}

const quotesIn = (line: string): number => line.split('"').length - 1;

/** The cells of a line; those that hold the separator stand in quotes. */
function cellsOf(line: string, separator: string): string[] {
  if (separator === BLANKS) return line.trim().split(/\s+/);
  if (!line.includes('"')) return line.split(separator);
  const cells: string[] = [];
  for (let at = 0; at <= line.length; ) {
    const quoted = line[at] === '"' ? /^"((?:[^"]|"")*)"/.exec(line.slice(at)) : null;
    const from = quoted === null ? at : at + quoted[0].length;
    const end = line.indexOf(separator, from);
    const to = end < 0 ? line.length : end;
    cells.push(quoted === null ? line.slice(at, to) : (quoted[1] ?? '').replaceAll('""', '"'));
    at = to + 1;
  }
  return cells;
}

/** As what ROW finds. */
function eventCells(cells: readonly string[]): RegExpExecArray | null {
  const at = cells.findIndex((cell, place) => place > 0 && /^\s*:?(?:invoke|ok|fail|info)\s*$/.test(cell));
  const f = cells[at + 1]?.trim() ?? '';
  if (at < 0 || !/^:?[a-zA-Z][\w-]*$/.test(f)) return null;
  // Before a number may stand what a logger prints.
  const before = cells[at - 1]?.trim() ?? '';
  const who = /\s(\d+)$/.exec(before)?.[1] ?? before;
  const type = cells[at]?.trim() ?? '';
  const found = [
    cells.join(),
    who,
    type,
    f,
    cells
      .slice(at + 2)
      .join(' ')
      .trim(),
  ];
  return Object.assign(found, { index: 0, input: '' }) as unknown as RegExpExecArray;
}

/** A cell without quotes: a number, nil, true, a list; else text. */
function cellValue(cell: string): Json {
  if (/^(?:-|nil|null|none|undefined|\(nil\)|<(?:nil|null|none)>|#?n\/a)$/i.test(cell)) return null;
  if (/^(?:true|false)$/i.test(cell)) return cell.toLowerCase() === 'true';
  if (!/^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?$|[[{"])/.test(cell)) return cell;
  try {
    // Sets, as Python and PostgreSQL print them.
    const reader = ValueReader.of(cell.replace(/^\{([^:{}]*)\}$/, '[$1]'));
    const value = reader.value(0);
    return reader.next() === -1 ? value : cell;
  } catch (error) {
    if (error instanceof HistoryError) return cell;
    throw error;
  }
}

/** The EDN value at the start of the text, and what is left of it. What did not happen may carry anything. */
function readValue(text: string, line: number, lenient: boolean): [Json, string] {
  // Most values need no reader.
  if (text === 'nil') return [null, ''];
  if (/^(?:0|[1-9]\d{0,8})$/.test(text)) return [Number(text), ''];
  const reader = ValueReader.of(text);
  try {
    const value = reader.value(0);
    return [value, reader.restOfLine().trim()];
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    if (lenient) return [null, text.trim()];
    throw new HistoryError(`the value ${excerpt(text)} is not EDN (${error.message.replace(/^line \d+: /, '')})`, line);
  }
}
