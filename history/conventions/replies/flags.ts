/**
 * Decides what the boolean fields of an imported history mean: `ok`, `found` and `swapped`. A false is ambiguous,
 * because Go writes it into the fields that an operation does not use, and with `omitempty` leaves out every false.
 * Such operations were provisionally recorded as ok, with their flags in `calls.replies`. Once the whole file is
 * read, this looks at which functions ever set each flag, and corrects outcomes and results in place.
 */

import { NO_REASON_NOTE } from '../../formats/builder/outcomes.ts';
import { isBlank } from '../../formats/dialect/vocabulary.ts';
import type { ParseSummary } from '../../formats/read-audit.ts';
import { formatFoundError, type MutableOperation, type Operation } from '../../operation.ts';
import { collectFunctionNames, isRead, putsValue, returnsFoundValue } from '../../operation-names.ts';
import { sameJson } from '../../same-json.ts';
import type { ProvisionalCalls } from './provisional-calls.ts';
import { findOkPositions, isConditional, isKnownFunction, SIGNAL } from './signals.ts';
import { createWrittenValueSet } from './written-values.ts';

const FLAG_UNUSED_NOTE = 'operations taken as successful, because their function never sets the success flag';
const FOUND_NOTHING_NOTE = 'reads that were answered but report no success, taken to have found nothing';
const OMITTED_FALSE_NOTE = 'operations that leave out the true that others of their function return, taken as refused';
const FLAG_MISSING_NOTE =
  'operations that lack the true or false of others of their function, taken to have an unknown outcome';
const SWAP_RESULT_NOTE = 'successful compare-and-sets that return a third value, which is not judged';

export function resolveFlags(calls: ProvisionalCalls, parseSummary: ParseSummary): void {
  const { signalsInFile } = calls.replies;
  if (signalsInFile & (SIGNAL.succeeded | SIGNAL.notSucceeded)) resolveSuccessFlag(calls, parseSummary);
  if (signalsInFile & (SIGNAL.found | SIGNAL.notFound)) resolveFoundFlag(calls);
  if (signalsInFile & (SIGNAL.swapped | SIGNAL.notSwapped))
    for (const f of ['cas', 'acquire', 'release']) resolveSwappedFlag(calls, f);
  resolveFoundOnUpdates(calls);
}

/** Whether a cas returned more than a flag, a blank or its own pair. */
const hasOwnValue = ({ f, value, result }: Operation): boolean =>
  f === 'cas' && !isBlank(result) && typeof result !== 'boolean' && !sameJson(value, result);
const isPartOfArgument = ({ value, result }: Operation): boolean =>
  [value].flat().some((part) => sameJson(part, result));

/** Sets the result to false. The value that it held moves to the error. */
function markRefused(operation: MutableOperation): void {
  if (hasOwnValue(operation)) operation.error = formatFoundError(operation.result);
  operation.result = false;
}

/** `found` is the result of a put or a delete that has no other, unless it is never true for that function. */
function resolveFoundOnUpdates(calls: ProvisionalCalls): void {
  const { foundOnUpdates } = calls.replies;
  if (!foundOnUpdates.includes(true)) return;
  for (const f of ['put', 'delete']) {
    const all = findOkPositions(calls, (name) => name === f);
    if (all.some((at) => foundOnUpdates[at]) && all.every((at) => isBlank(calls.at(at).result)))
      for (const at of all) calls.at(at).result = foundOnUpdates[at] ?? null;
  }
}

/**
 * Decides what a false `ok` means on each operation. For each kind of function, the first rule that applies decides.
 *
 * A cas or lock request:
 * 1. It returned false, if the store replied (`{status: 200, ok: false}`) or reads and puts do not use the flag.
 * 2. It failed definitely, if the file reports other failures in an error field.
 * 3. Otherwise it is indeterminate.
 *
 * A read:
 * 1. It stays ok if reads and puts do not use the flag. So does a read with a value, if the store replied or the flag
 *    is only missing.
 * 2. It is indeterminate if nothing shows a reply, or if puts have both true and false.
 * 3. It found nothing, if other reads have true, as with Go's `value, ok`. Otherwise it stays as it is.
 *
 * Any other update:
 * 1. It is indeterminate if puts use the flag.
 * 2. It stays ok if the store replied, or reads and puts do not use the flag.
 * 3. Otherwise it is indeterminate.
 */
