/** Tells events from whole operations, and both from the other records that a file may hold. */

import { EXPECTED_EVENT, shortJson } from '../format.ts';
import { advisingColumns, proposedColumns } from './columns.ts';
import { type EventRecord, F } from './field-names.ts';
import type { Fields } from './fields.ts';
import { type EventType, eventType } from './words.ts';

export type Kind = EventType | 'operation';

const WHOLE = '{"process":0,"f":"read","invokedAt":1,"outcome":"ok","completedAt":2,"result":5}';
const hasAny = (record: EventRecord, ...places: number[]): boolean => places.some((at) => record[at] !== undefined);

/**
 * Null for a record about something else, such as the test or a connection. Throws HistoryError for one that is
 * incomplete.
 */
export function kindOf(fields: Fields, amongEvents: boolean): Kind | 'fault' | null {
  const { record } = fields;
  if (record[F.process] === ':nemesis' || record[F.process] === 'nemesis') return 'fault';
  const type = eventType(record[F.type]);
  if (type !== null) {
    // A whole operation's type may hold its outcome.
    const hasSpan = record[F.invokedAt] !== undefined && record[F.time] === undefined;
    return hasSpan && type !== 'invoke' && !amongEvents ? 'operation' : type;
  }
  if (record[F.invokedAt] !== undefined && record[F.f] !== undefined) return 'operation';
  const names = hasAny(record, F.invokedAt, F.duration) ? [] : fields.plan.unknown.map(({ name }) => name);
  const proposed = proposedColumns(names);
  if (proposed !== null)
    throw advisingColumns(fields.error('these fields describe neither an event nor an operation'), '; try:', proposed);
  // A logger's message is either an event's type or unrelated text.
  if (hasAny(record, F.message) && !hasAny(record, F.type, F.f)) return null;
  if (hasAny(record, F.invokedAt, F.completedAt, F.duration))
    return hasAny(record, F.f, F.type, F.process, F.key, F.value, F.result) ? 'operation' : null;
  if (record[F.type] === undefined && eventType(record[F.message]) !== null) return eventType(record[F.message]);
  if (typeof record[F.f] !== 'string' && record[F.process] === undefined) return null;
  if (record[F.type] !== undefined) throw fields.error(`:type is ${shortJson(record[F.type])}; ${EXPECTED_EVENT}`);
  throw fields.error(`found neither :type nor "invokedAt"; ${EXPECTED_EVENT}, or an operation like ${WHOLE}`);
}
