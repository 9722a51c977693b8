/**
 * Maps each raw record of a history file to Ordeal's fields. `read` takes a record's names (its layout) and values, and
 * fills `record`, an array with one slot for each field, such as `record[FIELD.key]`. The array is reused for every
 * record.
 *
 * Which name fills which slot is worked out once for each layout, and cached as a `FieldPlan`. Nested objects that hold
 * more fields, such as Porcupine's `Input`, are flattened first.
 */

import { isRecord, type Json } from '../../operation.ts';
import { HistoryError, shortJson } from '../format.ts';
import { parseCell, replaceDecimalComma } from '../syntax/cells.ts';
import type { RecordLayout, RecordValues } from '../syntax/record.ts';
import { describeDuplicateKey } from '../syntax/value-reader.ts';
import { formatColumnsOption, guessFieldNames } from './columns.ts';
import {
  DECLARED_RANK,
  type EventRecord,
  FIELDS,
  type FieldNames,
  type FileColumn,
  normaliseName,
  UNKNOWN_SLOT,
} from './field-names.ts';
import { CALL_WRAPPER_NAME, holdsFields, type ReplyDetector, valueAt } from './nested.ts';
import * as FIELD from './slots.ts';
import { isBlank, type ReportedOutcome, saysFailed } from './vocabulary.ts';

interface DeclaredPath {
  readonly column: FileColumn;
  /** The position of the outermost object. */
  readonly from: number;
  readonly segments: readonly string[];
}

export interface FieldPlan {
  readonly columns: readonly FileColumn[];
  /** The best-ranked column of each field that the layout has. */
  readonly primary: readonly FileColumn[];
  /** Other columns of the same fields, which count where the primary one has no value. */
  readonly secondary: readonly FileColumn[];
  readonly unknown: readonly FileColumn[];
  /** The unknown column that may pair an invocation with its completion. It may as well be the key, or mean nothing. */
  readonly callId: FileColumn | undefined;
  /** All columns of the outcome. */
  readonly outcomes: readonly FileColumn[];
  /** Whether it has a field such as `ok`, `found` or `swapped`. */
  readonly hasFlags: boolean;
  /** The paths in --columns that begin in this layout. Their values are put behind the record's own. */
  readonly paths: readonly DeclaredPath[];
  /** Columns in which an object may hold more fields. */
  readonly flattenableColumns: readonly FileColumn[];
  /** Cached plans for flattened records, keyed by the names in their nested objects. */
  readonly flattenedPlans: Map<string, FieldPlan>;
  /** Whether the whole event stands in such an object, as it does among the fields of a logger. */
  readonly isWrapped: boolean;
  readonly hasUnits: boolean;
  /** One bit for each slot that the plan fills. */
  readonly slotMask: number;
  /** Set once the `ReadAudit` has noted its columns. */
  isSeen: boolean;
}

const KEPT_AS_TEXT: ReadonlySet<number> = new Set([
  FIELD.f,
  FIELD.type,
  FIELD.time,
  FIELD.invokedAt,
  FIELD.completedAt,
  FIELD.duration,
]);
/** These are often split by the kind of operation: `value_written` and `new`. */
const MAY_BE_SPLIT: ReadonlySet<number> = new Set([
  FIELD.value,
  FIELD.result,
  FIELD.expected,
  FIELD.error,
  FIELD.failed,
  FIELD.outcome,
  FIELD.swapped,
]);
/** The earlier name wins. */
const CALL_ID_NAMES = ['opid', 'operationid', 'callid', 'requestid', 'reqid', 'id'];
const FLAG_SLOTS: ReadonlySet<number> = new Set([FIELD.found, FIELD.absent, FIELD.swapped]);
const LENT_SLOTS: ReadonlySet<number> = new Set([FIELD.f, FIELD.type, FIELD.key, FIELD.process]);
const NESTING_SLOTS: ReadonlySet<number> = new Set([FIELD.f, FIELD.value, FIELD.result]);
/**
 * Of several names for one field, the lowest rank wins. The field's own name has this rank, synonyms a higher one, and
 * a name from `--columns` the lower DECLARED_RANK.
 */
const CANONICAL_RANK = 0;
/** Larger than any name's rank, so that the nesting of a column counts before its name. */
const NESTED_RANK_STEP = 10_000;

/** Whether a second name of a field is read too. Beside the field's own name, most others mean something else. */
function isSecondaryColumn({ slot, name, isFlag }: FileColumn, primary: FileColumn): boolean {
  if (slot === FIELD.failed) return true;
  if (!MAY_BE_SPLIT.has(slot) || primary.rank === DECLARED_RANK) return false;
  return (
    primary.rank !== CANONICAL_RANK || isFlag || slot === FIELD.error || slot === FIELD.swapped || /^:?new/i.test(name)
  );
}

