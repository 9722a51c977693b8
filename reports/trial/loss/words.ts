/** The sentences about a loss. They tell the order of events, and never claim a cause. */

import { endTimeOf } from '../../../history/operation.ts';
import { duration } from '../../times.ts';
import { asked, capital, isRead, plural, shortened, value, verb } from '../../wording.ts';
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
export const nounOf = ({ write }: Pick<Loss, 'write'>): string => NOUNS[write.f] ?? 'write';

/** "At least 14 acknowledged writes were lost." */
export function countSentence(loss: Pick<Loss, 'write' | 'count' | 'isExact'>): string {
  const many = `${loss.isExact ? '' : 'at least '}${plural(loss.count, `acknowledged ${nounOf(loss)}`)}`;
  if (loss.write.f === 'txn') return `Appends of ${many} were lost.`;
  const fate = loss.write.f === 'submit' ? 'lost or still waiting for a retry' : 'lost';
  return `${capital(many)} ${loss.count === 1 ? 'was' : 'were'} ${fate}.`;
}

const STOPPED: { readonly [kind: string]: string } = { power: 'lost power', kill: 'was killed' };

/** How the node that acknowledged the write stopped afterwards: "lost power 24 ms later". Null if it did not. */
export function stopAfter({ write, fault }: Loss): string | null {
  const how = fault?.targets.includes(write.node ?? '') ? STOPPED[fault.kind] : undefined;
  if (fault === null || how === undefined || fault.startedAt <= write.invokedAt) return null;
  if (fault.startedAt < endTimeOf(write)) return `${how} while the answer was on its way`;
  return `${how} ${duration(fault.startedAt - endTimeOf(write))} later`;
}

/** "n1 acknowledged the write of 23 to k5, lost power 24 ms later, and returned 9 after its restart" */
export function lossStory(loss: Loss, missing?: string): string {
  const { write, read, isOfRegister } = loss;
  const what = missing ?? `the ${asked(write)}`;
  const found =
    read === null || !isOfRegister ? undefined : isRead(read) ? read.result : (read.value as readonly [never])[0];
  const answer =
    found === undefined
      ? 'did not have it'
      : found === null
        ? 'found nothing'
        : `${read?.f === 'cas' ? 'had' : 'returned'} the older value ${value(found)}`;
  const [writer, reader] = [write, read].map((one) => (one?.node == null ? null : shortened(one.node, 24)));
  const gone =
    read === null ? 'it never came out' : `${reader ?? `a later ${verb(read.f)}`} ${reader ? 'later ' : ''}${answer}`;
  if (writer === null) return `${what} was acknowledged, but ${gone}`;
  const stopped = stopAfter(loss);
  if (stopped === null) return `${writer} acknowledged ${what}, but ${gone}`;
  return writer === reader
    ? `${writer} acknowledged ${what}, ${stopped}, and ${answer} after its restart`
    : `${writer} acknowledged ${what} and ${stopped}; ${gone}`;
}

/** "The write was acknowledged 24 ms before the power cut of n1." Empty if no fault was near. */
export function lossCircumstance(loss: Loss): string {
  const { write, fault } = loss;
  if (fault === null) return '';
  if (stopAfter(loss) !== null && fault.startedAt < endTimeOf(write))
    return `The acknowledgement was on its way at the ${fault.words}.`;
  const when =
    fault.startedAt >= endTimeOf(write) ? `${duration(fault.startedAt - endTimeOf(write))} before` : 'during';
  return `${capital(`the ${nounOf(loss)}`)} was acknowledged ${when} the ${fault.words}.`;
}
