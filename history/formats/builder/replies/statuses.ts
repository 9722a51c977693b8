/**
 * Decides whether the result field of an imported history holds statuses, such as "OK" or "timeout", instead of values,
 * and converts those to outcomes. There are two cases:
 *
 * - All operations return a status, and the value read is in the value field: `{op: get, value: 5, result: OK}`.
 * - Only updates do, as in Redis, where SET returns "OK" and GET returns the value.
 *
 * A word that some operation wrote may be data, so it is no evidence for either. `at` is an operation's position in the
 * file. SIGNAL.result says that its record has a result field, and SIGNAL.status that it already has a status.
 */

import type { Json } from '../../../operation.ts';
import { returnsFoundValue } from '../../../operation-names.ts';
import { isEventDialect } from '../../dialect/dialect.ts';
import { isBlank, isStatus, parseOutcome, resemblesStatus } from '../../dialect/vocabulary.ts';
import type { HistoryBuilder } from '../builder.ts';
import { toOperationOutcome } from '../outcomes.ts';
import { isKnownFunction, SIGNAL } from './signals.ts';
import { createWrittenValueSet } from './written-values.ts';

/** These return no text of their own, except perhaps the value that they replaced. */
const FUNCTIONS_WITHOUT_TEXT_RESULT = ['write', 'put', 'cas', 'delete'];
const HTTP_OK = 200;

const mayBeStatus = (result: Json): boolean => result === HTTP_OK || resemblesStatus(result);

/** @param name the file's name for the result */
export function resolveStatusResults(builder: HistoryBuilder, name: string): void {
  const { operations, replies } = builder;
  if (!operations.some((operation) => operation.f !== 'txn' && mayBeStatus(operation.result))) return;
  const reads: number[] = [];
  const updates: number[] = [];
  const others: number[] = [];
  operations.forEach((operation, at) => {
    if (operation.f !== 'txn' && replies.has(at, SIGNAL.result) && operation.result !== null && operation.result !== '')
      (returnsFoundValue(operation.f) ? reads : isKnownFunction(operation.f) ? updates : others).push(at);
  });
  const written = createWrittenValueSet(operations);
  const resultAt = (at: number): Json => builder.at(at).result;
  const hasStatusWord = (at: number): boolean => resemblesStatus(resultAt(at));
  const isUnwritten = (at: number): boolean => !written.has(resultAt(at));
  const saysOk = (at: number): boolean => mayBeStatus(resultAt(at)) && parseOutcome(resultAt(at)) === 'ok';
  const isEcho = (at: number): boolean => resultAt(at) === builder.at(at).value;
  // An append may return the concatenated text, which nobody wrote as such, but which ends with its argument.
  const provesStatus = (at: number): boolean =>
    hasStatusWord(at) && isUnwritten(at) && !String(resultAt(at)).endsWith(String(builder.at(at).value));
  const nonBooleanUpdates = updates.filter((at) => typeof resultAt(at) !== 'boolean');
  const updatesReturnStatus =
    updates.some(provesStatus) || (nonBooleanUpdates.every(saysOk) && !nonBooleanUpdates.every(isEcho));
  const hasOtherValue = (at: number): boolean =>
    !isBlank(replies.valueFields[at]) && replies.valueFields[at] !== resultAt(at);
  const isReadWithOkStatus = (at: number): boolean =>
    saysOk(at) && (hasOtherValue(at) || (updatesReturnStatus && hasStatusWord(at) && isUnwritten(at)));
  const mayHaveStatus = (at: number): boolean =>
    mayBeStatus(resultAt(at)) || (isUnwritten(at) && isTextOrStatusCode(resultAt(at)));
  const allReturnStatus = reads.some(isReadWithOkStatus) && reads.every(mayHaveStatus);
  const updatesReturnOk = updatesReturnStatus && updates.some(saysOk);

  const isStatusOfUpdate = (at: number): boolean => {
    if (allReturnStatus) return isTextOrStatusCode(resultAt(at));
    if (hasStatusWord(at)) return updatesReturnStatus && (updatesReturnOk || isUnwritten(at));
    return (
      updatesReturnOk &&
      typeof resultAt(at) === 'string' &&
      isUnwritten(at) &&
      FUNCTIONS_WITHOUT_TEXT_RESULT.includes(builder.at(at).f)
    );
  };
  const isFailedRead = (at: number): boolean =>
    updatesReturnStatus && hasStatusWord(at) && isUnwritten(at) && !saysOk(at) && !replies.has(at, SIGNAL.status);
  const isStatusOfOther = (at: number): boolean =>
    isStatus(resultAt(at)) && !isEventDialect(builder.dialect) && !replies.has(at, SIGNAL.status);
  const statuses = [
    ...updates.filter(isStatusOfUpdate),
    ...(allReturnStatus ? reads : reads.filter(isFailedRead)),
    ...others.filter(isStatusOfOther),
  ];
  for (const at of statuses.sort((a, b) => a - b)) convertResultToOutcome(builder, at, name);
}

const isTextOrStatusCode = (result: Json): boolean =>
  typeof result === 'string' || (typeof result === 'number' && parseOutcome(result) !== undefined);

function convertResultToOutcome(builder: HistoryBuilder, at: number, name: string): void {
  const { replies, fields } = builder;
  const operation = builder.at(at);
  const word = operation.result;
  const isDeclared = replies.has(at, SIGNAL.declared);
  const reported = isDeclared ? 'ok' : parseOutcome(word);
  if (reported === undefined) fields.onUnknownOutcome(name, word, builder.completionLines.at(at) as number, operation);
  const mayOverrideOutcome = operation.outcome === 'ok' || (reported === 'fail' && !replies.has(at, SIGNAL.status));
  if (mayOverrideOutcome) operation.outcome = toOperationOutcome(operation.f, reported ?? 'info');
  if (reported === 'info' && !isStatus(word)) operation.error ??= String(word);
  operation.result = null;
  if (reported === 'ok' && returnsFoundValue(operation.f)) builder.takeValueAsResult(at);
  replies.add(at, SIGNAL.status);
}
