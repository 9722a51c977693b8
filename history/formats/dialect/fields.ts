/**
 * Puts the values of a record into the places of their fields. Which name fills which field is worked out once for each
 * layout.
 */

import { isRecord, type Json, type Operation } from '../../operation.ts';
import { putsValue } from '../../operation-names.ts';
import { HistoryError, shortJson } from '../format.ts';
import { cellValue } from '../syntax/cells.ts';
import type { Layout, Values } from '../syntax/record.ts';
import { standsTwice } from '../syntax/value-reader.ts';
import { advisingColumns, columnsOption, likelyNames } from './columns.ts';
import { type Column, type EventRecord, F, FIELDS, type FieldNames, normalised, TOLD, UNKNOWN } from './field-names.ts';
import { CALL, NestedObjects, valueAt } from './nested.ts';
import { type Became, bareName, EXPECTED_OUTCOME, functionNamed, isBlank, saysFailed } from './words.ts';

interface Path {
  readonly column: Column;
  /** The position of the outermost object. */
  readonly from: number;
  readonly steps: readonly string[];
}

export interface Plan {
  readonly columns: readonly Column[];
  /** The column of each field that the layout has. */
  readonly first: readonly Column[];
  /** Other names of the same fields, which count where the first has no value. */
  readonly further: readonly Column[];
  readonly unknown: readonly Column[];
  /** All columns of the outcome. */
  readonly outcomes: readonly Column[];
  /** Whether it has a field such as `ok`, `found` or `swapped`. */
  readonly hasFlags: boolean;
  /** The paths in --columns that begin in this layout. Their values are put behind the record's own. */
  readonly paths: readonly Path[];
  /** Columns in which an object may hold more fields. */
  readonly nesting: readonly Column[];
  /** The plans for when it does. */
  readonly nested: Map<string, Plan>;
  /** Whether the whole event stands in such an object, as it does among the fields of a logger. */
  readonly isWrapped: boolean;
  readonly hasUnits: boolean;
  /** One bit for the place of each field. */
  readonly places: number;
  /** Set once its names are in the account. */
  isSeen: boolean;
}

const KEPT_AS_TEXT: ReadonlySet<number> = new Set([F.f, F.type, F.time, F.invokedAt, F.completedAt, F.duration]);
/** These are often split by the kind of operation: `value_written` and `new`. */
const MAY_BE_SPLIT: ReadonlySet<number> = new Set([
  F.value,
  F.result,
  F.expected,
  F.error,
  F.failed,
  F.outcome,
  F.swapped,
]);
const FLAGS: ReadonlySet<number> = new Set([F.found, F.absent, F.swapped]);
const NESTING: ReadonlySet<number> = new Set([F.f, F.value, F.result]);
const FAR = 10_000;

/** Whether a second name of a field is read too. Beside the field's own name, most others mean something else. */
function supplements({ place, name, isFlag }: Column, first: Column): boolean {
  if (place === F.failed) return true;
  if (!MAY_BE_SPLIT.has(place) || first.rank === TOLD) return false;
  return first.rank !== 0 || isFlag || place === F.error || place === F.swapped || /^:?new/i.test(name);
}

export class Fields {
  readonly #objects: NestedObjects;
  readonly #functions = new Map<string, string>();
  readonly #names: FieldNames;
  readonly #plans = new WeakMap<Layout, Plan>();
  #layout: Layout | null = null;
  #planOfLayout: Plan;
  /** These describe the last record. */
  readonly record: EventRecord = FIELDS.map(() => undefined);
  plan: Plan;
  values: Values = [];
  line = 0;
  /** The record's outcome according to the user's flags. No field overrules it. */
  marked: Became | undefined;
  /** If this returns, the operation's outcome is unknown. The operation is given if its record is past. */
  onUnknownOutcome = (name: string, word: Json, line: number, _earlier?: Operation): void => {
    throw new HistoryError(`"${name}" is ${shortJson(word)}; expected ${EXPECTED_OUTCOME}`, line);
  };

  constructor(names: FieldNames) {
    this.#names = names;
    this.#objects = new NestedObjects(names);
    this.plan = this.#planOfLayout = this.#planOf([]);
  }

