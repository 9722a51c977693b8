/**
 * Reads the EDN of `ordeal export` back unchanged. Its :type and :value are meant for other checkers, so the :ordeal/
 * fields override them.
 */

import type { OperationColumns } from '../../columns.ts';
import type { Json, MutableOperation, OperationOutcome } from '../../operation.ts';
import { dependsOnState, isRead } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { slotOfField } from '../dialect/field-names.ts';
import { isPair } from '../dialect/shapes.ts';
import * as FIELD from '../dialect/slots.ts';
import { EXPECTED_EVENT } from '../format.ts';
import type { ClientId, OrderedHistory } from './builder.ts';
import { requireConsistentResult } from './contradictions.ts';
import { EventsBuilder } from './events.ts';
import { errorText } from './outcomes.ts';

const KEY = slotOfField('ordeal/key');
const VALUE = slotOfField('ordeal/value');
const RESULT = slotOfField('ordeal/result');
const OUTCOME = slotOfField('ordeal/outcome');
const INDEX = slotOfField('ordeal/index');
const PROCESS = slotOfField('ordeal/process');
const ERROR = slotOfField('ordeal/error');

export class ExportedEventsBuilder extends EventsBuilder {
  protected override invoke(clientId: ClientId, f: string, _invokedValue: Json, invokedAt: number): MutableOperation {
    const { record } = this.fields;
    const key = (record[KEY] ?? null) as string | null;
    const name = record[slotOfField('ordeal/f')];
    const operation = this.addOperation(
      clientId,
      typeof name === 'string' ? this.resolveFunction(name) : f,
      key,
      (record[VALUE] === undefined ? this.#readValueWithoutKey(key) : record[VALUE]) ?? null,
      invokedAt,
    );
    this.markIfFinal(operation);
    if (typeof record[INDEX] === 'number') operation.index = record[INDEX] as number;
    if (typeof record[PROCESS] === 'number') operation.process = record[PROCESS] as number;
    // If an operation never completed, its invocation carries the error, outcome and result.
    if (typeof record[ERROR] === 'string') operation.error = record[ERROR] as string;
    if (record[OUTCOME] === ':ok') operation.outcome = 'ok';
    if (record[OUTCOME] === ':fail') operation.outcome = 'fail';
    operation.result = record[RESULT] ?? null;
    return operation;
  }

  protected override readCompletion(operation: MutableOperation, type: OperationOutcome): void {
    const { record, line } = this.fields;
    operation.error = errorText(record[FIELD.error]);
    operation.outcome = record[OUTCOME] === ':ok' ? 'ok' : type;
    if (record[RESULT] !== undefined) operation.result = record[RESULT] as Json;
    if (record[RESULT] !== undefined || operation.outcome !== 'ok') return;
    const given = this.#readValueWithoutKey(operation.key);
    if (given === undefined) this.noteMissingResult(operation.f);
    else if (this.#isAnswer(operation, given)) operation.result = given;
    requireConsistentResult(operation, false, line);
  }

  #isAnswer(operation: MutableOperation, value: Json): boolean {
    const { f } = operation;
    if (isRead(f)) return true;
    // For these, the writer mixes answers and arguments in :value. An answer that equals its argument is in
    // :ordeal/result.
    if (f === 'txn' || dependsOnState(f)) return !sameJson(value, operation.value);
    return this.echoes.observe(operation, value, this.position);
  }

  #readValueWithoutKey(key: string | null): Json | undefined {
    const value = this.fields.record[FIELD.value];
    if (key !== null && !isPair(value)) throw this.fields.error(`:value is not a [key value] tuple; ${EXPECTED_EVENT}`);
    return key === null ? value : (value as readonly Json[])[1];
  }

  override order(history: OperationColumns): OrderedHistory {
    return { operations: this.sortByIndex(history), timeless: false, excerpt: false };
  }
}
