/**
 * Refuses a run in which a word that the reader does not know may be an outcome. A mark in `--columns` settles it. This
 * takes all files of the run together, because a client that only writes does not show which word means success.
 */

import type { OperationColumns } from '../../columns.ts';
import { isRecord, type Json, type Operation } from '../../operation.ts';
import { hasRole, returnsFoundValue } from '../../operation-names.ts';
import { type ColumnsFlag, formatColumnsOption } from '../dialect/columns.ts';
import type { RecordFields } from '../dialect/fields.ts';
import * as FIELD from '../dialect/slots.ts';
import {
  EXPECTED_OUTCOME,
  isUnderstoodError,
  parseOutcome,
  saysFailed,
  standardFunctionName,
} from '../dialect/vocabulary.ts';
import { HistoryError, shortJson } from '../format.ts';
import type { Location } from '../location.ts';
import {
  formatMark,
  isBlankWord,
  isMarkOf,
  type MarkMeaning,
  MEANINGS,
  matchesFieldName,
  NO_WORD,
  type OutcomeMark,
  sanitiseFieldName,
  toMarkWord,
  visitNested,
} from './marks.ts';
import {
  hasContent,
  isDataName,
  isOrdinaryName,
  isRequestField,
  splitIntoWords,
  type UnknownError,
  type UnreadData,
  type UnreadField,
} from './unread-fields.ts';

/** A field with more words holds no codes, so it only counts whether it is filled. */
const CODES_MAX = 8;
const ERRORS_MAX = 1000;
/** These say that a call failed, but not how. */
const GENERIC_ERROR = /^(?:error|fail|failed|failure|no|false|f|ok)$/i;
/** A successful call is in doubt with such a text, even in a comment. */
const NAMES_FAILURE = /timed?.?out|deadline|exception|gave.up|\b(?:err\d*|error|failed|failure)\b/i;
/** Any number in a field with one of these names is a code. */
const CODE_NAME = /^(?:rc|code|errno)$/;
const SUCCESS_CODES: readonly Json[] = [200, 201, 204];

/** In a flag with one of these names, true is the word for success. */
const SUCCESS_NAME = /^(?:ack|acked|acknowledged|applied|committed|confirmed|done|durable|persisted|stored|written)$/;

const namesFailure = (value: Json = null): boolean => typeof value === 'string' && NAMES_FAILURE.test(value);
const isConditional = hasRole('tries');
const returnsData = hasRole('reads', 'takes', 'issues', 'asks');

/** Offers a mark for the likeliest meanings of a word, and names the others. */
function addMarkAdvice(error: HistoryError, mark: Omit<OutcomeMark, 'meaning'>, meanings: readonly MarkMeaning[]) {
  const others = Object.keys(MEANINGS).filter((meaning) => !meanings.includes(meaning as MarkMeaning));
  for (const meaning of meanings) {
    const columns = formatMark({ ...mark, meaning });
    const rest = meaning === meanings.at(-1) ? ` (or ${others.join(', ')})` : '';
    error.advising(`; if it means "${MEANINGS[meaning]}", pass ${formatColumnsOption(columns)}${rest}`, { columns });
  }
  return error;
}

export function addIgnoreAdvice(error: HistoryError, field: string, otherColumns = ''): HistoryError {
  const columns = `${otherColumns}ignore=${sanitiseFieldName(field)}`;
  return error.advising(`; if the field means nothing, pass --columns ${columns}`, { columns });
}

/** For an unknown word in the field that holds the outcomes. */
export function createUnknownStatusError(field: string, value: Json, key: Json | undefined, line: Location) {
  const error = new HistoryError(`"${field}" is ${shortJson(value)}; expected ${EXPECTED_OUTCOME}`, line);
  return addMarkAdvice(error, { field, word: toMarkWord(value, key) }, ['ok', 'info']);
}

/** Collects the errors whose meaning is not known. */
export class UnknownErrors {
  readonly found = new Map<string, UnknownError>();

  /** Takes the record that completes an operation which is not ok. */
  observe(fields: RecordFields, position: number, { f, key }: Operation): void {
    const { record } = fields;
    const isStated = fields.declaredOutcome !== undefined || record[FIELD.type] === 'fail';
    if (isStated || saysFailed(record[FIELD.failed]) || this.found.size > ERRORS_MAX) return;
    const reported = [FIELD.error, FIELD.outcome, FIELD.type].map((slot) => record[slot] ?? '');
    const textOf = (value: Json): string => (typeof value === 'object' ? JSON.stringify(value) : String(value));
    if (
      reported.some((value) => !GENERIC_ERROR.test(textOf(value)) && value !== '' && isUnderstoodError(textOf(value)))
    )
      return;
    for (const slot of [FIELD.error, FIELD.outcome])
      visitNested(fields.nameOf(slot), record[slot], (field, value = null) => {
        if (typeof value === 'object' || !hasContent(value) || GENERIC_ERROR.test(String(value))) return;
        const word = toMarkWord(value, key);
        this.found.getOrInsert(`${f} ${field} ${word}`, { field, value, word, f, position });
      });
  }
}

