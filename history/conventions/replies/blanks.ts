/**
 * Clears the blanks (null, "" and 0) that loggers write into the fields that an operation does not use, so that they
 * are not judged as results. Runs once a whole history file is read, because one record cannot show whether its 0 is
 * data.
 */

import { addColumnsAdvice } from '../../formats/dialect/columns.ts';
import { isBlank } from '../../formats/dialect/vocabulary.ts';
import { HistoryError, shortJson } from '../../formats/format.ts';
import { FINAL_READ, isRecord, type Json } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import type { ProvisionalCalls } from './provisional-calls.ts';
import { findOkPositions, isConditional, isUpdate, SIGNAL } from './signals.ts';
import { createWrittenValueSet, writtenValueOf } from './written-values.ts';

const RESULT_IN_VALUE_NOTE =
  'reads with an empty result, taken to have found their value, because no read has a result';

/** Sets the results of an update function to null if all of them are blank. A blank among other results is data. */
export function clearBlankResults(calls: ProvisionalCalls): void {
  if (!calls.answers.has('blank')) return;
  for (const f of new Set(calls.builder.functions.values())) {
    if (!isUpdate(f) && !isConditional(f)) continue;
    // Elsewhere, 0 may be an offset, a total or a refusal.
    const isCasWithSuccessFlag = f === 'cas' && (calls.replies.signalsInFile & SIGNAL.succeeded) !== 0;
    const isPlaceholder = (result: Json): boolean =>
      isBlank(result) && (result !== 0 || f === 'write' || f === 'put' || isCasWithSuccessFlag);
    const answered = calls.builder.history.representatives.filter((call) => call.f === f && call.result !== null);
    if (answered.length === 0 || answered.some(({ outcome, result }) => outcome === 'ok' && !isPlaceholder(result)))
      continue;
    // A write without a value may have it in its completion.
    for (const operation of calls.operations) {
      const { value, outcome, result } = operation;
      if (operation.f !== f || result === null || (value === null && result === 0)) continue;
      if (outcome === 'ok' && isUpdate(f)) calls.builder.clearedBlanks.getOrInsert(result, []).push(operation);
      operation.result = null;
    }
  }
}

/**
 * A read that found nothing may return only metadata, such as `{"term": 3}`, which other replies have beside their
 * value. Such a result becomes null, unless some operation writes objects.
 */
export function clearMetadataOnlyResults(calls: ProvisionalCalls, ignoredFields: readonly string[]): void {
  const metadataNames = new Set(ignoredFields.flatMap((path) => path.split('.')[1] ?? []));
  if (metadataNames.size === 0) return;
  const reads = findOkPositions(calls, returnsFoundValue).map((position) => calls.at(position));
  const isMetadataOnly = (result: Json): boolean =>
    isRecord(result) && Object.keys(result).every((name) => metadataNames.has(name));
  const emptyReads = reads.filter(({ result }) => isMetadataOnly(result));
  if (emptyReads.length === 0 || reads.every(({ result }) => result === null || isMetadataOnly(result))) return;
  if (!calls.operations.map(writtenValueOf).some(isRecord)) for (const read of emptyReads) read.result = null;
}

/**
 * A file puts the value read either in its result field or in its value field. If only the value field ever has data,
 * it becomes each read's result. If the result field has data, a read without that field returned null, unless the
 * blank in its value field was really written. Throws HistoryError if the result field seems to hold unknown statuses.
 */
export function chooseReadResultField(calls: ProvisionalCalls, resultName: string): void {
  const { replies } = calls;
  if (replies.valueFields.length === 0 && !calls.answers.has('blank')) return;
  // A log's poll has an argument, but is still called dequeue here.
  const hasPolls = [...calls.builder.functions.keys()].some((name) => /poll/i.test(String(name)));
  const reads = findOkPositions(calls, (f) => returnsFoundValue(f) && !(hasPolls && f === 'dequeue'));
  const recordHasResultField = (position: number): boolean => replies.has(position, SIGNAL.hasResultField);
  const { operations } = calls;
  const written = createWrittenValueSet(operations);
  const misread = reads.find(
    (position) => written.has(replies.valueFields[position] ?? null) && !isBlank(replies.valueFields[position]),
  );
  const word = misread === undefined ? null : calls.at(misread).result;
  if (
    typeof word === 'string' &&
    word !== '' &&
    !written.has(word) &&
    operations.some(({ f, result }) => isUpdate(f) && result === word)
  ) {
    const line = calls.builder.completionLines.at(misread as number);
    const error = new HistoryError(`"${resultName}" is ${shortJson(word)} on reads and updates alike`, line);
    throw addColumnsAdvice(error, '; if it holds outcomes, pass', [['outcome', resultName]]);
  }
  const isDataInResultField = reads.some(
    (position) => recordHasResultField(position) && !isBlank(calls.at(position).result),
  );
  const mayBeReadResult = (value: Json | undefined): boolean => !isBlank(value) && value !== FINAL_READ;
  const isDataInValueField =
    !isDataInResultField && reads.some((position) => mayBeReadResult(replies.valueFields[position]));
  for (const position of reads) {
    const read = calls.at(position);
    if (isBlank(read.value)) read.value = null;
    if (isDataInValueField && recordHasResultField(position)) {
      calls.takeValueAsResult(position);
      calls.assume(position, RESULT_IN_VALUE_NOTE);
    } else if (
      isDataInResultField &&
      !recordHasResultField(position) &&
      read.result !== null &&
      isBlank(read.result) &&
      !written.has(read.result)
    )
      read.result = null;
  }
}
