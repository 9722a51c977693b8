/** Writes a report's sentences about missing writes. They give the order of events, and never claim a cause. */

import type { DataLoss, MissingWrite } from '../../../checker/loss/fate.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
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
import { formatNodeName } from '../nodes/describe.ts';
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

/** "n1 acknowledged the write of 23 to k5, but n2 later found nothing" */
export function describeLoss(missing: MissingWrite, { facts: { missing: element, of: listKey } }: Anomaly): string {
  const both = [missing.write, missing.read ?? missing.write];
  const write = trimCommonPrefixes(missing.write, both);
  const read = missing.read && trimCommonPrefixes(missing.read, both);
  const subject =
    element === undefined
      ? `the ${describeRequest(write)}`
      : `the append of ${truncate(String(element))} to ${describeKey(String(listKey))}`;
  const acknowledgement =
    write.node === null ? `${subject} was acknowledged` : `${formatNodeName(write.node)} acknowledged ${subject}`;
  if (read === null) return `${acknowledgement}, but it never came out`;
  const answer = missing.isOfRegister ? describeOlderValue(read) : 'did not have it';
  const reader = read.node === null ? `a later ${operationNounOf(read.f)}` : `${formatNodeName(read.node)} later`;
  return `${acknowledgement}, but ${read.node !== null && read.node === write.node ? 'later' : reader} ${answer}`;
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
  if (crashesWriter(write, fault) && fault.startedAt < endTimeOf(write))
    return `The acknowledgement was on its way at the ${faultName}.`;
  const when =
    fault.startedAt >= endTimeOf(write) ? `${formatDuration(fault.startedAt - endTimeOf(write))} before` : 'during';
  return `${capitalize(`the ${lostNounOf(loss)}`)} was acknowledged ${when} the ${faultName}.`;
}
