/** The cells of a line, as spreadsheets and loggers write them. */

import { CsvError, parse } from 'csv-parse/sync';
import type { Json } from '../../operation.ts';
import { HistoryError } from '../format.ts';
import { ValueReader } from './value-reader.ts';

export const SEPARATORS = [';', ',', '\t', '|'];
/** Columns may also be separated by spaces, provided that no cell is empty. */
export const BLANKS = ' ';

/**
 * The trimmed cells of one row, or null if a quoted cell is not closed. A row of one line may have stray quotes, which
 * stay in its cells. A row of several lines may not, or two stray quotes would join the rows between them.
 */
export function splitCells(row: string, separator: string): string[] | null {
  if (separator === BLANKS) return row.trim().split(/\s+/);
  // Setting up the parser takes longer than all else that is done with a row.
  if (!row.startsWith('"') && !row.includes(`${separator}"`)) return row.split(separator).map((cell) => cell.trim());
  try {
    const isOneLine = !row.includes('\n');
    const [cells = []] = parse(row, { delimiter: separator, relax_quotes: isOneLine, rtrim: !isOneLine });
    // The parser takes a quote for a stray one even if only padding follows it.
    return cells.map((cell) => cell.replace(/^"(.*)"\s+$/, '$1').trim());
  } catch (error) {
    if (error instanceof CsvError) return null;
    throw error;
  }
}

export const replaceDecimalComma = (cell: string): string => cell.replace(/^(-?\d+),(\d+(?:E[+-]\d+)?)$/, '$1.$2');

/** Parses a cell as a number, nil, boolean or list, and otherwise as a string. */
export function parseCell(cell: string): Json {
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
