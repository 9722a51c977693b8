/**
 * Classifies a record of a history file: an event (invoke, ok, fail or info), a whole operation with its start and end,
 * an event of the nemesis ('fault'), or something unrelated.
 */

import { EXPECTED_EVENT, shortJson } from '../format.ts';
import { addColumnsAdvice, guessFieldNames } from './columns.ts';
import type { EventRecord } from './field-names.ts';
import type { RecordFields } from './fields.ts';
import * as FIELD from './slots.ts';
import { type EventType, parseEventType } from './vocabulary.ts';

export type RecordKind = EventType | 'operation';

const EXAMPLE_OPERATION = '{"process":0,"f":"read","invokedAt":1,"outcome":"ok","completedAt":2,"result":5}';
const hasAny = (record: EventRecord, ...slots: number[]): boolean => slots.some((slot) => record[slot] !== undefined);

/**
 * A record counts only if it has an event's type, or a function and a time. Null for any other, such as a description
 * of the test. Throws HistoryError for a client's call that is incomplete.
 */
export function classifyRecord(fields: RecordFields, isEventFile: boolean): RecordKind | 'fault' | null {
  const { record } = fields;
  if (record[FIELD.process] === ':nemesis' || record[FIELD.process] === 'nemesis') return 'fault';
  const type = parseEventType(record[FIELD.type]);
  if (type !== null) {
    // A whole operation's type may hold its outcome.
    const hasSpan = record[FIELD.invokedAt] !== undefined && record[FIELD.time] === undefined;
    return hasSpan && type !== 'invoke' && !isEventFile ? 'operation' : type;
  }
  if (record[FIELD.invokedAt] !== undefined && record[FIELD.f] !== undefined) return 'operation';
  // A logger's message is either an event's type or unrelated text.
  if (hasAny(record, FIELD.message) && !hasAny(record, FIELD.type, FIELD.f)) return null;
  // The function may be in the type or in the request. If it is nowhere, the builder says so.
  const isTimed = hasAny(record, FIELD.invokedAt, FIELD.completedAt, FIELD.duration);
  const isSpan = hasAny(record, FIELD.invokedAt) && hasAny(record, FIELD.completedAt);
  if (
    isTimed &&
    (hasAny(record, FIELD.f, FIELD.type) || (isSpan && hasAny(record, FIELD.value, FIELD.result, FIELD.process)))
  )
    return 'operation';
  const inMessage = record[FIELD.type] === undefined ? parseEventType(record[FIELD.message]) : null;
  if (inMessage !== null) return inMessage;
  // For a map's result, the reader tells what it must be.
  if (fields.isMapped && record[FIELD.type] === undefined) return null;
  if (
    typeof record[FIELD.f] !== 'string' &&
    !(hasAny(record, FIELD.process) && hasAny(record, FIELD.value, FIELD.result))
  )
    return null;
  if (record[FIELD.type] !== undefined)
    throw fields.error(`:type is ${shortJson(record[FIELD.type])}; ${EXPECTED_EVENT}`);
  const error = fields.error(
    `found neither :type nor "invokedAt"; ${EXPECTED_EVENT}, or an operation like ${EXAMPLE_OPERATION}`,
  );
  const guesses = guessFieldNames(fields.plan.unknown.map(({ name }) => name));
  throw addColumnsAdvice(error, '; if its times have other names, pass', [
    ['start', guesses.get(FIELD.invokedAt) ?? 'START'],
    ['end', guesses.get(FIELD.completedAt) ?? 'END'],
  ]);
}
