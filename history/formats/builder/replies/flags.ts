/**
 * Decides what the true-or-false fields of a file mean: `ok`, `found` and `swapped`. Go writes false into those that an
 * operation does not use, and with `omitempty` leaves out every false.
 */

import { collectFunctionNames, isRead, putsValue, returnsFoundValue } from '../../../operation-names.ts';
import type { Reading } from '../../account.ts';
import { isBlank } from '../../dialect/words.ts';
import type { Builder } from '../builder.ts';
import { isFamiliar, SAYS, successful, tries } from './replies.ts';
import { writtenIn } from './written.ts';

const UNSURE = 'operations that report no success and no reason, taken to have an unknown outcome';
const UNUSED = 'operations with a success flag that only other functions set, taken as successful';
const NOTHING = 'reads that were answered but report no success, taken to have found nothing';
const LEFT_OUT = 'operations that leave out the true that others of their function return, taken as refused';
const UNANSWERED =
  'operations that lack the true or false of others of their function, taken to have an unknown outcome';

export function settleFlags(builder: Builder, reading: Reading): void {
  const { said } = builder.replies;
  if (said & (SAYS.succeeded | SAYS.notSucceeded)) settleSuccess(builder, reading);
  if (said & (SAYS.found | SAYS.notFound)) settleFound(builder);
  if (said & (SAYS.swapped | SAYS.notSwapped)) for (const f of ['cas', 'acquire', 'release']) settleSwaps(builder, f);
}

function settleSuccess(builder: Builder, { fields }: Reading): void {
  const { replies } = builder;
  const isTrue = (at: number): boolean => replies.says(at, SAYS.succeeded);
  if (builder.operations.every(({ outcome }, at) => isTrue(at) || outcome !== 'ok')) return;
  const reads = successful(builder, returnsFoundValue);
  const puts = successful(builder, putsValue);
  const isOfReads = reads.some(isTrue);
  const isOfPuts = puts.some(isTrue);
  const setBy = collectFunctionNames(builder.operations.filter((_, at) => isTrue(at)));
  const omitsFalse = (replies.said & SAYS.notSucceeded) === 0;
  const isFalse = (at: number): boolean =>
    !replies.says(at, SAYS.succeeded | SAYS.marked) &&
    (replies.says(at, SAYS.notSucceeded) || (omitsFalse && (setBy.has(builder.at(at).f) || (isOfReads && isOfPuts))));
  const written = writtenIn(builder.operations);
  const hasValue = (at: number): boolean => !isBlank(builder.at(at).result);
  // A read that returns a written value has succeeded, whatever its flag says.
  const isOnlyOfSwaps =
    !isOfReads && !isOfPuts && reads.some((at) => hasValue(at) && written.has(builder.at(at).result));
  // Where reads lack the flag, a logger may write it only for failures.
  const isUnused = isOnlyOfSwaps && (setBy.size > 0 || reads.some(isFalse));
  const hasReasons = (fields.error ?? fields.failed) !== undefined;
  const writesUseIt = isOfPuts || (puts.some(isFalse) && !puts.every(isFalse));
  const writesFail = isOfPuts && puts.some(isFalse);
  const explainsFailures = hasReasons && !(isOfPuts && [...puts, ...reads].some(isFalse));

  for (const at of successful(builder, isFamiliar).filter(isFalse)) {
    const operation = builder.at(at);
    const { f } = operation;
    const isExplicit = replies.says(at, SAYS.notSucceeded);
    const isAnswered = replies.says(at, SAYS.status) || (hasReasons && !isOfPuts && setBy.size > 0);
    if (tries(f)) {
      if (isAnswered || isUnused) operation.result = false;
      else if (explainsFailures) operation.outcome = 'fail';
      else builder.doubt(at, UNSURE);
    } else if (returnsFoundValue(f)) {
      if (isUnused || (hasValue(at) && (isAnswered || !isExplicit))) continue;
      // Where writes fail by this flag, a false may be a failure that the status does not show.
      if (!isAnswered || writesFail) builder.doubt(at, UNSURE);
      else if (isOfReads) {
        operation.result = null;
        builder.assume(at, NOTHING);
      }
    } else if (writesUseIt || !(isAnswered || isUnused)) builder.doubt(at, UNSURE);
    else builder.assume(at, UNUSED);
  }
}

function settleFound(builder: Builder): void {
  const { replies } = builder;
  const reads = successful(builder, returnsFoundValue);
  const isSet = (replies.said & SAYS.found) !== 0;
  const written = writtenIn(builder.operations);
  const isDenied = (at: number): boolean => replies.says(at, SAYS.notFound);
  const findsWritten = (at: number): boolean => !isBlank(builder.at(at).result) && written.has(builder.at(at).result);
  if (!isSet && reads.every(isDenied) && reads.some(findsWritten)) return;
  const omitsFalse = (replies.said & SAYS.notFound) === 0;
  const zero = [0, ''].find((value) => written.has(value)) ?? null;
  for (const at of reads) {
    const read = builder.at(at);
    // `omitempty` also leaves out a 0 that was found.
    if (replies.says(at, SAYS.found)) read.result ??= isRead(read.f) && !replies.says(at, SAYS.result) ? zero : null;
    else if (isDenied(at) || (omitsFalse && isBlank(read.result))) read.result = null;
  }
}

function settleSwaps(builder: Builder, f: string): void {
  const { replies } = builder;
  const all = successful(builder, (name) => name === f);
  const [hasTrue, hasFalse] = [SAYS.swapped, SAYS.notSwapped].map((bit) => all.some((at) => replies.says(at, bit)));
  const isOwn = builder.dialect.records === 'own operations';
  for (const at of all) {
    const operation = builder.at(at);
    if (replies.says(at, SAYS.notSwapped)) operation.result = false;
    else if (replies.says(at, SAYS.swapped)) {
      // A lock may return its token as well.
      if (f !== 'acquire' || isBlank(operation.result)) operation.result = true;
    } else if (!hasTrue || isOwn || replies.says(at, SAYS.marked) || typeof operation.result === 'boolean') continue;
    else if (f === 'acquire' && !isBlank(operation.result)) continue;
    else if (hasFalse) builder.doubt(at, UNANSWERED);
    else {
      operation.result = false;
      builder.assume(at, LEFT_OUT);
    }
  }
}
