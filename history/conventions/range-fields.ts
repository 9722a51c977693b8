/**
 * Deals with the ignored fields of calls that read a range of keys. A limit becomes part of the call. A field that may
 * change the range or its answer in another way is refused, because a correct answer would look wrong without it.
 */

import { operationTraitsOf } from '../declarations/built-in.ts';
import { recordedEndOf } from '../declarations/keys-and-values.ts';
import { isWatch } from '../declarations/watches.ts';
import type { HistoryBuilder } from '../formats/builder/builder.ts';
import { addColumnsAdvice } from '../formats/dialect/columns.ts';
import { guessField } from '../formats/dialect/field-names.ts';
import * as FIELD from '../formats/dialect/slots.ts';
import { findPositions, hasContent, splitIntoWords, type UnreadField } from '../formats/doubts/unread-fields.ts';
import { HistoryError } from '../formats/format.ts';
import type { Json, MutableOperation, Operation } from '../operation.ts';

/** The whole name counts, apart from an object of arguments around it: `retry_limit` limits something else. */
const LIMIT_NAME =
  /^(?:(?:input|args|arguments|params|options|opts) )*(?:limit|max ?(?:results|keys|count|items|rows)|page ?size)$/;
/** Such a field may hold a limit, the last key, or something unrelated. */
const BOUND_NAME = /(?:^| )(?:limit|max(?: results| keys| count| items| rows)?|page size)$/;
const COUNT_NAME = /(?:^| )(?:count|size|n|num|take|top|first)$/;
const OPTION_WORD = /^(?:reversed?|desc|descending|backwards?|prefix|inclusive|exclusive|offset|skip|more|truncated)$/;

export const isLimitName = (name: string): boolean => LIMIT_NAME.test(splitIntoWords(name).join(' '));
export const isRangeOptionName = (name: string): boolean => splitIntoWords(name).some((word) => OPTION_WORD.test(word));
export const isBoundName = (name: string): boolean => BOUND_NAME.test(splitIntoWords(name).join(' '));

/** Changes the operations in place, and marks the field of the limit as adopted. Throws HistoryError. */
export function adoptRangeFields(fields: readonly UnreadField[], builder: HistoryBuilder): void {
  if (fields.length === 0 || [...builder.functions.values()].every((f) => !hasRange({ f, value: [null] }))) return;
  const operations = builder.history.objects;
  const calls = findPositions(operations, hasRange);
  for (const field of fields) {
    const valueAt = (at: number): Json => field.atInvocation[at] ?? field.atCompletion[at] ?? null;
    const isLimit = isLimitName(field.name);
    const isOnOtherCalls = operations.some((operation, at) => hasContent(valueAt(at)) && !hasRange(operation));
    if (
      isLimit &&
      !isOnOtherCalls &&
      calls.every((at) => valueAt(at) === null || canTakeLimit(operations[at] as Operation))
    ) {
      for (const at of calls) addLimit(operations[at] as MutableOperation, valueAt(at));
      field.isAdopted = true;
      continue;
    }
    // A field that other calls fill too, such as an id, is not about ranges.
    if ((isOnOtherCalls && !isLimit) || guessField(field.name)?.slot === FIELD.process) continue;
    const at = calls.find((call) => mayChangeMeaning(field.name, valueAt(call), operations[call] as Operation));
    if (at === undefined) continue;
    const call = operations[at] as Operation;
    const error = new HistoryError(
      `the field "${field.name}" may change what this ${call.f} means, and was not read; expected its first key as the key, ${describeOtherArguments(call)}`,
      builder.invocationLines.at(at),
    );
    throw addColumnsAdvice(error, '; if the field means nothing, pass', [['ignore', field.name]]);
  }
}

const describeOtherArguments = (call: Operation): string =>
  isWatch(call)
    ? '[end, revision] as the value, and no other argument'
    : 'its end as the value, and at most one field "limit", which no other kind of call has';

const hasRange = (call: Pick<Operation, 'f' | 'value'>): boolean => recordedEndOf(call) !== undefined;

const canTakeLimit = (call: Operation): boolean =>
  operationTraitsOf(call).argument === 'end' && !Array.isArray(call.value);

function addLimit(call: MutableOperation, limit: Json): void {
  if (limit !== null) call.value = [call.value, limit];
}

function mayChangeMeaning(name: string, value: Json, call: Operation): boolean {
  if (!hasContent(value)) return false;
  if (isRangeOptionName(name) || isLimitName(name) || isBoundName(name)) return true;
  // The field may hold the bound or the answer that the call lacks.
  if (call.key === null || recordedEndOf(call) === null) return true;
  if (typeof value === 'object') return call.outcome === 'ok' && call.result === null;
  const isCount = COUNT_NAME.test(splitIntoWords(name).join(' '));
  return (
    isCount && operationTraitsOf(call).argument === 'end' && Array.isArray(call.result) && value !== call.result.length
  );
}
