/** The cells of a line, as spreadsheets and loggers write them. */

import Papa from 'papaparse';
import { isRecord, type Json } from '../../operation.ts';
import { HistoryError } from '../format.ts';
import { ValueReader } from './value-reader.ts';
import { WORD_BYTES_MAX } from './word-cache.ts';

export const SEPARATORS = [';', ',', '\t', '|'];
/** Columns may also be separated by spaces, provided that no cell is empty. */
export const BLANKS = ' ';

/** `Papa.parse` would set up a parser for each row, which takes several times as long as parsing it. */
const PARSERS = new Map<string, Papa.Parser>();

/** The cells of one row, or null if a quoted cell is not closed. */
export function splitCells(row: string, separator: string): string[] | null {
  if (separator === BLANKS) return row.trim().split(/\s+/);
  const parser = PARSERS.getOrInsertComputed(separator, (delimiter) => new Papa.Parser({ delimiter }));
  let parsed: Papa.ParseResult<string[]> = parser.parse(row, 0, false);
  if (parsed.errors.length > 0) parsed = parser.parse(escapeStrayQuotes(row, separator), 0, false);
  return parsed.errors.length > 0 ? null : (parsed.data[0] ?? []);
}

/**
 * Loggers write cells such as `"a" is gone` without escaping them, and the parser has no option for that. A second
 * quote on a later line, or at the start of a cell, is left alone: the first quote was then never closed.
 */
function escapeStrayQuotes(row: string, separator: string): string {
  const quotedCell = new RegExp(`(?<![^${separator}])("(?:[^"]|"")*"(?!"))([^${separator}]*)`, 'g');
  return row.replace(quotedCell, (cell, quoted: string, after: string) => {
    if (after.trim() === '') return quoted;
    return quoted.includes('\n') || quoted.endsWith(`${separator}"`) ? cell : `"${cell.replaceAll('"', '""')}"`;
  });
}

export const replaceDecimalComma = (cell: string): string => cell.replace(/^(-?\d+),(\d+(?:E[+-]\d+)?)$/, '$1.$2');

const MAY_BE_VALUE = /^(?:[-\d[{"(<#]|nil$|null$|none$|undefined$|n\/a$|true$|false$)/i;
/** Cells such as `nil` and `[0 1]` repeat throughout a table. */
const SHORT_CELLS: { [cell: string]: Json | undefined } = Object.create(null);
const SHORT_CELLS_MAX = 4000;
let shortCellCount = 0;

/** Parses a cell as a number, nil, boolean or list, and otherwise as a string. */
export function parseCell(cell: string): Json {
  const known = cell.length > WORD_BYTES_MAX ? undefined : SHORT_CELLS[cell];
  if (known !== undefined) return Array.isArray(known) ? known.slice() : known;
  const value = MAY_BE_VALUE.test(cell) ? parseValue(cell) : cell;
  const isFlat = Array.isArray(value) ? value.every(Number.isFinite) : !isRecord(value);
  if (isFlat && cell.length <= WORD_BYTES_MAX && shortCellCount++ < SHORT_CELLS_MAX)
    SHORT_CELLS[cell] = Array.isArray(value) ? value.slice() : value;
  return value;
}

function parseValue(cell: string): Json {
  if (/^(?:0|[1-9]\d{0,14})$/.test(cell)) return Number(cell);
  if (/^(?:-|nil|null|none|undefined|\(nil\)|<(?:nil|null|none)>|#?n\/a)$/i.test(cell)) return null;
  if (/^(?:true|false)$/i.test(cell)) return cell.toLowerCase() === 'true';
  // Only a number, or text that begins with a bracket, brace or quote, needs the JSON or EDN parser.
  if (!/^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]\d{1,2})?$|[[{"])/.test(cell)) return cell;
  // Sets, as Python and PostgreSQL print them, are lists.
  const text = cell.replace(/^\{([^:{}]*)\}$/, '[$1]');
  return (
    (/^[[{]/.test(text) && !/\{\s*:/.test(text) ? tryParseValue(text, true) : undefined) ??
    tryParseValue(text, false) ??
    cell
  );
}

function tryParseValue(text: string, json: boolean): Json | undefined {
  try {
    const reader = Object.assign(ValueReader.of(text), { json, exactDecimals: true });
    const value = reader.value(0);
    return reader.next() === -1 ? value : undefined;
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}
