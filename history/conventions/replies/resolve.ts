/**
 * Gives each operation of an imported history its final outcome and result, once the whole file is read. Each pass
 * resolves one ambiguity that a single record leaves open, such as whether "OK" is a value or a status.
 */

import { parseOutcome } from '../../formats/dialect/vocabulary.ts';
import type { ParseSummary } from '../../formats/read-audit.ts';
import type { Json } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';
import { chooseReadResultField, clearBlankResults, clearMetadataOnlyResults } from './blanks.ts';
import { resolveFlags } from './flags.ts';
import type { ProvisionalCalls } from './provisional-calls.ts';
import { SIGNAL } from './signals.ts';
import { resolveStatusResults } from './statuses.ts';
import { createWrittenValueSet } from './written-values.ts';

const MISSING_KEY_NOTE = 'reads whose error says that the key is missing, taken to have found nothing';
const UNJUDGED_READ_NOTE =
  'failed reads whose error says that the key is missing, not judged (a read that found nothing is "ok", with the result null)';

/** `parseSummary.fields` holds the file's names for each field that it has. "Own" records come from `ordeal export`. */
export function resolveReplies(calls: ProvisionalCalls, parseSummary: ParseSummary): void {
  const { records, fields } = parseSummary;
  if (records === 'own events' || records === 'etcd operations') return;
  const isFromOtherTool = records !== 'own operations';
  if (isFromOtherTool && fields.result !== undefined) {
    if (calls.answers.has('status')) resolveStatusResults(calls, fields.result[0] as string);
    clearMetadataOnlyResults(calls, parseSummary.ignoredFields);
    chooseReadResultField(calls, fields.result[0] as string);
  }
  if (isFromOtherTool) clearBlankResults(calls);
  resolveFlags(calls, parseSummary);
  if (calls.answers.has('missing key') && fields.error !== undefined) resolveMissingKeyErrors(calls, isFromOtherTool);
  if (fields.expected !== undefined) normaliseCasOfMissingKey(calls);
}

/** A cas expects a missing key (null) if it has no expected value, or expects a "" that no key is known to hold. */
function normaliseCasOfMissingKey({ operations }: ProvisionalCalls): void {
  const wasRead = (value: Json): boolean =>
    operations.some((operation) => isRead(operation.f) && operation.outcome === 'ok' && operation.result === value);
  const meansMissing = wasRead(null) && !wasRead('') && !createWrittenValueSet(operations).has('');
  for (const operation of operations) {
    if (operation.f !== 'cas') continue;
    if (!Array.isArray(operation.value)) operation.value = [null, operation.value];
    else if (meansMissing && operation.value[0] === '') operation.value = operation.value.with(0, null);
  }
}

/**
 * Turns a read whose error says "key not found" into a successful read of null. Ordeal's own format only gets a note,
 * so that an export keeps the verdict of its trial.
 */
function resolveMissingKeyErrors(calls: ProvisionalCalls, isFromOtherTool: boolean): void {
  // A bank's read covers many keys, and its error does not say what the others held.
  if ([...calls.builder.functions.values()].includes('transfer')) return;
  calls.operations.forEach((operation, at) => {
    if (
      operation.error === null ||
      !isRead(operation.f) ||
      operation.completedAt === null ||
      parseOutcome(operation.error) !== 'absent'
    )
      return;
    const hasUserDeclaredOutcome = calls.replies.has(at, SIGNAL.outcomeSetByUser);
    const lacksItsKey = operation.key === null && calls.builder.keyedCount > 0;
    if (hasUserDeclaredOutcome || lacksItsKey) return;
    // An ok read that returned a value keeps it, despite the error.
    if (operation.outcome === 'ok' && (operation.result || !isFromOtherTool)) return;
    if (isFromOtherTool) Object.assign(operation, { outcome: 'ok', result: null, value: operation.value || null });
    calls.assume(at, isFromOtherTool ? MISSING_KEY_NOTE : UNJUDGED_READ_NOTE);
  });
}
