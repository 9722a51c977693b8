/**
 * Rejects an imported history whose completions contradict their invocations.
 *
 * An :ok completion should repeat the invocation's value. Tools resolve a mismatch differently (Knossos treats the
 * completion's value as the one written), so a verdict might apply to a different history than intended. Some clients
 * put the result there instead, which is allowed: the value that a compare-and-set found or wrote, whether it matched,
 * the total after an addition, or a write's revision.
 */

import { isWatch, writtenRevisionOf } from '../../declarations/watches.ts';
import type { Json, Operation } from '../../operation.ts';
import { sameJson } from '../../same-json.ts';
import { isEventDialect } from '../dialect/dialect.ts';
import { isPair } from '../dialect/shapes.ts';
import { stepsContradict } from '../dialect/steps.ts';
import { excerpt, HistoryError, shortJson } from '../format.ts';
import type { HistoryBuilder } from './builder.ts';

export const isWrite = ({ f }: Operation): boolean => f === 'write' || f === 'put';
const isAnsweredUpdate = ({ f, outcome, result }: Operation): boolean =>
  (f === 'write' || f === 'cas') && outcome === 'ok' && result !== null;
/** Never true of an indeterminate write, whose value would then be unknown. */
const hasValueOnlyInCompletion = ({ value, result, outcome }: Operation): boolean =>
  value === null && outcome !== 'info' && (result !== null || outcome === 'fail');

/** A field beside the revision that is false, as in `succeeded: false`, may say that nothing was written. */
const findFalseField = (result: Json): string | undefined =>
  writtenRevisionOf(result) === null ? undefined : Object.entries(result ?? {}).find(([, part]) => part === false)?.[0];

/** Only the model of watches expects an object with further fields. Its writers may have files of their own. */
function answersWithRevision({ value, result }: Operation, hasWatches: boolean): boolean {
  if (writtenRevisionOf(result) === null || writtenRevisionOf(value) !== null) return false;
  return hasWatches ? findFalseField(result) === undefined : Object.keys(result ?? {}).length === 1;
}

/**
 * Checks each write and cas. Transactions and Ordeal's exported events were checked while they were read. Returns notes
 * for the user.
 */
export function compareResults({ history, completionLines, dialect }: HistoryBuilder): string[] {
  if (dialect.records === 'own events') return [];
  // Some files invoke every write with nil, and give its value only on completion. That value becomes the argument.
  const areValuesInCompletions =
    isEventDialect(dialect) &&
    history.representatives.some(isWrite) &&
    history.representatives.every((operation) => !isWrite(operation) || hasValueOnlyInCompletion(operation));
  const writesToFix = areValuesInCompletions ? history.objects.filter(isWrite) : [];
  for (const write of writesToFix) [write.value, write.result] = [write.result, null];
  const hasResults = history.representatives.some(isAnsweredUpdate);
  const hasWatches = hasResults && history.representatives.some(isWatch);
  for (let at = 0; hasResults && at < history.length; at++) {
    const operation = history.at(at);
    if (!isAnsweredUpdate(operation) || (operation.f === 'write' && answersWithRevision(operation, hasWatches)))
      continue;
    // 'open' means that the file's pairs could still be [key value] tuples.
    requireConsistentResult(
      operation,
      !isEventDialect(dialect),
      completionLines.at(at) as number,
      dialect.tuples === 'open',
    );
  }
  return writesToFix.length > 0 ? ['written values appear only in completions'] : [];
}

/**
 * Throws HistoryError if the result of an ok write, cas or transaction contradicts its argument.
 * @param hasWholeOperations whether each record of the file is a whole operation, and not an event
 */
export function requireConsistentResult(
  operation: Operation,
  hasWholeOperations: boolean,
  line: number,
  mayBeTuples = false,
): void {
  const { f, value, result, process } = operation;
  // A boolean says whether the operation was applied. An ok write cannot say false.
  const isSuccessFlag = hasWholeOperations && typeof result === 'boolean' && (f !== 'write' || result);
  if (result === null || isSuccessFlag) return;
  const falseField = findFalseField(result);
  if (falseField !== undefined && !sameJson(value, result))
    throw new HistoryError(
      `a ${excerpt(f)} that is ok has the result ${shortJson(result)}, whose ${excerpt(falseField)} may say that it was not applied; expected the outcome "fail", or only the revision`,
      line,
    );
  if (f === 'txn' ? !stepsContradict(value, result) : !contradicts(f, value, result)) return;
  const alternatives = hasWholeOperations ? `null${f === 'write' ? ', true' : ''}, or ` : '';
  const expected =
    f === 'txn'
      ? 'the same steps again, with the values read filled in'
      : `that value again${f === 'cas' ? ', what it found or wrote, or true or false' : ''}`;
  const found = hasWholeOperations
    ? `a ${excerpt(f)} that is ok has the "value" ${shortJson(value)} and the "result" ${shortJson(result)}`
    : `:ok of :${f} ${shortJson(result)}, whose invocation${process < 0 ? '' : ` of process ${process}`} has the value ${shortJson(value)}`;
  const error = new HistoryError(`${found}; expected ${alternatives}${expected}`, line);
  throw mayBeTuples ? error.advising(', unless values are [key value] tuples: --tuples', { tuples: true }) : error;
}

function contradicts(f: string, argument: Json, result: Json): boolean {
  if (sameJson(argument, result)) return false;
  if (f === 'write') return true;
  if (f !== 'cas' || typeof result === 'boolean') return false;
  return !isPair(argument) || !argument.some((value) => sameJson(value, result));
}
