/** Builds one operation from each record. Our own format is strict; others may leave out what can be inferred. */

import {
  FINAL_READ,
  type GrowingOperation,
  inOrderOfInvocation,
  type Json,
  type OperationOutcome,
} from '../../operation.ts';
import { findsSomething, isRead } from '../../operation-names.ts';
import { F } from '../dialect/field-names.ts';
import type { Kind } from '../dialect/kinds.ts';
import { PLAIN, resultIn } from '../dialect/shapes.ts';
import { isSteps } from '../dialect/steps.ts';
import { isHarmless } from '../dialect/unknown-fields.ts';
import { clientOf, eventType, isStatus, outcomeOf, saysFailed } from '../dialect/words.ts';
import { etcdOperation, isEtcdRequest } from '../etcd-reports.ts';
import { excerpt, HistoryError, shortJson } from '../format.ts';
import { Builder } from './builder.ts';
import { refuseContradiction } from './contradictions.ts';
import type { Who } from './operation-list.ts';
import { EXPECTED_OUTCOME, errorIn, errorText, outcomeIn } from './outcomes.ts';

/** What a record says about its operation. `result` is undefined if it has none. */
interface Told {
  readonly f: string;
  readonly value: Json;
  readonly outcome: OperationOutcome;
  readonly result: Json | undefined;
  readonly error: string | null;
}

export class WholeOperations extends Builder {
  add(kind: Kind, line: number): number {
    if (kind !== 'operation')
      throw new HistoryError('an event among whole operations; expected one or the other', line);
    const { fields, list } = this;
    const { record } = fields;
    const { records, shape } = this.dialect;
    const [start, end] = this.times.span(line);
    const who = clientOf(record[F.process]);
    if (typeof who !== 'string' && !Number.isSafeInteger(who) && (who !== undefined || records === 'own operations'))
      throw fields.wrong(F.process, 'an integer', line);
    const told =
      records === 'operations'
        ? this.#foreign(end, line)
        : records === 'own operations'
          ? this.#own(end, line)
          : this.#etcd(end, line);
    const { f, value, outcome, result } = told;
    if (outcome === 'ok' && end === null)
      throw new HistoryError(
        `an operation with outcome "ok" needs its ${fields.nameOf(F.completedAt)}${records === 'operations' ? ': name that field with --columns end=…' : ''}`,
        line,
      );
    const argument = this.argumentIn(f, value, line);
    const position = list.operations.length;
    const operation = list.begin(who as Who, f, this.keyIn(value, line), argument, start, line);
    operation.completedAt = records === 'etcd operations' && outcome !== 'ok' ? null : end;
    operation.outcome = outcome;
    operation.error = told.error;
    const found = shape === PLAIN || result === undefined ? result : resultIn(shape, f, value, result);
    if (found === undefined && result !== undefined)
      throw this.misfit(`the result ${shortJson(result)} has another key`, line);
    operation.result = found ?? null;
    if (outcome === 'ok' && result === undefined && findsSomething(f)) {
      if (argument === null) list.sayNothing(position);
      else [operation.value, operation.result] = [null, argument];
    }
    if (record[F.final] === true && isRead(f)) operation.value = FINAL_READ;
    if (typeof record[F.node] === 'string') operation.node = record[F.node] as string;
    const index = record[F.index] ?? null;
    if (index !== null && !Number.isSafeInteger(index)) throw fields.wrong(F.index, 'an integer', line);
    operation.index = (index as number | null) ?? (list.operations[position - 1]?.index ?? -1) + 1;
    if (f === 'txn' && outcome === 'ok') refuseContradiction(operation, true, line);
    return position;
  }

