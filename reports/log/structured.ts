/**
 * Reads structured log lines, so that they can be shown by level and message: the JSON of zap, slog, pino, logrus and
 * MongoDB, and logfmt. A line that lacks a level or a message is plain text, and stays as it is.
 */

import { isRecord, type Json } from '../../history/operation.ts';
import type { LogLine } from '../../history/trial-records.ts';

export interface ReadableLine {
  /** Such as "[warn] lost the leader". The level "info" is left out. */
  readonly message: string;
  /** Such as "term=3 peer=n2". Empty for plain text. */
  readonly fields: string;
}

type Fields = { readonly [name: string]: Json };

const MESSAGE_FIELDS = ['msg', 'message', '@message'];
const LEVEL_FIELDS = ['level', 'lvl', 'severity', '@level', 's'];
/** Loggers add these to every line. */
const ENVELOPE_FIELDS = ['ts', 't', 'time', 'timestamp', '@timestamp', 'caller', 'pid', 'hostname'];
/** The numbers are pino's, and the letters MongoDB's. */
const LEVEL_NAMES = new Map([
  ...Object.entries({ 10: 'trace', 20: 'debug', 30: 'info', 40: 'warn', 50: 'error', 60: 'fatal' }),
  ...Object.entries({ i: 'info', w: 'warn', e: 'error', f: 'fatal', warning: 'warn' }),
  ...['d1', 'd2', 'd3', 'd4', 'd5'].map((name) => [name, 'debug'] as const),
]);
const LOGFMT_PAIR = /([^\s="]+)=(?:"((?:[^"\\]|\\.)*)"|([^\s"]*))(?: +|$)/gy;
const STRING_OR_LONG_NUMBER = /"(?:[^"\\]|\\.)*"?|(-?\d[\d.eE+-]{15,})/g;

export const prefixLevel = (level: string, text: string): string => (level === 'info' ? text : `[${level}] ${text}`);

export function parseLine({ level, text }: LogLine): ReadableLine {
  return parseStructured(text.trim()) ?? { message: prefixLevel(level, text), fields: '' };
}

export function describeLine(line: LogLine): string {
  const { message, fields } = parseLine(line);
  return fields === '' ? message : `${message}  ${fields}`;
}

function parseStructured(text: string): ReadableLine | null {
  try {
    const record = text.startsWith('{"') ? parseJson(text) : parseLogfmt(text);
    return record && toReadableLine(record);
  } catch {
    // The JSON is cut off, or nested too deeply to print.
    return null;
  }
}

/** Reads long numbers as text, because a 64-bit id would be rounded. */
const parseJson = (text: string): Fields =>
  JSON.parse(text.replace(STRING_OR_LONG_NUMBER, (token, number) => (number === undefined ? token : `"${number}"`)));

/** Null unless the whole text consists of pairs. */
function parseLogfmt(text: string): Fields | null {
  if (text.replace(LOGFMT_PAIR, '') !== '') return null;
  return Object.fromEntries(
    [...text.matchAll(LOGFMT_PAIR)].map(([, name, quoted, bare]) => [
      name,
      bare ?? quoted?.replace(/\\(["\\])/g, '$1'),
    ]),
  );
}

function toReadableLine(record: Fields): ReadableLine | null {
  const messageField = MESSAGE_FIELDS.find((name) => typeof record[name] === 'string');
  const levelField = LEVEL_FIELDS.find((name) => ['string', 'number'].includes(typeof record[name]));
  if (messageField === undefined || levelField === undefined) return null;
  const level = String(record[levelField]).toLowerCase();
  const hidden = [messageField, levelField, ...ENVELOPE_FIELDS];
  // MongoDB keeps a line's own fields in `attr`.
  const { attr = null } = record;
  const fields =
    levelField === 's' && isRecord(attr)
      ? Object.entries(attr)
      : Object.entries(record).filter(([name]) => !hidden.includes(name));
  return {
    message: prefixLevel(LEVEL_NAMES.get(level) ?? level, String(record[messageField]).trimEnd()),
    fields: fields.map(([name, value]) => `${name}=${formatValue(value)}`).join(' '),
  };
}

const formatValue = (value: Json): string =>
  typeof value === 'string' && /^[^\s"]+$/.test(value) ? value : JSON.stringify(value);
