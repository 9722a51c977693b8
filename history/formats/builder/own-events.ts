/** Reads the EDN of `ordeal export` back unchanged. Its :type and :value are meant for other checkers, so the :ordeal/ fields override them. */

import { FINAL_READ, type GrowingOperation, type Json, type OperationOutcome } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import { F } from '../dialect/field-names.ts';
import { isPair } from '../dialect/shapes.ts';
import { EXPECTED_EVENT, HistoryError } from '../format.ts';
import type { Builder } from './builder.ts';
import { refuseContradiction } from './contradictions.ts';
import { Events } from './events.ts';
import type { Who } from './operation-list.ts';
import { errorText } from './outcomes.ts';

const [KEY, VALUE, RESULT, OUTCOME] = [F['ordeal/key'], F['ordeal/value'], F['ordeal/result'], F['ordeal/outcome']];
const [INDEX, PROCESS, ERROR] = [F['ordeal/index'], F['ordeal/process'], F['ordeal/error']];

export class OwnEvents extends Events {
  protected override invoke(who: Who, f: string, _asked: Json, invokedAt: number, line: number): GrowingOperation {
    const { record } = this.fields;
    const key = (record[KEY] ?? null) as string | null;
    const value = record[VALUE] ?? (record[F.final] === true ? FINAL_READ : this.#valueBehind(key, line)) ?? null;
    const operation = this.list.begin(who, f, key, value, invokedAt, line);
    if (typeof record[F.node] === 'string') operation.node = record[F.node] as string;
    if (typeof record[INDEX] === 'number') operation.index = record[INDEX] as number;
    if (typeof record[PROCESS] === 'number') operation.process = record[PROCESS] as number;
    // An invocation holds what no completion will supply.
    if (typeof record[ERROR] === 'string') operation.error = record[ERROR] as string;
    if (record[OUTCOME] === ':fail' || record[OUTCOME] === ':ok')
      operation.outcome = record[OUTCOME] === ':ok' ? 'ok' : 'fail';
    operation.result = record[RESULT] ?? null;
    return operation;
  }

  protected override answer(
    operation: GrowingOperation,
    position: number,
    type: OperationOutcome,
    _asked: Json,
    line: number,
  ): void {
    const { record } = this.fields;
    operation.error = errorText(record[F.error]);
    operation.outcome = record[OUTCOME] === ':ok' ? 'ok' : type;
    const told = record[RESULT];
    if (told !== undefined) operation.result = told;
    if (operation.outcome !== 'ok' || told !== undefined) return;
    const given = this.#valueBehind(operation.key, line);
    if (given === undefined) this.list.sayNothing(position);
    else if (isRead(operation.f) || !sameJson(given, operation.value)) operation.result = given;
    refuseContradiction(operation, false, line);
  }

  #valueBehind(key: string | null, line: number): Json | undefined {
    const value = this.fields.record[F.value];
    if (key === null) return value;
    if (!isPair(value)) throw new HistoryError(`:value is not a [key value] tuple; ${EXPECTED_EVENT}`, line);
    return value[1];
  }

  override order(operations: GrowingOperation[]): ReturnType<Builder['order']> {
    this.list.sortByIndex(operations);
    return { notes: [], traits: { timeless: false, excerpt: false } };
  }
}
