/** Writes a report's sentences about lost writes. They give the order of events, and never claim a cause. */

import { endTimeOf } from '../../../history/operation.ts';
import { formatDuration } from '../../times.ts';
import {
  capitalize,
  describeRequest,
  formatValue,
  isRead,
  operationNounOf,
  pluralize,
  truncate,
} from '../../wording.ts';
import type { DataLoss } from './loss.ts';

const NOUNS: { readonly [f: string]: string } = {
  add: 'element',
  enqueue: 'element',
  txn: 'transaction',
  submit: 'job',
  append: 'message',
  send: 'message',
};

/** What was acknowledged, in the singular. */
export const lostNounOf = ({ write }: Pick<DataLoss, 'write'>): string => NOUNS[write.f] ?? 'write';

/** "At least 14 acknowledged writes were lost." */
export function describeLossCount(loss: Pick<DataLoss, 'write' | 'count' | 'isExact'>): string {
  const amount = `${loss.isExact ? '' : 'at least '}${pluralize(loss.count, `acknowledged ${lostNounOf(loss)}`)}`;
  if (loss.write.f === 'txn') return `Appends of ${amount} were lost.`;
  const fate = loss.write.f === 'submit' ? 'lost or still waiting for a retry' : 'lost';
  return `${capitalize(amount)} ${loss.count === 1 ? 'was' : 'were'} ${fate}.`;
}

const CRASH_VERBS: { readonly [kind: string]: string } = { power: 'lost power', kill: 'was killed' };

/** How the node that acknowledged the write stopped afterwards: "lost power 24 ms later". Null if it did not. */
export function describeWriterCrash({ write, fault }: DataLoss): string | null {
  const crashVerb = fault?.targets.includes(write.node ?? '') ? CRASH_VERBS[fault.kind] : undefined;
  if (fault === null || crashVerb === undefined || fault.startedAt <= write.invokedAt) return null;
  if (fault.startedAt < endTimeOf(write)) return `${crashVerb} while the answer was on its way`;
  return `${crashVerb} ${formatDuration(fault.startedAt - endTimeOf(write))} later`;
}

/** "n1 acknowledged the write of 23 to k5, lost power 24 ms later, and returned 9 after its restart" */
export function describeLoss(loss: DataLoss, writeDescription?: string): string {
  const { write, read, isOfRegister } = loss;
  const subject = writeDescription ?? `the ${describeRequest(write)}`;
  // What the register held instead: a read's result, or the value that a compare-and-set expected.
  const found =
    read === null || !isOfRegister ? undefined : isRead(read) ? read.result : (read.value as readonly [never])[0];
  let answer = 'did not have it';
  if (found === null) answer = 'found nothing';
  else if (found !== undefined)
    answer = `${read?.f === 'cas' ? 'had' : 'returned'} the older value ${formatValue(found)}`;
  const writer = write.node == null ? null : truncate(write.node, 24);
  const reader = read?.node == null ? null : truncate(read.node, 24);
  const missClause =
    read === null
      ? 'it never came out'
      : `${reader ?? `a later ${operationNounOf(read.f)}`} ${reader ? 'later ' : ''}${answer}`;
  if (writer === null) return `${subject} was acknowledged, but ${missClause}`;
  const stopped = describeWriterCrash(loss);
  if (stopped === null) return `${writer} acknowledged ${subject}, but ${missClause}`;
  return writer === reader
    ? `${writer} acknowledged ${subject}, ${stopped}, and ${answer} after its restart`
    : `${writer} acknowledged ${subject} and ${stopped}; ${missClause}`;
}

/** "The write was acknowledged 24 ms before the power cut of n1." Empty if no fault was near. */
export function describeLossFault(loss: DataLoss): string {
  const { write, fault } = loss;
  if (fault === null) return '';
  const { words: faultName } = fault;
  if (describeWriterCrash(loss) !== null && fault.startedAt < endTimeOf(write))
    return `The acknowledgement was on its way at the ${faultName}.`;
  const when =
    fault.startedAt >= endTimeOf(write) ? `${formatDuration(fault.startedAt - endTimeOf(write))} before` : 'during';
  return `${capitalize(`the ${lostNounOf(loss)}`)} was acknowledged ${when} the ${faultName}.`;
}
