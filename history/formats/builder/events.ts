/**
 * Builds operations from a history file of events, such as Jepsen's, by pairing each invocation with the next
 * completion of its client. A completion without an invocation, as in an excerpt of a run, becomes an operation too.
 */

import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation, type OperationOutcome } from '../../operation.ts';
import { changesState, isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { addClientAdvice } from '../dialect/columns.ts';
import { FIELD } from '../dialect/field-names.ts';
import type { RecordFields } from '../dialect/fields.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import { extractResult, hasKeys, isPair, PLAIN_SHAPE } from '../dialect/shapes.ts';
import { isStepList } from '../dialect/steps.ts';
import {
  bareName,
  parseClientId,
  parseOutcome,
  type ReportedOutcome,
  standardFunctionName,
} from '../dialect/vocabulary.ts';
import { EXPECTED_EVENT, shortJson } from '../format.ts';
import { INVOCATIONS_WITHOUT_PROCESS } from '../read-audit.ts';
import { type ClientId, HistoryBuilder } from './builder.ts';
import { requireConsistentResult } from './contradictions.ts';
import { backdateInvocations, EventOrder } from './event-order.ts';
import { errorText, readError, readOutcome, readStatus, readVagueStatus, toOperationOutcome } from './outcomes.ts';
import { readResult } from './replies/signals.ts';

/** A client's open operation. `position` is IDLE if it has none. */
interface ClientState {
  position: number;
  f: string;
  invokedValue: Json;
}

const IDLE = -1;
export const TAKEN_AS_TXN_NOTE = 'operations whose values are micro-operations, taken as transactions (txn)';

export class EventsBuilder extends HistoryBuilder {
  /** The clients that have an invocation in the file. */
  readonly #clients: { [clientId: string]: ClientState | undefined } = Object.create(null);
  readonly #order = new EventOrder();
  /** The positions of completions without an invocation. */
  readonly #unpaired: number[] = [];

  get timeless(): boolean {
    return this.#order.timeless;
  }

  add(kind: RecordKind): number {
    const { fields } = this;
    if (kind === 'operation') throw fields.error('a whole operation among events; expected one or the other');
    const clientId = parseClientId(fields.record[FIELD.process]) as ClientId;
    const time = this.times.readTime(FIELD.time);
    let client = clientId === undefined ? clientId : this.#clients[clientId];
    if (!Number.isSafeInteger(clientId) && this.#isIgnored(clientId, kind, client)) return -1;
    const f = this.#readFunction();
    if (client === undefined) {
      if (kind !== 'invoke') return this.#addUnpairedCompletion(clientId, kind, f, time);
      client = { position: IDLE, f, invokedValue: null };
      this.#clients[clientId as string] = client;
    }
    const position = kind === 'invoke' ? this.operations.length : client.position;
    const isIdle = client.position === IDLE;
    const isExpectedEvent = kind === 'invoke' ? isIdle : !isIdle && client.f === f;
    if (!isExpectedEvent) throw fields.error(describeUnexpectedEvent(clientId, kind, f, client));
    const eventTime = this.#order.add(position, time, kind === 'invoke', fields.line);
    if (kind === 'invoke') {
      client.position = position;
      client.f = f;
      client.invokedValue = this.readInvokedValue(f);
      this.invoke(clientId, f, client.invokedValue, eventTime);
    } else {
      client.position = IDLE;
      this.#complete(position, kind, client.invokedValue, eventTime);
    }
    return position;
  }

  /**
   * Whether to skip an event whose process is not a number. Other tools name their clients, but a named process that
   * only logs :info events is a nemesis.
   */
  #isIgnored(clientId: ClientId, kind: RecordKind, client: ClientState | undefined): boolean {
    const { fields } = this;
    const hasNoProcess =
      clientId === undefined && (this.dialect.records === 'completions' || isStepList(fields.record[FIELD.value]));
    if (!hasNoProcess && typeof clientId !== 'string') {
      const error = fields.error(
        `:process is ${shortJson(clientId)}${fields.clientHint() ? '' : `; ${EXPECTED_EVENT}`}`,
      );
      throw addClientAdvice(
        error,
        fields.plan.unknown.map(({ name }) => name),
      );
    }
    const isIdle = (client?.position ?? IDLE) === IDLE;
    const cannotBePaired = hasNoProcess ? kind === 'invoke' : kind === 'info' && isIdle;
    if (!cannotBePaired) return false;
    const f = standardFunctionName(bareName(String(fields.record[FIELD.f])));
    // Keep a client's indeterminate update whose invocation is missing, because reads may observe it.
    if (!hasNoProcess && client === undefined && !/nemesis/i.test(`${clientId}`) && (f === 'txn' || changesState(f)))
      return false;
    this.audit.ignore(
      hasNoProcess ? INVOCATIONS_WITHOUT_PROCESS : 'events of processes with no invocations',
      fields.line,
    );
    return true;
  }

  #readFunction(): string {
    const { record } = this.fields;
    const f =
      record[FIELD.f] ??
      (isStepList(record[FIELD.value]) || sameJson(record[FIELD.value] ?? null, []) ? 'txn' : undefined);
    if (typeof f === 'string' || typeof f === 'number') return this.resolveFunction(f);
    throw this.fields.error(`:f is ${shortJson(f)}; ${EXPECTED_EVENT}`);
  }

  protected invoke(clientId: ClientId, name: string, invokedValue: Json, invokedAt: number): MutableOperation {
    const { shape, keyed, keylessLine } = this.dialect;
    // A read may lack its key as long as it does not succeed.
    const isKeylessRead = invokedValue === null && isRead(name) && hasKeys(shape);
    const argument = isKeylessRead ? null : this.requireArgument(name, invokedValue);
    const key = isKeylessRead ? null : this.readKey(invokedValue);
    if (keylessLine !== undefined && isRead(name) && isPair(invokedValue) && invokedValue[1] === null)
      throw this.fields
        .error(
          `${shortJson(invokedValue)} is a [key value] tuple, but the operation on line ${keylessLine} has no key: add it`,
        )
        .advising(', or pass --no-tuples', { tuples: false });
    if (keyed && key === null)
      throw this.fields.error(`there is no :key, unlike earlier in this file; ${EXPECTED_EVENT}`);
    const f = name !== 'txn' && isStepList(argument) ? 'txn' : name;
    if (f !== name) this.audit.assume(TAKEN_AS_TXN_NOTE, this.fields.line);
    // Preprocessed histories have a read's result as its argument.
    const hasArgument = !isRead(f) || (shape === PLAIN_SHAPE && Array.isArray(argument));
    return this.addOperation(clientId, f, key, hasArgument ? argument : null, invokedAt);
  }

  #complete(position: number, type: OperationOutcome, invokedValue: Json, completedAt: number): void {
    const operation = this.operations[position] as MutableOperation;
    operation.completedAt = completedAt;
    this.completionLines.set(position, this.fields.line);
    this.requireSameKey(operation);
    this.readCompletion(operation, type, invokedValue);
  }

  /**
   * A completion without its invocation. If it has no client either, all that is known of its time is that final reads
   * come last.
   */
  #addUnpairedCompletion(clientId: ClientId, type: OperationOutcome, f: string, time: number | null): number {
    const { record, line } = this.fields;
    // A completed read's value is only its result, unless it also holds the argument: a key, or micro-operations.
    const isResult =
      f === 'generate' || (returnsFoundValue(f) && !isStepList(record[FIELD.value]) && !hasKeys(this.dialect.shape));
    const invokedValue = isResult ? null : this.readInvokedValue(f);
    // Reject a completion that matches the open invocation of a named client. That name is probably a corrupted process
    // number, and the file would be mistaken for an excerpt.
    for (const name of typeof clientId === 'number' ? this.unnumbered.keys() : []) {
      const open = this.#clients[name as string];
      if (open?.f === f && open.position !== IDLE && sameJson(open.invokedValue, invokedValue))
        throw this.fields.error(
          `process ${clientId} completes what ${shortJson(name)} invoked on line ${this.invocationLines.at(open.position)}`,
        );
    }
    const position = this.operations.length;
    // Returns the event's time. Without clients, operations span the times 0 to 1, and final reads 2 to 3.
    const registerEvent = (invokes: boolean): number =>
      clientId === undefined
        ? (this.isFinal() ? 2 : 0) + Number(!invokes)
        : this.#order.add(position, time, invokes, line);
    this.invoke(clientId, f, invokedValue, registerEvent(true));
    this.#complete(position, type, invokedValue, registerEvent(false));
    if (clientId === undefined) return position;
    this.#unpaired.push(position);
    this.audit.assume('completions without an invocation are taken to have begun as early as possible', line);
    return position;
  }

  protected readCompletion(operation: MutableOperation, type: OperationOutcome, invokedValue: Json): void {
    const { fields } = this;
    const { record } = fields;
    const { f } = operation;
    // A generic type such as "response" does not imply success, so the other fields decide.
    const isTypeLiterallyOk = record[FIELD.type] === ':ok' || record[FIELD.type] === 'ok';
    const typeDecides = type !== 'ok' || (isTypeLiterallyOk && record[FIELD.failed] === undefined);
    const status = typeDecides
      ? typeOrAbsence(fields, type, f)
      : (readStatus(fields) ?? (isTypeLiterallyOk && !readError(fields) ? 'ok' : null));
    const reported = readOutcome(fields, status, this.defersFlag(f, status)) ?? 'ok';
    operation.outcome = toOperationOutcome(f, reported);
    if (record[FIELD.error] !== undefined)
      operation.error = typeDecides ? errorText(record[FIELD.error]) : readError(fields);
    if (status === 'info' && !typeDecides) operation.error ??= readVagueStatus(fields);
    const signals = this.replies.observe(fields, operation.index, f, status !== null);
    if (this.isFinal() && isRead(f)) operation.value = FINAL_READ;
    if (operation.outcome !== 'ok') return;
    if (invokedValue === null && hasKeys(this.dialect.shape))
      throw this.createShapeError(`:${f} has the value nil`, this.invocationLines.at(operation.index));
    const resultField = readResult(fields, f);
    const rawResult = reported === 'absent' ? null : (resultField ?? record[FIELD.value]);
    if (resultField !== undefined && reported !== 'absent' && returnsFoundValue(f))
      this.replies.valueFields[operation.index] = extractResult(
        this.dialect.shape,
        f,
        invokedValue,
        record[FIELD.value] ?? null,
      );
    const result = rawResult === undefined ? null : extractResult(this.dialect.shape, f, invokedValue, rawResult);
    if (rawResult === undefined) this.noteMissingResult(f, signals);
    if (result === undefined)
      throw fields.error(
        `:ok of :${f} ${shortJson(rawResult)} does not fit its invocation, ${shortJson(invokedValue)}`,
      );
    // A completion that only repeats the argument has no result.
    if (isRead(f) || f === 'echo' || !sameJson(result, operation.value)) operation.result = result;
    if (f === 'txn') requireConsistentResult(operation, false, fields.line);
  }

  order(operations: MutableOperation[], notes: string[]): FileTraits {
    const unpaired = this.#unpaired.map((at) => operations[at] as MutableOperation);
    const excerpt = unpaired.length > 0 && unpaired.length < operations.length;
    const isUnordered = this.unnumbered.has(undefined);
    notes.push(...this.#order.reconcileTimes(operations, unpaired.length > 0));
    backdateInvocations(unpaired, operations);
    if (excerpt) notes.push('the file seems to be an excerpt, so what the store held at its start is unknown');
    if (isUnordered) notes.push('completions have no clients and no invocations: their order is unknown');
    return { timeless: isUnordered || this.#order.usesPositions, excerpt };
  }
}

/** Beside a type that gives the outcome, a status matters only if it says that the key is missing. */
const typeOrAbsence = ({ record }: RecordFields, type: OperationOutcome, f: string): ReportedOutcome =>
  record[FIELD.outcome] !== undefined && isRead(f) && parseOutcome(record[FIELD.outcome] as Json) === 'absent'
    ? 'absent'
    : type;

function describeUnexpectedEvent(clientId: ClientId, kind: RecordKind, f: string, open: ClientState): string {
  if (kind === 'invoke')
    return `process ${clientId} invokes :${f} while its :${open.f} is still open (expected its :ok, :fail or :info first)`;
  return open.position === IDLE
    ? `:${kind} of process ${clientId}, which has no open operation (expected its :invoke of :${f} before)`
    : `:${kind} of :${f} by process ${clientId}, whose open operation is :${open.f}`;
}
