/**
 * Reads a history in four steps. `syntax/` finds the records in the text. `dialect/` decides from the first of them how they are to be read.
 * `builder/` turns each into an operation, or refuses it. `workloads/` translates what only a few tests do. Every record that is no client's is
 * counted.
 */

import type { Json } from '../operation.ts';
import type { Builder } from './builder/builder.ts';
import { Events } from './builder/events.ts';
import { finish } from './builder/finish.ts';
import { OwnEvents } from './builder/own-events.ts';
import { PackedSteps } from './builder/packed-steps.ts';
import { WholeOperations } from './builder/whole-operations.ts';
import { Account, type Reading } from './dialect/account.ts';
import { parseColumns, refuseMissing } from './dialect/columns.ts';
import { isOfEvents, Sample } from './dialect/dialect.ts';
import { type Columns, F, FieldNames } from './dialect/field-names.ts';
import { Fields } from './dialect/fields.ts';
import { type Kind, kindOf } from './dialect/kinds.ts';
import { refuseWritesOfNothing, UnknownFields } from './dialect/unknown-fields.ts';
import { HistoryError, type ParsedHistory, type ParserOptions } from './format.ts';
import { Ignored, NEMESIS_EVENTS, OTHER_LINES, UNOWNED } from './ignored.ts';
import { formatOf } from './registry.ts';
import { Document } from './syntax/document.ts';
import type { Layout, RecordSink, Values } from './syntax/record.ts';

/** Below this many transactions, packing their steps saves nothing worth the time. */
const PACKED_FROM = 2000;

export class HistoryReader implements RecordSink {
  readonly document: Document;
  readonly #options: ParserOptions;
  readonly #columns: Columns;
  readonly #names: FieldNames;
  readonly #fields: Fields;
  readonly #ignored = new Ignored();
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
    this.document = new Document(this.#names, this, this.#ignored);
  }

  add(layout: Layout, values: Values, line: number): void {
    const fields = this.#fields;
    const sample = this.#sample;
    fields.read(layout, values, line, sample.first?.wrapped !== false);
    const kind = kindOf(fields, this.#amongEvents, line);
    if (kind === null || kind === 'fault') this.#ignored.add(kind === null ? OTHER_LINES : NEMESIS_EVENTS, line);
    else if (this.#builder !== null) this.#build(this.#builder, kind, line);
    else {
      this.begun = true;
      this.#amongEvents ||= sample.first === null && kind !== 'operation';
      this.#judging ??= fields.record[F['ordeal/judging']] ?? null;
      this.#account.see(fields);
      this.#waiting.push([layout, values.slice(0, layout.names.length), line]);
      if (sample.see(layout, fields, kind)) this.#decide();
    }
  }

  #build(builder: Builder, kind: Kind, line: number): void {
    const fields = this.#fields;
    const { operations } = builder.list;
    const before = operations.length;
    const position = builder.add(kind, line);
    if (position < 0) return;
    this.#account.count(fields);
    if (fields.plan.unknown.length > 0) this.#unknown.see(fields, position, position === before, kind !== 'invoke');
    if (
      position >= PACKED_FROM &&
      kind !== 'invoke' &&
      this.#options.onlyVerdict === true &&
      operations[position]?.f === 'txn'
    )
      operations[position] = this.#packed.pack(operations[position]);
  }

  #decide(): void {
    const { dialect } = this.#sample;
    if (dialect === null || this.#builder !== null) return;
    const Fitting = !isOfEvents(dialect) ? WholeOperations : dialect.records === 'own events' ? OwnEvents : Events;
    this.#builder = new Fitting(dialect, this.#fields, this.#ignored);
    for (const record of this.#waiting.splice(0)) this.add(...record);
  }

  /** How the file has been read so far. Null if it has shown no record. */
  get reading(): Reading | null {
    const dialect = this.#builder?.dialect ?? this.#sample.dialect;
    return dialect && this.#account.reading(dialect, this.#ignored.all);
  }

  /** Null if the file has no record. */
  end(): (ParsedHistory & { readonly format: string }) | null {
    const { document } = this;
    document.end();
    this.#decide();
    const builder = this.#builder;
    const account = this.#account;
    const counted = (what: string): number => this.#ignored.all.find((one) => one.what === what)?.count ?? 0;
    if (builder === null && counted(NEMESIS_EVENTS) > 0)
      return { operations: [], notes: this.#ignored.notes(), lineOf: () => null, format: 'jepsen-edn' };
    if (builder === null && document.isTable) throw new HistoryError('the table has a header row but no operations');
    if (builder === null) return null;
    const { dialect, list } = builder;
    const { missing } = this.#names;
    // A table has all its columns in every row, but other files may leave out a field such as the error.
    if (document.isTable && missing.length > 0)
      throw new HistoryError(`--columns names ${missing.join(', ')}, but the table has no such column`);
    refuseMissing(this.#columns, (name) => missing.includes(name), this.#options.join === true);
    if (counted(UNOWNED) > list.operations.length)
      throw new HistoryError('some invocations have neither a :process nor a completion');
    const timeless = builder instanceof Events && builder.timeless;
    const hasJepsensTime = isOfEvents(dialect) && !document.isTable && (account.nameOf(F.time) ?? 'time') === 'time';
    const parsed = finish(builder, {
      client: account.nameOf(F.process) ?? 'process',
      clientHint: account.clientHint,
      inNanoseconds: timeless || hasJepsensTime || /^(?:own|etcd) /.test(dialect.records),
    });
    this.#unknown.refuse(list.operations, this.#columns);
    if (!dialect.records.startsWith('own')) refuseWritesOfNothing(parsed);
    const isBare = document.hadVector && timeless && account.nameOf(F.index) === undefined;
    const notes = [
      ...parsed.notes,
      ...account.notes(dialect, this.#options.tuples, missing),
      ...this.#ignored.notes(),
      ...(document.reportOn === null
        ? []
        : [`the text after the checker report on line ${document.reportOn} was ignored`]),
    ];
    const format = formatOf(dialect, parsed.operations, isBare);
    return {
      ...parsed,
      notes,
      format,
      missingColumns: missing,
      ...(this.#judging !== null && { judging: this.#judging }),
    };
  }
}
