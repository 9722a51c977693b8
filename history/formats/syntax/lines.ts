/** Finds the record in a line of a log: a map, a row of Jepsen's, or `name=value` fields. */

import type { FieldNames } from '../dialect/field-names.ts';
import { parseEventType } from '../dialect/vocabulary.ts';
import { type LineRecord, parseJepsenRow, requireNotDamagedRow } from './jepsen-rows.ts';
import { JSON_OBJECT, MapParser } from './maps.ts';
import type { RecordLayout } from './record.ts';
import { ValueReader } from './value-reader.ts';

/** Matches an event's type field if it comes before any nested map. */
export const EVENT_TYPE_FIELD = /^(?:[^{]*\{)?[^{]*[:"]type"?\s*:?\s*[:"]+(?:invoke|ok|fail|info)\b/;
/** Matches a field of a structured log line: client=1 op=read key="a b". */
const FIELD_OF_LOG = /(?:^|[\s,[({])([\w.-]+)=("(?:[^"\\]|\\.)*"|\[[^\]]*\]|\S*?)(?=[,;)}\]]*(?:\s|$)|,[\w.-]+=)/g;
/** Matches the first brace of a line, if it opens a JSON object or a whole EDN map. */
const MAP_AFTER_PREFIX = /\{(?<=^[^{]*\{)(?<!=\{)(?:\s*"[^"]*"\s*:|:.*\}\s*$)/;

/** A dictionary as Python prints it: like JSON, but with single quotes. */
const PYTHON = /\{'\w+': /;
const convertPythonToJson = (text: string): string =>
  text
    .replaceAll("'", '"')
    .replace(/\bNone\b/g, 'null')
    .replace(/\b(?:True|False)\b/g, (word) => word.toLowerCase());

/** A struct as Go prints it: {Client:1 Op:read}. */
const GO = /\{[A-Za-z]\w*:[^\s:]/;
const convertGoToNameValue = (text: string): string => text.replace(/([\s{])([A-Za-z]\w*):(?=\S)/g, '$1$2=');
export const PYTHON_OR_GO_MAP = new RegExp(`^(?:${PYTHON.source}|${GO.source})`);

const findJsonNames = (text: string): string[] =>
  /" ?:/.test(text) ? [...text.matchAll(/"([^"]+)"\s*:/g)].map(([, name = '']) => name) : [];

export class LineParser {
  readonly #fields: FieldNames;
  readonly #maps: MapParser;
  readonly #layouts = new Map<string, RecordLayout>();
  #hadCells = false;

  constructor(fields: FieldNames) {
    this.#fields = fields;
    this.#maps = new MapParser(fields, 'log');
  }

  /** Null for other text. Throws HistoryError for a damaged record. */
  read(given: string, line: number): LineRecord | null {
    const text = PYTHON.test(given) ? convertPythonToJson(given) : GO.test(given) ? convertGoToNameValue(given) : given;
    if (text.includes('{') && (EVENT_TYPE_FIELD.test(text) || this.#fields.canFormRecord(findJsonNames(text))))
      return this.#parseMap(text.slice(text.indexOf('{')), line);
    const row = parseJepsenRow(text, line, this.#hadCells);
    this.#hadCells ||= row?.inCells === true;
    const mapStart = row === null && this.#fields.isMapped ? text.search(MAP_AFTER_PREFIX) : -1;
    if (mapStart >= 0) return this.#parseMap(text.slice(mapStart), line);
    const record = row ?? (text.includes('=') ? this.#parseNameValuePairs(text) : null);
    if (record === null) requireNotDamagedRow(text, line);
    return record;
  }

  #parseMap(map: string, line: number): LineRecord {
    const reader = Object.assign(ValueReader.of(map), { json: JSON_OBJECT.test(map), line });
    return { layout: this.#maps.read(reader), values: this.#maps.values };
  }

  #parseNameValuePairs(text: string): LineRecord | null {
    const found = [...text.matchAll(FIELD_OF_LOG)];
    const names = found.map(([, name = '']) => name);
    const values = found.map(([, , value = '']) => value.replace(/^"|"$/g, '').trim() || undefined);
    // The event type may appear between the log level and the fields.
    const message = /([a-z]+)[:\s]*$/i.exec(text.slice(0, text.indexOf(`${names[0]}=`)))?.[1] ?? '';
    if (!this.#fields.canFormRecord(names) && !/^(?:info|error)$/i.test(message) && parseEventType(message) !== null) {
      names.push('type');
      values.push(message);
    }
    if (this.#fields.isMapped ? names.length < 2 : !this.#fields.canFormRecord(names)) return null;
    const layout = this.#layouts.get(names.join()) ?? { syntax: 'name=value', names, cells: { decimalComma: false } };
    this.#layouts.set(names.join(), layout);
    return { layout, values };
  }
}
