/** Gives each operation its final outcome and result, once the whole file is read. */

import { isRead } from '../../../operation-names.ts';
import type { Reading } from '../../account.ts';
import { outcomeOf } from '../../dialect/words.ts';
import type { Builder } from '../builder.ts';
import { chooseFieldOfReads, clearBareReplies, clearBlankResults } from './blanks.ts';
import { settleFlags } from './flags.ts';
import { SAYS } from './replies.ts';
import { settleStatuses } from './statuses.ts';

const MISSING = 'reads whose error says that the key is missing, taken to have found nothing';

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
  if (fields.expected !== undefined) expectNothing(builder);
  settleFlags(builder, reading);
  if (isForeign && fields.error !== undefined) findMissingKeys(builder);
}

/** Where other swaps have a field for what they expect, one without it expects the key to be empty. */
function expectNothing({ operations }: Builder): void {
  for (const one of operations) if (one.f === 'cas' && !Array.isArray(one.value)) one.value = [null, one.value];
}

function findMissingKeys(builder: Builder): void {
  // A bank's read covers many keys, and its error does not say what the others held.
  if ([...builder.functions.values()].includes('transfer')) return;
  builder.operations.forEach((one, at) => {
    if (one.error === null || !isRead(one.f) || one.completedAt === null || outcomeOf(one.error) !== 'absent') return;
    if (builder.replies.says(at, SAYS.marked) || (one.key === null && builder.keyed > 0)) return;
    if (one.outcome === 'ok' && one.result) return;
    Object.assign(one, { outcome: 'ok', result: null, value: one.value || null });
    builder.assume(at, MISSING);
  });
}
