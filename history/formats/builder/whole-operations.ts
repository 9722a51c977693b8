/**
 * Builds operations from a history file in which each record is a whole operation, with its start and end. Ordeal's own
 * format is validated strictly; other tools' files may leave out what can be inferred.
 */

import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation, sortByInvocation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { isEtcdRequest, parseEtcdOperation } from '../dialect/etcd-reports.ts';
import { FIELD } from '../dialect/field-names.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import { extractResult, PLAIN_SHAPE } from '../dialect/shapes.ts';
import { isStepList } from '../dialect/steps.ts';
import { isHarmless } from '../dialect/unknown-fields.ts';
import {
  EXPECTED_OUTCOME,
  isBlank,
  isOutcomeWord,
  parseClientId,
  parseEventType,
  parseOutcome,
  type ReportedOutcome,
} from '../dialect/vocabulary.ts';
import { excerpt, shortJson } from '../format.ts';
import { type ClientId, HistoryBuilder } from './builder.ts';
import { requireConsistentResult } from './contradictions.ts';
import { errorText, readError, readOutcome, readStatus, readVagueStatus, setOutcome } from './outcomes.ts';
import { readResult } from './replies/signals.ts';

const EXPORT_FIELDS = 'index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node';

export class WholeOperationsBuilder extends HistoryBuilder {
  readonly timeless = false;

  add(kind: RecordKind): number {
    const { fields, operations } = this;
    const { record } = fields;
    if (kind !== 'operation') throw fields.error('an event among whole operations; expected one or the other');
    const { records } = this.dialect;
    const [start, end] = this.times.readSpan();
    const clientId = parseClientId(record[FIELD.process]) as ClientId;
    if (
      typeof clientId !== 'string' &&
      !Number.isSafeInteger(clientId) &&
      (clientId !== undefined || records === 'own operations')
    )
      throw fields.createFieldError(FIELD.process, 'an integer');
    const operation =
      records === 'etcd operations'
        ? this.#buildEtcdOperation(clientId, start, end)
        : this.#buildOperation(clientId, start, end);
    // The new operation is already last in the list. By default, its index follows that of the one before it.
    const index = record[FIELD.index] ?? (operations[operations.length - 2]?.index ?? -1) + 1;
    if (!Number.isSafeInteger(index)) throw fields.createFieldError(FIELD.index, 'an integer');
    operation.index = index as number;
    return operations.length - 1;
  }

