/** Gives each operation its final outcome and result, once the whole file is read. */

import type { Json } from '../../../operation.ts';
import { isRead } from '../../../operation-names.ts';
import type { Reading } from '../../account.ts';
import { outcomeOf } from '../../dialect/words.ts';
import type { Builder } from '../builder.ts';
import { chooseFieldOfReads, clearBareReplies, clearBlankResults } from './blanks.ts';
import { settleFlags } from './flags.ts';
import { SAYS } from './replies.ts';
import { settleStatuses } from './statuses.ts';
import { writtenIn } from './written.ts';

const MISSING = 'reads whose error says that the key is missing, taken to have found nothing';
const UNJUDGED =
  'failed reads whose error says that the key is missing, not judged (a read that found nothing is "ok", with the result null)';

export function settleReplies(builder: Builder, reading: Reading): void {
  const { records, fields } = reading;
  if (records === 'own events' || records === 'etcd operations') return;
  const isForeign = records !== 'own operations';
  if (isForeign && fields.result !== undefined) {
    settleStatuses(builder, fields.result[0] as string);
    clearBareReplies(builder, reading.ignoredFields);
    chooseFieldOfReads(builder);
  }
  if (isForeign) clearBlankResults(builder);
  settleFlags(builder, reading);
  if (fields.error !== undefined) findMissingKeys(builder, isForeign);
  if (fields.expected !== undefined) expectNothing(builder);
}

/** A swap expects a missing key if it leaves out the field for that, or has a "" that no key is known to hold. */
function expectNothing({ operations }: Builder): void {
  const isFound = (value: Json): boolean =>
    operations.some((one) => isRead(one.f) && one.outcome === 'ok' && one.result === value);
  const meansMissing = isFound(null) && !isFound('') && !writtenIn(operations).has('');
  for (const one of operations) {
    if (one.f !== 'cas') continue;
    if (!Array.isArray(one.value)) one.value = [null, one.value];
    else if (meansMissing && one.value[0] === '') one.value = one.value.with(0, null);
  }
}

/** Our own format is taken literally, so that an export keeps the verdict of its trial. */
function findMissingKeys(builder: Builder, isForeign: boolean): void {
  // A bank's read covers many keys, and its error does not say what the others held.
  if ([...builder.functions.values()].includes('transfer')) return;
  builder.operations.forEach((one, at) => {
    if (one.error === null || !isRead(one.f) || one.completedAt === null || outcomeOf(one.error) !== 'absent') return;
    if (builder.replies.says(at, SAYS.marked) || (one.key === null && builder.keyed > 0)) return;
    if (one.outcome === 'ok' && (one.result || !isForeign)) return;
    if (isForeign) Object.assign(one, { outcome: 'ok', result: null, value: one.value || null });
    builder.assume(at, isForeign ? MISSING : UNJUDGED);
  });
}
