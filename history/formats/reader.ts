/**
 * Reads a history in steps. `syntax/` finds the records in the text. `dialect/` decides from the first of them how they are to be read.
 * `builder/` turns each into an operation, or refuses it. The account says what became of every record.
 */

import type { GrowingOperation, Json } from '../operation.ts';
import { Account, OTHER_LINES, type Reading, UNOWNED } from './account.ts';
import type { Builder } from './builder/builder.ts';
import { Events } from './builder/events.ts';
import { finish } from './builder/finish.ts';
import { OwnEvents } from './builder/own-events.ts';
import { PackedSteps } from './builder/packed-steps.ts';
import { WholeOperations } from './builder/whole-operations.ts';
import { missingNote, parseColumns, refuseMissing } from './dialect/columns.ts';
import { isOfEvents, notesOn, Sample } from './dialect/dialect.ts';
import { type Columns, F, FieldNames } from './dialect/field-names.ts';
import { Fields } from './dialect/fields.ts';
import { type Kind, kindOf } from './dialect/kinds.ts';
import { UnknownFields } from './dialect/unknown-fields.ts';
import type { Recorded } from './file-history.ts';
import { HistoryError, type ParserOptions } from './format.ts';
import { formatOf } from './registry.ts';
import { Document } from './syntax/document.ts';
import type { Layout, RecordSink, Values } from './syntax/record.ts';

export const NOTHING = { operations: [], notes: [], functions: new Map(), lineOf: () => null };
const NEMESIS = 'events of the nemesis';
/** Below this many transactions, packing their steps saves nothing worth the time. */
const PACKED_FROM = 2000;

export class HistoryReader implements RecordSink {
  readonly document: Document;
  readonly #options: ParserOptions;
  readonly #columns: Columns;
  readonly #names: FieldNames;
  readonly #fields: Fields;
  readonly #account = new Account();
  readonly #unknown = new UnknownFields();
  readonly #packed = new PackedSteps();
  readonly #sample: Sample;
  /** The records of the sample wait here until the dialect is decided. */
  readonly #waiting: Parameters<RecordSink['add']>[] = [];
  #builder: Builder | null = null;
  #amongEvents = false;
  #judging: Json = null;
  begun = false;

  constructor(options: ParserOptions) {
    this.#options = options;
    this.#columns = options.columns === undefined ? {} : parseColumns(options.columns);
    this.#names = new FieldNames(this.#columns);
    this.#fields = new Fields(this.#names);
    this.#sample = new Sample(options.tuples);
    this.document = new Document(this.#names, this, this.#account);
  }

  add(layout: Layout, values: Values, line: number): void {
    const fields = this.#fields;
    fields.read(layout, values, line, this.#sample.first?.wrapped !== false);
    const kind = kindOf(fields, this.#amongEvents);
    if (kind === null || kind === 'fault') this.#account.ignore(kind === null ? OTHER_LINES : NEMESIS, line);
    else if (this.#builder !== null) this.#build(this.#builder, kind);
    else {
      this.#amongEvents ||= !this.begun && kind !== 'operation';
      this.begun = true;
      this.#judging ??= fields.record[F['ordeal/judging']] ?? null;
      this.#account.see(fields);
      this.#waiting.push([layout, values.slice(0, layout.names.length), line]);
      if (this.#sample.see(layout, fields, kind)) this.#decide();
    }
  }

  #build(builder: Builder, kind: Kind): void {
    const { fields, operations, account } = builder;
    const before = operations.length;
    const position = builder.add(kind);
    if (position < 0) return;
    account.used++;
    account.see(fields);
    if (fields.plan.unknown.length > 0) this.#unknown.see(fields, position, position === before, kind !== 'invoke');
    if (kind === 'invoke' || position < PACKED_FROM || this.#options.onlyVerdict !== true) return;
    const operation = operations[position] as GrowingOperation;
    if (operation.f === 'txn') operations[position] = this.#packed.pack(operation);
  }

  #decide(): void {
    const { dialect } = this.#sample;
    if (dialect === null || this.#builder !== null) return;
    const Fitting = !isOfEvents(dialect) ? WholeOperations : dialect.records === 'own events' ? OwnEvents : Events;
    this.#builder = new Fitting(dialect, this.#fields, this.#account);
    for (const record of this.#waiting.splice(0)) this.add(...record);
  }

  /** How the file has been read so far. Null if it has shown no record. */
  get reading(): Reading | null {
    const dialect = this.#builder?.dialect ?? this.#sample.dialect;
    return dialect && this.#account.reading(dialect);
  }

  /** Null if the file has no record. */
  end(): Recorded | null {
    const { document } = this;
    document.end();
    this.#decide();
    const [builder, account, reading, { missing }] = [this.#builder, this.#account, this.reading, this.#names];
    if (builder === null || reading === null) {
      if (account.ignored.has(NEMESIS)) return { ...NOTHING, notes: account.notes(false), format: 'jepsen-edn' };
      if (document.isTable) throw new HistoryError('the table has a header row but no operations');
      return null;
    }
    // A table has all its columns in every row, but other files may leave out a field such as the error.
    if (document.isTable && missing.length > 0)
      throw new HistoryError(`--columns names ${missing.join(', ')}, but the table has no such column`);
    refuseMissing(this.#columns, (name) => missing.includes(name), this.#options.join === true);
    if ((account.ignored.get(UNOWNED)?.count ?? 0) > builder.operations.length)
      throw new HistoryError('some invocations have neither a :process nor a completion');
    const parsed = finish(builder, reading);
    this.#unknown.refuse(builder.operations, this.#columns, reading.fields.process ? null : reading.clientHint);
    parsed.notes.push(...notesOn(reading, this.#options.tuples), ...missing.map(missingNote));
    parsed.notes.push(...account.notes(document.isTable), ...document.notes);
    const format = formatOf(reading, document.hadVector && builder.timeless && !reading.fields.index);
    const judging = this.#judging;
    return { ...parsed, format, reading, missingColumns: missing, ...(judging !== null && { judging }) };
  }
}
