/** The rows of Jepsen's log and history.txt: process, type, function and value, with any prefix or separator. */

import type { Json } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { excerpt, HistoryError } from '../format.ts';
import { CR, LF, TAB } from './bytes.ts';
import { SEPARATORS, splitCells } from './cells.ts';
import { type RecordLayout, type RecordValues, rowLayout } from './record.ts';
import { ValueReader } from './value-reader.ts';

const ROW = /(?:^|\s)(:?[^\s:]+)[ \t]+(:(?:invoke|ok|fail|info))[ \t]+(:[^\s]+)(?:[ \t]+(.*))?$/s;
/** Like ROW, but without colons. Only numbers and timestamps may precede the event. */
const ROW_WITHOUT_COLONS =
  /^\s*(?:[\d:.,TZ/-]+[ \t]+)*(\d+)[ \t]+(invoke|ok|fail|info)[ \t]+([a-z][\w-]*)(?:[ \t]+(.*))?$/s;
/**
 * Matches a malformed or truncated event. The signs are a type after a tab, a process with a keyword in one of the next
 * two tab-separated fields, or a jepsen.util log line with any whitespace between its fields.
 */
const DAMAGED_ROW = new RegExp(
  [
    /\t:(?:invoke|ok|fail|info)\b/,
    /(?:^|\s)(?:\d+|:[^\s:]+)\t(?::|[^\t]*\t:)/,
    /jepsen\.util\s*[-:]?\s+(?:(?:\d+|:[^\s:]+)[ \t]+:|\d+\s*$)/,
  ]
    .map(({ source }) => source)
    .join('|'),
);
const EXPECTED = 'expected process, :type, :f and value separated by tabs, like "0\\t:invoke\\t:read\\tnil"';
const PLAIN_LAYOUT = rowLayout('rows');
const PREFIXED_LAYOUT = rowLayout('log rows');

export interface LineRecord {
  readonly layout: RecordLayout;
  readonly values: RecordValues;
  /** Whether the row was in a spreadsheet's form. */
  readonly inCells?: boolean;
}

/** What Jepsen's old logs have before each row. */
const LOG_PREFIX = Object.assign(ValueReader.of('INFO  jepsen.util - '), { position: 20 }).literalSince(0, 1);

/** Reads a row with a plain value from its bytes into `values`. Null for any other line: the caller must rewind. */
export function readUsualRow(reader: ValueReader, values: (Json | undefined)[]): RecordLayout | null {
  const layout = reader.take(LOG_PREFIX) ? PREFIXED_LAYOUT : PLAIN_LAYOUT;
  for (let at = 0; at < 4; at++) {
    values[at] = reader.readPlainValue();
    if (values[at] === undefined || (at < 3 && !reader.takeByte(TAB))) return null;
  }
  const type = values[1];
  const value = values[3];
  const isFailure = type === ':fail' || type === ':info';
  const isEvent = typeof values[0] === 'number' && (isFailure || type === ':invoke' || type === ':ok');
  if (!isEvent || typeof values[2] !== 'string' || (reader.peek(0) !== LF && reader.peek(0) !== CR)) return null;
  values[4] = isFailure && typeof value === 'string' ? value.slice(1) : undefined;
  if (values[4] !== undefined) values[3] = null;
  return layout;
}

/**
 * Null for other text. A word such as "ok" may occur in any table, so completions in a spreadsheet's form count only
 * after an earlier row in that form (`hadCells`).
 */