export class RecordFields {
  readonly replies: ReplyDetector | undefined;
  readonly names: FieldNames;
  readonly #plans = new WeakMap<RecordLayout, FieldPlan>();
  readonly #parsedCells: (Json | undefined)[] = [];
  #layout: RecordLayout | null = null;
  #planOfLayout: FieldPlan;
  /** These describe the last record. */
  readonly record: EventRecord = FIELDS.map(() => undefined);
  plan: FieldPlan;
  values: RecordValues = [];
  line = 0;
  /** Finds the function of the call that the record completes. A file of events sets it. */
  findOpenFunction = (): string | undefined => undefined;
  /** The record's outcome according to the user's flags. No field overrules it. */
  declaredOutcome: ReportedOutcome | undefined;

  /** Whether the records come from a user's map. */
  readonly isMapped: boolean;

  constructor(names: FieldNames, createReplyDetector?: (fields: RecordFields) => ReplyDetector) {
    this.isMapped = names.isMapped;
    this.names = names;
    this.replies = createReplyDetector?.(this);
    this.plan = this.#planOfLayout = this.#buildPlan([]);
  }

  /**
   * @param mayBeWrapped whether the event may be nested in a logger's object. False if the file's first event was not:
   * a nested event then belongs to a checker's report.
   */
  read(layout: RecordLayout, given: RecordValues, line: number, mayBeWrapped: boolean): EventRecord {
    this.line = line;
    if (layout !== this.#layout) this.#switchLayout(layout);
    const { record, plan: previousPlan } = this;
    this.plan = this.#planOfLayout;
    this.values = layout.cells === undefined ? given : this.#parseCells(given, layout.cells.decimalComma);
    if (this.plan.paths.length > 0) this.#followPaths();
    if (this.plan.flattenableColumns.length > 0 && layout.cells === undefined)
      this.#flattenNested(layout.names.length + this.plan.paths.length, mayBeWrapped && layout.isJson === true);
    const { plan, values } = this;
    // Clear the slots that only the previous record filled, lowest bit first.
    if (plan !== previousPlan)
      for (let staleSlots = previousPlan.slotMask & ~plan.slotMask; staleSlots !== 0; staleSlots &= staleSlots - 1)
        record[31 - Math.clz32(staleSlots & -staleSlots)] = undefined;
    for (let at = 0; at < plan.primary.length; at++) {
      const column = plan.primary[at] as FileColumn;
      record[column.slot] = values[column.at];
    }
    if (plan.secondary.length > 0) this.#readSecondaryColumns();
    if (isRecord(record[FIELD.value])) this.replies?.observeValue(record[FIELD.value] as object);
    return record;
  }

  /** Given `timedOut: false, cancelled: true`, the true value wins. */
  #readSecondaryColumns(): void {
    const { plan, values, record } = this;
    for (const { slot, at } of plan.secondary) {
      const current = record[slot] ?? null;
      const other = values[at];
      const isEmpty = isBlank(current) || (current === false && slot === FIELD.swapped);
      const mayOverwrite =
        slot === FIELD.failed ? !saysFailed(current) : current === null || (isEmpty && Boolean(other));
      if (mayOverwrite && other !== undefined) record[slot] = other;
    }
  }

  columnOf(slot: number): FileColumn | undefined {
    return this.plan.primary.find((column) => column.slot === slot);
  }

  /** The record's function, which may be inside an object that is not flattened yet, or only in its invocation. */
  findFunction(): string {
    const { plan, values } = this;
    const topLevel = values[this.columnOf(FIELD.f)?.at ?? -1] ?? '';
    if (topLevel !== '' && !isRecord(topLevel)) return String(topLevel);
    const inType = this.findOpenFunction() ?? values[this.columnOf(FIELD.type)?.at ?? -1];
    if (typeof inType === 'string' && topLevel === '') return inType;
    for (const { at } of plan.flattenableColumns) {
      const object = values[at];
      if (!isRecord(object)) continue;
      for (const name in object) {
        const slot = this.names.slotOf(name);
        const f = object[name];
        if ((slot === FIELD.f || slot === FIELD.type) && typeof f === 'string') return f;
      }
    }
    return '';
  }

  /** The record's name for a field. */
  nameOf(slot: number): string {
    return this.columnOf(slot)?.name ?? (FIELDS[slot] as string);
  }

