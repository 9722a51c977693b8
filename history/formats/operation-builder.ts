/**
 * Builds operations from records of any format. A record with a type is an event, and each invocation event is paired with its completion.
 * A record with a start time is a whole operation.
 */

import { timeInFile } from '../notation.ts';
import type { Json, OperationOutcome } from '../operation.ts';
import { changesState, findsSomething } from '../operation-names.ts';
import { ETCD_NOTE, fromEtcdReport } from './etcd-reports.ts';
import {
  argumentOf,
  type EventType,
  eventType,
  functionNamed,
  type GrowingOperation,
  inOrderOfInvocation,
  isNoError,
  isRead,
  isStatus,
  outcomeOf,
  renamingNotes,
  saysFailed,
  type Who,
} from './event.ts';
import { columnsOption, type EventRecord, F, type FieldNames } from './fields.ts';
import { excerpt, HistoryError, type ParsedHistory, type ParserOptions, READ_LIMITS, shortJson } from './format.ts';
import { IgnoredLines } from './ignored-lines.ts';
import { Integers } from './integers.ts';
import { KeyNames } from './key-names.ts';
import { LoneCompletions } from './lone-completions.ts';
import { canonical } from './map-name.ts';
import { contradictionIn, isMicroOperations, settleMeaning, splitEarly, tupleOf } from './meaning.ts';
import { NamedClients } from './named-clients.ts';
import { clientsAtWork, reuseNotes } from './one-at-a-time.ts';
import { sameJson } from './same-json.ts';
import { Clock, durationOf, EventOrder, expectedTime, UNORDERED_NOTE, unitSince1970 } from './times.ts';
import { stringMeantBy } from './value-reader.ts';

const EVENT = 'expected an event like {:process 0, :type :invoke, :f :read, :value nil}';
/** This many operations are enough to decide whether values are tuples. */
const TUPLES_SEEN = 1000;
const WHOLE = '{"process":0,"f":"read","invokedAt":1,"outcome":"ok","completedAt":2,"result":5}';

export class OperationBuilder {
  readonly #options: ParserOptions;
  readonly #names: FieldNames;
  readonly #operations: GrowingOperation[] = [];
  /** The line numbers of each operation's invocation and completion. */
  readonly #lines = new Integers();
  readonly #answers = new Integers();
  readonly #open = new Map<Who, GrowingOperation>();
  readonly #functions = new Map<Json | undefined, string>();
  readonly #renamed = new Map<string, string>();
  readonly #keys = new KeyNames();
  readonly #clients = new NamedClients();
  readonly #clock = new Clock();
  readonly #order = new EventOrder();
  readonly #lone = new LoneCompletions();
  /** The clients that have an invocation in the file. */
  readonly #invokers = new Set<Who>();
  readonly #unowned = new IgnoredLines('invocations without a process');
  #isEtcd = false;
  /** Whether any whole operation names its client. */
  #hasClients = false;
  #processMax = -1;
  /** Whether Ordeal wrote the file. If so, its times, indexes and keys are restored unchanged. */
  #own = false;
  #whole = false;
  #exact = false;
  #untold: { operations: number; readonly f: string; readonly line: number } | null = null;
  #unordered = false;
  #judging: Json = null;
  /** Whether values are tuples that are split into key and value while reading. */
  #tupled = false;
  /** Whether events have explicit key and index fields, respectively. */
  keyed = false;
  indexed = false;
  /** Index of the operation that the last record is about. */
  lastOperation = -1;

  constructor(options: ParserOptions, names: FieldNames) {
    this.#options = options;
    this.#names = names;
  }

  get count(): number {
    return this.#operations.length;
  }

  /** Whether there were events of the nemesis, or of others who are not clients. */
  get hasBystanders(): boolean {
    return this.#clients.notes().length > 0;
  }

  get own(): boolean {
    return this.#own;
  }

  get whole(): boolean {
    return this.#whole;
  }

  get timeless(): boolean {
    return this.#order.timeless;
  }

