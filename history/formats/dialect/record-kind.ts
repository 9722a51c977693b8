/**
 * Classifies a record of a history file: an event (invoke, ok, fail or info), a whole operation with its start and end,
 * an event of the nemesis ('fault'), or something unrelated.
 */

import { EXPECTED_EVENT, shortJson } from '../format.ts';
import { addColumnsAdvice, proposeColumns } from './columns.ts';
import { type EventRecord, FIELD } from './field-names.ts';
import type { RecordFields } from './fields.ts';
import { type EventType, parseEventType } from './vocabulary.ts';

export type RecordKind = EventType | 'operation';

const EXAMPLE_OPERATION = '{"process":0,"f":"read","invokedAt":1,"outcome":"ok","completedAt":2,"result":5}';
const hasAny = (record: EventRecord, ...slots: number[]): boolean => slots.some((slot) => record[slot] !== undefined);

/**
 * Null for a record about something else, such as the test or a connection. Throws HistoryError for one that is
 * incomplete.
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
  // The reader tells what a map must return.
  if (fields.isMapped && !hasAny(record, FIELD.type, FIELD.message, FIELD.invokedAt, FIELD.completedAt, FIELD.duration))
    return null;
  const names = hasAny(record, FIELD.invokedAt, FIELD.duration) ? [] : fields.plan.unknown.map(({ name }) => name);
  const proposed = proposeColumns(names);
  if (proposed !== null)
    throw addColumnsAdvice(fields.error('these fields describe neither an event nor an operation'), '; try:', proposed);
  // A logger's message is either an event's type or unrelated text.
  if (hasAny(record, FIELD.message) && !hasAny(record, FIELD.type, FIELD.f)) return null;
  if (hasAny(record, FIELD.invokedAt, FIELD.completedAt, FIELD.duration))
    return hasAny(record, FIELD.f, FIELD.type, FIELD.process, FIELD.key, FIELD.value, FIELD.result)
      ? 'operation'
      : null;
  if (record[FIELD.type] === undefined && parseEventType(record[FIELD.message]) !== null)
    return parseEventType(record[FIELD.message]);
  if (typeof record[FIELD.f] !== 'string' && record[FIELD.process] === undefined) return null;
  if (record[FIELD.type] !== undefined)
    throw fields.error(`:type is ${shortJson(record[FIELD.type])}; ${EXPECTED_EVENT}`);
  throw fields.error(
    `found neither :type nor "invokedAt"; ${EXPECTED_EVENT}, or an operation like ${EXAMPLE_OPERATION}`,
  );
}