  /** Suggests a flag if an unknown field of the record may name its client. */
  clientHint(): string | null {
    const name = guessFieldNames(this.plan.unknown.map((column) => column.name)).get(FIELD.process);
    return name === undefined ? null : `if "${name}" is the client, pass ${formatColumnsOption([['process', name]])}`;
  }

  error(what: string): HistoryError {
    return new HistoryError(what, this.line);
  }

  createFieldError(slot: number, expected: string, value = this.record[slot]): HistoryError {
    return this.error(`"${this.nameOf(slot)}" is ${shortJson(value)}; expected ${expected}`);
  }

  #switchLayout(layout: RecordLayout): void {
    const known = this.#plans.get(layout);
    this.#layout = layout;
    this.#planOfLayout = known ?? this.#buildPlanFromNames(layout.names);
    if (known === undefined) this.#plans.set(layout, this.#planOfLayout);
  }

  #buildPlanFromNames(names: readonly string[]): FieldPlan {
    const paths: DeclaredPath[] = [];
    for (const { name, segments, match } of this.names.paths) {
      const from = names.findIndex((outer) => normaliseName(outer) === segments[0]);
      if (from < 0 || names.includes(name)) continue;
      paths.push({
        from,
        segments: segments.slice(1),
        column: this.#createColumn(name, names.length + paths.length, match),
      });
    }
    const columns = [...names.map((name, at) => this.#createColumn(name, at)), ...paths.map(({ column }) => column)];
    return this.#buildPlan(columns, false, paths);
  }

  #createColumn(name: string, at: number, match = this.names.resolve(name)): FileColumn {
    const { slot = UNKNOWN_SLOT, rank = 0, unit } = match ?? {};
    const isFlag = slot === FIELD.outcome && /(?:^|[.:])(?:ok|succe)/i.test(name);
    return { name, path: name, at, slot, rank, unit, isAlias: rank > 0, isFlag, isText: KEPT_AS_TEXT.has(slot) };
  }

  /** The order of the columns does not matter. */
  #buildPlan(columns: readonly FileColumn[], isWrapped = false, paths: readonly DeclaredPath[] = []): FieldPlan {
    const primary: FileColumn[] = [];
    const secondary: FileColumn[] = [];
    const unknown: FileColumn[] = [];
    const has = (...slots: number[]): boolean => columns.some(({ slot }) => slots.includes(slot));
    // A logger's message is read only as an event's type. Anywhere else it is unread, and may hold data or an outcome.
    const needsMessage = !has(FIELD.type) && !(has(FIELD.f) && has(FIELD.invokedAt, FIELD.completedAt, FIELD.duration));
    for (const column of columns.toSorted((a, b) => a.rank - b.rank || (a.name < b.name ? -1 : 1))) {
      const preferred = primary.find(({ slot }) => slot === column.slot);
      if (
        preferred?.rank === column.rank &&
        (preferred.rank === CANONICAL_RANK || preferred.rank === DECLARED_RANK || preferred.name === column.name)
      )
        throw this.error(describeDuplicateKey(column.name));
      const isRead = column.slot !== UNKNOWN_SLOT && (column.slot !== FIELD.message || needsMessage);
      if (isRead && preferred === undefined) primary.push(column);
      else if (preferred !== undefined && isSecondaryColumn(column, preferred)) secondary.push(column);
      else unknown.push({ ...column, name: column.path });
    }
    const inFileOrder = (list: FileColumn[]): FileColumn[] => list.sort((a, b) => a.at - b.at);
    const names = columns.map(({ name }) => name);
    const mayBeLoggerRecord =
      !primary.some(({ slot }) => slot === FIELD.f) && this.names.resemblesOperation(names) !== 'surely';
    // In Ordeal's format, which the name `invokedAt` identifies, a result is never flattened.
    const mayHoldFields = ({ slot, rank }: FileColumn): boolean =>
      rank === CANONICAL_RANK
        ? slot === FIELD.result && !names.includes('invokedAt')
        : rank > CANONICAL_RANK && NESTING_SLOTS.has(slot);
    const flattenableColumns = [
      ...primary.filter(mayHoldFields),
      ...unknown.filter(
        (column) => mayBeLoggerRecord || (mayHoldFields(column) && CALL_WRAPPER_NAME.test(column.name)),
      ),
    ];
    const outcomes = [...primary, ...secondary].filter(({ slot }) => slot === FIELD.outcome);
    const hasFlags = outcomes.some(({ isFlag }) => isFlag) || primary.some(({ slot }) => FLAG_SLOTS.has(slot));
    const slotMask = primary.reduce((bits, { slot }) => bits | (1 << slot), 0);
    const traits = {
      columns,
      slotMask,
      outcomes,
      hasFlags,
      paths,
      isWrapped,
      isSeen: false,
      hasUnits: primary.some(({ unit }) => unit !== undefined),
    };
    return {
      primary: inFileOrder(primary),
      secondary,
      unknown: inFileOrder(unknown),
      callId: CALL_ID_NAMES.flatMap((id) => unknown.filter(({ name }) => normaliseName(name) === id))[0],
      flattenableColumns,
      flattenedPlans: new Map(),
      ...traits,
    };
  }

  #parseCells(cells: RecordValues, decimalComma: boolean): RecordValues {
    const values = this.#parsedCells;
    const { columns } = this.plan;
    if (values.length !== columns.length) values.length = columns.length;
    for (let at = 0; at < columns.length; at++) {
      const { isText, slot } = columns[at] as FileColumn;
      const cell = cells[at];
      if (typeof cell === 'string') {
        const text = decimalComma ? replaceDecimalComma(cell) : cell;
        values[at] = isText ? text : parseCell(text);
      } else values[at] = typeof cell === 'number' && (slot === FIELD.f || slot === FIELD.type) ? String(cell) : cell;
    }
    return values;
  }

  #followPaths(): void {
    const values = this.values.slice();
    for (const { column, from, segments } of this.plan.paths) {
      values[column.at] = valueAt(values[from], segments);
      // Looking the name up takes it off the list of missing ones.
      if (values[column.at] !== undefined) this.names.resolve(column.name);
    }
    this.values = values;
  }

  /** Replaces objects that hold fields, such as `"args": {"value": 2}` or Porcupine's `Input`, with these fields. */
  #flattenNested(length: number, mayBeWrapped: boolean): void {
    const { plan, values } = this;
    let hasObject = false;
    for (const { at } of plan.flattenableColumns) hasObject ||= isRecord(values[at]);
    if (!hasObject) return;
    // A write may return the object that it stored.
    const topLevel = this.columnOf(FIELD.value);
    if (topLevel?.isAlias === false && isRecord(values[topLevel.at]))
      this.replies?.observeValue(values[topLevel.at] as object);
    const flattened = plan.flattenableColumns.filter(
      (outer) => isRecord(values[outer.at]) && holdsFields(this, outer, values[outer.at] as object, mayBeWrapped),
    );
    if (flattened.length === 0) return;
    const cacheKey = flattened.map(({ at }) => `${at} ${Object.keys(values[at] as object).join('\n')}`).join('\0');
    this.plan = plan.flattenedPlans.get(cacheKey) ?? this.#buildFlattenedPlan(flattened, length);
    this.values = values.slice(0, length).concat(...flattened.map(({ at }) => Object.values(values[at] as object)));
    plan.flattenedPlans.set(cacheKey, this.plan);
  }

  #buildFlattenedPlan(flattened: readonly FileColumn[], length: number): FieldPlan {
    const { plan, values } = this;
    // A request that stays whole only lends the record its function, key and client.
    const whole = this.replies === undefined ? this.columnOf(FIELD.value) : undefined;
    const columns = [...plan.primary, ...plan.secondary, ...plan.unknown].filter(
      (column) => column === whole || !flattened.includes(column),
    );
    let at = length;
    for (const outer of flattened)
      for (const inner of Object.keys(values[outer.at] as object)) {
        const column = this.#createColumn(inner, at++);
        const isLent =
          column.rank === DECLARED_RANK ||
          (LENT_SLOTS.has(column.slot) && !this.columnOf(column.slot === FIELD.type ? FIELD.f : column.slot));
        if (outer === whole && !isLent) continue;
        const path = `${outer.name}.${inner.replace(/^:/, '')}`;
        if (plan.paths.some((declared) => normaliseName(declared.column.name) === normaliseName(path))) continue;
        const slot = outer.slot === FIELD.result ? slotInsideResult(column) : column.slot;
        // A wrapped event's fields go before those of the logger; the fields of an argument after the record's own.
        const rank =
          column.rank + (outer.slot === UNKNOWN_SLOT ? -NESTED_RANK_STEP : NESTED_RANK_STEP * (1 + outer.slot));
        columns.push({ ...column, path, slot, rank });
      }
    return this.#buildPlan(
      columns,
      flattened.some(({ slot }) => slot === UNKNOWN_SLOT),
    );
  }
}

/** A reply's value is the result, and its index is the store's, not the operation's. */
const slotInsideResult = ({ slot }: FileColumn): number =>
  slot === FIELD.value ? FIELD.result : slot === FIELD.index ? UNKNOWN_SLOT : slot;
