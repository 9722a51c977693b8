/** Builds one operation from each record. Our own format is strict; others may leave out what can be inferred. */

import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation, sortByInvocation } from '../../operation.ts';
import { isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { etcdOperation, isEtcdRequest } from '../dialect/etcd-reports.ts';
import { F } from '../dialect/field-names.ts';
import type { Kind } from '../dialect/kinds.ts';
import { PLAIN, resultIn } from '../dialect/shapes.ts';
import { isSteps } from '../dialect/steps.ts';
import { isHarmless } from '../dialect/unknown-fields.ts';
import {
  type Became,
  clientOf,
  EXPECTED_OUTCOME,
  eventType,
  isBlank,
  outcomeOf,
  resemblesStatus,
} from '../dialect/words.ts';
import { excerpt, shortJson } from '../format.ts';
import { Builder, type Who } from './builder.ts';
import { refuseContradiction } from './contradictions.ts';
import { errorIn, errorText, outcomeFor, outcomeIn, statusIn, vagueStatusIn } from './outcomes.ts';
import { resultOf } from './replies/replies.ts';

const OWN_FIELDS = 'index, process, f, key, value, outcome, result, error, invokedAt, completedAt, node';

export class WholeOperations extends Builder {
  readonly timeless = false;

  add(kind: Kind): number {
    const { fields, operations } = this;
    const { record } = fields;
    if (kind !== 'operation') throw fields.error('an event among whole operations; expected one or the other');
    const { records } = this.dialect;
    const [start, end] = this.times.span();
    const who = clientOf(record[F.process]) as Who;
    if (typeof who !== 'string' && !Number.isSafeInteger(who) && (who !== undefined || records === 'own operations'))
      throw fields.wrong(F.process, 'an integer');
    const operation = records === 'etcd operations' ? this.#ofEtcd(who, start, end) : this.#usual(who, start, end);
    const index = record[F.index] ?? (operations[operations.length - 2]?.index ?? -1) + 1;
    if (!Number.isSafeInteger(index)) throw fields.wrong(F.index, 'an integer');
    operation.index = index as number;
    return operations.length - 1;
  }

  #usual(who: Who, start: number, end: number | null): MutableOperation {
    const { fields } = this;
    const { record } = fields;
    const { records, shape } = this.dialect;
    const isOwn = records === 'own operations';
    // The type holds the outcome or the function.
    const isOutcome = eventType(record[F.type]) !== null;
    const f = this.#function(record[F.f] ?? (isOutcome ? undefined : record[F.type]));
    const status = record[F.outcome] ?? (isOutcome ? record[F.type] : undefined);
    if (isOwn) this.#refuseUnlessOwn(f, status ?? null, end);
    // A transaction returns no text, so its status needs no evidence from the rest of the file.
    const isInResult = f === 'txn' && !isOwn && resemblesStatus(record[F.result] ?? null);
    const word = isOutcome ? record[F.type] : isInResult ? record[F.result] : undefined;
    const said = statusIn(fields) ?? (word === undefined ? null : (outcomeOf(word) ?? 'info'));
    const became = outcomeIn(fields, said, end !== null && this.defersFlag(f, said));
    if (end === null) this.#refuseAnswer(f, became);
    const value = this.askedOf(f);
    const argument = this.argumentIn(f, value);
    const operation = this.begin(who, f, this.keyIn(value), argument, start);
    operation.completedAt = end;
    operation.outcome = outcomeFor(f, became ?? (end === null ? 'info' : 'ok'));
    operation.error = isOwn ? errorText(record[F.error]) : errorIn(fields);
    if (said === 'info' && !isOwn) operation.error ??= vagueStatusIn(fields);
    const says = isOwn && !fields.plan.hasFlags ? 0 : this.replies.see(fields, operation.index, f, said !== null);
    const told = became === 'absent' ? null : isInResult ? undefined : resultOf(fields, f);
    const result = shape === PLAIN || told === undefined ? (told ?? null) : resultIn(shape, f, value, told);
    if (result === undefined) throw this.misfit(`the result ${shortJson(told)} has another key`);
    operation.result = result;
    if (became === 'info' && status === undefined && !isBlank(result) && operation.error !== null)
      this.account.assume('operations with both a result and an error, taken to have an unknown outcome', fields.line);
    if (operation.outcome !== 'ok') return operation;
    if (operation.error !== null && !isOwn && outcomeOf(operation.error) === 'info')
      this.account.assume('operations that report both success and an error, taken as successful', fields.line);
    if (f === 'txn') refuseContradiction(operation, true, fields.line);
    if ((told !== undefined && argument === null) || !returnsFoundValue(f)) return operation;
    if (told !== undefined) {
      if (became !== 'absent') this.replies.beside[operation.index] = argument;
      return operation;
    }
    // One column may hold both arguments and results.
    if (argument === null) this.saysNothing(f, says);
    if (operation.value !== FINAL_READ || argument === FINAL_READ) operation.value = null;
    operation.result = argument;
    return operation;
  }

  #function(f: Json | undefined): string {
    if (typeof f === 'string') return this.functionNamed(f);
    const cure = typeof f === 'number' ? ': replace each number by its name, such as "get", "put" or "append"' : '';
    throw this.fields.wrong(F.f, `a name like "read"${cure}`, f);
  }

  /** An operation without an end counts as unanswered, so its result would never be checked. */
  #refuseAnswer(f: string, became: Became | null): void {
    const { fields } = this;
    const cure = this.dialect.records === 'operations' ? ': name that field with --columns end=…' : '';
    if (became === 'ok' || (became === 'absent' && isRead(f)))
      throw fields.error(`an operation with outcome "ok" needs its ${fields.nameOf(F.completedAt)}${cure}`);
    const isInValue = isRead(f) && this.dialect.shape === PLAIN && fields.record[F.value] !== FINAL_READ;
    const answer = fields.record[F.result] ?? (isInValue ? fields.record[F.value] : null) ?? '';
    const status = typeof answer === 'string' ? outcomeOf(answer) : undefined;
    if (became !== null || answer === '' || status === 'info' || status === 'fail') return;
    const what = `${excerpt(f)} has the result ${shortJson(answer)} but no end time`;
    throw fields.error(`${what}; add the time, or remove the result if no answer came`);
  }

  #refuseUnlessOwn(f: string, said: Json, end: number | null): void {
    const { fields } = this;
    const { record } = fields;
    for (const { name } of fields.plan.unknown)
      if (!isHarmless(name))
        throw fields.error(`an unknown field ${JSON.stringify(name)}; expected only ${OWN_FIELDS}`);
    const answer = end !== null ? 'completedAt' : (record[F.result] ?? null) !== null ? 'result' : null;
    if (said === null && answer !== null)
      throw fields.error(`there is a "${answer}" and no "outcome"; expected ${EXPECTED_OUTCOME} as "outcome"`);
    if (said !== null && (eventType(said) ?? 'invoke') === 'invoke') throw fields.wrong(F.outcome, EXPECTED_OUTCOME);
    if (record[F.result] !== undefined || (record[F.value] ?? null) === null || eventType(said) !== 'ok') return;
    const what = `a ${excerpt(f)} that is ok has the "value" ${shortJson(record[F.value])} and no "result"`;
    if (returnsFoundValue(f)) throw fields.error(`${what}; expected the returned value as "result"`);
  }

  /** A request that met an error may still take effect after its recorded return. */
  #ofEtcd(who: Who, start: number, end: number | null): MutableOperation {
    const { [F.value]: input = null, [F.result]: output = null } = this.fields.record;
    if (!isEtcdRequest(input)) throw this.fields.wrong(F.value, "a request of etcd's, as earlier in this file");
    const { f, value, result, error } = etcdOperation(input, output);
    const became = error === null && end !== null ? { outcome: 'ok', result, completedAt: end } : {};
    return Object.assign(this.begin(who, f, null, value, start), became, { error: errorText(error) });
  }

  order(operations: MutableOperation[]): FileTraits {
    this.sortByIndex(operations);
    // The isolation check numbers transactions by their invocations, but a file may list them in any order.
    const areTransactions = operations.every(({ f, value }) => f === 'txn' && (isSteps(value) || sameJson(value, [])));
    if (areTransactions) sortByInvocation(operations);
    return { timeless: false, excerpt: false };
  }
}
