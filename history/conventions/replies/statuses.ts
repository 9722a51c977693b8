/**
 * Decides whether the result field of an imported history holds statuses, such as "OK" or "timeout", instead of values,
 * and converts those to outcomes. `at` is an operation's position in the file.
 *
 * An outcome word is a text that reads as an outcome: a generic status ("ok", "failed", "timeout"), or a store's own
 * word ("stored", "ErrNoKey"). A result is unwritten if no operation wrote that value; a written one may be data.
 *
 * Two questions are answered for the whole file:
 *
 * A. Do updates return statuses, as SET does in Redis? Yes if one returns an unwritten outcome word (`put 5 → "OK"`),
 * or if all their results, booleans aside, say ok and some differ from the argument (`put 5 → 200`).
 *
 * B. Do reads return statuses? Yes if no read's result is clearly data, and one says ok. That one must have another
 * value beside it (`{op: get, value: 5, result: OK}`) or, given A, be an unwritten outcome word.
 *
 * Then these results are converted:
 * 1. Given B, those of all reads, and any text or HTTP status of an update. Rules 2 to 4 apply only without B.
 * 2. Given A, an update's outcome word, if it is unwritten or some update says ok.
 * 3. Given A and an update that says ok, any unwritten text from FUNCTIONS_WITHOUT_TEXT_RESULT: `put 5 → "busy"`.
 * 4. Given A, a read's unwritten outcome word other than ok, if its record has no status yet: `get → "timeout"`.
 * 5. An unknown function's generic status, if its record is a whole operation with no status yet: `sell → "failed"`.
 */

import { setOutcome } from '../../formats/builder/outcomes.ts';
import { isEventDialect } from '../../formats/dialect/dialect.ts';
import { isBlank, isGenericStatus, isOutcomeWord, parseOutcome } from '../../formats/dialect/vocabulary.ts';
import { createUnknownStatusError } from '../../formats/doubts/unknown-words.ts';
import type { Json } from '../../operation.ts';
import { returnsFoundValue } from '../../operation-names.ts';
import type { ProvisionalCalls } from './provisional-calls.ts';
import { isKnownFunction, SIGNAL } from './signals.ts';
import { createWrittenValueSet } from './written-values.ts';

/** These return no text of their own, except perhaps the value that they replaced. */
const FUNCTIONS_WITHOUT_TEXT_RESULT = ['write', 'put', 'cas', 'delete'];
export const HTTP_OK = 200;

export const isOutcomeWordOr200 = (result: Json): boolean => result === HTTP_OK || isOutcomeWord(result);