/** Throws HistoryError. Call this before the conventions rename functions. */
export function requireNoUnknownWords(unread: UnreadData, { marks, ignored }: ColumnsFlag): void {
  const { operations, fields, errors } = unread;
  const isIgnored = (field: string): boolean => ignored.some((other) => matchesFieldName(field, other));
  const marksOf = (field: string) => marks.filter((mark) => matchesFieldName(field, mark.field));
  const mayAnswer = ({ f }: UnknownError): boolean => returnsFoundValue(f) || isConditional(f);
  // An error that a plain update gets too is no answer.
  const failures = new Set(errors.filter((error) => !mayAnswer(error)).map(({ word }) => word));
  const doubt =
    errors.find((error) => !failures.has(error.word) && !isIgnored(error.field)) ??
    fields
      .values()
      .filter((field) => !isDataName(field.name) && !isRequestField(field))
      .filter((field) => !isOrdinary(field) || field.atCompletion.some(namesFailure))
      .map((field) => findOddWord(field, operations, marksOf(field.name)))
      .find((found) => found !== undefined);
  if (doubt === undefined) return;
  const { field, value, word, f, position } = doubt;
  const { line, file } = unread.locationAt(position);
  const answer = returnsFoundValue(f) ? 'absent' : isConditional(f) ? 'refused' : 'fail';
  // Other functions may leave the field blank because they do not use it.
  const mark = { field, word: word === '*' ? undefined : word, functions: isBlankWord(word) ? [f] : undefined };
  const what = `"${field}" of this ${f} is ${word === NO_WORD ? 'empty' : shortJson(value)}, which may be its outcome`;
  throw addIgnoreAdvice(addMarkAdvice(new HistoryError(what, line), mark, ['info', answer]), field).in(file);
}

const isOrdinary = ({ name, atCompletion }: UnreadField): boolean => isOrdinaryName(name) || atCompletion.some(isLabel);

/** An object, a measurement, or the name of a machine or a request: "n2", "10.0.0.1:2379". Codes have capitals. */
const isLabel = (value: Json = null): boolean =>
  typeof value === 'string'
    ? !/\s|^[A-Z]+\d*$|^\d{1,3}$/.test(value) && /\d|^.$/.test(value)
    : isRecord(value) || (typeof value === 'number' && !Number.isInteger(value));

const reportsFailure = (value: Json): boolean => typeof value === 'string' && (parseOutcome(value) ?? 'ok') !== 'ok';

/**
 * A read that returned a value has certainly succeeded. So a word is odd if no such read has it, and it sets some
 * successful calls of a function apart from the others, or reports a failure. In an ordinary field, only the latter.
 * @param given the marks that `--columns` has for this field
 */
function findOddWord(
  field: UnreadField,
  operations: OperationColumns,
  given: readonly OutcomeMark[],
): UnknownError | undefined {
  const { name, atCompletion } = field;
  const isSuccessFlag = SUCCESS_NAME.test(
    splitIntoWords(name)
      .join('')
      .replace(/^(?:is|was)/, ''),
  );
  const marks = isSuccessFlag ? [...given, { meaning: 'ok', field: name, word: 'true' } as const] : given;
  const calls = Array.from({ length: operations.length }, (_, position) => position).flatMap((position) => {
    const { f, key, outcome, result } = operations.at(position);
    const value = atCompletion[position] ?? null;
    const word = toMarkWord(value, key);
    const { meaning } = marks.find((mark) => isMarkOf(mark, word, standardFunctionName(f))) ?? {};
    if (outcome !== 'ok' || (meaning ?? 'ok') !== 'ok' || (isConditional(f) && result === false)) return [];
    const isProven = meaning === 'ok' || (returnsData(f) && hasContent(result));
    const mayBeRefusal = value === false && isConditional(f) && result === null && marks.length === 0;
    return { field: name, value, word, f, position, isProven, mayBeRefusal };
  });
  if (new Set(calls.map(({ word }) => word)).size > CODES_MAX)
    for (const call of calls)
      if ((hasContent(call.value) || typeof call.value === 'number') && !namesFailure(call.value)) call.word = '*';
  // If the word for success is known, a blank proves nothing: reads may not use the field.
  const hasOkMark = marks.some(({ meaning }) => meaning === 'ok');
  const proven = new Set(
    calls.flatMap(({ isProven, word }) => (isProven && !(hasOkMark && isBlankWord(word)) ? word : [])),
  );
  const unproven = calls.filter(({ isProven, word }) => !isProven && !proven.has(word));
  if (isOrdinary(field)) return unproven.find(({ value }) => namesFailure(value));
  for (const peers of Map.groupBy(calls, ({ f }) => f).values()) {
    const byWord = [...Map.groupBy(peers, ({ word }) => word)].sort(([, a], [, b]) => b.length - a.length);
    const shared = byWord.filter(([word]) => proven.has(word) && !isBlankWord(word));
    const [success] = shared[0] ?? byWord.find(([word]) => proven.has(word)) ?? byWord[0] ?? [];
    const odd = unproven.find(
      ({ f, word, value, mayBeRefusal }) =>
        f === peers[0]?.f && (word !== success || (mayBeRefusal && byWord.length === 1) || reportsFailure(value)),
    );
    // Other numbers are codes only beside 0, a negative one, or one of HTTP's for success.
    const areCounts =
      !CODE_NAME.test(splitIntoWords(name).at(-1) ?? '') &&
      peers.every(({ value }) => typeof value === 'number' && value > 0 && !SUCCESS_CODES.includes(value));
    if (odd !== undefined && shared.length < 2 && !areCounts) return odd;
  }
  return undefined;
}
