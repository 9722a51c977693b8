/** Pairs each invocation with the next completion of its client. */

import type { FileTraits } from '../../notation.ts';
import { FINAL_READ, type Json, type MutableOperation, type OperationOutcome } from '../../operation.ts';
import { changesState, isRead, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { UNOWNED } from '../account.ts';
import { advisingClient } from '../dialect/columns.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import type { Kind } from '../dialect/kinds.ts';
import { hasKeys, isPair, PLAIN, resultIn } from '../dialect/shapes.ts';
import { isSteps } from '../dialect/steps.ts';
import { type Became, bareName, clientOf, functionNamed, outcomeOf } from '../dialect/words.ts';
import { EXPECTED_EVENT, shortJson } from '../format.ts';
import { Builder, type Who } from './builder.ts';
import { refuseContradiction } from './contradictions.ts';
import { beginEarly, EventOrder } from './event-order.ts';
import { errorIn, errorText, outcomeFor, outcomeIn, statusIn, vagueStatusIn } from './outcomes.ts';
import { resultOf } from './replies/replies.ts';

/** A client's open operation, and what the file says that it asked for. */
interface Client {
  position: number;
  f: string;
  asked: Json;
}

const IDLE = -1;
export const RENAMED = 'operations whose values are micro-operations, taken as transactions (txn)';

export class Events extends Builder {
  /** The clients that have an invocation in the file. */
  readonly #clients: { [who: string]: Client | undefined } = Object.create(null);
  readonly #order = new EventOrder();
  /** The positions of completions without an invocation. */
  readonly #lone: number[] = [];

  get timeless(): boolean {
    return this.#order.timeless;
  }

  add(kind: Kind): number {
    const { fields } = this;
    if (kind === 'operation') throw fields.error('a whole operation among events; expected one or the other');
    const who = clientOf(fields.record[F.process]) as Who;
    const time = this.times.in(F.time);
    let client = who === undefined ? who : this.#clients[who];
    if (!Number.isSafeInteger(who) && this.#isIgnored(who, kind, client)) return -1;
    const f = this.#function();
    if (client === undefined) {
      if (kind !== 'invoke') return this.#alone(who, kind, f, time);
      client = { position: IDLE, f, asked: null };
      this.#clients[who as string] = client;
    }
    const position = kind === 'invoke' ? this.operations.length : client.position;
    if ((kind === 'invoke') !== (client.position === IDLE) || (kind !== 'invoke' && client.f !== f))
      throw fields.error(outOfTurn(who, kind, f, client));
    const at = this.#order.add(position, time, kind === 'invoke', fields.line);
    if (kind === 'invoke') {
      client.position = position;
      client.f = f;
      client.asked = this.askedOf(f);
      this.invoke(who, f, client.asked, at);
    } else {
      client.position = IDLE;
      this.#complete(position, kind, client.asked, at);
    }
    return position;
  }

  /** For a process that has no number. Other tools name their clients, but a name that only reports is a nemesis. */
  #isIgnored(who: Who, kind: Kind, client: Client | undefined): boolean {
    const { fields } = this;
    const isUnowned = who === undefined && (this.dialect.records === 'completions' || isSteps(fields.record[F.value]));
    if (!isUnowned && typeof who !== 'string') {
      const error = fields.error(`:process is ${shortJson(who)}${fields.clientHint() ? '' : `; ${EXPECTED_EVENT}`}`);
      throw advisingClient(
        error,
        fields.plan.unknown.map(({ name }) => name),
      );
    }
    if (isUnowned ? kind !== 'invoke' : kind !== 'info' || (client?.position ?? IDLE) !== IDLE) return false;
    const f = functionNamed(bareName(String(fields.record[F.f])));
    if (!isUnowned && client === undefined && !/nemesis/i.test(`${who}`) && (f === 'txn' || changesState(f)))
      return false;
    this.account.ignore(isUnowned ? UNOWNED : 'events of processes with no invocations', fields.line);
    return true;
  }

  #function(): string {
    const { record } = this.fields;
    const f = record[F.f] ?? (isSteps(record[F.value]) || sameJson(record[F.value] ?? null, []) ? 'txn' : undefined);
    if (typeof f === 'string' || typeof f === 'number') return this.functionNamed(f);
    throw this.fields.error(`:f is ${shortJson(f)}; ${EXPECTED_EVENT}`);
  }

  protected invoke(who: Who, name: string, asked: Json, invokedAt: number): MutableOperation {
    const { shape, keyed, keylessLine } = this.dialect;
    // A read may lack its key as long as it does not succeed.
    const isBare = asked === null && isRead(name) && hasKeys(shape);
    const argument = isBare ? null : this.argumentIn(name, asked);
    const key = isBare ? null : this.keyIn(asked);
    if (keylessLine !== undefined && isRead(name) && isPair(asked) && asked[1] === null)
      throw this.fields
        .error(
          `${shortJson(asked)} is a [key value] tuple, but the operation on line ${keylessLine} has no key: add it`,
        )
        .advising(', or pass --no-tuples', { tuples: false });
    if (keyed && key === null)
      throw this.fields.error(`there is no :key, unlike earlier in this file; ${EXPECTED_EVENT}`);
    const f = name !== 'txn' && isSteps(argument) ? 'txn' : name;
    if (f !== name) this.account.assume(RENAMED, this.fields.line);
    // Preprocessed histories have a read's result as its argument.
    const hasArgument = !isRead(f) || (shape === PLAIN && Array.isArray(argument));
    return this.begin(who, f, key, hasArgument ? argument : null, invokedAt);
  }

  #complete(position: number, type: OperationOutcome, asked: Json, completedAt: number): void {
    const operation = this.operations[position] as MutableOperation;
    operation.completedAt = completedAt;
    this.answers.set(position, this.fields.line);
    this.refuseOtherKey(operation);
    this.answer(operation, type, asked);
  }

  /**
   * A completion without its invocation. If it has no client either, all that is known of its time is that final reads
   * come last.
   */
  #alone(who: Who, type: OperationOutcome, f: string, time: number | null): number {
    const { record, line } = this.fields;
    // Only a read's tuple or steps are both its argument and its result.
    const isResult =
      f === 'generate' || (returnsFoundValue(f) && !isSteps(record[F.value]) && !hasKeys(this.dialect.shape));
    const asked = isResult ? null : this.askedOf(f);
    // A damaged process number would leave an invocation open, and make an excerpt of the file.
    for (const name of typeof who === 'number' ? this.unnumbered.keys() : []) {
      const open = this.#clients[name as string];
      if (open?.f === f && open.position !== IDLE && sameJson(open.asked, asked))
        throw this.fields.error(
          `process ${who} completes what ${shortJson(name)} invoked on line ${this.lines.at(open.position)}`,
        );
    }
    const position = this.operations.length;
    const at = (invokes: boolean): number =>
      who === undefined ? (this.isFinal() ? 2 : 0) + Number(!invokes) : this.#order.add(position, time, invokes, line);
    this.invoke(who, f, asked, at(true));
    this.#complete(position, type, asked, at(false));
    if (who === undefined) return position;
    this.#lone.push(position);
    this.account.assume('completions without an invocation are taken to have begun as early as possible', line);
    return position;
  }

  protected answer(operation: MutableOperation, type: OperationOutcome, asked: Json): void {
    const { fields } = this;
    const { record } = fields;
    const { f } = operation;
    // A generic type such as "response" does not imply success, so the other fields decide.
    const isOk = record[F.type] === ':ok' || record[F.type] === 'ok';
    const typeDecides = type !== 'ok' || (isOk && record[F.failed] === undefined);
    const said = typeDecides
      ? typeOrAbsence(fields, type, f)
      : (statusIn(fields) ?? (isOk && !errorIn(fields) ? 'ok' : null));
    const became = outcomeIn(fields, said, this.defersFlag(f, said)) ?? 'ok';
    operation.outcome = outcomeFor(f, became);
    if (record[F.error] !== undefined) operation.error = typeDecides ? errorText(record[F.error]) : errorIn(fields);
    if (said === 'info' && !typeDecides) operation.error ??= vagueStatusIn(fields);
    const says = this.replies.see(fields, operation.index, f, said !== null);
    if (this.isFinal() && isRead(f)) operation.value = FINAL_READ;
    if (operation.outcome !== 'ok') return;
    if (asked === null && hasKeys(this.dialect.shape))
      throw this.misfit(`:${f} has the value nil`, this.lines.at(operation.index));
    const told = resultOf(fields, f);
    const given = became === 'absent' ? null : (told ?? record[F.value]);
    if (told !== undefined && became !== 'absent' && returnsFoundValue(f))
      this.replies.beside[operation.index] = resultIn(this.dialect.shape, f, asked, record[F.value] ?? null);
    const result = given === undefined ? null : resultIn(this.dialect.shape, f, asked, given);
    if (given === undefined) this.saysNothing(f, says);
    if (result === undefined)
      throw fields.error(`:ok of :${f} ${shortJson(given)} does not fit its invocation, ${shortJson(asked)}`);
    // A completion that only repeats the argument has no result.
    if (isRead(f) || f === 'echo' || !sameJson(result, operation.value)) operation.result = result;
    if (f === 'txn') refuseContradiction(operation, false, fields.line);
  }

  order(operations: MutableOperation[], notes: string[]): FileTraits {
    const lone = this.#lone.map((at) => operations[at] as MutableOperation);
    const excerpt = lone.length > 0 && lone.length < operations.length;
    const isUnordered = this.unnumbered.has(undefined);
    notes.push(...this.#order.settle(operations, lone.length > 0));
    beginEarly(lone, operations);
    if (excerpt) notes.push('the file seems to be an excerpt, so what the store held at its start is unknown');
    if (isUnordered) notes.push('completions have no clients and no invocations: their order is unknown');
    return { timeless: isUnordered || this.#order.usesPositions, excerpt };
  }
}

/** Beside a type that gives the outcome, a status matters only if it says that the key is missing. */
const typeOrAbsence = ({ record }: Fields, type: OperationOutcome, f: string): Became =>
  record[F.outcome] !== undefined && isRead(f) && outcomeOf(record[F.outcome] as Json) === 'absent' ? 'absent' : type;

function outOfTurn(who: Who, kind: Kind, f: string, open: Client): string {
  if (kind === 'invoke')
    return `process ${who} invokes :${f} while its :${open.f} is still open (expected its :ok, :fail or :info first)`;
  return open.position === IDLE
    ? `:${kind} of process ${who}, which has no open operation (expected its :invoke of :${f} before)`
    : `:${kind} of :${f} by process ${who}, whose open operation is :${open.f}`;
}
