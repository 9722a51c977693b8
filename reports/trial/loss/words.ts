/** The sentences about a loss. They tell the order of events, and never claim a cause. */

import { ended } from '../../../history/operation.ts';
import { duration } from '../../times.ts';
import { asked, capital, count, isRead, shortened, value, verb } from '../../wording.ts';
import type { Loss } from './loss.ts';

const NOUNS: { readonly [f: string]: string } = {
  add: 'element',
  enqueue: 'element',
  txn: 'transaction',
  submit: 'job',
  append: 'message',
  send: 'message',
};

/** What was acknowledged, in the singular. */
export const nounOf = ({ write }: Loss): string => NOUNS[write.f] ?? 'write';

/** "At least 14 acknowledged writes were lost." */
export function countSentence(loss: Loss): string {
  const what = `${count(loss.count)} acknowledged ${nounOf(loss)}${loss.count === 1 ? ' was' : 's were'} lost.`;
  return loss.isExact ? what : `At least ${what}`;
}

/** "n1 acknowledged the write of 23 to k5, lost power 24 ms later, and returned 9 after its restart" */
export function lossStory({ write, read, fault, isOfRegister }: Loss, missing?: string): string {
  const what = missing ?? `the ${asked(write)}`;
  const found =
    read === null || !isOfRegister ? undefined : isRead(read) ? read.result : (read.value as readonly [never])[0];
  const answer =
    found === undefined
      ? 'did not have it'
      : found === null
        ? 'found nothing'
        : `${read?.f === 'cas' ? 'had' : 'returned'} ${value(found)}`;
  const [writer, reader] = [write, read].map((one) => (one?.node == null ? null : shortened(one.node, 24)));
  const gone =
    read === null ? 'it never came out' : `${reader ?? `a later ${verb(read.f)}`} ${reader ? 'later ' : ''}${answer}`;
  if (writer === null) return `${what} was acknowledged, but ${gone}`;
  const verbs: { readonly [kind: string]: string } = { power: 'lost power', kill: 'was killed' };
  const stop =
    fault?.targets.includes(write.node ?? '') && fault.startedAt >= ended(write) ? verbs[fault.kind] : undefined;
  if (fault === null || stop === undefined) return `${writer} acknowledged ${what}, but ${gone}`;
  const stopped = `${stop} ${duration(fault.startedAt - ended(write))} later`;
  return writer === reader
    ? `${writer} acknowledged ${what}, ${stopped}, and ${answer} after its restart`
    : `${writer} acknowledged ${what} and ${stopped}; ${gone}`;
}

/** "The write was acknowledged 24 ms before the power cut of n1." Empty if no fault was near. */
export function lossCircumstance(loss: Loss): string {
  const { write, fault } = loss;
  if (fault === null) return '';
  const when = fault.startedAt >= ended(write) ? `${duration(fault.startedAt - ended(write))} before` : 'during';
  return `${capital(`the ${nounOf(loss)}`)} was acknowledged ${when} the ${fault.words}.`;
}
