/**
 * Applies a user's map (`--map FILE`) to the records of a history file. It stands between the parsers and the reader,
 * so it works for every syntax, and what the map returns is read as if the file had held it on that line.
 */

import { cloneViaJson, describeNonJsonPart, hasToJson } from '../../../runtime/plain-data.ts';
import { messageOf, WrongResultError } from '../../../runtime/user-code/user-results.ts';
import { encodeBigInt } from '../../large-integers.ts';
import { formatNames } from '../../lists.ts';
import { isRecord, type Json } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { FieldNames } from '../dialect/field-names.ts';
import * as FIELD from '../dialect/slots.ts';
import { isNoError, parseEventType, parseOutcome, saysFailed } from '../dialect/vocabulary.ts';
import { HistoryError, type RecordMap, shortJson } from '../format.ts';
import type { ReadAudit } from '../read-audit.ts';
import { parseCell, replaceDecimalComma } from '../syntax/cells.ts';
import type { RecordLayout, RecordSink, RecordValues } from '../syntax/record.ts';
import { describeDuplicateKey } from '../syntax/value-reader.ts';

type FileRecord = { readonly [name: string]: Json | undefined };

interface FailureField {
  readonly owner: FileRecord;
  readonly name: string;
  readonly path: string;
  readonly value: Json;
}

export const SKIPPED_BY_MAP = 'records that the map skipped';
export const EXPECTED_OF_MAP =
  'an operation { process, f, key, value, result, start, end }, an event { process, type, f, key, value, time }, or null to skip the record';
/** If one of these is missing throughout, another history is judged. A run without failures has no `error`. */
const ESSENTIAL_FIELD = /^(?:process|key|value|result|time|end|completedAt)(?:_|$)/;

