/** Reads what became of an operation from the many fields in which tools say it. */

import type { Json, OperationOutcome } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { type Column, F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { type Became, isNoError, isUnderstood, outcomeOf, saysFailed, truthOf } from '../dialect/words.ts';
import { canonical } from '../syntax/map-name.ts';

export const errorText = (error: Json = null): string | null =>
  error === null || typeof error === 'string' ? error : canonical(error);

/** The record's error, unless that is a word for "none". */
export const errorIn = ({ record }: Fields): string | null =>
  record[F.error] === undefined || isNoError(record[F.error] as Json) ? null : errorText(record[F.error]);

/** "Not found" means that a read returned null, or that any other operation had no effect. */
export const outcomeFor = (f: string, became: Became): OperationOutcome =>
  became !== 'absent' ? became : isRead(f) ? 'ok' : 'fail';

/** Databases store booleans as 0 and 1, but a status code of 0 may mean success, so go by the field's name. */
const flagIn = ({ values }: Fields, { at, isFlag }: Column): boolean | undefined =>
  isFlag ? truthOf(values[at]) : undefined;

/** What a field such as `ok` or `success` says. */
export function successIn(fields: Fields): boolean | undefined {
  let success: boolean | undefined;
  for (const column of fields.plan.outcomes) if (success !== false) success = flagIn(fields, column) ?? success;
  return success;
}

/** The column with the record's status. Of several, one that reports trouble wins. */
function statusColumn(fields: Fields): Column | undefined {
  const { values } = fields;
  let found: Column | undefined;
  for (const column of fields.plan.outcomes) {
    const word = values[column.at] ?? '';
    if (word === '' || flagIn(fields, column) !== undefined) continue;
    if (found === undefined || (outcomeOf(values[found.at] as Json) === 'ok' && outcomeOf(word))) found = column;
  }
  return found;
}

/** Null if the record has no status. */
export function statusIn(fields: Fields): Became | null {
  if (fields.marked !== undefined) return fields.marked;
  if (fields.record[F.outcome] === 'ok' && fields.plan.outcomes.length === 1) return 'ok';
  const column = statusColumn(fields);
  if (column === undefined) return null;
  const word = fields.values[column.at] as Json;
  const became = outcomeOf(word);
  if (became === undefined) fields.onUnknownOutcome(column.name, word, fields.line);
  return became ?? 'info';
}

/** A status such as "ErrGone", which says only that something went wrong. */
export function vagueStatusIn(fields: Fields): string | null {
  const word = fields.values[statusColumn(fields)?.at ?? -1];
  return typeof word === 'string' && !isUnderstood(word) ? word : null;
}

const OF_REFUSALS = /abort|reject|refus|fail|error|drop|cancel|expir/i;

/**
 * Null if the record has no outcome and no sign of failure.
 * @param defers whether the meaning of a bare `"ok": false` is decided later, for the whole file
 */
export function outcomeIn(fields: Fields, status: Became | null, defers: boolean): Became | null {
  if (fields.marked !== undefined) return fields.marked;
  const failed = fields.record[F.failed];
  if (failed !== undefined && saysFailed(failed)) {
    if (status === null || status === 'ok') return 'info';
    const { plan, values } = fields;
    const marks = [...plan.first, ...plan.further].filter(
      ({ place, at }) => place === F.failed && saysFailed(values[at]),
    );
    if (marks.some(({ name }) => !OF_REFUSALS.test(name))) return 'info';
  }
  if (status !== null && status !== 'ok') return status;
  const success = fields.plan.hasFlags ? successIn(fields) : undefined;
  if (success === false) return defers && errorIn(fields) === null ? 'ok' : 'info';
  return status ?? (success ? 'ok' : errorIn(fields) === null ? null : 'info');
}
