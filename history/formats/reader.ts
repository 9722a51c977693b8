/**
 * Reads a history in steps. `syntax/` finds the records in the text. `dialect/` decides from the first of them how they
 * are to be read. `builder/` turns each into an operation, or refuses it. The account says what became of every record,
 * and `doubts/` what the fields that were not read may mean.
 */

import type { Json, MutableOperation } from '../operation.ts';
import { hasRole, isRead, returnsFoundValue } from '../operation-names.ts';
import { Account, OTHER_LINES, type Reading, UNOWNED } from './account.ts';
import type { Builder } from './builder/builder.ts';
import { Events } from './builder/events.ts';
import { finish } from './builder/finish.ts';
import { OwnEvents } from './builder/own-events.ts';
import { PackedSteps } from './builder/packed-steps.ts';
import { WholeOperations } from './builder/whole-operations.ts';
import { type ColumnsFlag, missingNote, parseColumns, refuseMissing } from './dialect/columns.ts';
import { isOfEvents, notesOn, Sample } from './dialect/dialect.ts';
import { F, FieldNames } from './dialect/field-names.ts';
import { Fields } from './dialect/fields.ts';
import { type Kind, kindOf } from './dialect/kinds.ts';
import { refuseUnread } from './dialect/unknown-fields.ts';
import { Failures } from './doubts/failures.ts';
import { MarkFinder } from './doubts/mark-finder.ts';
import { isNamed, NO_WORD } from './doubts/marks.ts';
import { Sightings } from './doubts/sightings.ts';
import { UnknownOutcomes } from './doubts/unknown-outcomes.ts';
import type { Recorded } from './file-history.ts';
import { HistoryError, type ParserOptions } from './format.ts';
import { formatOf } from './registry.ts';
import { Document } from './syntax/document.ts';
import type { Layout, RecordSink, Values } from './syntax/record.ts';

export const NOTHING = { operations: [], notes: [], functions: new Map(), lineOf: () => null };
const tries = hasRole('tries');
const NEMESIS = 'events of the nemesis';
/** Below this many transactions, packing their steps saves nothing worth the time. */
const PACKED_FROM = 2000;

/** Stands outside the reader, so that the result does not keep all of it in memory. */
const placesOf =
  ({ lines }: Builder) =>
  (position: number) => ({ line: lines.at(position) as number });

export class HistoryReader implements RecordSink {
  readonly document: Document;
  readonly #options: ParserOptions;
  readonly #told: ColumnsFlag;
  readonly #marks: MarkFinder | null;
  readonly #names: FieldNames;
  readonly #fields: Fields;
  readonly #account: Account;
  readonly #unread: Sightings;
  readonly #unknownOutcomes = new UnknownOutcomes();
  /** Null for the files of Jepsen, etcd and Ordeal, whose outcomes we know. */
  #failures: Failures | null = null;
  /** The operations whose failure is an answer by the user's marks: a swap's "no", or a dequeue's "nothing". */
  readonly #answers = new Map<MutableOperation, false | null>();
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
    this.#told = parseColumns(options.columns);
    const { columns, marks, ignored } = this.#told;
    this.#marks = marks.length === 0 ? null : new MarkFinder(marks);
    this.#account = new Account((name) => marks.some(({ field }) => isNamed(name, field)));
    this.#unread = new Sightings(ignored);
    this.#names = new FieldNames(columns);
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
    const answers = kind !== 'invoke';
    const meaning = answers ? this.#marks?.meaningIn(fields) : undefined;
    fields.marked = meaning === 'refused' ? 'fail' : meaning;
    const position = builder.add(kind);
    if (position < 0) return;
    account.used++;
    account.see(fields);
    this.#unread.see(fields, position, position === before, answers, this.#failures !== null);
    if (!answers) return;
    const operation = operations[position] as MutableOperation;
    if (meaning === 'refused' && tries(operation.f)) this.#answers.set(operation, false);
    if (meaning === 'absent' && returnsFoundValue(operation.f) && !isRead(operation.f))
      this.#answers.set(operation, null);
    this.#failures?.see(fields, position, operation);
    if (position < PACKED_FROM || this.#options.onlyVerdict !== true) return;
    if (operation.f === 'txn') operations[position] = this.#packed.pack(operation);
  }

  #decide(): void {
    const { dialect } = this.#sample;
    if (dialect === null || this.#builder !== null) return;
    const Fitting = !isOfEvents(dialect) ? WholeOperations : dialect.records === 'own events' ? OwnEvents : Events;
    this.#builder = new Fitting(dialect, this.#fields, this.#account);
    const isJepsens =
      formatOf(dialect, false).startsWith('jepsen') && dialect.syntax !== 'name=value' && !this.#waiting[0]?.[0].isJson;
    if (dialect.records === 'operations' || (Fitting === Events && !isJepsens)) {
      this.#failures = new Failures();
      this.#fields.onUnknownOutcome = (...seen) => this.#unknownOutcomes.see(this.#fields, ...seen);
    }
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
    const builder = this.#builder;
    const account = this.#account;
    const reading = this.reading;
    const { missing } = this.#names;
    if (builder === null || reading === null) {
      if (account.ignored.has(NEMESIS)) return { ...NOTHING, notes: account.notes(false), format: 'jepsen-edn' };
      if (document.isTable) throw new HistoryError('the table has a header row but no operations');
      return null;
    }
    // A table has all its columns in every row, but other files may leave out a field such as the error.
    if (document.isTable && missing.length > 0)
      throw new HistoryError(`--columns names ${missing.join(', ')}, but the table has no such column`);
    refuseMissing(this.#told.columns, (name) => missing.includes(name), this.#options.join === true);
    if ((account.ignored.get(UNOWNED)?.count ?? 0) > builder.operations.length)
      throw new HistoryError('some invocations have neither a :process nor a completion');
    const unused = this.#marks?.missing ?? [];
    // A misspelt name would mark every record.
    const misspelt = unused.find(({ word }) => word === NO_WORD && this.#options.join !== true);
    if (misspelt !== undefined) throw new HistoryError(missingNote(misspelt.field));
    const parsed = finish(builder, reading);
    this.#unknownOutcomes.refuse(builder.operations);
    const mayBeClient = reading.fields.process ? [] : reading.ignoredFields;
    const known = Object.values(reading.fields).flat();
    const undeclared = this.#unread.fields.filter(({ name }) => !account.isMarked(name) && !known.includes(name));
    refuseUnread(undeclared, builder.operations, this.#told.columns, mayBeClient);
    const failures = this.#failures?.of(builder.operations, reading.fields.result?.[0]);
    const unread = failures && { ...failures, fields: this.#unread.fields, placeAt: placesOf(builder) };
    for (const [one, result] of this.#answers)
      if (one.completedAt !== null) Object.assign(one, { outcome: 'ok', result });
    const lacking = new Set([...missing, ...unused.map(({ field }) => field)]);
    parsed.notes.push(...notesOn(reading, this.#options.tuples), ...[...lacking].map(missingNote));
    if (this.#options.join !== true) parsed.notes.push(...(this.#marks?.notes ?? []));
    parsed.notes.push(...account.notes(document.isTable), ...document.notes);
    const format = formatOf(reading, document.hadVector && builder.timeless && !reading.fields.index);
    const judging = this.#judging;
    return { ...parsed, format, reading, unread, missingColumns: missing, ...(judging !== null && { judging }) };
  }
}
