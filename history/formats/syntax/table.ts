/** Parses a history in the form of a table with a header row, such as the CSV or TSV that a spreadsheet saves. */

import type { FieldNames } from '../dialect/field-names.ts';
import * as FIELD from '../dialect/slots.ts';
import { parseEventType } from '../dialect/vocabulary.ts';
import { excerpt, HistoryError } from '../format.ts';
import type { ReadAudit } from '../read-audit.ts';
import { describeInvalidUtf8 } from './byte-reader.ts';
import { BLANKS, SEPARATORS, splitCells } from './cells.ts';
import type { RecordLayout, RecordValues } from './record.ts';
import type { ValueReader } from './value-reader.ts';

const CELL_LINES_MAX = 1000;
const UNCLOSED_QUOTE =
  'a quoted cell starts here and has no closing quote: add it, or write a quote that belongs to the value as in """a"';
const OTHER_ROWS = 'rows without an operation';
/** Tells a header from data and prose: at most three words, which do not begin with a digit. */
const COLUMN_NAME = /^(?:[^\s\d[{]\S*(?: \S+){0,2})?$/;

export class TableParser {
  readonly layout: RecordLayout;
  readonly #separator: string;
  readonly #audit: ReadAudit;
  /** The columns of which an operation fills at least one, and those of its function. */
  readonly #typeAndTimeColumns: readonly number[];
  readonly #functionColumns: readonly number[];
  readonly #isMapped: boolean;
  readonly #cells: (string | number | undefined)[] = [];
  #isFirst = true;

  /** The table that this line is the header of. Without a map, it must name a function, and a type or a start. */
  static fromHeader(line: string, lineNumber: number, fields: FieldNames, audit: ReadAudit): TableParser | null {
    for (const separator of [...SEPARATORS, BLANKS]) {
      const cells = line.includes(separator) ? splitCells(line, separator) : [];
      const names = (cells ?? line.replaceAll('"', '').split(separator)).map((cell) => cell.trim());
      // Ordinary prose may contain these words too.
      const isProse = separator === BLANKS && (names.length < 4 || !names.every((name) => fields.isField(name)));
      if (isProse || !fields.canFormRecord(names)) continue;
      if (cells === null) throw new HistoryError(UNCLOSED_QUOTE, lineNumber);
      return new TableParser(names, separator, fields, audit);
    }
    for (const separator of fields.isMapped ? SEPARATORS : []) {
      const names = splitCells(line, separator)?.map((cell) => cell.trim()) ?? [];
      if (names.filter(Boolean).length >= 3 && names.every((name) => COLUMN_NAME.test(name)))
        return new TableParser(names, separator, fields, audit);
    }
    return null;
  }

  private constructor(names: readonly string[], separator: string, fields: FieldNames, audit: ReadAudit) {
    this.layout = { syntax: 'table', names, cells: { decimalComma: separator === ';' } };
    this.#separator = separator;
    this.#audit = audit;
    this.#isMapped = fields.isMapped;
    const columnsOf = (...slots: number[]): number[] =>
      names.flatMap((name, at) => (slots.includes(fields.slotOf(name)) ? at : []));
    this.#typeAndTimeColumns = columnsOf(FIELD.type, FIELD.time, FIELD.invokedAt, FIELD.completedAt);
    this.#functionColumns = columnsOf(FIELD.f);
  }

  /** Null for a row that holds no record. */
  readRow(reader: ValueReader): RecordValues | null {
    const { position, line } = reader;
    const cells = this.#cells;
    const count = this.#separator === BLANKS ? 0 : reader.readCells(this.#separator.charCodeAt(0), cells);
    const time = this.#typeAndTimeColumns[0] ?? 0;
    const isRegular =
      count === this.layout.names.length && cells[time] !== undefined && cells[time] !== this.layout.names[time];
    if (isRegular && !this.#isFirst) return cells;
    reader.rewind(position, line);
    return this.#readIrregularRow(reader);
  }

  /** A quoted cell may span several lines. */
  #readIrregularRow(reader: ValueReader): RecordValues | null {
    const { line } = reader;
    let text = reader.restOfLine();
    reader.endLine();
    let split = splitCells(text, this.#separator);
    for (let lines = 1; split === null; lines++) {
      reader.requireBuffered(1);
      if (reader.rest === 0 || lines === CELL_LINES_MAX) throw new HistoryError(UNCLOSED_QUOTE, line);
      const more = reader.restOfLine();
      reader.endLine();
      text += `\n${more}`;
      if (more.includes('"')) split = splitCells(text, this.#separator);
    }
    if (!reader.isLineUtf8) throw new HistoryError(describeInvalidUtf8(text), line);
    const { names } = this.layout;
    const cells = split.map((cell) => cell.trim() || undefined);
    // Concatenated tables repeat their header.
    if (cells.every((cell, at) => cell === undefined || cell === names[at])) return null;
    // The header may be followed by a row of units or a divider, and the table by notes or totals.
    // A map gets all but the divider.
    const holdsNoOperation =
      (this.#isFirst &&
        !(this.#isMapped ? /[\p{L}\d]/u : /\d/).test(text) &&
        cells.every((cell) => parseEventType(cell) === null)) ||
      (!this.#isMapped &&
        this.#typeAndTimeColumns.every((at) => cells[at] === undefined) &&
        !this.#functionColumns.some((at) => /[a-z]/i.test(cells[at] ?? '')));
    this.#isFirst = false;
    if (holdsNoOperation && /[\p{L}\d]/u.test(text)) this.#audit.ignore(OTHER_ROWS, line);
    if (holdsNoOperation) return null;
    const extra = cells.length - names.length;
    if (extra === 0) return cells;
    // A cell too many or too few shifts the columns, unless it is an empty one at the end. The file cannot tell which
    // it was.
    if (this.#separator === BLANKS || Math.abs(extra) > 1 || cells[names.length] !== undefined) {
      const hint = text.includes('\n')
        ? '; a quoted cell runs on into the next line, so a closing quote may be missing'
        : '';
      throw new HistoryError(
        `${cells.length} cells in a table of ${names.length} columns: ${excerpt(text)}${hint}`,
        line,
      );
    }
    this.#audit.assume(
      extra > 0
        ? 'rows with one cell more than the header are taken to end in an empty cell'
        : 'rows with one cell fewer than the header are taken to lack the last column',
      line,
    );
    return cells;
  }
}
