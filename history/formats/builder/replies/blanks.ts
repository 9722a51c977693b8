/** Clears the null, "" and 0 that loggers write into the fields that an operation does not use. */

import { FINAL_READ, isRecord, type Json } from '../../../operation.ts';
import { returnsFoundValue } from '../../../operation-names.ts';
import { isBlank } from '../../dialect/words.ts';
import type { Builder } from '../builder.ts';
import { isUpdate, SAYS, successful, tries } from './replies.ts';
import { writtenBy, writtenIn } from './written.ts';

const IN_VALUE = 'reads with an empty result, taken to have found their value, because no read has a result';

/** A function returns nothing if all its results are empty. One empty result among others is an answer. */
export function clearBlankResults(builder: Builder): void {
  if (!builder.replies.hasBlanks) return;
  for (const f of new Set(builder.functions.values())) {
    if (!isUpdate(f) && !tries(f)) continue;
    // Elsewhere, 0 may be an offset, a total or a refusal.
    const isFlagged = f === 'cas' && (builder.replies.said & SAYS.succeeded) !== 0;
    const isEmpty = (result: Json): boolean =>
      isBlank(result) && (result !== 0 || f === 'write' || f === 'put' || isFlagged);
    if (!builder.operations.every((one) => one.f !== f || one.outcome !== 'ok' || isEmpty(one.result))) continue;
    // A write without a value may have it in its completion.
    for (const one of builder.operations)
      if (one.f === f && (one.value !== null || one.result !== 0)) one.result = null;
  }
}

/**
 * A reply that leaves out its empty value may have only fields that other replies have beside theirs: `{"term": 3}`.
 */
export function clearBareReplies(builder: Builder, ignoredFields: readonly string[]): void {
  const extras = new Set(ignoredFields.flatMap((path) => path.split('.')[1] ?? []));
  if (extras.size === 0) return;
  const reads = successful(builder, returnsFoundValue).map((at) => builder.at(at));
  const isBare = (result: Json): boolean => isRecord(result) && Object.keys(result).every((name) => extras.has(name));
  const bare = reads.filter(({ result }) => isBare(result));
  if (bare.length === 0 || reads.every(({ result }) => result === null || isBare(result))) return;
  if (!builder.operations.map(writtenBy).some(isRecord)) for (const read of bare) read.result = null;
}

/** Reads have what they found either in their result or in their value. The other field is unused. */
export function chooseFieldOfReads(builder: Builder): void {
  const { replies, operations } = builder;
  if (replies.beside.length === 0 && !replies.hasBlanks) return;
  // A log's poll has an argument, but is still called dequeue here.
  const hasPolls = [...builder.functions.keys()].some((name) => /poll/i.test(String(name)));
  const reads = successful(builder, (f) => returnsFoundValue(f) && !(hasPolls && f === 'dequeue'));
  const hasResult = (at: number): boolean => replies.says(at, SAYS.result);
  const written = writtenIn(operations);
  const inResult = reads.some((at) => hasResult(at) && !isBlank(builder.at(at).result));
  const mayBeFound = (value: Json | undefined): boolean => !isBlank(value) && value !== FINAL_READ;
  const inValue = !inResult && reads.some((at) => mayBeFound(replies.beside[at]));
  for (const at of reads) {
    const read = builder.at(at);
    if (isBlank(read.value)) read.value = null;
    if (inValue && hasResult(at)) {
      builder.takeValueAsResult(at);
      builder.assume(at, IN_VALUE);
    } else if (inResult && !hasResult(at) && read.result !== null && isBlank(read.result) && !written.has(read.result))
      read.result = null;
  }
}