export function parseJepsenRow(line: string, lineNumber: number, hadCells: boolean): LineRecord | null {
  const match = ROW.exec(line) ?? ROW_WITHOUT_COLONS.exec(line);
  const [processText = '', type = '', f = '', rest = ''] =
    match?.slice(1) ?? (hadCells || /invoke|:info/.test(line) ? splitSpreadsheetRow(line) : []);
  if (type === '') return null;
  // A spreadsheet may write process 3 as 3.0 or 3.00E+00.
  const process = /^\d+(?:\.0*)?(?:[eE]\+?0+)?$/.test(processText) ? Number(processText) : processText;
  // Other programs log these words too, but Jepsen separates them with tabs.
  const isAmidText = line.trimStart() !== line.slice(line.indexOf(processText)) && !DAMAGED_ROW.test(line);
  if (typeof process === 'string' && (isAmidText || processText === ':type')) return null;
  const prefix = line.slice(
    0,
    match === null ? line.indexOf(processText) : match.index + match[0].indexOf(processText),
  );
  const needsValue = /ok$/.test(type) || (/invoke$/.test(type) && !isRead(f.replace(/^:/, '')));
  // Jepsen prints a value for every event. Allow it to be omitted only where it can be inferred.
  if (rest.trim() === '' && process !== ':nemesis' && needsValue)
    throw new HistoryError(`${excerpt(line)} has no value (write nil for none); ${EXPECTED}`, lineNumber);
  const isFailure = /(?:fail|info)$/.test(type);
  const [value, after] = parseLeadingValue(rest.trim(), lineNumber, isFailure);
  // Any text after the value is the error, which Jepsen prints after a tab.
  if (needsValue && after !== '' && !rest.includes('\t'))
    throw new HistoryError(
      `${excerpt(rest)} is more than one value; expected one, like [x 1] for a key and a value`,
      lineNumber,
    );
  // Older logs print the error instead of the value: `:info :cas :timed-out`.
  const error = isFailure && typeof value === 'string' && value.startsWith(':') ? value.slice(1) : undefined;
  return {
    layout: /^[\s"]*(?:\d+\s+)?$/.test(prefix) ? PLAIN_LAYOUT : PREFIXED_LAYOUT,
    values: [process, type, f, error === undefined ? value : null, after || error],
    inCells: match === null,
  };
}

/** A line of a file that is known to be Jepsen's log. Null for other text. Throws HistoryError for a damaged row. */
export function readLogRow(line: string, lineNumber: number): LineRecord | null {
  const row = parseJepsenRow(line, lineNumber, false);
  if (row === null) requireNotDamagedRow(line, lineNumber);
  return row;
}

/** Throws HistoryError for a line that is no record, but looks like a damaged row. */
export function requireNotDamagedRow(line: string, lineNumber: number): void {
  if (DAMAGED_ROW.test(line)) throw new HistoryError(`${excerpt(line)}; ${EXPECTED}`, lineNumber);
}

/** An event type between separators. Other lines, such as JSON in a log, are not worth splitting. */
const TYPE_CELL = /[;,\t|][\s"]*:?(?:invoke|ok|fail|info)[\s"]*[;,\t|]/;

/** A row that went through a spreadsheet, which uses other separators and may quote its cells. Empty for other text. */
function splitSpreadsheetRow(line: string): string[] {
  for (const separator of TYPE_CELL.test(line) ? SEPARATORS : []) {
    const cells = splitCells(line, separator)?.map((cell) => cell.trim()) ?? [];
    const at = cells.findIndex((cell, index) => index > 0 && /^:?(?:invoke|ok|fail|info)$/.test(cell));
    const [before = '', type = '', f = '', ...rest] = at < 0 ? [] : cells.slice(at - 1);
    // The process number may follow a log prefix.
    if (/^:?[a-zA-Z][\w-]*$/.test(f)) return [/\s(\d+)$/.exec(before)?.[1] ?? before, type, f, rest.join(' ')];
  }
  return [];
}

/** Parses the leading EDN value, and returns it with the remaining text. A failure may carry anything. */
function parseLeadingValue(text: string, line: number, isFailure: boolean): [value: Json, after: string] {
  if (text === '' || /^:[a-z-]+$/.test(text)) return [text || null, ''];
  const reader = ValueReader.of(text);
  try {
    return [reader.value(0), reader.restOfLine().trim()];
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    if (isFailure) return [null, text];
    throw new HistoryError(`the value ${excerpt(text)} is not EDN (${error.what})`, line);
  }
}