function resolveSuccessFlag(calls: ProvisionalCalls, { fields }: ParseSummary): void {
  const { replies } = calls;
  const isTrue = (position: number): boolean => replies.has(position, SIGNAL.succeeded);
  if (calls.operations.every(({ outcome }, position) => isTrue(position) || outcome !== 'ok')) return;
  const reads = findOkPositions(calls, returnsFoundValue);
  const puts = findOkPositions(calls, putsValue);
  const someReadHasTrue = reads.some(isTrue);
  const somePutHasTrue = puts.some(isTrue);
  const functionsWithTrue = collectFunctionNames(calls.operations.filter((_, position) => isTrue(position)));
  const omitsFalse = (replies.signalsInFile & SIGNAL.notSucceeded) === 0;
  // A missing flag counts as false if the file never writes false, and the flag is evidently in use for this function.
  const countsAsFalse = (position: number): boolean =>
    !replies.has(position, SIGNAL.succeeded | SIGNAL.outcomeSetByUser) &&
    (replies.has(position, SIGNAL.notSucceeded) ||
      (omitsFalse && (functionsWithTrue.has(calls.at(position).f) || (someReadHasTrue && somePutHasTrue))));
  const written = createWrittenValueSet(calls.operations);
  const hasValue = (position: number): boolean => !isBlank(calls.at(position).result);
  // A read that returns a written value has succeeded, whatever its flag says.
  const readsSucceedWithoutTrue =
    !someReadHasTrue &&
    !somePutHasTrue &&
    reads.some((position) => hasValue(position) && written.has(calls.at(position).result));
  // Where reads lack the flag, a logger may write it only for failures.
  const isUnusedByReadsAndPuts = readsSucceedWithoutTrue && (functionsWithTrue.size > 0 || reads.some(countsAsFalse));
  const hasErrorField = (fields.error ?? fields.failed) !== undefined;
  const putsUseFlag = somePutHasTrue || (puts.some(countsAsFalse) && !puts.every(countsAsFalse));
  const putsHaveTrueAndFalse = somePutHasTrue && puts.some(countsAsFalse);
  // If real failures come with an error, a false without one is a definite refusal.
  const failuresComeWithError = hasErrorField && !(somePutHasTrue && [...puts, ...reads].some(countsAsFalse));

  for (const position of findOkPositions(calls, isKnownFunction).filter(countsAsFalse)) {
    const operation = calls.at(position);
    const { f } = operation;
    const isFalseWrittenOut = replies.has(position, SIGNAL.notSucceeded);
    // Whether something other than the flag shows that the store replied.
    const hasStoreReplied =
      replies.has(position, SIGNAL.hasStatus) || (hasErrorField && !somePutHasTrue && functionsWithTrue.size > 0);
    if (isConditional(f)) {
      if (hasStoreReplied || isUnusedByReadsAndPuts) markRefused(operation);
      else if (failuresComeWithError) operation.outcome = 'fail';
      else calls.markIndeterminate(position, NO_REASON_NOTE);
    } else if (returnsFoundValue(f)) {
      if (isUnusedByReadsAndPuts || (hasValue(position) && (hasStoreReplied || !isFalseWrittenOut))) continue;
      // Where writes fail by this flag, a false may be a failure that the status does not show.
      if (!hasStoreReplied || putsHaveTrueAndFalse) calls.markIndeterminate(position, NO_REASON_NOTE);
      else if (someReadHasTrue) {
        operation.result = null;
        calls.assume(position, FOUND_NOTHING_NOTE);
      }
    } else if (putsUseFlag || !(hasStoreReplied || isUnusedByReadsAndPuts))
      calls.markIndeterminate(position, NO_REASON_NOTE);
    else calls.assume(position, FLAG_UNUSED_NOTE);
  }
}

/** A read whose `found` is false returned null, unless the flag is always false, even on reads of written values. */
function resolveFoundFlag(calls: ProvisionalCalls): void {
  const { replies } = calls;
  const reads = findOkPositions(calls, returnsFoundValue);
  const isEverTrue = (replies.signalsInFile & SIGNAL.found) !== 0;
  const written = createWrittenValueSet(calls.operations);
  const saysNotFound = (position: number): boolean => replies.has(position, SIGNAL.notFound);
  const findsWritten = (position: number): boolean =>
    !isBlank(calls.at(position).result) && written.has(calls.at(position).result);
  if (!isEverTrue && reads.every(saysNotFound) && reads.some(findsWritten)) return;
  const omitsFalse = (replies.signalsInFile & SIGNAL.notFound) === 0;
  const writtenBlank = [0, ''].find((value) => written.has(value)) ?? null;
  for (const position of reads) {
    const read = calls.at(position);
    // `omitempty` also leaves out a 0 that was found.
    if (replies.has(position, SIGNAL.found))
      read.result ??= isRead(read.f) && !replies.has(position, SIGNAL.hasResultField) ? writtenBlank : null;
    else if (saysNotFound(position) || (omitsFalse && isBlank(read.result))) read.result = null;
  }
}

/**
 * Turns the `swapped` flag into the result of each operation of the function `f`. If some have true, one without the
 * flag or any other result was refused (`omitempty`), or is indeterminate if the file does write false elsewhere.
 */
function resolveSwappedFlag(calls: ProvisionalCalls, f: string): void {
  const { replies } = calls;
  const all = findOkPositions(calls, (name) => name === f);
  const [hasTrue, hasFalse] = [SIGNAL.swapped, SIGNAL.notSwapped].map((bit) =>
    all.some((position) => replies.has(position, bit)),
  );
  const isOrdealExport = calls.dialect.records === 'own operations';
  for (const position of all) {
    const operation = calls.at(position);
    if (replies.has(position, SIGNAL.notSwapped)) markRefused(operation);
    else if (replies.has(position, SIGNAL.swapped)) {
      if (hasOwnValue(operation) && !isPartOfArgument(operation)) calls.assume(position, SWAP_RESULT_NOTE);
      // A lock may return its token as well.
      if (f !== 'acquire' || isBlank(operation.result)) operation.result = true;
    } else if (
      !hasTrue ||
      isOrdealExport ||
      replies.has(position, SIGNAL.outcomeSetByUser) ||
      typeof operation.result === 'boolean'
    )
      continue;
    else if (f === 'acquire' && !isBlank(operation.result)) continue;
    else if (hasFalse) calls.markIndeterminate(position, FLAG_MISSING_NOTE);
    else {
      markRefused(operation);
      calls.assume(position, OMITTED_FALSE_NOTE);
    }
  }
}