export class RecordMapper implements RecordSink {
  readonly #map: RecordMap;
  readonly #sink: RecordSink;
  readonly #audit: ReadAudit;
  /** For each layout of the file, the layouts of the map's results, by their names. */
  readonly #layouts = new WeakMap<RecordLayout, Map<string, RecordLayout>>();
  readonly #namesInFile = new Set<string>();
  /** The fields that have held an object. What the map reads inside them is not tracked. */
  readonly #namesOfObjects = new Set<string>();
  readonly #namesRead = new Set<string>();
  /** The first line on which each returned field was undefined; null once it has had a value. */
  readonly #undefinedSince = new Map<string, number | null>();
  readonly #fieldNames = new FieldNames({});
  /** By path, the first failure that the map turned into a success; null once the map has read it. */
  readonly #droppedFailures = new Map<string, HistoryError | null>();
  readonly #readTracker: ProxyHandler<FileRecord> = {
    get: (record, name) => {
      if (typeof name === 'string') this.#namesRead.add(name);
      return Reflect.get(record, name);
    },
  };

  constructor(map: RecordMap, sink: RecordSink, audit: ReadAudit) {
    if (typeof map !== 'function') throw new TypeError('the option "map" must be a function');
    this.#map = map;
    this.#sink = sink;
    this.#audit = audit;
  }

  get hasRecords(): boolean {
    return this.#sink.hasRecords;
  }

  add(layout: RecordLayout, values: RecordValues, line: number): void {
    const record = buildRecord(layout, values);
    if (record.process === ':nemesis' || record.process === 'nemesis') {
      this.#sink.add(layout, values, line);
      return;
    }
    const layouts = this.#layouts.get(layout) ?? this.#registerLayout(layout, line);
    if (layout.cells === undefined)
      for (const name of layout.names) if (isRecord(record[name])) this.#namesOfObjects.add(name);
    const results = this.#callMapWatchingFailures(record, line);
    if (results.length === 0) this.#audit.ignore(SKIPPED_BY_MAP, line);
    for (const result of results) {
      const names = this.#listDefinedNames(result, line);
      const key = names.join('\0');
      const resultLayout = layouts.get(key) ?? { syntax: layout.syntax, isJson: layout.isJson === true, names };
      layouts.set(key, resultLayout);
      // The map may use an object again for the next record.
      const copies = names.map((name) => copyAsJson(result[name]));
      this.#sink.add(resultLayout, copies, line);
    }
  }

  #registerLayout(layout: RecordLayout, line: number): Map<string, RecordLayout> {
    const names = new Set<string>();
    for (const name of layout.names.filter((name) => name !== '')) {
      if (names.has(name)) throw new HistoryError(describeDuplicateKey(name), line);
      names.add(name);
      this.#namesInFile.add(name);
    }
    const layouts = new Map<string, RecordLayout>();
    this.#layouts.set(layout, layouts);
    return layouts;
  }

  /** The fields, at any depth, that would make the call a failure if the file were read without a map. */
  #findFailures(owner: FileRecord, prefix = ''): FailureField[] {
    const found: FailureField[] = [];
    for (const name in owner) {
      const value = owner[name] ?? null;
      const slot = this.#fieldNames.resolve(name)?.slot;
      if (reportsFailure(slot, value)) found.push({ owner, name, value, path: prefix + name });
      else if (isRecord(value) && slot !== FIELD.value) found.push(...this.#findFailures(value, `${prefix}${name}.`));
    }
    return found;
  }

  #callMapWatchingFailures(record: FileRecord, line: number): FileRecord[] {
    const failures = this.#findFailures(record).filter(({ path }) => this.#droppedFailures.get(path) !== null);
    for (const failure of failures) watchField(failure, () => this.#droppedFailures.set(failure.path, null));
    const results = this.#callMap(record, line);
    for (const { path, value } of failures) {
      if (this.#droppedFailures.has(path) || !results.some((result) => this.#isSuccess(result, value))) continue;
      const message =
        `"${path}" is ${shortJson(value)}, but the map never reads it, so the call would count as a success; ` +
        `return it as "error", or use it to choose the "outcome"`;
      this.#droppedFailures.set(path, new HistoryError(message, line));
    }
    return results;
  }

  /** Whether the result is a success. A read of nothing rightly stands for the failure "not found". */
  #isSuccess(result: FileRecord, failure: Json): boolean {
    const fields = new Map(
      Object.entries(result).map(([name, value]) => [this.#fieldNames.resolve(name)?.slot, value]),
    );
    const has = (slot: number): boolean => (fields.get(slot) ?? null) !== null;
    if (this.#findFailures(result).length > 0) return false;
    if (parseOutcome(failure) === 'absent' && isRead(String(fields.get(FIELD.f)).toLowerCase())) return false;
    return has(FIELD.type)
      ? parseEventType(fields.get(FIELD.type)) === 'ok'
      : has(FIELD.completedAt) || has(FIELD.duration);
  }

  /** Throws HistoryError if the map left out a field that reports failures. */
  requireNoDroppedFailure(): void {
    for (const [path, error] of this.#droppedFailures) if (error !== null && !this.#namesRead.has(path)) throw error;
  }

  #callMap(record: FileRecord, line: number): FileRecord[] {
    try {
      const returned: unknown = this.#map(new Proxy(record, this.#readTracker));
      const results = (Array.isArray(returned) ? returned : [returned]).filter((result) => result !== null);
      for (const result of results) {
        if (Object.prototype.toString.call(result) !== '[object Object]')
          throw new WrongResultError(returned, EXPECTED_OF_MAP);
        for (const name in result) {
          const part = describeNonJsonPart(result[name], isSerializable);
          if (part !== null) throw new Error(`it returned ${part} in "${name}", which is not a JSON value`);
        }
      }
      return results;
    } catch (cause) {
      throw Object.assign(new HistoryError(`the map failed: ${messageOf(cause)}`, line), { cause });
    }
  }

  #listDefinedNames(result: FileRecord, line: number): string[] {
    const names = Object.keys(result);
    for (const name of names) {
      if (result[name] !== undefined) this.#undefinedSince.set(name, null);
      else if (!this.#undefinedSince.has(name)) this.#undefinedSince.set(name, line);
    }
    return names.filter((name) => result[name] !== undefined);
  }

  /** Throws HistoryError if a field never had a value, and the map read a name that the file lacks, or an object. */
  requireNoMisspeltName(): void {
    const missing = [...this.#namesRead].filter((name) => !this.#namesInFile.has(name));
    const [field] = this.#listEmptyFields().filter((name) => ESSENTIAL_FIELD.test(name));
    const objects = [...this.#namesRead].filter((name) => this.#namesOfObjects.has(name));
    if (field === undefined || missing.length + objects.length === 0) return;
    const hint =
      missing.length > 0
        ? `it reads ${formatNames(missing)}, but the file has ${formatNames([...this.#namesInFile])}`
        : `check the names that it reads inside ${formatNames(objects)}, or leave "${field}" out`;
    throw new HistoryError(
      `the map's "${field}" is undefined for every record; ${hint}`,
      this.#undefinedSince.get(field),
    );
  }

  #listEmptyFields(): string[] {
    return [...this.#undefinedSince].flatMap(([name, line]) => (line === null ? [] : name));
  }

  get notes(): string[] {
    const unread = [...this.#namesInFile].filter((name) => !this.#namesRead.has(name));
    const empty = this.#listEmptyFields();
    return [
      ...(unread.length > 0 ? [`fields that the map did not read are not judged: ${formatNames(unread)}`] : []),
      ...(empty.length > 0 ? [`fields that the map always left undefined: ${formatNames(empty)}`] : []),
    ];
  }
}

function reportsFailure(slot: number | undefined, value: Json): boolean {
  if (slot === FIELD.error) return !isNoError(value);
  return slot === FIELD.failed ? saysFailed(value) : slot === FIELD.outcome && (parseOutcome(value) ?? 'ok') !== 'ok';
}

/** Calls `onUse` when the field is first read or set. It is then a plain field again. */
function watchField({ owner, name, value }: FailureField, onUse: () => void): void {
  const set = (next: Json): Json => {
    onUse();
    Object.defineProperty(owner, name, { value: next, writable: true });
    return next;
  };
  Object.defineProperty(owner, name, { get: () => set(value), set });
}

/** An invalid date would silently become null. */
const isSerializable = (part: unknown): boolean =>
  typeof part === 'bigint' || (hasToJson(part) && cloneViaJson(part) !== null);

const copyAsJson = (value: unknown): Json =>
  typeof value === 'object' ? JSON.parse(JSON.stringify(value, encodeBigInt)) : (encodeBigInt('', value) as Json);

function buildRecord({ names, cells }: RecordLayout, values: RecordValues): FileRecord {
  const parse = (value: Json | undefined): Json | undefined =>
    cells === undefined || typeof value !== 'string'
      ? value
      : parseCell(cells.decimalComma ? replaceDecimalComma(value) : value);
  return Object.fromEntries(names.map((name, at) => [name, parse(values[at])]));
}
