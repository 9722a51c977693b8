/** The cells of a line, as spreadsheets and loggers write them. */

import type { Json } from '../../operation.ts';
import { HistoryError } from '../format.ts';
import { ValueReader } from './value-reader.ts';

export const SEPARATORS = [';', ',', '\t', '|'];
/** Columns may also be separated by spaces, provided that no cell is empty. */
export const BLANKS = ' ';

/** A cell that contains the separator is quoted. */
export function splitCells(line: string, separator: string): string[] {
  if (separator === BLANKS) return line.trim().split(/\s+/);
  // Even without quotes, this loop is faster than `split`.
  const cells: string[] = [];
  for (let at = 0; at <= line.length;) {
    const quoted = line[at] === '"' ? /^"((?:[^"]|"")*)"/.exec(line.slice(at)) : null;
    const end = line.indexOf(separator, at + (quoted?.[0].length ?? 0));
    const to = end < 0 ? line.length : end;
    cells.push(quoted === null ? line.slice(at, to) : (quoted[1] ?? '').replaceAll('""', '"'));
    at = to + 1;
  }
  return cells;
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