  #function(f: Json | undefined, line: number): string {
    if (typeof f === 'string') return this.list.functionNamed(f);
    const cure = typeof f === 'number' ? ': replace each number by its name, such as "get", "put" or "append"' : '';
    throw this.fields.wrong(F.f, `a name like "read"${cure}`, line, f);
  }

  #foreign(end: number | null, line: number): Told {
    const { fields } = this;
    const { record } = fields;
    // The type holds the outcome or the function, and the result may be a status.
    const isOutcome = eventType(record[F.type]) !== null;
    const f = this.#function(record[F.f] ?? (isOutcome ? undefined : record[F.type]), line);
    const given = record[F.value] ?? null;
    const status = record[F.outcome] ?? (isOutcome ? record[F.type] : undefined);
    const isInResult = status === undefined && isStatus(record[F.result]) && (!isRead(f) || given !== null);
    const became = outcomeIn(fields, isInResult ? record[F.result] : status, line);
    if (became === null && end === null) this.#refuseAnswer(f, line);
    return {
      f,
      value: record[F.expected] === undefined ? given : [record[F.expected] as Json, given],
      // "Not found" means that a read returned null, or that any other operation had no effect.
      outcome: became === 'absent' ? (isRead(f) ? 'ok' : 'fail') : (became ?? (end === null ? 'info' : 'ok')),
      result: became === 'absent' ? null : isInResult ? undefined : record[F.result],
      error: errorIn(fields),
    };
  }

  /** An operation without an end counts as unanswered, so its result would never be checked. */
  #refuseAnswer(f: string, line: number): void {
    const { record } = this.fields;
    const answer = record[F.result] ?? (isRead(f) && this.dialect.shape === PLAIN ? record[F.value] : null) ?? '';
    if (answer === '' || (typeof answer === 'string' && outcomeOf(answer) === 'info')) return;
    throw new HistoryError(
      `${excerpt(f)} has the result ${shortJson(answer)} but no end time; add the time, or remove the result if no answer came`,
      line,
    );
  }

  #own(end: number | null, line: number): Told {
    const { fields } = this;
    const { record } = fields;
    const unknown = fields.plan.unknown.find(({ name }) => !isHarmless(name));
    if (unknown !== undefined)
      throw new HistoryError(
        `an unknown field ${JSON.stringify(unknown.name)}; expected only index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node`,
        line,
      );
    const f = this.#function(record[F.f] ?? record[F.type], line);
    const [value, result] = [record[F.value] ?? null, record[F.result]];
    const said = record[F.outcome] ?? (eventType(record[F.type]) === null ? null : record[F.type]);
    const answer = end !== null ? 'completedAt' : (result ?? null) !== null ? 'result' : null;
    if (said === null && answer !== null)
      throw new HistoryError(
        `there is a "${answer}" and no "outcome"; expected ${EXPECTED_OUTCOME} as "outcome"`,
        line,
      );
    const type = said === null ? 'info' : eventType(String(said));
    if (type === null || type === 'invoke') throw fields.wrong(F.outcome, EXPECTED_OUTCOME, line);
    if (type === 'ok' && result === undefined && value !== null && findsSomething(f))
      throw new HistoryError(
        `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and no "result"; expected the returned value as "result"`,
        line,
      );
    const outcome = type === 'ok' && record[F.failed] !== undefined && saysFailed(record[F.failed]) ? 'info' : type;
    return {
      f,
      value: record[F.expected] === undefined ? value : [record[F.expected] as Json, value],
      outcome,
      result,
      error: errorText(record[F.error]),
    };
  }

  #etcd(end: number | null, line: number): Told {
    const { [F.value]: input = null, [F.result]: output = null } = this.fields.record;
    if (!isEtcdRequest(input)) throw this.fields.wrong(F.value, "a request of etcd's, as earlier in this file", line);
    const { f, value, result, error } = etcdOperation(input, output);
    const isAnswered = error === null && end !== null;
    return {
      f: this.list.functionNamed(f),
      value,
      outcome: isAnswered ? 'ok' : 'info',
      result: isAnswered ? result : null,
      error: errorText(error),
    };
  }

  order(operations: GrowingOperation[]): ReturnType<Builder['order']> {
    this.list.sortByIndex(operations);
    // The isolation check numbers transactions by their invocations, but a file may list them in any order.
    if (operations.every(({ f, value }) => f === 'txn' && (isSteps(value) || JSON.stringify(value) === '[]')))
      inOrderOfInvocation(operations);
    return { notes: [], traits: { timeless: false, excerpt: false } };
  }
}
