/** Puts the values of a record into the places of their fields. Which name fills which field is worked out once for each layout. */

import { isRecord, type Json } from '../../operation.ts';
import { HistoryError, shortJson } from '../format.ts';
import { cellValue } from '../syntax/cells.ts';
import type { Layout, Values } from '../syntax/record.ts';
import { standsTwice } from '../syntax/value-reader.ts';
import { columnsOption, likelyNames } from './columns.ts';
import { type EventRecord, F, FIELDS, type FieldNames, type Meaning, UNKNOWN } from './field-names.ts';
import { saysFailed } from './words.ts';

export interface Column extends Meaning {
  readonly name: string;
  /** Its position among the record's values. */
  readonly at: number;
  /** Whether the name is neither the field's own nor given by --columns. */
  readonly isAlias: boolean;
}

export interface Plan {
  /** The column of each field that the layout has. */
  readonly first: readonly Column[];
  /** Other names of the same fields, which count where the first has no value. */
  readonly further: readonly Column[];
  readonly unknown: readonly Column[];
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
const MAY_BE_SPLIT: ReadonlySet<number> = new Set([F.value, F.result, F.expected, F.error, F.failed, F.outcome]);
const NESTING: ReadonlySet<number> = new Set([F.f, F.value, F.result]);
/** Names for all that a call was given or returned. */
const CALL = /^:?(?:args|arguments|input|response|output)$/i;
const FAR = 10_000;

export class Fields {
  readonly #names: FieldNames;
  readonly #plans = new WeakMap<Layout, Plan>();
  #layout: Layout | null = null;
  #planOfLayout: Plan;
  /** These describe the last record. */
  readonly record: EventRecord = FIELDS.map(() => undefined);
  plan: Plan;
  values: Values = [];
  line = 0;

  constructor(names: FieldNames) {
    this.#names = names;
    this.plan = this.#planOfLayout = this.#planOf([]);
  }

  /** @param mayBeWrapped false in a file whose first event stood on its own, where an event in an object is part of some report */
  read(layout: Layout, given: Values, line: number, mayBeWrapped: boolean): EventRecord {
    this.line = line;
    if (layout !== this.#layout) this.#turnTo(layout);
    const { record, plan: before } = this;
    this.plan = this.#planOfLayout;
    this.values = layout.cells === undefined ? given : this.#parsed(given, layout.cells.decimalComma);
    if (this.plan.nesting.length > 0 && layout.cells === undefined)
      this.#open(layout.names.length, mayBeWrapped && layout.isJson === true);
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
      const isVacant = place === F.failed ? !saysFailed(record[place]) : (record[place] ?? null) === null;
      if (isVacant && values[at] !== undefined) record[place] = values[at];
    }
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
    this.#planOfLayout = known ?? this.#planOf(layout.names.map((name, at) => this.#column(name, at)));
    if (known === undefined) this.#plans.set(layout, this.#planOfLayout);
  }

  #column(name: string, at: number): Column {
    const { place = UNKNOWN, rank = 0, unit } = this.#names.meaningOf(name) ?? {};
    return { name, at, place, rank, unit, isAlias: rank > 0 };
  }

  /** The order of the columns does not matter. */
  #planOf(columns: readonly Column[], isWrapped = false): Plan {
    const [first, further, unknown]: [Column[], Column[], Column[]] = [[], [], []];
    for (const column of columns.toSorted((a, b) => a.rank - b.rank || (a.name < b.name ? -1 : 1))) {
      const rival = first.find(({ place }) => place === column.place);
      if (rival?.rank === column.rank && (rival.rank === 0 || rival.name === column.name))
        throw this.error(standsTwice(column.name));
      if (column.place === UNKNOWN) unknown.push(column);
      else if (rival === undefined) first.push(column);
      else (MAY_BE_SPLIT.has(column.place) && rival.rank !== 0 ? further : unknown).push(column);
    }
    const inFileOrder = (some: Column[]): Column[] => some.sort((a, b) => a.at - b.at);
    const names = columns.map(({ name }) => name);
    const mayWrap = !first.some(({ place }) => place === F.f) && this.#names.describeOperation(names) !== 'surely';
    const nesting = [...first.filter(({ place, rank }) => rank > 0 && NESTING.has(place)), ...(mayWrap ? unknown : [])];
    const places = first.reduce((bits, { place }) => bits | (1 << place), 0);
    const traits = { places, isWrapped, isSeen: false, hasUnits: first.some(({ unit }) => unit !== undefined) };
    return { first: inFileOrder(first), further, unknown: inFileOrder(unknown), nesting, nested: new Map(), ...traits };
  }

  #parsed(cells: Values, decimalComma: boolean): Values {
    const values: (Json | undefined)[] = [];
    for (const columns of [this.plan.first, this.plan.further, this.plan.unknown])
      for (const { at, place } of columns) {
        const cell = cells[at] as string | undefined;
        const text = decimalComma ? cell?.replace(/^(-?\d+),(\d+(?:E[+-]\d+)?)$/, '$1.$2') : cell;
        values[at] = text === undefined || KEPT_AS_TEXT.has(place) ? text : cellValue(text);
      }
    return values;
  }

  /** Replaces objects that hold fields, such as `"args": {"value": 2}` or Porcupine's `Input`, with these fields. */
  #open(length: number, mayBeWrapped: boolean): void {
    const { plan, values } = this;
    if (!plan.nesting.some(({ at }) => isRecord(values[at]))) return;
    const opened = plan.nesting.filter((column) => this.#holdsFields(column, mayBeWrapped));
    if (opened.length === 0) return;
    const flat = values.slice(0, length);
    const inner = opened.flatMap((outer) =>
      Object.entries(values[outer.at] as object).map(([name, value]): Column => {
        const { place, rank, ...column } = this.#column(name, flat.push(value) - 1);
        const isResult = outer.place === F.result && place === F.value;
        // A wrapped event's fields go before those of the logger; the fields of an argument after the record's own.
        const behind = outer.place === UNKNOWN ? -FAR : FAR * (1 + outer.place);
        return { ...column, place: isResult ? F.result : place, rank: rank + behind };
      }),
    );
    const name = inner.map((column) => `${column.rank} ${column.name}`).join();
    const kept = [...plan.first, ...plan.further, ...plan.unknown].filter((column) => !opened.includes(column));
    const isWrapped = opened.some(({ place }) => place === UNKNOWN);
    this.plan = plan.nested.get(name) ?? this.#planOf([...kept, ...inner], isWrapped);
    this.values = flat;
    plan.nested.set(name, this.plan);
  }

  #holdsFields({ name: outer, place, at }: Column, mayBeWrapped: boolean): boolean {
    const object = this.values[at];
    if (!isRecord(object)) return false;
    const places = Object.keys(object).map((name) => this.#names.placeOf(name));
    if (place === UNKNOWN) return mayBeWrapped && places.includes(F.f);
    // A checker's report also has nested events, but they are not part of the history.
    if (place === F.f && places.includes(F.type)) return false;
    if (!places.includes(UNKNOWN)) return true;
    // With unknown fields, it may as well be a stored object.
    if (place === F.result) return CALL.test(outer) && (places.includes(F.result) || places.includes(F.outcome));
    if (CALL.test(outer) && (places.includes(F.key) || places.includes(F.value))) return true;
    return places.includes(F.f) && (place === F.f || this.columnOf(F.f) === undefined);
  }
}
