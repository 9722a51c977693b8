/**
 * Reads a history file of any supported format. The caller pushes bytes into `document`, and then calls `end`.
 *
 * `syntax/` finds the records in the text, and passes them to `add`. The first ones are buffered until `dialect/` has
 * inferred how the file is to be read. `builder/` then turns records into operations. The audit tracks what was ignored
 * or assumed. `doubts/` collects the fields that were not understood, and applies marks: words that the user declares
 * to be outcomes, as in `--columns info=gave_up:true`. If the user gave a map, `map/` first rewrites each record.
 */

import { OperationColumns } from '../columns.ts';
import type { Json, MutableOperation } from '../operation.ts';
import type { HistoryBuilder } from './builder/builder.ts';
import { EventsBuilder } from './builder/events.ts';
import { ExportedEventsBuilder } from './builder/exported-events.ts';
import { finishHistory } from './builder/finish.ts';
import { PackedSteps } from './builder/packed-steps.ts';
import { UnreadTimes } from './builder/time/unread-times.ts';
import { WholeOperationsBuilder } from './builder/whole-operations.ts';
import { type ColumnsFlag, describeMissingColumn, parseColumns, requireColumnsPresent } from './dialect/columns.ts';
import { DialectDetector, describeDialect, isEventDialect } from './dialect/dialect.ts';
import { FieldNames, slotOfField } from './dialect/field-names.ts';
import { RecordFields } from './dialect/fields.ts';
import { classifyRecord, type RecordKind } from './dialect/record-kind.ts';
import * as FIELD from './dialect/slots.ts';
import { MarkFinder } from './doubts/mark-finder.ts';
import { matchesFieldName, NO_WORD } from './doubts/marks.ts';
import { requireNoMissingField } from './doubts/missing-fields.ts';
import { UnknownErrors } from './doubts/unknown-words.ts';
import { UnreadFieldCollector } from './doubts/unread-fields.ts';
import type { RawHistory } from './file-history.ts';
import { HistoryError, type ParserOptions } from './format.ts';
import { EXPECTED_OF_MAP, RecordMapper, SKIPPED_BY_MAP } from './map/record-mapper.ts';
import { INVOCATIONS_WITHOUT_PROCESS, OTHER_LINES, type ParseSummary, ReadAudit } from './read-audit.ts';
import { formatOf } from './registry.ts';
import { DocumentParser } from './syntax/document.ts';
import type { RecordLayout, RecordSink, RecordValues } from './syntax/record.ts';
import type { ValueRules } from './value-rules.ts';

export const EMPTY_HISTORY = {
  operations: new OperationColumns(),
  notes: [],
  functions: new Map(),
  lineOf: () => null,
};
const NEMESIS = 'events of the nemesis';
/** Below this many transactions, packing their steps saves nothing worth the time. */
const PACKING_THRESHOLD = 2000;

/** Defined outside the class, so that the closure does not keep the whole reader in memory. */
const createLocator =
  ({ invocationLines }: HistoryBuilder) =>
  (position: number) => ({ line: invocationLines.at(position) as number });

export class HistoryReader implements RecordSink {
  readonly document: DocumentParser;
  readonly #options: ParserOptions;
  readonly #rules: ValueRules;
  readonly #columnsFlag: ColumnsFlag;
  readonly #marks: MarkFinder | null;
  readonly #names: FieldNames;
  readonly #fields: RecordFields;
  readonly #audit: ReadAudit;
  readonly #unread: UnreadFieldCollector;
  /** Null for the files of Jepsen, etcd and Ordeal, whose outcomes we know. */
  #errors: UnknownErrors | null = null;
  /** Failures that the user's marks turn into results: false for a refused cas, null for an empty dequeue. */
  readonly #declaredResults = new Map<number, false | null>();
  readonly #mapper: RecordMapper | null;
  readonly #unreadTimes = new UnreadTimes();
  readonly #packed = new PackedSteps();
  readonly #detector: DialectDetector;
  /** Records wait here until the dialect is decided. */
  readonly #buffered: Parameters<RecordSink['add']>[] = [];
  #builder: HistoryBuilder | null = null;
  #isEventFile = false;
  #checkerSettings: Json = null;
  hasRecords = false;

