/**
 * Builds operations from a history file in which each record is a whole operation, with its start and end. Ordeal's own
 * format is validated strictly; other tools' files may leave out what can be inferred.
 */

import type { OperationColumns } from '../../columns.ts';
import type { Json, MutableOperation } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';
import { isEtcdRequest, parseEtcdOperation } from '../dialect/etcd-reports.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import * as FIELD from '../dialect/slots.ts';
import { isStepList } from '../dialect/steps.ts';
import {
  EXPECTED_OUTCOME,
  isBlank,
  parseClientId,
  parseEventType,
  parseOutcome,
  type ReportedOutcome,
} from '../dialect/vocabulary.ts';
import { isHarmless } from '../doubts/missing-fields.ts';
import { excerpt, shortJson } from '../format.ts';
import { type ClientId, HistoryBuilder, type OrderedHistory } from './builder.ts';
import { renumberByInvocation } from './event-order.ts';
import { errorText, readError, readStatus, readVagueStatus } from './outcomes.ts';

const EXPORT_FIELDS = 'index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node';

export class WholeOperationsBuilder extends HistoryBuilder {
  readonly timeless = false;
  #lastIndex = -1;

  add(kind: RecordKind): boolean {
    const { fields } = this;
    const { record } = fields;
    if (kind !== 'operation') throw fields.error('an event among whole operations; expected one or the other');
    const { records } = this.dialect;
    const { start, end } = this.times.readSpan();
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
    const index = record[FIELD.index] ?? this.#lastIndex + 1;
    if (!Number.isSafeInteger(index)) throw fields.createFieldError(FIELD.index, 'an integer');
    operation.index = this.#lastIndex = index as number;
    return true;
  }

  #buildOperation(clientId: ClientId, start: number, end: number | null): MutableOperation {
    const { fields } = this;
    const { record } = fields;
    const isOrdealExport = this.dialect.records === 'own operations';
    // The type holds the outcome or the function.
    const typeIsOutcome = parseEventType(record[FIELD.type]) !== null;
    const f = this.#requireFunction(record[FIELD.f] ?? (typeIsOutcome ? undefined : record[FIELD.type]));
    const rawOutcomeField = record[FIELD.outcome] ?? (typeIsOutcome ? record[FIELD.type] : undefined);
    if (isOrdealExport) this.#requireValidExport(rawOutcomeField ?? null, end);
    const status = readStatus(fields) ?? (typeIsOutcome ? (parseOutcome(record[FIELD.type] as Json) ?? 'info') : null);
    const operation = this.addOperation(clientId, f, null, null, start);
    operation.completedAt = end;
    operation.error = isOrdealExport ? errorText(record[FIELD.error]) : readError(fields);
    if (status === 'info' && !isOrdealExport) operation.error ??= readVagueStatus(fields);
    const reported = this.calls.readOperation(operation, status);
    if (end === null) this.#requireNoResult(operation, reported);
    if (operation.error === null) return operation;
    if (reported === 'info' && rawOutcomeField === undefined && !isBlank(operation.result))
      this.audit.assume('operations with both a result and an error, taken to have an unknown outcome', fields.line);
    if (operation.outcome === 'ok' && !isOrdealExport && parseOutcome(operation.error) === 'info')
      this.audit.assume('operations that report both success and an error, taken as successful', fields.line);
    return operation;
  }

  #requireFunction(f: Json | undefined): string {
    if (typeof f === 'string') return this.resolveFunction(f);
    const hint = typeof f === 'number' ? ': replace each number by its name, such as "get", "put" or "append"' : '';
    throw this.fields.createFieldError(FIELD.f, `a name like "read"${hint}`, f);
  }

  /** An operation without an end counts as unanswered, so its result would never be checked. */
  #requireNoResult({ f, outcome }: MutableOperation, reported: ReportedOutcome | null): void {
    const { fields } = this;
    const hint = this.dialect.records === 'operations' ? ': name that field with --columns end=…' : '';
    if (outcome === 'ok')
      throw fields.error(
        fields.isMapped
          ? 'the map returned no "end" for an operation with outcome "ok": check the name that it reads'
          : `an operation with outcome "ok" needs its ${fields.nameOf(FIELD.completedAt)}${hint}`,
      );
    const answer = this.calls.findAnswer(f) ?? '';
    const status = typeof answer === 'string' ? parseOutcome(answer) : undefined;
    if (reported !== null || answer === '' || status === 'info' || status === 'fail') return;
    const what = `${excerpt(f)} has the result ${shortJson(answer)} but no end time`;
    throw fields.error(`${what}; add the time, or remove the result if no answer came`);
  }

  #requireValidExport(rawOutcomeField: Json, end: number | null): void {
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

  order(history: OperationColumns): OrderedHistory {
    const sorted = this.sortByIndex(history);
    // The isolation check numbers transactions by their invocations, but a file may list them in any order.
    const areTransactions = sorted.representatives.every(
      ({ f, value }) => f === 'txn' && (isStepList(value) || sameJson(value, [])),
    );
    return { operations: areTransactions ? renumberByInvocation(sorted) : sorted, timeless: false, excerpt: false };
  }
}