  /** Returns false if the record is neither an event nor an operation. Throws HistoryError if it is malformed. */
  add(record: EventRecord, line: number, exact: boolean): boolean {
    const timed = record[F.invokedAt] !== undefined || (record[F.completedAt] ?? record[F.duration]) !== undefined;
    const message = record[F.message];
    // A logger's message field holds either an event type or unrelated text.
    if (message !== undefined && record[F.type] === undefined) {
      if (record[F.f] === undefined) return false;
      if (!timed && eventType(message) !== null) record[F.type] = message;
    }
    // A record with a start time is a whole operation, and its type field may hold the outcome.
    let type = eventType(record[F.type]);
    const isWhole = this.#whole || this.count === 0;
    if (
      record[F.invokedAt] !== undefined &&
      record[F.time] === undefined &&
      type !== 'invoke' &&
      type !== null &&
      isWhole
    ) {
      record[F.outcome] ??= record[F.type];
      record[F.type] = undefined;
      type = null;
    }
    const whole = type === null && timed;
    // A record with times but no operation fields describes something else, such as the test run.
    if (whole && [F.f, F.type, F.process, F.key, F.value, F.result].every((place) => record[place] === undefined))
      return false;
    if (whole && record[F.f] === undefined && fromEtcdReport(record)) this.#isEtcd = true;
    // Some files put the function in the type field.
    if (whole && record[F.f] === undefined) record[F.f] = record[F.type];
    if (type === null && !whole) {
      if (typeof record[F.f] !== 'string' && record[F.process] === undefined) return false;
      if (record[F.type] !== undefined) throw new HistoryError(`:type is ${shortJson(record[F.type])}; ${EVENT}`, line);
      throw new HistoryError(`found neither :type nor "invokedAt"; ${EVENT}, or an operation like ${WHOLE}`, line);
    }
    if (this.count > 0 && whole !== this.#whole)
      throw new HistoryError(
        `${whole ? 'a whole operation among events' : 'an event among whole operations'}; expected one or the other`,
        line,
      );
    this.#judging ??= record[F['ordeal/judging']] ?? null;
    if (type === null) this.#operation(record, line, exact);
    else this.#event(type, record, line);
    return true;
  }

  #event(type: EventType, record: EventRecord, line: number): void {
    const who = clientOf(record[F.process]);
    const given = record[F.value];
    const time = this.#time(record, F.time, line);
    if (who === undefined && isMicroOperations(given)) {
      this.#committed(type, given, line);
      return;
    }
    if (typeof who !== 'string' && (typeof who !== 'number' || !Number.isSafeInteger(who)))
      throw new HistoryError(`:process is ${shortJson(who)}; ${EVENT}`, line);
    if (
      typeof who === 'string' &&
      !this.#clients.acts(
        who,
        type === 'invoke',
        type === 'info' && !this.#open.has(who) && !this.#isOperation(who, record),
        line,
      )
    )
      return;
    const f =
      (record[F.f] ?? null) === null && isMicroOperations(given) ? 'txn' : this.#functionName(record[F.f], line);
    if (record[F.index] !== undefined) this.indexed = true;
    if (type === 'invoke') {
      this.#invokers.add(who);
      this.#invoke(who, f, record, time, line);
      return;
    }
    if (!this.#invokers.has(who) && !this.#own) {
      // Only a read's tuple or steps are both its argument and its result.
      const isResult =
        f === 'generate' || (findsSomething(f) && !isMicroOperations(given) && tupleOf(f, given ?? null) === null);
      this.#invoke(who, f, isResult ? record.with(F.value, null) : record, time, line);
      this.#lone.add(this.#open.get(who) as GrowingOperation, line);
    }
    this.#complete(this.#became(type, f, record, line), who, f, record, time, line);
  }

  /** Tells a named client's lone `:info`, which may have changed the store, from the report of a nemesis. */
  #isOperation(who: string, record: EventRecord): boolean {
    const f = functionNamed(String(record[F.f]).replace(/^:/, ''));
    return !this.#invokers.has(who) && !/nemesis/i.test(who) && (f === 'txn' || changesState(f));
  }

  /** A generic type such as "response" does not imply success, so derive the outcome from the other fields. */
  #became(type: Exclude<EventType, 'invoke'>, f: string, record: EventRecord, line: number): typeof type {
    if (
      type !== 'ok' ||
      this.#own ||
      (record[F.failed] === undefined && (record[F.type] === ':ok' || record[F.type] === 'ok'))
    )
      return type;
    const became = this.#outcome(record, 0, false, line);
    if (became !== 'absent') return became;
    record[F.result] = null;
    return isRead(f) ? 'ok' : 'fail';
  }

  #invoke(who: Who, f: string, record: EventRecord, time: number | null, line: number): void {
    const before = this.#open.get(who);
    if (before !== undefined)
      throw new HistoryError(
        `process ${who} invokes :${f} while its :${before.f} is still open (expected its :ok, :fail or :info first)`,
        line,
      );
    if (typeof who === 'number' && who > this.#processMax) this.#processMax = who;
    const ownKey = record[F['ordeal/key']];
    if (ownKey !== undefined) this.#own = true;
    const key = this.#own ? (ownKey ?? null) : (record[F.key] ?? null);
    if (key !== null && !this.#own) this.keyed = true;
    else if (this.keyed) throw new HistoryError(`there is no :key, unlike earlier in this file; ${EVENT}`, line);
    let name = key === null ? null : this.#own ? (key as string) : this.#keys.nameOf(key);
    let value = this.#own
      ? (record[F['ordeal/value']] ?? this.#behind(key, record[F.value], line) ?? null)
      : argumentOf(f, record[F.value] ?? null);
    if (this.count === TUPLES_SEEN && !this.#own && !this.keyed && this.#options.tuples !== false)
      this.#tupled = splitEarly(this.#operations, this.#keys);
    if (this.#tupled) {
      // Split now, because keeping a million tuples would take a lot of memory.
      const tuple = tupleOf(f, value);
      if (tuple === null)
        throw new HistoryError(`:value is not a [key value] tuple, unlike earlier in this file; ${EVENT}`, line);
      name = this.#keys.nameOf(tuple[0]);
      value = isRead(f) ? null : tuple[1];
    }
    const invokedAt = this.#order.add(this.count, time, true, line);
    const operation = this.#begin(typeof who === 'number' ? who : -1, f, name, value, invokedAt, line);
    if (typeof record[F.node] === 'string') operation.node = record[F.node] as string;
    if (this.#own) complement(operation, record);
    if (typeof who === 'string') this.#clients.invoked(who, operation);
    this.#open.set(who, operation);
  }

  #begin(
    process: number,
    f: string,
    key: string | null,
    value: Json,
    invokedAt: number,
    line: number,
  ): GrowingOperation {
    if (this.#operations.length >= READ_LIMITS.operationsMax)
      throw new HistoryError(`more than ${READ_LIMITS.operationsMax} operations`, line);
    const operation: GrowingOperation = {
      index: this.#operations.length,
      process,
      f,
      key,
      value,
      outcome: 'info',
      result: null,
      error: null,
      invokedAt,
      completedAt: null,
      node: null,
    };
    this.#operations.push(operation);
    this.#lines.push(line);
    this.#answers.push(line);
    this.lastOperation = operation.index;
    return operation;
  }

  #complete(
    type: Exclude<EventType, 'invoke'>,
    who: Who,
    f: string,
    record: EventRecord,
    time: number | null,
    line: number,
  ): void {
    const operation = this.#open.get(who);
    if (operation === undefined)
      throw new HistoryError(
        `:${type} of process ${who}, which has no open operation (expected its :invoke of :${f} before)`,
        line,
      );
    if (operation.f !== f)
      throw new HistoryError(`:${type} of :${f} by process ${who}, whose open operation is :${operation.f}`, line);
    this.#open.delete(who);
    this.lastOperation = operation.index;
    // Our own files carry explicit indexes, which may differ from the positions in this list.
    if (!this.#own) this.#answers.set(operation.index, line);
    const position = this.#own ? this.count - 1 : operation.index;
    operation.completedAt = this.#order.add(position, time, false, line);
    const error = record[F.error] ?? null;
    operation.error = error === null || typeof error === 'string' ? error : canonical(error);
    // In our files :type and :value are meant for other checkers (a refusal is :fail), so the :ordeal/ fields override them.
    operation.outcome = this.#own && record[F['ordeal/outcome']] === ':ok' ? 'ok' : type;
    const told = record[F['ordeal/result']];
    if (told !== undefined && this.#own) operation.result = told;
    if (operation.outcome !== 'ok' || (told !== undefined && this.#own && f === 'txn')) return;
    const given = this.#own
      ? this.#behind(operation.key, record[F.value], line)
      : (record[F.result] ?? record[F.value]);
    if (given === undefined) {
      if (findsSomething(f)) this.#noteUntold(f, line);
    } else if (told === undefined || !this.#own) {
      if (this.#tupled) operation.result = this.#behindSameKey(operation, given, line);
      else if (isRead(f) || (f === 'echo' && !this.#own) || !sameJson(given, operation.value)) operation.result = given;
      const wrong = this.#own ? contradictionIn(operation, false) : null;
      if (wrong !== null) throw new HistoryError(wrong, line);
    }
  }

  /** A transaction without a process has no known timing, so it is concurrent with all others. */
  #committed(type: EventType, steps: Json, line: number): void {
    if (type === 'invoke') {
      this.#unowned.add(line);
      return;
    }
    this.#unordered = true;
    const operation = this.#begin(this.#operations.length, 'txn', null, steps, 0, line);
    operation.outcome = type;
    operation.completedAt = 1;
  }

  #behindSameKey({ f, key, value }: GrowingOperation, given: Json, line: number): Json {
    const tuple = tupleOf(f, given);
    const found = tuple === null ? given : tuple[1];
    if (tuple !== null && this.#keys.nameOf(tuple[0]) !== key)
      throw new HistoryError(
        `:ok of :${f} ${shortJson(given)}, which was invoked with the key ${key}; expected that key again`,
        line,
      );
    return isRead(f) || !sameJson(found, value) ? found : null;
  }

  #behind(key: Json, value: Json | undefined, line: number): Json | undefined {
    if (key === null) return value;
    if (!Array.isArray(value) || value.length !== 2)
      throw new HistoryError(`:value is not a [key value] tuple; ${EVENT}`, line);
    return value[1] as Json;
  }

  /** Normalises a function name, so that :read, "read" and read are the same. */
  #functionName(f: Json | undefined, line: number): string {
    const known = this.#functions.get(f);
    if (known !== undefined) return known;
    if (typeof f !== 'string' && typeof f !== 'number') throw new HistoryError(`:f is ${shortJson(f)}; ${EVENT}`, line);
    const text = String(f);
    const bare = /^[:']/.test(text) ? text.slice(1) : stringMeantBy(text);
    const name = functionNamed(bare);
    this.#functions.set(f, name);
    if (name !== bare) this.#renamed.set(bare, name);
    return name;
  }

  /** Adds a whole operation. Our own format is validated strictly; other formats may omit fields that can be inferred. */
  #operation(record: EventRecord, line: number, exact: boolean): void {
    this.#whole = true;
    if (exact) this.#exact = true;
    const [start, end] = this.#span(record, line);
    if (typeof record[F.f] !== 'string')
      throw wrong(
        this.#names.nameOf(F.f),
        record[F.f],
        typeof record[F.f] === 'number'
          ? 'a name like "read": replace each number by its name, such as "get", "put" or "append"'
          : 'a name like "read"',
        line,
      );
    const f = this.#functionName(record[F.f], line);
    this.#hasClients ||= (record[F.process] ?? null) !== null;
    const who = clientOf(record[F.process]) ?? (exact ? undefined : this.#operations.length);
    if (typeof who !== 'string' && !Number.isSafeInteger(who))
      throw wrong(this.#names.nameOf(F.process), who, 'an integer', line);
    if (
      !exact &&
      record[F.outcome] === undefined &&
      isStatus(record[F.result]) &&
      (!isRead(f) || (record[F.value] ?? null) !== null)
    )
      [record[F.outcome], record[F.result]] = [record[F.result], undefined];
    const became = this.#outcome(record, end, exact, line);
    if (end === null) this.#refuseAnswer(f, record, line);
    // "Not found" means that a read returned null, or that any other operation had no effect.
    const outcome = became !== 'absent' ? became : isRead(f) ? 'ok' : 'fail';
    const result = became === 'absent' ? null : record[F.result];
    const value = record[F.value] ?? null;
    const expected = record[F.expected];
    const key = record[F.key] ?? null;
    const operation = this.#begin(
      typeof who === 'number' ? who : -1,
      f,
      key === null ? null : this.#keys.nameOf(key),
      expected === undefined ? value : [expected, value],
      start,
      line,
    );
    if (typeof who === 'string') this.#clients.invoked(who, operation);
    else if ((who as number) > this.#processMax) this.#processMax = who as number;
    operation.completedAt = end;
    operation.outcome = outcome;
    operation.result = result ?? null;
    const error = record[F.error] ?? null;
    operation.error = error === null || typeof error === 'string' ? error : canonical(error);
    if (typeof record[F.node] === 'string') operation.node = record[F.node] as string;
    const index = record[F.index] ?? null;
    if (index !== null && !Number.isSafeInteger(index)) throw wrong('index', index, 'an integer', line);
    operation.index = (index as number | null) ?? (this.#operations.at(-2)?.index ?? -1) + 1;
    if (outcome === 'ok' && result === undefined && findsSomething(f)) {
      if (value !== null && exact)
        throw new HistoryError(
          `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and no "result"; expected the returned value as "result"`,
          line,
        );
      if (value === null) this.#noteUntold(f, line);
      else [operation.value, operation.result] = [null, value];
    }
  }

  /** An operation without an end counts as unanswered, so its result would never be checked. */
  #refuseAnswer(f: string, record: EventRecord, line: number): void {
    const answer = record[F.result] ?? (isRead(f) ? record[F.value] : null) ?? '';
    const isExplained =
      (record[F.outcome] ?? '') !== '' || (record[F.error] ?? null) !== null || saysFailed(record[F.failed]);
    if (answer === '' || isExplained || (typeof answer === 'string' && outcomeOf(answer) === 'info')) return;
    throw new HistoryError(
      `${excerpt(f)} has the result ${shortJson(answer)} but no end time; add the time, or remove the result if no answer came`,
      line,
    );
  }

  /** The time in a field, null if there is none. */
  #time(record: EventRecord, place: number, line: number, unit = this.#names.unitOf(place)): number | null {
    const time = this.#clock.read(record[place], unit);
    if (time === undefined) throw wrong(this.#names.nameOf(place), record[place], expectedTime(record[place]), line);
    return time;
  }

  /** When an operation began and ended. */
  #span(record: EventRecord, line: number): readonly [start: number, end: number | null] {
    const [start, end] = this.#lasting(record, line) ?? [
      this.#time(record, F.invokedAt, line),
      this.#time(record, F.completedAt, line),
    ];
    if (start === null) throw wrong(this.#names.nameOf(F.invokedAt), record[F.invokedAt], expectedTime(null), line);
    if (end !== null && end < start) {
      const said = (place: number): string => `${this.#names.nameOf(place)} (${record[place]})`;
      const isSpan = record[F.invokedAt] !== undefined && record[F.completedAt] !== undefined;
      throw new HistoryError(
        isSpan ? `${said(F.completedAt)} is before ${said(F.invokedAt)}` : `${said(F.duration)} is negative`,
        line,
      );
    }
    return [start, end];
  }

  /** Derives start and end from one of them plus a duration; null if the record does not use that form. */
  #lasting(record: EventRecord, line: number): readonly [start: number, end: number] | null {
    const given = record[F.duration] ?? null;
    const [start = null, end = null] = [record[F.invokedAt], record[F.completedAt]];
    if (given === null || (start !== null && end !== null)) return null;
    const names = this.#names;
    const [time, duration] = [names.nameOf(F.time), names.nameOf(F.duration)];
    if (start === null && end === null)
      throw new HistoryError(
        `"${time}" could be the start or the end of an operation: choose with ${columnsOption([['start', time]])} or ${columnsOption([['end', time]])}`,
        line,
      );
    const place = start === null ? F.completedAt : F.invokedAt;
    const told = typeof given === 'string' ? durationOf(given) : undefined;
    const took = told ?? this.#time(record, F.duration, line) ?? 0;
    let unit = names.unitOf(place);
    if (unit === undefined && (told !== undefined || names.unitOf(F.duration) !== undefined)) {
      const number = Number(record[place]);
      unit = unitSince1970(number);
      if (unit === undefined && !Number.isNaN(number))
        throw new HistoryError(
          `"${duration}" has a unit and "${names.nameOf(place)}" has none; expected a name with a unit, like ${names.nameOf(place)}_ms`,
          line,
        );
    }
    const known = this.#time(record, place, line, unit) as number;
    return start === null ? [known - took, known] : [known, known + took];
  }

  #outcome(record: EventRecord, end: number | null, exact: boolean, line: number): OperationOutcome | 'absent' {
    if (!exact && isNoError(record[F.error] ?? null)) record[F.error] = undefined;
    const told = record[F.outcome] ?? null;
    // Databases store booleans as 0 and 1, but a status code of 0 may mean success, so go by the field's name.
    const isTruth = (told === 0 || told === 1) && /^(?:ok|succe)/i.test(this.#names.nameOf(F.outcome));
    const said = isTruth ? told === 1 : told;
    const given = said === null || (said === '' && !exact) ? null : outcomeOf(said);
    if (saysFailed(record[F.failed]) && (given === null || given === 'ok')) return 'info';
    if (given === 'ok' && end === null)
      throw new HistoryError(
        `an operation with outcome "ok" needs its ${this.#names.nameOf(F.completedAt)}${exact ? '' : ': name that field with --columns end=…'}`,
        line,
      );
    if (given === null) {
      const field = end !== null ? 'completedAt' : (record[F.result] ?? null) !== null ? 'result' : null;
      if (exact && field !== null)
        throw new HistoryError(
          `there is a "${field}" and no "outcome"; expected "ok", "fail" or "info" as "outcome"`,
          line,
        );
      return end === null || (record[F.error] ?? null) !== null ? 'info' : 'ok';
    }
    if (given === undefined || (exact && eventType(said) !== given))
      throw wrong(this.#names.nameOf(F.outcome), said, '"ok", "fail" or "info"', line);
    return given;
  }

  #noteUntold(f: string, line: number): void {
    if (this.#untold === null) this.#untold = { operations: 1, f, line };
    else this.#untold.operations++;
  }

  end(isTable: boolean): ParsedHistory {
    const operations = this.#operations;
    const inFile = [...operations];
    if (this.#unowned.count > operations.length)
      throw new HistoryError(`some invocations have neither a :process nor a completion; ${EVENT}`);
    const isNanoseconds =
      this.#exact || this.#isEtcd || (!this.#whole && !isTable && this.#names.nameOf(F.time) === 'time');
    const { clock, notes } = this.#clock.settle(operations, isNanoseconds || this.timeless);
    if (!this.#own) notes.unshift(...this.#order.settle(operations));
    const clients = this.#clients.number(this.#processMax + 1);
    notes.push(...this.#lone.settle(operations), ...this.#unowned.notes(), ...(this.#isEtcd ? [ETCD_NOTE] : []));
    const { overlap, reused } = clientsAtWork(operations);
    // A report asks for the line of every operation. Indexes may still change below, so the table is rebuilt when it is out of date.
    let positions = new Map<number, number>();
    const positionOf = (index: number): number => {
      if (inFile[index]?.index === index) return index;
      if (inFile[positions.get(index) ?? -1]?.index !== index)
        positions = new Map(inFile.map((one, at) => [one.index, at]));
      return positions.get(index) ?? -1;
    };
    const lineOf = (index: number): number | null => this.#lines.at(positionOf(index)) ?? null;
    const answeredOn = (index: number): number | null => this.#answers.at(positionOf(index)) ?? null;
    if (overlap !== null) {
      const [before, after] = [operations[overlap[0]], operations[overlap[1]]] as [GrowingOperation, GrowingOperation];
      const at = (time: number): string => (clock === undefined ? String(time) : timeInFile(time, clock));
      throw new HistoryError(
        `${this.#names.nameOf(F.process)} ${clients[after.process] ?? after.process} invokes ${excerpt(after.f)} at ${at(after.invokedAt)} while its ${excerpt(before.f)} of line ` +
          `${lineOf(before.index)} is open until ${at(Number(before.completedAt))}; expected one operation at a time per ${this.#names.nameOf(F.process)}`,
        lineOf(after.index),
      );
    }
    notes.push(...reuseNotes(reused), ...this.#clients.notes());
    if (this.#whole || this.#own) this.#inOrderOfIndex(inFile);
    const untold = this.#untold && untoldNote(this.#untold, this.#whole);
    if (untold !== null) notes.push(untold);
    if (this.#unordered) notes.push(UNORDERED_NOTE);
    const [whole, own] = [this.#whole, this.#own || this.#whole];
    const reading = {
      keys: this.#keys,
      answeredOn,
      own,
      exact: this.#own || this.#exact,
      whole,
      keyed: this.keyed,
      tupled: this.#tupled,
      tuples: this.#options.tuples,
    };
    // Next to send or append, poll reads a log and takes nothing out of it.
    if ([...this.#functions.values()].some((f) => f === 'send' || f === 'append') && this.#renamed.delete('poll'))
      for (const operation of operations) if (operation.f === 'dequeue') operation.f = 'poll';
    notes.push(...renamingNotes(this.#renamed), ...settleMeaning(operations, reading));
    // The isolation check numbers transactions by their invocations, but a file may list them in any order.
    if (whole && operations.every(({ f, value }) => f === 'txn' && isMicroOperations(value)))
      inOrderOfInvocation(operations);
    const timeless = this.#unordered || (!this.#own && this.#order.usesPositions);
    const traits = { timeless, excerpt: this.#lone.isExcerpt(operations), ...(untold !== null && { untold }) };
    return {
      operations,
      notes,
      lineOf,
      ...(this.#judging !== null && { judging: this.#judging }),
      notation: { traits, clients, ...(clock && { clock }), ...(whole && !this.#hasClients && { anonymous: true }) },
    };
  }

  #inOrderOfIndex(inFile: readonly GrowingOperation[]): void {
    const operations = this.#operations;
    if (operations.every(({ index }, at) => at === 0 || (operations[at - 1] as GrowingOperation).index < index)) return;
    const lines = new Map<number, number>();
    inFile.forEach(({ index }, at) => {
      const [line, other] = [this.#lines.at(at) as number, lines.get(index)];
      if (other !== undefined)
        throw new HistoryError(`two operations have the index ${index}; the other is on line ${other}`, line);
      lines.set(index, line);
    });
    operations.sort((a, b) => a.index - b.index);
  }
}

/** Applies the :ordeal/ fields of an invocation. They hold data that no completion will supply. */
function complement(operation: GrowingOperation, record: EventRecord): void {
  const index = record[F['ordeal/index']];
  if (typeof index === 'number') operation.index = index;
  const process = record[F['ordeal/process']];
  if (typeof process === 'number') operation.process = process;
  const error = record[F['ordeal/error']];
  if (typeof error === 'string') operation.error = error;
  const outcome = record[F['ordeal/outcome']];
  if (outcome === ':fail' || outcome === ':ok') operation.outcome = outcome === ':ok' ? 'ok' : 'fail';
  const result = record[F['ordeal/result']];
  if (result !== undefined) operation.result = result;
}

/** Converts a numeric string to a process number. */
const clientOf = (who: Json | undefined): Json | undefined =>
  typeof who === 'string' && /^\d{1,15}$/.test(who) ? Number(who) : who;

function wrong(field: string, value: unknown, expected: string, line: number): HistoryError {
  return new HistoryError(`"${field}" is ${shortJson(value)}; expected ${expected}`, line);
}

function untoldNote({ operations, f, line }: { operations: number; f: string; line: number }, whole: boolean): string {
  const [where, nothing] = whole ? ['"result"', 'null'] : [':value', 'nil'];
  return `${operations} ${operations === 1 ? 'operation has' : 'operations have'} no ${where} that says what was found, taken as ${nothing} (the first, ${f}, on line ${line})`;
}
