/**
 * Builds operations from a history file of events, such as Jepsen's, by pairing each invocation with the next
 * completion of its client. Where that does not suffice, they are paired by id. A completion without an invocation, as
 * in an excerpt of a run, becomes an operation too.
 */

import type { OperationColumns } from '../../columns.ts';
import type { Json, MutableOperation, OperationOutcome } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';
import { addClientAdvice, addColumnsAdvice, guessFieldNames } from '../dialect/columns.ts';
import type { RecordKind } from '../dialect/record-kind.ts';
import { hasKeys } from '../dialect/shapes.ts';
import * as FIELD from '../dialect/slots.ts';
import { isStepList } from '../dialect/steps.ts';
import { bareName, type EventType, parseClientId } from '../dialect/vocabulary.ts';
import { EXPECTED_EVENT, type HistoryError, shortJson } from '../format.ts';
import { formatLocation } from '../location.ts';
import { INVOCATIONS_WITHOUT_PROCESS } from '../read-audit.ts';
import { type ClientId, HistoryBuilder, type OrderedHistory } from './builder.ts';
import { backdateInvocations, EventOrder } from './event-order.ts';
import { type Call, type CallId, IDLE, OpenCalls, readCallId } from './open-calls.ts';
import { errorText, readError, readStatus, readVagueStatus } from './outcomes.ts';

const OVERLAP_NOTE = 'calls that returned after their client had begun another, taken to have no client';
const CLIENT_SUGGESTIONS_MAX = 3;

export class EventsBuilder extends HistoryBuilder {
  readonly #calls = new OpenCalls();
  readonly #order = new EventOrder();
  /** The positions of completions without an invocation. */
  readonly #unpaired: number[] = [];
  /** Whether some completion has neither an invocation nor a client. */
  #isUnordered = false;
  /** Whether a completion had another id than its invocation, so that ids do not identify calls. */
  #idsDiffer = false;
  /** The lowest :index of those completions. A whole run's first completion has 0 or 1. */
  #firstIndex = Infinity;

  constructor(...args: ConstructorParameters<typeof HistoryBuilder>) {
    super(...args);
    const { fields } = this;
    fields.findOpenFunction = () => {
      const clientId = parseClientId(fields.values[fields.columnOf(FIELD.process)?.at ?? -1]) as ClientId;
      const id = readCallId(fields);
      const call =
        (id === undefined ? undefined : this.#calls.findById(id, clientId)[0]) ?? this.#calls.latest[`${clientId}`];
      return call?.position === IDLE ? undefined : call?.f;
    };
  }

  get timeless(): boolean {
    return this.#order.timeless;
  }

  add(kind: RecordKind): boolean {
    const { fields } = this;
    if (kind === 'operation') throw fields.error('a whole operation among events; expected one or the other');
    const clientId = parseClientId(fields.record[FIELD.process]) as ClientId;
    const time = this.times.readTime(FIELD.time);
    const latest = clientId === undefined ? clientId : this.#calls.latest[clientId];
    const id = readCallId(fields);
    if (id !== undefined && this.#needsId(kind, clientId, latest)) this.#addById(kind, clientId, id, time);
    else if (!Number.isSafeInteger(clientId) && this.#isIgnored(clientId, kind, latest)) return false;
    else this.#addByClient(kind, clientId, id, time, latest);
    return true;
  }

  override storeOpenOperations(): void {
    for (const { position, operation } of this.#calls.open) this.history.set(position, operation as MutableOperation);
  }

  #addByClient(kind: EventType, clientId: ClientId, id: CallId | undefined, time: number | null, latest?: Call): void {
    const f = this.#readFunction(kind === 'invoke' ? undefined : latest);
    if (kind === 'invoke') this.#addInvocation(clientId, id, f, time, latest);
    else if (this.audit.pairedBy !== null)
      throw this.fields.error(`there is no "${this.audit.pairedBy}" to find the invocation by`);
    else if (latest === undefined) this.#addUnpairedCompletion(clientId, kind, f, time);
    else {
      if (id !== latest.id) this.#idsDiffer = true;
      this.#addCompletion(latest, kind, f, time);
    }
  }

  /** Whether an event that has an id must be paired by it. After the first such event, all are. */
  #needsId(kind: EventType, clientId: ClientId, latest: Call | undefined): boolean {
    if (this.#idsDiffer || this.dialect.records !== 'events') return false;
    if (clientId === undefined) return true;
    if (latest?.id === undefined) return false;
    if (this.audit.pairedBy !== null) return true;
    const { record } = this.fields;
    const lacksFunction = record[FIELD.f] === undefined && latest.f !== 'txn';
    return latest.position !== IDLE && (kind === 'invoke' || lacksFunction);
  }

  #addById(kind: EventType, clientId: ClientId, id: CallId, time: number | null): void {
    const { fields } = this;
    this.audit.pairedBy ??= fields.plan.callId?.name ?? null;
    const calls = this.#calls.findById(id, clientId);
    if (calls.length !== (kind === 'invoke' ? 0 : 1)) {
      const subject = kind === 'invoke' ? 'another' : calls.length === 0 ? 'no' : 'more than one';
      const error = fields.error(`${subject} open invocation has the "${this.audit.pairedBy}" ${shortJson(id)}`);
      throw clientId === undefined ? this.#adviseClientField(error) : error;
    }
    const call = calls[0] as Call;
    if (kind === 'invoke') this.#addInvocation(clientId, id, this.#readFunction(), time);
    else {
      if (this.#calls.removeDetached(call) && call.clientId !== undefined) this.#removeFromClient(call);
      this.#addCompletion(call, kind, this.#readFunction(call), time);
    }
  }

  /** A process runs one operation at a time, so an overlapping call cannot stay with its client. */
  #removeFromClient({ clientId, position }: Call): void {
    const positions = typeof clientId === 'string' ? this.unnumbered.get(clientId) : undefined;
    positions?.splice(positions.lastIndexOf(position), 1);
    this.unnumbered.getOrInsert(undefined, []).push(position);
    this.audit.assume(OVERLAP_NOTE, this.fields.line);
  }

  /** @param previous a call that must be complete by now */
  #addInvocation(clientId: ClientId, id: CallId | undefined, f: string, time: number | null, previous?: Call): void {
    if (previous !== undefined && previous.position !== IDLE)
      throw this.fields.error(describeUnexpectedEvent('invoke', f, previous));
    const call = this.#calls.begin(clientId, id);
    call.position = this.history.length;
    call.f = f;
    call.invokedValue = this.calls.readInvokedValue(f, false);
    const invokedAt = this.#order.add(call.position, time, true, this.fields.line);
    call.operation = this.invoke(clientId, f, call.invokedValue, invokedAt);
  }

  #addCompletion(call: Call, type: OperationOutcome, f: string, time: number | null): void {
    const { position } = call;
    if (position === IDLE || call.f !== f) throw this.fields.error(describeUnexpectedEvent(type, f, call));
    this.current = call.operation as MutableOperation;
    this.position = position;
    this.#complete(type, call.invokedValue, this.#order.add(position, time, false, this.fields.line));
    call.position = IDLE;
  }