  #buildOperation(clientId: ClientId, start: number, end: number | null): MutableOperation {
    const { fields } = this;
    const { record } = fields;
    const { records, shape } = this.dialect;
    const isOrdealExport = records === 'own operations';
    // The type holds the outcome or the function.
    const typeIsOutcome = parseEventType(record[FIELD.type]) !== null;
    const f = this.#requireFunction(record[FIELD.f] ?? (typeIsOutcome ? undefined : record[FIELD.type]));
    const rawOutcomeField = record[FIELD.outcome] ?? (typeIsOutcome ? record[FIELD.type] : undefined);
    if (isOrdealExport) this.#requireValidExport(f, rawOutcomeField ?? null, end);
    // A transaction's result is never text, so a word such as "OK" there is a status.
    const resultIsStatus = f === 'txn' && !isOrdealExport && isOutcomeWord(record[FIELD.result] ?? null);
    const fallbackWord = typeIsOutcome ? record[FIELD.type] : resultIsStatus ? record[FIELD.result] : undefined;
    // The status comes from the outcome field, or else from the type or the result. `readOutcome` then weighs it
    // against flags and errors.
    const parsedStatus =
      readStatus(fields) ?? (fallbackWord === undefined ? null : (parseOutcome(fallbackWord) ?? 'info'));
    const reported = readOutcome(fields, parsedStatus, end !== null && this.defersFlag(f, parsedStatus));
    if (end === null) this.#requireNoResult(f, reported);
    const value = this.readInvokedValue(f);
    const argument = this.requireArgument(f, value);
    const operation = this.addOperation(clientId, f, this.readKey(value), argument, start);
    operation.completedAt = end;
    operation.error = isOrdealExport ? errorText(record[FIELD.error]) : readError(fields);
    setOutcome(operation, reported ?? (end === null ? 'info' : 'ok'));
    if (parsedStatus === 'info' && !isOrdealExport) operation.error ??= readVagueStatus(fields);
    const signals =
      isOrdealExport && !fields.plan.hasFlags
        ? 0
        : this.replies.observe(fields, operation.index, f, parsedStatus !== null);
    const resultField = reported === 'absent' ? null : resultIsStatus ? undefined : readResult(fields, f);
    const result =
      shape === PLAIN_SHAPE || resultField === undefined
        ? (resultField ?? null)
        : extractResult(shape, f, value, resultField);
    if (result === undefined) throw this.createShapeError(`the result ${shortJson(resultField)} has another key`);
    operation.result = result;
    if (reported === 'info' && rawOutcomeField === undefined && !isBlank(result) && operation.error !== null)
      this.audit.assume('operations with both a result and an error, taken to have an unknown outcome', fields.line);
    if (operation.outcome !== 'ok') return operation;
    if (operation.error !== null && !isOrdealExport && parseOutcome(operation.error) === 'info')
      this.audit.assume('operations that report both success and an error, taken as successful', fields.line);
    if (f === 'txn') requireConsistentResult(operation, true, fields.line);
    // The rest concerns reads whose value field may hold the value read. If they have a result field too,
    // replies/blanks.ts chooses between the two at the end of the file.
    if ((resultField !== undefined && argument === null) || !returnsFoundValue(f)) return operation;
    if (resultField !== undefined) {
      if (reported !== 'absent') this.replies.valueFields[operation.index] = argument;
      return operation;
    }
    // One column may hold both arguments and results.
    if (argument === null) this.noteMissingResult(f, signals);
    if (operation.value !== FINAL_READ || argument === FINAL_READ) operation.value = null;
    operation.result = argument;
    return operation;
  }

  #requireFunction(f: Json | undefined): string {
    if (typeof f === 'string') return this.resolveFunction(f);
    const hint = typeof f === 'number' ? ': replace each number by its name, such as "get", "put" or "append"' : '';
    throw this.fields.createFieldError(FIELD.f, `a name like "read"${hint}`, f);
  }

  /** An operation without an end counts as unanswered, so its result would never be checked. */
  #requireNoResult(f: string, reported: ReportedOutcome | null): void {
    const { fields } = this;
    const hint = this.dialect.records === 'operations' ? ': name that field with --columns end=…' : '';
    if (reported === 'ok' || (reported === 'absent' && isRead(f)))
      throw fields.error(
        fields.isMapped
          ? 'the map returned no "end" for an operation with outcome "ok": check the name that it reads'
          : `an operation with outcome "ok" needs its ${fields.nameOf(FIELD.completedAt)}${hint}`,
      );
    const isInValue = isRead(f) && this.dialect.shape === PLAIN_SHAPE && fields.record[FIELD.value] !== FINAL_READ;
    const answer = fields.record[FIELD.result] ?? (isInValue ? fields.record[FIELD.value] : null) ?? '';
    const status = typeof answer === 'string' ? parseOutcome(answer) : undefined;
    if (reported !== null || answer === '' || status === 'info' || status === 'fail') return;
    const what = `${excerpt(f)} has the result ${shortJson(answer)} but no end time`;
    throw fields.error(`${what}; add the time, or remove the result if no answer came`);
  }

  #requireValidExport(f: string, rawOutcomeField: Json, end: number | null): void {
    const { fields } = this;
    const { record } = fields;
    for (const { name } of fields.plan.unknown)
      if (!isHarmless(name))
        throw fields.error(`an unknown field ${JSON.stringify(name)}; expected only ${EXPORT_FIELDS}`);
    const answer = end !== null ? 'completedAt' : (record[FIELD.result] ?? null) !== null ? 'result' : null;
    if (rawOutcomeField === null && answer !== null)
      throw fields.error(`there is a "${answer}" and no "outcome"; expected ${EXPECTED_OUTCOME} as "outcome"`);
    if (rawOutcomeField !== null && (parseEventType(rawOutcomeField) ?? 'invoke') === 'invoke')
      throw fields.createFieldError(FIELD.outcome, EXPECTED_OUTCOME);
    if (
      record[FIELD.result] !== undefined ||
      (record[FIELD.value] ?? null) === null ||
      parseEventType(rawOutcomeField) !== 'ok'
    )
      return;
    const what = `a ${excerpt(f)} that is ok has the "value" ${shortJson(record[FIELD.value])} and no "result"`;
    if (returnsFoundValue(f)) throw fields.error(`${what}; expected the returned value as "result"`);
  }

  /** A request that met an error may still take effect after its recorded return. */
  #buildEtcdOperation(clientId: ClientId, start: number, end: number | null): MutableOperation {
    const { [FIELD.value]: input = null, [FIELD.result]: output = null } = this.fields.record;
    if (!isEtcdRequest(input))
      throw this.fields.createFieldError(FIELD.value, "a request of etcd's, as earlier in this file");
    const { f, value, result, error } = parseEtcdOperation(input, output);
    const reported = error === null && end !== null ? { outcome: 'ok', result, completedAt: end } : {};
    return Object.assign(this.addOperation(clientId, f, null, value, start), reported, { error: errorText(error) });
  }

  order(operations: MutableOperation[]): FileTraits {
    this.sortByIndex(operations);
    // The isolation check numbers transactions by their invocations, but a file may list them in any order.
    const areTransactions = operations.every(
      ({ f, value }) => f === 'txn' && (isStepList(value) || sameJson(value, [])),
    );
    if (areTransactions) sortByInvocation(operations);
    return { timeless: false, excerpt: false };
  }
}