/** @param resultFieldName what the imported file calls its result field, such as "output"; used in error messages */
export function resolveStatusResults(calls: ProvisionalCalls, resultFieldName: string): void {
  const { operations, replies } = calls;
  const reads: number[] = [];
  const updates: number[] = [];
  const unknownCalls: number[] = [];
  operations.forEach((operation, at) => {
    if (
      operation.f !== 'txn' &&
      replies.has(at, SIGNAL.hasResultField) &&
      operation.result !== null &&
      operation.result !== ''
    )
      (returnsFoundValue(operation.f) ? reads : isKnownFunction(operation.f) ? updates : unknownCalls).push(at);
  });
  const written = createWrittenValueSet(operations);
  const resultAt = (at: number): Json => calls.at(at).result;
  const isUnwritten = (at: number): boolean => !written.has(resultAt(at));
  const isUnwrittenOutcomeWord = (at: number): boolean => isOutcomeWord(resultAt(at)) && isUnwritten(at);
  const saysOk = (at: number): boolean => isOutcomeWordOr200(resultAt(at)) && parseOutcome(resultAt(at)) === 'ok';

  // Question A.
  const equalsArgument = (at: number): boolean => resultAt(at) === calls.at(at).value;
  // An append may return the concatenated text, which nobody wrote as such, but which ends with its argument.
  const endsWithArgument = (at: number): boolean => String(resultAt(at)).endsWith(String(calls.at(at).value));
  const nonBooleanUpdates = updates.filter((at) => typeof resultAt(at) !== 'boolean');
  const updatesReturnStatus =
    updates.some((at) => isUnwrittenOutcomeWord(at) && !endsWithArgument(at)) ||
    (nonBooleanUpdates.every(saysOk) && !nonBooleanUpdates.every(equalsArgument));

  // Question B.
  const hasOtherValue = (at: number): boolean =>
    !isBlank(replies.valueFields[at]) && replies.valueFields[at] !== resultAt(at);
  const isAcknowledgement = (at: number): boolean =>
    saysOk(at) && (hasOtherValue(at) || (updatesReturnStatus && isUnwrittenOutcomeWord(at)));
  const isClearlyData = (at: number): boolean =>
    !isOutcomeWordOr200(resultAt(at)) && (written.has(resultAt(at)) || !isTextOrHttpCode(resultAt(at)));
  const readsReturnStatus = reads.some(isAcknowledgement) && !reads.some(isClearlyData);
  const someUpdateSaysOk = updatesReturnStatus && updates.some(saysOk);

  // Rules 1, 2 and 3.
  const shouldConvertUpdate = (at: number): boolean => {
    if (readsReturnStatus) return isTextOrHttpCode(resultAt(at));
    if (isOutcomeWord(resultAt(at))) return updatesReturnStatus && (someUpdateSaysOk || isUnwritten(at));
    return (
      someUpdateSaysOk &&
      typeof resultAt(at) === 'string' &&
      isUnwritten(at) &&
      FUNCTIONS_WITHOUT_TEXT_RESULT.includes(calls.at(at).f)
    );
  };
  // Rule 4.
  const isFailedRead = (at: number): boolean =>
    updatesReturnStatus && isUnwrittenOutcomeWord(at) && !saysOk(at) && !replies.has(at, SIGNAL.hasStatus);
  // Rule 5.
  const shouldConvertUnknownCall = (at: number): boolean =>
    isGenericStatus(resultAt(at)) && !isEventDialect(calls.dialect) && !replies.has(at, SIGNAL.hasStatus);
  const toConvert = [
    ...updates.filter(shouldConvertUpdate),
    ...(readsReturnStatus ? reads : reads.filter(isFailedRead)),
    ...unknownCalls.filter(shouldConvertUnknownCall),
  ];
  for (const at of toConvert.sort((a, b) => a - b)) convertResultToOutcome(calls, at, resultFieldName);
}

const isTextOrHttpCode = (result: Json): boolean =>
  typeof result === 'string' || (typeof result === 'number' && parseOutcome(result) !== undefined);

function convertResultToOutcome(calls: ProvisionalCalls, at: number, resultFieldName: string): void {
  const { replies } = calls;
  const operation = calls.at(at);
  const word = operation.result;
  // An outcome that the user set with `--columns` must stay. Taking the word as ok leaves it unchanged.
  const isOutcomeSetByUser = replies.has(at, SIGNAL.outcomeSetByUser);
  const reported = isOutcomeSetByUser ? 'ok' : parseOutcome(word);
  if (reported === undefined)
    throw createUnknownStatusError(
      resultFieldName,
      word,
      operation.key,
      calls.builder.completionLines.at(at) as number,
    );
  // The word may replace an ok. It replaces another outcome only with a definite failure, and only if no status gave
  // that outcome.
  const mayOverrideOutcome = operation.outcome === 'ok' || (reported === 'fail' && !replies.has(at, SIGNAL.hasStatus));
  if (mayOverrideOutcome) setOutcome(operation, reported);
  if (reported === 'info' && !isGenericStatus(word)) operation.error ??= String(word);
  operation.result = null;
  if (reported === 'ok' && returnsFoundValue(operation.f)) calls.takeValueAsResult(at);
  replies.add(at, SIGNAL.hasStatus);
}