  /** Suggests the unknown field that is named like a client, or else each of the first few. */
  #adviseClientField(error: HistoryError): HistoryError {
    const names = this.fields.plan.unknown.map(({ name }) => name).filter(Boolean);
    if (guessFieldNames(names).has(FIELD.process)) return addClientAdvice(error, names);
    for (const name of names.slice(0, CLIENT_SUGGESTIONS_MAX))
      addColumnsAdvice(error, `; if "${name}" is the client, pass`, [['process', name]]);
    return error;
  }

  /**
   * Whether to skip an event whose process is not a number. Other tools name their clients, but a named process that
   * only logs :info events is a nemesis.
   */
  #isIgnored(clientId: ClientId, kind: RecordKind, client: Call | undefined): boolean {
    const { fields } = this;
    const hasNoProcess =
      clientId === undefined && (this.dialect.records === 'completions' || isStepList(fields.record[FIELD.value]));
    if (!hasNoProcess && typeof clientId !== 'string') {
      const problem =
        clientId === undefined && fields.plan.unknown.length > 0
          ? 'the event names no client'
          : `:process is ${shortJson(clientId)}; ${EXPECTED_EVENT}`;
      throw this.#adviseClientField(fields.error(problem));
    }
    const isIdle = (client?.position ?? IDLE) === IDLE;
    const cannotBePaired = hasNoProcess ? kind === 'invoke' : kind === 'info' && isIdle;
    if (!cannotBePaired) return false;
    const mayBeUpdate = this.calls.mayBeUpdate(bareName(String(fields.record[FIELD.f])));
    // Keep a client's indeterminate update whose invocation is missing, because reads may observe it.
    if (!hasNoProcess && client === undefined && !/nemesis/i.test(`${clientId}`) && mayBeUpdate) return false;
    this.audit.ignore(
      hasNoProcess ? INVOCATIONS_WITHOUT_PROCESS : 'events of processes with no invocations',
      fields.line,
    );
    return true;
  }

  /** A completion need not repeat the function of its `call`. */
  #readFunction(call?: Call): string {
    const { record } = this.fields;
    if (call !== undefined && (record[FIELD.f] ?? '') === '') return call.f;
    const f =
      record[FIELD.f] ??
      (isStepList(record[FIELD.value]) || sameJson(record[FIELD.value] ?? null, []) ? 'txn' : undefined);
    if (typeof f === 'string' || typeof f === 'number') return this.resolveFunction(f);
    throw this.fields.error(`:f is ${shortJson(f)}; ${EXPECTED_EVENT}`);
  }

  protected invoke(clientId: ClientId, f: string, invokedValue: Json, invokedAt: number): MutableOperation {
    const operation = this.addOperation(clientId, f, null, null, invokedAt);
    this.calls.readInvocation(operation, invokedValue);
    if (this.dialect.keyed && operation.key === null)
      throw this.fields.error(`there is no :key, unlike earlier in this file; ${EXPECTED_EVENT}`);
    return operation;
  }

  #complete(type: OperationOutcome, invokedValue: Json, completedAt: number): void {
    const { current: operation, position } = this;
    operation.completedAt = completedAt;
    this.completionLines.set(position, this.fields.line);
    this.requireSameKey(operation);
    this.readCompletion(operation, type, invokedValue);
  }

  /**
   * A completion without its invocation. If it has no client either, all that is known of its time is that final reads
   * come last.
   */
  #addUnpairedCompletion(clientId: ClientId, type: OperationOutcome, f: string, time: number | null): void {
    const { line } = this.fields;
    const invokedValue = this.calls.readInvokedValue(f, true);
    // Reject a completion that matches the open invocation of a named client. That name is probably a corrupted process
    // number, and the file would be mistaken for an excerpt.
    for (const name of typeof clientId === 'number' ? this.unnumbered.keys() : []) {
      const open = this.#calls.latest[name as string];
      if (open?.f === f && open.position !== IDLE && sameJson(open.invokedValue, invokedValue))
        throw this.fields.error(
          `process ${clientId} completes what ${shortJson(name)} invoked on ${formatLocation(this.invocationLines.at(open.position))}`,
        );
    }
    const position = this.history.length;
    // Returns the event's time. Without clients, operations span the times 0 to 1, and final reads 2 to 3.
    const registerEvent = (invokes: boolean): number =>
      clientId === undefined
        ? (this.isFinal() ? 2 : 0) + Number(!invokes)
        : this.#order.add(position, time, invokes, line);
    this.invoke(clientId, f, invokedValue, registerEvent(true));
    this.#complete(type, invokedValue, registerEvent(false));
    this.#isUnordered ||= clientId === undefined;
    if (clientId === undefined) return;
    this.#unpaired.push(position);
    this.#firstIndex = Math.min(this.#firstIndex, Number(this.fields.record[FIELD.index] ?? 0));
    this.audit.assume('completions without an invocation are taken to have begun as early as possible', line);
  }

  protected readCompletion(operation: MutableOperation, type: OperationOutcome, invokedValue: Json): void {
    const { fields } = this;
    const { record } = fields;
    // A generic type such as "response" does not imply success, so the other fields decide.
    const isTypeLiterallyOk = record[FIELD.type] === ':ok' || record[FIELD.type] === 'ok';
    const typeDecides = type !== 'ok' || (isTypeLiterallyOk && record[FIELD.failed] === undefined);
    const status = typeDecides ? type : (readStatus(fields) ?? (isTypeLiterallyOk && !readError(fields) ? 'ok' : null));
    if (record[FIELD.error] !== undefined)
      operation.error = typeDecides ? errorText(record[FIELD.error]) : readError(fields);
    if (status === 'info' && !typeDecides) operation.error ??= readVagueStatus(fields);
    this.calls.readCompletion(operation, status, invokedValue, typeDecides);
    if (operation.outcome === 'ok' && invokedValue === null && hasKeys(this.dialect.shape))
      throw this.createShapeError(`:${operation.f} has the value nil`, this.invocationLines.at(operation.index));
  }

  order(history: OperationColumns, notes: string[]): OrderedHistory {
    const unpaired = this.#unpaired.map((at) => history.objects[at] as MutableOperation);
    const excerpt = unpaired.length > 0 && (unpaired.length < history.length || this.#firstIndex > 1);
    const isUnordered = this.#isUnordered;
    const operations = backdateInvocations(unpaired, this.#order.reconcileTimes(history, unpaired.length > 0, notes));
    if (excerpt) notes.push('the file seems to be an excerpt, so what the store held at its start is unknown');
    if (isUnordered) notes.push('completions have no clients and no invocations: their order is unknown');
    return { operations, timeless: isUnordered || this.#order.usesPositions, excerpt };
  }
}

function describeUnexpectedEvent(kind: EventType, f: string, open: Call): string {
  const { clientId } = open;
  if (clientId === undefined) return `:${kind} of :${f} has the id of an invocation of :${open.f}`;
  if (kind === 'invoke')
    return `process ${clientId} invokes :${f} while its :${open.f} is still open (expected its :ok, :fail or :info first)`;
  return open.position === IDLE
    ? `:${kind} of process ${clientId}, which has no open operation (expected its :invoke of :${f} before)`
    : `:${kind} of :${f} by process ${clientId}, whose open operation is :${open.f}`;
}
