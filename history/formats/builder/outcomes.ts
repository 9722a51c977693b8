/**
 * Reads an operation's outcome (ok, fail, info, or "absent" for a missing key) from one record of an imported history.
 * Tools report it in a status word, a success flag, an error, or a failure flag such as `timedOut`. An outcome that the
 * user declared with `--columns` overrides them all.
 */

import type { Json, OperationOutcome } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { type Column, F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { type Became, isNoError, isUnderstood, outcomeOf, saysFailed, truthOf } from '../dialect/words.ts';
import { canonical } from '../syntax/map-name.ts';

export const errorText = (error: Json = null): string | null =>
  error === null || typeof error === 'string' ? error : canonical(error);

/** The record's error, unless that is a word for "none". */
export const readError = ({ record }: Fields): string | null =>
  record[F.error] === undefined || isNoError(record[F.error] as Json) ? null : errorText(record[F.error]);

/** "Not found" means that a read returned null, or that any other operation had no effect. */
export const toOperationOutcome = (f: string, reported: Became): OperationOutcome =>
  reported !== 'absent' ? reported : isRead(f) ? 'ok' : 'fail';

/** Databases store booleans as 0 and 1, but a status code of 0 may mean success, so go by the field's name. */
const readFlag = ({ values }: Fields, { at, isFlag }: Column): boolean | undefined =>
  isFlag ? truthOf(values[at]) : undefined;

/** What a field such as `ok` or `success` says. */
export function readSuccessFlag(fields: Fields): boolean | undefined {
  let success: boolean | undefined;
  for (const column of fields.plan.outcomes) if (success !== false) success = readFlag(fields, column) ?? success;
  return success;
}

/** The column with the record's status. Of several, one that reports trouble wins. */
function findStatusColumn(fields: Fields): Column | undefined {
  const { values } = fields;
  let found: Column | undefined;
  for (const column of fields.plan.outcomes) {
    const word = values[column.at] ?? '';
    if (word === '' || readFlag(fields, column) !== undefined) continue;
    if (found === undefined || (outcomeOf(values[found.at] as Json) === 'ok' && outcomeOf(word))) found = column;
  }
  return found;
}

/** Null if the record has no status. */
export function readStatus(fields: Fields): Became | null {
  if (fields.marked !== undefined) return fields.marked;
  if (fields.record[F.outcome] === 'ok' && fields.plan.outcomes.length === 1) return 'ok';
  const column = findStatusColumn(fields);
  if (column === undefined) return null;
  const word = fields.values[column.at] as Json;
  const reported = outcomeOf(word);
  if (reported === undefined) fields.onUnknownOutcome(column.name, word, fields.line);
  return reported ?? 'info';
}

/** A status such as "ErrGone", which says only that something went wrong. */
export function readVagueStatus(fields: Fields): string | null {
  const word = fields.values[findStatusColumn(fields)?.at ?? -1];
  return typeof word === 'string' && !isUnderstood(word) ? word : null;
}

/** Failure flags that fit a definite failure. Any other, such as `timedOut`, makes the outcome indeterminate. */
const REFUSAL_FLAG_NAME = /abort|reject|refus|fail|error|drop|cancel|expir/i;

/**
 * Null if the record has no outcome and no sign of failure.
 * @param defers whether the meaning of a bare `"ok": false` is decided later, for the whole file
 */
export function readOutcome(fields: Fields, status: Became | null, defers: boolean): Became | null {
  if (fields.marked !== undefined) return fields.marked;
  const failed = fields.record[F.failed];
  if (failed !== undefined && saysFailed(failed)) {
    if (status === null || status === 'ok') return 'info';
    const { plan, values } = fields;
    const raisedFlags = [...plan.first, ...plan.further].filter(
      ({ place: slot, at }) => slot === F.failed && saysFailed(values[at]),
    );
    if (raisedFlags.some(({ name }) => !REFUSAL_FLAG_NAME.test(name))) return 'info';
  }
  if (status !== null && status !== 'ok') return status;
  const success = fields.plan.hasFlags ? readSuccessFlag(fields) : undefined;
  if (success === false) return defers && readError(fields) === null ? 'ok' : 'info';
  return status ?? (success ? 'ok' : readError(fields) === null ? null : 'info');
}