  /**
   * @param mayBeWrapped false in a file whose first event stood on its own, where an event in an object is part of some
   * report
   */
  read(layout: Layout, given: Values, line: number, mayBeWrapped: boolean): EventRecord {
    this.line = line;
    if (layout !== this.#layout) this.#turnTo(layout);
    const { record, plan: before } = this;
    this.plan = this.#planOfLayout;
    this.values = layout.cells === undefined ? given : this.#parsed(given, layout.cells.decimalComma);
    if (this.plan.paths.length > 0) this.#followPaths();
    if (this.plan.nesting.length > 0 && layout.cells === undefined)
      this.#open(layout.names.length + this.plan.paths.length, mayBeWrapped && layout.isJson === true);
    const { plan, values } = this;
    if (plan !== before)
      for (let left = before.places & ~plan.places; left !== 0; left &= left - 1)
        record[31 - Math.clz32(left & -left)] = undefined;
    for (let at = 0; at < plan.first.length; at++) {
      const column = plan.first[at] as Column;
      record[column.place] = values[column.at];
    }
    // Given `timedOut: false, cancelled: true`, the true value wins.
    for (const { place, at } of plan.further) {
      const [held = null, other] = [record[place], values[at]];
      const isEmpty = isBlank(held) || (held === false && place === F.swapped);
      const isVacant = place === F.failed ? !saysFailed(held) : held === null || (isEmpty && Boolean(other));
      if (isVacant && other !== undefined) record[place] = other;
    }
    if (isRecord(record[F.value])) this.#noteStored(record[F.value] as object);
    return record;
  }

  columnOf(place: number): Column | undefined {
    return this.plan.first.find((column) => column.place === place);
  }

  /** The record's name for a field. */
  nameOf(place: number): string {
    return this.columnOf(place)?.name ?? (FIELDS[place] as string);
  }

  /** Suggests a flag if an unknown field of the record may name its client. */
  clientHint(): string | null {
    const name = likelyNames(this.plan.unknown.map((column) => column.name)).get(F.process);
    return name === undefined ? null : `if "${name}" is the client, pass ${columnsOption([['process', name]])}`;
  }

  error(what: string): HistoryError {
    return new HistoryError(what, this.line);
  }

  wrong(place: number, expected: string, value = this.record[place]): HistoryError {
    return this.error(`"${this.nameOf(place)}" is ${shortJson(value)}; expected ${expected}`);
  }

  #turnTo(layout: Layout): void {
    const known = this.#plans.get(layout);
    this.#layout = layout;
    this.#planOfLayout = known ?? this.#planOfNames(layout.names);
    if (known === undefined) this.#plans.set(layout, this.#planOfLayout);
  }

  #planOfNames(names: readonly string[]): Plan {
    const paths: Path[] = [];
    for (const { name, steps, meaning } of this.#names.paths) {
      const from = names.findIndex((outer) => normalised(outer) === steps[0]);
      if (from < 0 || names.includes(name)) continue;
      paths.push({ from, steps: steps.slice(1), column: this.#column(name, names.length + paths.length, meaning) });
    }
    const columns = [...names.map((name, at) => this.#column(name, at)), ...paths.map(({ column }) => column)];
    return this.#planOf(columns, false, paths);
  }

  #column(name: string, at: number, meaning = this.#names.meaningOf(name)): Column {
    const { place = UNKNOWN, rank = 0, unit } = meaning ?? {};
    const isFlag = place === F.outcome && /(?:^|[.:])(?:ok|succe)/i.test(name);
    return { name, path: name, at, place, rank, unit, isAlias: rank > 0, isFlag, isText: KEPT_AS_TEXT.has(place) };
  }

  /** The order of the columns does not matter. */
  #planOf(columns: readonly Column[], isWrapped = false, paths: readonly Path[] = []): Plan {
    const first: Column[] = [];
    const further: Column[] = [];
    const unknown: Column[] = [];
    for (const column of columns.toSorted((a, b) => a.rank - b.rank || (a.name < b.name ? -1 : 1))) {
      const rival = first.find(({ place }) => place === column.place);
      if (rival?.rank === column.rank && (rival.rank === 0 || rival.rank === TOLD || rival.name === column.name))
        throw this.error(standsTwice(column.name));
      if (column.place !== UNKNOWN && rival === undefined) first.push(column);
      else if (rival !== undefined && supplements(column, rival)) further.push(column);
      else unknown.push({ ...column, name: column.path });
    }
    const inFileOrder = (some: Column[]): Column[] => some.sort((a, b) => a.at - b.at);
    const names = columns.map(({ name }) => name);
    const mayWrap = !first.some(({ place }) => place === F.f) && this.#names.describeOperation(names) !== 'surely';
    // In our own format, a result is taken literally.
    const mayNest = ({ place, rank }: Column): boolean =>
      rank === 0 ? place === F.result && !names.includes('invokedAt') : rank > 0 && NESTING.has(place);
    const nesting = [
      ...first.filter(mayNest),
      ...unknown.filter((one) => mayWrap || (mayNest(one) && CALL.test(one.name))),
    ];
    const outcomes = [...first, ...further].filter(({ place }) => place === F.outcome);
    const hasFlags = outcomes.some(({ isFlag }) => isFlag) || first.some(({ place }) => FLAGS.has(place));
    const places = first.reduce((bits, { place }) => bits | (1 << place), 0);
    const traits = {
      columns,
      places,
      outcomes,
      hasFlags,
      paths,
      isWrapped,
      isSeen: false,
      hasUnits: first.some(({ unit }) => unit !== undefined),
    };
    return { first: inFileOrder(first), further, unknown: inFileOrder(unknown), nesting, nested: new Map(), ...traits };
  }

  #parsed(cells: Values, decimalComma: boolean): Values {
    const values = cells.slice();
    for (const { at, isText } of this.plan.columns) {
      const cell = cells[at] as string | undefined;
      const text = decimalComma ? cell?.replace(/^(-?\d+),(\d+(?:E[+-]\d+)?)$/, '$1.$2') : cell;
      values[at] = text === undefined || isText ? text : cellValue(text);
    }
    return values;
  }

