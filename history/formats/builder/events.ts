/** Pairs each invocation with the next completion of its client. */

import { FINAL_READ, type GrowingOperation, type Json, type OperationOutcome } from '../../operation.ts';
import { changesState, findsSomething, isRead } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { F } from '../dialect/field-names.ts';
import type { Kind } from '../dialect/kinds.ts';
import { hasKeys, isPair, PLAIN, resultIn } from '../dialect/shapes.ts';
import { isSteps } from '../dialect/steps.ts';
import { bareName, clientOf, functionNamed } from '../dialect/words.ts';
import { EXPECTED_EVENT, HistoryError, shortJson } from '../format.ts';
import { UNOWNED } from '../ignored.ts';
import { Builder } from './builder.ts';
import { refuseContradiction } from './contradictions.ts';
import { EventOrder } from './event-order.ts';
import { LoneCompletions } from './lone-completions.ts';
import type { Who } from './operation-list.ts';
import { errorIn, errorText, outcomeIn } from './outcomes.ts';

/** A client's open operation, and what the file says that it asked for. */
interface Client {
  position: number;
  f: string;
  asked: Json;
}

const IDLE = -1;

export class Events extends Builder {
  /** The clients that have an invocation in the file. */
  readonly #clients = new Map<Who, Client>();
  readonly #lone = new LoneCompletions();
  readonly #order = new EventOrder();

  add(kind: Kind, line: number): number {
    if (kind === 'operation') throw new HistoryError('a whole operation among events; expected one or the other', line);
    const { record } = this.fields;
    const who = clientOf(record[F.process]) as Who;
    const time = this.times.in(F.time, line);
    let client = this.#clients.get(who);
    if (typeof who !== 'number' || !Number.isSafeInteger(who)) {
      const reason = this.#whyIgnored(who, kind, client, line);
      if (reason !== null) this.ignored.add(reason, line);
      if (reason !== null) return -1;
    }
    const f = this.#function(line);
    if (kind !== 'invoke')
      return client === undefined
        ? this.#alone(who, kind, f, time, line)
        : this.#complete(client, who, kind, f, time, line);
    if (client === undefined) {
      client = { position: IDLE, f, asked: null };
      this.#clients.set(who, client);
    } else if (client.position !== IDLE)
      throw new HistoryError(
        `process ${who} invokes :${f} while its :${client.f} is still open (expected its :ok, :fail or :info first)`,
        line,
      );
    client.position = this.list.operations.length;
    client.f = f;
    client.asked = record[F.value] ?? null;
    this.invoke(who, f, client.asked, this.#order.add(client.position, time, true, line), line);
    return client.position;
  }

  /** For a process that has no number. Other tools name their clients, but a name that only reports is a nemesis. */
  #whyIgnored(who: Who, kind: Kind, client: Client | undefined, line: number): string | null {
    const { record } = this.fields;
    if (who === undefined && (this.dialect.records === 'completions' || isSteps(record[F.value])))
      return kind === 'invoke' ? UNOWNED : null;
    if (typeof who !== 'string')
      throw new HistoryError(`:process is ${shortJson(who)}; ${this.fields.clientHint() ?? EXPECTED_EVENT}`, line);
    if (kind !== 'info' || (client?.position ?? IDLE) !== IDLE) return null;
    const f = functionNamed(bareName(String(record[F.f])));
    const mayHaveActed = client === undefined && !/nemesis/i.test(who) && (f === 'txn' || changesState(f));
    return mayHaveActed ? null : 'events of processes with no invocations';
  }

