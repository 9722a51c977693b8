/**
 * Reads an operation's outcome (ok, fail, info, or "absent" for a missing key) from one record of an imported history.
 * Tools report it in a status word, a success flag, an error, or a failure flag such as `timedOut`. An outcome that the
 * user declared with `--columns` overrides them all.
 */

import type { Json, MutableOperation } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import type { FileColumn } from '../dialect/field-names.ts';
import type { RecordFields } from '../dialect/fields.ts';
import * as FIELD from '../dialect/slots.ts';
import {
  isNoError,
  isUnderstoodError,
  parseBoolean,
  parseOutcome,
  type ReportedOutcome,
  saysFailed,
} from '../dialect/vocabulary.ts';
import { addIgnoreAdvice, createUnknownStatusError } from '../doubts/unknown-words.ts';
import { canonicalJson } from '../syntax/map-keys.ts';

export const NO_REASON_NOTE = 'operations that report no success and no reason, taken to have an unknown outcome';

export const errorText = (error: Json = null): string | null =>
  error === null || typeof error === 'string' ? error : canonicalJson(error);

/** The record's error, unless that is a word for "none". */
export const readError = ({ record }: RecordFields): string | null =>
  record[FIELD.error] === undefined || isNoError(record[FIELD.error] as Json) ? null : errorText(record[FIELD.error]);

/** "Not found" means that a read returned null. Any other operation had no effect, and its error says why. */
export function setOutcome(operation: MutableOperation, reported: ReportedOutcome): void {
  const { f, error } = operation;
  operation.outcome = reported !== 'absent' ? reported : isRead(f) ? 'ok' : 'fail';
  if (reported === 'absent' && !isRead(f) && parseOutcome(error) !== 'absent')
    operation.error = error === null ? 'key not found' : `key not found: ${error}`;
}

/** Databases store booleans as 0 and 1, but a status code of 0 may mean success, so go by the field's name. */
const readFlag = ({ values }: RecordFields, { at, isFlag }: FileColumn): boolean | undefined =>
  isFlag ? parseBoolean(values[at]) : undefined;

/** The value of a boolean field such as `ok` or `success`. If there are several, false wins. */
export function readSuccessFlag(fields: RecordFields): boolean | undefined {
  let success: boolean | undefined;
  for (const column of fields.plan.outcomes) if (success !== false) success = readFlag(fields, column) ?? success;
  return success;
}

/** The column with the record's status. Of several, one that reports trouble wins. */
function findStatusColumn(fields: RecordFields): FileColumn | undefined {
  const { values } = fields;
  let found: FileColumn | undefined;
  for (const column of fields.plan.outcomes) {
    const word = values[column.at] ?? '';
    if (word === '' || readFlag(fields, column) !== undefined) continue;
    if (found === undefined || (parseOutcome(values[found.at] as Json) === 'ok' && parseOutcome(word))) found = column;
  }
  return found;
}

/** Null if the record has no status. */
export function readStatus(fields: RecordFields): ReportedOutcome | null {
  if (fields.declaredOutcome !== undefined) return fields.declaredOutcome;
  if (fields.record[FIELD.outcome] === 'ok' && fields.plan.outcomes.length === 1) return 'ok';
  const column = findStatusColumn(fields);
  if (column === undefined) return null;
  const word = fields.values[column.at] as Json;
  const reported = parseOutcome(word);
  if (reported !== undefined) return reported;
  const error = createUnknownStatusError(column.name, word, fields.record[FIELD.key], fields.line);
  throw addIgnoreAdvice(error, column.name, 'outcome=none,');
}

/** A status such as "ErrGone", which says only that something went wrong. */
export function readVagueStatus(fields: RecordFields): string | null {
  const word = fields.values[findStatusColumn(fields)?.at ?? -1];
  return typeof word === 'string' && !isUnderstoodError(word) ? word : null;
}

/** Failure flags that fit a definite failure. Any other, such as `timedOut`, makes the outcome indeterminate. */
const REFUSAL_FLAG_NAME = /abort|reject|refus|fail|error|drop|cancel|expir/i;

/**
 * Combines `status` with the record's other fields. The first rule that applies decides:
 * 1. The user declared the outcome.
 * 2. A failure flag gives info, unless the status reports a failure too and all raised flags are refusals.
 * 3. A status other than ok is returned.
 * 4. A false success flag gives info, or a provisional ok if `defers` is set and there is no error.
 * 5. An ok status or a true success flag gives ok.
 * 6. An error gives info. Without one, the result is null.
 * @param defers whether the meaning of a bare `"ok": false` is decided later, for the whole file
 */
export function readOutcome(
  fields: RecordFields,
  status: ReportedOutcome | null,
  defers: boolean,
): ReportedOutcome | null {
  if (fields.declaredOutcome !== undefined) return fields.declaredOutcome;
  const failed = fields.record[FIELD.failed];
  if (failed !== undefined && saysFailed(failed)) {
    if (status === null || status === 'ok') return 'info';
    const { plan, values } = fields;
    const raisedFlags = [...plan.primary, ...plan.secondary].filter(
      ({ slot, at }) => slot === FIELD.failed && saysFailed(values[at]),
    );
    if (raisedFlags.some(({ name }) => !REFUSAL_FLAG_NAME.test(name))) return 'info';
  }
  if (status !== null && status !== 'ok') return status;
  const success = fields.plan.hasFlags ? readSuccessFlag(fields) : undefined;
  if (success === false) return defers && readError(fields) === null ? 'ok' : 'info';
  return status ?? (success ? 'ok' : readError(fields) === null ? null : 'info');
}
