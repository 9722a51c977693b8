/** Reads what became of an operation from the many fields in which tools say it. */

import type { Json, OperationOutcome } from '../../operation.ts';
import { F } from '../dialect/field-names.ts';
import type { Fields } from '../dialect/fields.ts';
import { isNoError, outcomeOf, saysFailed } from '../dialect/words.ts';
import { canonical } from '../syntax/map-name.ts';

export const EXPECTED_OUTCOME = '"ok", "fail" or "info"';

export const errorText = (error: Json = null): string | null =>
  error === null || typeof error === 'string' ? error : canonical(error);

/** The record's error, unless that is a word for "none". */
export const errorIn = ({ record }: Fields): string | null =>
  record[F.error] === undefined || isNoError(record[F.error] as Json) ? null : errorText(record[F.error]);

/** "absent" stands for "not found". Null if the record has no outcome and no sign of failure. */
export function outcomeIn(fields: Fields, told: Json = null): OperationOutcome | 'absent' | null {
  // Databases store booleans as 0 and 1, but a status code of 0 may mean success, so go by the field's name.
  const isTruth = (told === 0 || told === 1) && /^(?:ok|succe)/i.test(fields.nameOf(F.outcome));
  const said = isTruth ? told === 1 : told;
  const given = said === 'ok' ? said : said === null || said === '' ? null : outcomeOf(said);
  if (given === undefined) throw fields.wrong(F.outcome, EXPECTED_OUTCOME, said);
  const failed = fields.record[F.failed];
  if (failed !== undefined && saysFailed(failed) && (given === null || given === 'ok')) return 'info';
  return given ?? (errorIn(fields) === null ? null : 'info');
}