  #function(line: number): string {
    const { record } = this.fields;
    const f = record[F.f];
    if (typeof f === 'string' || typeof f === 'number') return this.list.functionNamed(f);
    const value = record[F.value];
    if ((f ?? null) === null && (isSteps(value) || sameJson(value ?? null, []))) return this.list.functionNamed('txn');
    throw new HistoryError(`:f is ${shortJson(f)}; ${EXPECTED_EVENT}`, line);
  }

  protected invoke(who: Who, name: string, asked: Json, invokedAt: number, line: number): GrowingOperation {
    const { record } = this.fields;
    const { shape, keyed, tuples } = this.dialect;
    // A read may lack its key as long as it does not succeed.
    const isBare = asked === null && isRead(name) && hasKeys(shape);
    const argument = isBare ? null : this.argumentIn(name, asked, line);
    const key = isBare ? null : this.keyIn(asked, line);
    if (tuples === 'ruled out' && isRead(name) && isPair(asked) && asked[1] === null)
      throw new HistoryError(
        `:${name} has the [key value] tuple ${shortJson(asked)}, unlike earlier in this file; if it is no tuple, pass --no-tuples`,
        line,
      );
    if (keyed && key === null)
      throw new HistoryError(`there is no :key, unlike earlier in this file; ${EXPECTED_EVENT}`, line);
    const f = name !== 'txn' && isSteps(argument) ? this.list.asTransaction() : name;
    // Preprocessed histories have a read's result as its argument.
    const value = !isRead(f)
      ? argument
      : record[F.final] === true
        ? FINAL_READ
        : shape === PLAIN && Array.isArray(argument)
          ? argument
          : null;
    const operation = this.list.begin(who, f, key, value, invokedAt, line);
    if (typeof record[F.node] === 'string') operation.node = record[F.node] as string;
    return operation;
  }

  #complete(client: Client, who: Who, type: OperationOutcome, f: string, time: number | null, line: number): number {
    const { position } = client;
    if (position === IDLE)
      throw new HistoryError(
        `:${type} of process ${who}, which has no open operation (expected its :invoke of :${f} before)`,
        line,
      );
    if (client.f !== f)
      throw new HistoryError(`:${type} of :${f} by process ${who}, whose open operation is :${client.f}`, line);
    client.position = IDLE;
    const operation = this.list.operations[position] as GrowingOperation;
    operation.completedAt = this.#order.add(position, time, false, line);
    this.list.answers.set(position, line);
    this.answer(operation, position, type, client.asked, line);
    return position;
  }

  /** A completion without its invocation. If it has no client either, its place in the file says nothing about its time. */
  #alone(who: Who, type: OperationOutcome, f: string, time: number | null, line: number): number {
    const given = this.fields.record[F.value] ?? null;
    // Only a read's tuple or steps are both its argument and its result.
    const isResult = f === 'generate' || (findsSomething(f) && !isSteps(given) && !hasKeys(this.dialect.shape));
    const asked = isResult ? null : given;
    const position = this.list.operations.length;
    const operation = this.invoke(
      who,
      f,
      asked,
      who === undefined ? 0 : this.#order.add(position, time, true, line),
      line,
    );
    if (who !== undefined) this.#lone.add(position, line);
    else if (operation.value === FINAL_READ) operation.invokedAt = 2;
    operation.completedAt = who === undefined ? operation.invokedAt + 1 : this.#order.add(position, time, false, line);
    this.answer(operation, position, type, asked, line);
    return position;
  }

  protected answer(
    operation: GrowingOperation,
    position: number,
    type: OperationOutcome,
    asked: Json,
    line: number,
  ): void {
    const { fields } = this;
    const { record } = fields;
    const { f } = operation;
    // A generic type such as "response" does not imply success, so the other fields decide.
    const isSaid =
      type !== 'ok' || (record[F.failed] === undefined && (record[F.type] === ':ok' || record[F.type] === 'ok'));
    const became = isSaid ? type : (outcomeIn(fields, record[F.outcome], line) ?? 'ok');
    operation.outcome = became !== 'absent' ? became : isRead(f) ? 'ok' : 'fail';
    if (record[F.error] !== undefined) operation.error = isSaid ? errorText(record[F.error]) : errorIn(fields);
    if (record[F.final] === true && isRead(f)) operation.value = FINAL_READ;
    if (operation.outcome !== 'ok') return;
    if (asked === null && hasKeys(this.dialect.shape))
      throw this.misfit(`:${f} has the value nil`, this.list.lines.at(position) ?? line);
    const given = became === 'absent' ? null : (record[F.result] ?? record[F.value]);
    if (given === undefined) this.list.sayNothing(position);
    if (given === undefined) return;
    const result = resultIn(this.dialect.shape, f, asked, given);
    if (result === undefined)
      throw this.misfit(`:ok of :${f} ${shortJson(given)} does not match its invocation ${shortJson(asked)}`, line);
    // A completion that only repeats the argument has no result.
    if (isRead(f) || f === 'echo' || !sameJson(result, operation.value)) operation.result = result;
    if (f === 'txn') refuseContradiction(operation, false, line);
  }

  order(operations: GrowingOperation[]): ReturnType<Builder['order']> {
    const isUnordered = this.list.unnamed.length > 0;
    const lone = this.#lone.among(operations);
    const notes = [...this.#order.settle(operations), ...this.#lone.settle(operations, lone)];
    if (isUnordered)
      notes.push(
        `${operations.every(({ f }) => f === 'txn') ? 'transactions' : 'operations'} have no clients and no times: their order is unknown`,
      );
    return {
      notes,
      traits: { timeless: isUnordered || this.#order.usesPositions, excerpt: this.#lone.isExcerpt(operations) },
    };
  }

  get timeless(): boolean {
    return this.#order.timeless;
  }
}