  #followPaths(): void {
    const values = this.values.slice();
    for (const { column, from, steps } of this.plan.paths) {
      values[column.at] = valueAt(values[from], steps);
      // Looking the name up takes it off the list of missing ones.
      if (values[column.at] !== undefined) this.#names.meaningOf(column.name);
    }
    this.values = values;
  }

  /** Replaces objects that hold fields, such as `"args": {"value": 2}` or Porcupine's `Input`, with these fields. */
  #open(length: number, mayBeWrapped: boolean): void {
    const { plan, values } = this;
    let hasObject = false;
    for (const { at } of plan.nesting) hasObject ||= isRecord(values[at]);
    if (!hasObject) return;
    const around = { f: this.#function(), hasFunction: this.columnOf(F.f) !== undefined, mayBeWrapped };
    // A write may return the object that it stored.
    const own = this.columnOf(F.value);
    if (own?.isAlias === false && isRecord(values[own.at])) this.#noteStored(values[own.at] as object);
    const opened = plan.nesting.filter(
      (outer) => isRecord(values[outer.at]) && this.#objects.holdsFields(outer, values[outer.at] as object, around),
    );
    if (opened.length === 0) return;
    const name = opened.map(({ at }) => `${at} ${Object.keys(values[at] as object).join('\n')}`).join('\0');
    this.plan = plan.nested.get(name) ?? this.#planWith(opened, length);
    this.values = values.slice(0, length).concat(...opened.map(({ at }) => Object.values(values[at] as object)));
    plan.nested.set(name, this.plan);
  }

  #planWith(opened: readonly Column[], length: number): Plan {
    const { plan, values } = this;
    const columns = [...plan.first, ...plan.further, ...plan.unknown].filter((column) => !opened.includes(column));
    let at = length;
    for (const outer of opened)
      for (const inner of Object.keys(values[outer.at] as object)) {
        const column = this.#column(inner, at++);
        const path = `${outer.name}.${inner.replace(/^:/, '')}`;
        if (plan.paths.some((told) => normalised(told.column.name) === normalised(path))) continue;
        const place = outer.place === F.result ? placeInResult(column) : column.place;
        // A wrapped event's fields go before those of the logger; the fields of an argument after the record's own.
        const rank = column.rank + (outer.place === UNKNOWN ? -FAR : FAR * (1 + outer.place));
        columns.push({ ...column, path, place, rank });
      }
    return this.#planOf(
      columns,
      opened.some(({ place }) => place === UNKNOWN),
    );
  }

  /** The record's function, which may stand in an object that is not open yet. */
  #function(): string {
    const { plan, values } = this;
    const own = values[(this.columnOf(F.f) ?? this.columnOf(F.type))?.at ?? -1];
    if (typeof own === 'string') return this.#standardName(own);
    for (const { at } of plan.nesting) {
      const object = values[at];
      if (!isRecord(object)) continue;
      for (const name in object) {
        const place = this.#names.placeOf(name);
        const f = object[name];
        if ((place === F.f || place === F.type) && typeof f === 'string') return this.#standardName(f);
      }
    }
    return '';
  }

  #standardName(f: string): string {
    if (!this.#functions.has(f)) this.#functions.set(f, functionNamed(bareName(f)));
    return this.#functions.get(f) as string;
  }

  #noteStored(object: object): void {
    const f = this.#function();
    const misread = putsValue(f) || f === 'cas' ? this.#objects.stores(object) : undefined;
    if (misread === undefined) return;
    const what = `an object like the one written here was taken for the fields of an earlier "${misread}"`;
    throw advisingColumns(this.error(what), '; if it holds stored objects, pass', [['result', misread]]);
  }
}

/** A reply's value is the result, and its index is the store's, not the operation's. */
const placeInResult = ({ place }: Column): number =>
  place === F.value ? F.result : place === F.index ? UNKNOWN : place;