  constructor(options: ParserOptions, rules: ValueRules) {
    this.#rules = rules;
    this.#options = options;
    this.#columnsFlag = parseColumns(options.columns);
    const { columns, marks, ignored } = this.#columnsFlag;
    this.#marks = marks.length === 0 ? null : new MarkFinder(marks);
    this.#audit = new ReadAudit((name) => marks.some(({ field }) => matchesFieldName(name, field)));
    this.#names = new FieldNames(columns, options.map !== undefined);
    this.#unread = new UnreadFieldCollector([...ignored, ...this.#names.paths.map(({ name }) => name)]);
    this.#fields = new RecordFields(this.#names, rules.createReplyDetector);
    this.#detector = new DialectDetector(options.tuples, rules.weighShape);
    this.#mapper = options.map === undefined ? null : new RecordMapper(options.map, this, this.#audit);
    this.document = new DocumentParser(this.#names, this.#mapper ?? this, this.#audit);
  }

  add(layout: RecordLayout, values: RecordValues, line: number): void {
    const fields = this.#fields;
    fields.read(layout, values, line, this.#detector.first?.wrapped !== false);
    const kind = classifyRecord(fields, this.#isEventFile);
    if (kind === null && this.#mapper !== null)
      throw fields.error(`the map returned { ${layout.names.join(', ')} }; expected ${EXPECTED_OF_MAP}`);
    if (kind === null || kind === 'fault') this.#audit.ignore(kind === null ? OTHER_LINES : NEMESIS, line);
    else if (this.#builder !== null) this.#build(this.#builder, kind);
    else {
      this.#isEventFile ||= !this.hasRecords && kind !== 'operation';
      this.hasRecords = true;
      this.#checkerSettings ??= fields.record[slotOfField('ordeal/judging')] ?? null;
      this.#audit.noteColumns(fields);
      this.#buffered.push([layout, values.slice(0, layout.names.length), line]);
      if (this.#detector.observe(layout, fields, kind)) this.#startBuilding();
    }
  }

  #build(builder: HistoryBuilder, kind: RecordKind): void {
    const { fields, history, audit } = builder;
    const countBefore = history.length;
    const isCompletion = kind !== 'invoke';
    const meaning = isCompletion ? this.#marks?.findMeaning(fields) : undefined;
    fields.declaredOutcome = meaning === 'refused' ? 'fail' : meaning;
    if (!builder.add(kind)) return;
    const { position, current: operation } = builder;
    audit.used++;
    audit.noteColumns(fields);
    const isFromUnknownTool = this.#errors !== null;
    if (isFromUnknownTool || fields.plan.unknown.length > 0)
      this.#unread.observe(fields, position, position === countBefore, isCompletion, isFromUnknownTool);
    if (kind !== 'operation' && fields.record[FIELD.time] === undefined)
      this.#unreadTimes.observe(fields, position, !isCompletion);
    if (!isCompletion) return;
    if ((meaning === 'refused' || meaning === 'absent') && builder.calls.isMarkAnswer(meaning, operation.f))
      this.#declaredResults.set(position, meaning === 'refused' ? false : null);
    if (operation.outcome !== 'ok') this.#errors?.observe(fields, position, operation);
    const mayPack = position >= PACKING_THRESHOLD && this.#options.onlyVerdict === true;
    if (mayPack && builder.calls.isSettled(operation)) history.objects[position] = this.#packed.pack(operation);
    else history.set(position, operation);
  }

  #startBuilding(): void {
    const { dialect } = this.#detector;
    if (dialect === null || this.#builder !== null) return;
    const BuilderClass = !isEventDialect(dialect)
      ? WholeOperationsBuilder
      : dialect.records === 'own events'
        ? ExportedEventsBuilder
        : EventsBuilder;
    this.#builder = new BuilderClass(dialect, this.#fields, this.#audit, this.#rules.createCallReader);
    const [firstLayout] = this.#buffered[0] ?? [];
    const isJepsenFile =
      formatOf(dialect, false).startsWith('jepsen') && dialect.syntax !== 'name=value' && !firstLayout?.isJson;
    if (dialect.records === 'operations' || (BuilderClass === EventsBuilder && !isJepsenFile))
      this.#errors = new UnknownErrors();
    for (const record of this.#buffered.splice(0)) this.add(...record);
  }

  /** The dialect and fields detected so far. Null before the first record. */
  get parseSummary(): ParseSummary | null {
    const dialect = this.#builder?.dialect ?? this.#detector.dialect;
    return dialect && this.#audit.summarize(dialect);
  }

  #adoptFields(builder: HistoryBuilder): void {
    const fields = this.#unread.fields.filter(
      ({ name }) => !this.#audit.isMarked(name) && name !== this.#audit.pairedBy,
    );
    this.#rules.adoptFields?.(fields, builder);
    for (const { name } of fields.filter(({ isAdopted }) => isAdopted)) {
      this.#unread.forget(name);
      this.#audit.noteAdopted(name);
    }
  }

  /** Null if the file has no record. */
  end(): RawHistory | null {
    const { document } = this;
    document.end();
    // The file of one client may lack fields that the others have.
    if (this.#options.join !== true) this.#mapper?.requireNoMisspeltName();
    this.#mapper?.requireNoDroppedFailure();
    this.#startBuilding();
    const builder = this.#builder;
    const audit = this.#audit;
    builder?.storeOpenOperations();
    if (builder !== null) this.#adoptFields(builder);
    const parseSummary = this.parseSummary;
    const { missing } = this.#names;
    if (builder === null || parseSummary === null) {
      if (audit.ignored.has(SKIPPED_BY_MAP)) throw new HistoryError('the map skipped every record');
      if (audit.ignored.has(NEMESIS)) return { ...EMPTY_HISTORY, notes: audit.notes(false), format: 'jepsen-edn' };
      if (document.isTable) throw new HistoryError('the table has a header row but no operations');
      return null;
    }
    // A table has all its columns in every row, but other files may leave out a field such as the error.
    if (document.isTable && missing.length > 0)
      throw new HistoryError(`--columns names ${missing.join(', ')}, but the table has no such column`);
    requireColumnsPresent(this.#columnsFlag.columns, (name) => missing.includes(name), this.#options.join === true);
    if ((audit.ignored.get(INVOCATIONS_WITHOUT_PROCESS)?.count ?? 0) > builder.history.length)
      throw new HistoryError('some invocations have neither a :process nor a completion');
    const marksWithoutField = this.#marks?.missing ?? [];
    // A mark on the word "null" also matches a missing field, so with a misspelt field name it would match every
    // record.
    const misspelt = marksWithoutField.find(({ word }) => word === NO_WORD && this.#options.join !== true);
    if (misspelt !== undefined) throw new HistoryError(describeMissingColumn(misspelt.field));
    if (this.#columnsFlag.columns.time === undefined) this.#unreadTimes.requireNone(this.#columnsFlag.ignored);
    const parsed = finishHistory(builder, parseSummary);
    const known = Object.values(parseSummary.fields).flat();
    const undeclared = this.#unread.fields.filter(({ name }) => !audit.isMarked(name) && !known.includes(name));
    requireNoMissingField(undeclared, builder.history, this.#columnsFlag.columns);
    const errors = this.#errors?.found.values().toArray();
    const operations = builder.history;
    const unread = errors && { operations, errors, fields: this.#unread.fields, locationAt: createLocator(builder) };
    for (const [position, result] of this.#declaredResults) {
      const operation = operations.objects[position] as MutableOperation;
      if (operation.completedAt !== null) Object.assign(operation, { outcome: 'ok', result });
    }
    const absentFieldNames = new Set([...missing, ...marksWithoutField.map(({ field }) => field)]);
    parsed.notes.push(
      ...describeDialect(parseSummary, this.#options.tuples),
      ...[...absentFieldNames].map(describeMissingColumn),
    );
    if (this.#options.join !== true) parsed.notes.push(...(this.#marks?.notes ?? []));
    parsed.notes.push(...audit.notes(document.isTable), ...document.notes, ...(this.#mapper?.notes ?? []));
    const format = formatOf(parseSummary, document.hadVector && builder.timeless && !parseSummary.fields.index);
    const checkerSettings = this.#checkerSettings;
    return {
      ...parsed,
      format,
      reading: parseSummary,
      unread,
      answers: builder.calls.answers,
      missingColumns: missing,
      ...(checkerSettings !== null && { judging: checkerSettings }),
    };
  }
}
