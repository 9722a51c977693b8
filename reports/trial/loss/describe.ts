/** Writes a report's sentences about missing writes. They give the order of events, and never claim a cause. */

import type { DataLoss, MissingWrite } from '../../../checker/loss/fate.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { relateWrite } from '../../../diagnosis/faults/anomaly-faults.ts';
import { crashesWriter } from '../../../diagnosis/faults/crashes.ts';
import type { FaultPeriod } from '../../../diagnosis/faults/periods.ts';
import { operationTraitsOf } from '../../../history/declarations/built-in.ts';
import { expectedValueOf } from '../../../history/declarations/keys-and-values.ts';
import { actsOn, isCompareAndSet, isPlainRead, isTransaction } from '../../../history/declarations/questions.ts';
import { endTimeOf, type Operation } from '../../../history/operation.ts';
import { pluralize, truncate } from '../../../runtime/text.ts';
import { formatDuration } from '../../times.ts';
import { capitalize, describeKey, describeRequest, formatValue, operationNounOf } from '../../wording.ts';
import { faultNameOf } from '../faults/describe.ts';
import { trimCommonPrefixes } from '../sentence/long-values.ts';

/** What was acknowledged, in the singular. */
export const lostNounOf = ({ write }: Pick<DataLoss, 'write'>): string => operationTraitsOf(write).item ?? 'write';

/** "At least 14 acknowledged writes were lost." */
export function describeLossCount(loss: Pick<DataLoss, 'write' | 'count' | 'isExact'>): string {
  const amount = `${loss.isExact ? '' : 'at least '}${pluralize(loss.count, `acknowledged ${lostNounOf(loss)}`)}`;
  if (isTransaction(loss.write)) return `Appends of ${amount} were lost.`;
  const fate = actsOn(loss.write, 'job') ? 'lost or still waiting for a retry' : 'lost';
  return `${capitalize(amount)} ${loss.count === 1 ? 'was' : 'were'} ${fate}.`;
}

/** How the node that acknowledged the write stopped afterwards: "lost power 24 ms later". Null if it did not. */
export function describeWriterCrash({ write }: MissingWrite, fault: FaultPeriod | undefined): string | null {
  if (fault === undefined || !crashesWriter(write, fault)) return null;
  const crashVerb = fault.traits.words?.happened;
  if (fault.startedAt < endTimeOf(write)) return `${crashVerb} while the answer was on its way`;
  return `${crashVerb} ${formatDuration(fault.startedAt - endTimeOf(write))} later`;
}

/** "n1 acknowledged the write of 23 to k5, lost power 24 ms later, and returned 9 after its restart" */
export function describeLoss(missing: MissingWrite, fault: FaultPeriod | undefined, anomaly: Anomaly): string {
  const { acknowledgement, answer, miss } = buildClauses(missing, anomaly);
  const stopped = describeWriterCrash(missing, fault);
  if (stopped === null) return `${acknowledgement}, but ${miss}`;
  return missing.write.node === missing.read?.node
    ? `${acknowledgement}, ${stopped}, and ${answer} after its restart`
    : `${acknowledgement} and ${stopped}; ${miss}`;
}

/** "n1 acknowledged the write of 23 to k5 before the kill of n1, but n2 later found nothing" */
export function describeLossWithFault(missing: MissingWrite, anomaly: Anomaly, faultPhrase: string): string {
  const { acknowledgement, miss } = buildClauses(missing, anomaly);
  return `${acknowledgement} ${faultPhrase}, but ${miss}`;
}

function buildClauses(missing: MissingWrite, { facts: { missing: element, of: listKey } }: Anomaly) {
  const both = [missing.write, missing.read ?? missing.write];
  const write = trimCommonPrefixes(missing.write, both);
  const read = missing.read && trimCommonPrefixes(missing.read, both);
  const subject =
    element === undefined
      ? `the ${describeRequest(write)}`
      : `the append of ${truncate(String(element))} to ${describeKey(String(listKey))}`;
  const acknowledgement =
    write.node === null ? `${subject} was acknowledged` : `${truncate(write.node, 24)} acknowledged ${subject}`;
  if (read === null) return { acknowledgement, answer: '', miss: 'it never came out' };
  const answer = missing.isOfRegister ? describeOlderValue(read) : 'did not have it';
  const reader = read.node === null ? `a later ${operationNounOf(read.f)}` : `${truncate(read.node, 24)} later`;
  return { acknowledgement, answer, miss: `${reader} ${answer}` };
}

/** What the register held instead: a read's result, or the value that a compare-and-set expected. */
function describeOlderValue(read: Operation): string {
  const found = isPlainRead(read) ? read.result : (expectedValueOf(read) ?? null);
  if (found === null) return 'found nothing';
  return `${isCompareAndSet(read) ? 'had' : 'returned'} the older value ${formatValue(found)}`;
}

/** "The write was acknowledged 24 ms before the power cut of n1." */
export function describeLossFault(loss: MissingWrite, fault: FaultPeriod): string {
  const { write } = loss;
  const faultName = faultNameOf(fault);
  if (describeWriterCrash(loss, fault) !== null && fault.startedAt < endTimeOf(write))
    return `The acknowledgement was on its way at the ${faultName}.`;
  const when =
    relateWrite(write, fault) === 'before' ? `${formatDuration(fault.startedAt - endTimeOf(write))} before` : 'during';
  return `${capitalize(`the ${lostNounOf(loss)}`)} was acknowledged ${when} the ${faultName}.`;
}
