/**
 * Says where a call's value was seen. A value may be compressed, encrypted or split between events, so these sentences
 * say "not seen", and never that it was not sent or not written.
 */

import type { TracedCall } from '../../../../diagnosis/io/calls.ts';
import { isDistinctive } from '../../../../diagnosis/io/encodings.ts';
import type { EventFocus } from '../../../../diagnosis/io/event-focus.ts';
import { isFailedOrLost } from '../../../../diagnosis/io/event-index.ts';
import { listSightings } from '../../../../diagnosis/io/value-progress.ts';
import { joinWithAnd } from '../../../../runtime/text.ts';
import { describeRequest, formatValue } from '../../../wording.ts';

export function describeSightings(focus: EventFocus, call: TracedCall, nodes: readonly string[]): string {
  const { operation, values } = call;
  if (values.length === 0)
    return `The ${describeRequest(operation)} has no value to follow, so events during that call are shown.`;
  const name = values.map(formatValue).join(' or ');
  const sightings = listSightings(focus, call).filter(({ at }) => at <= focus.until);
  const reached = nodes.filter((node) => sightings.some((event) => event.node === node));
  const isShort = !values.some(isDistinctive);
  const limit = operation.key === null ? 'during its call' : 'just after its key';
  if (reached.length === 0 && isShort)
    return `The value ${name} was not seen ${limit}, and is too short to search for elsewhere. Events during its call are shown.`;
  if (reached.length === 0)
    return `The value ${name} was not seen in the nodes' recorded bytes, so events during its call are shown. It may be compressed, encrypted or split.`;
  const writes = sightings.filter(({ kind }) => kind === 'write');
  const others = nodes.filter((node) => !reached.includes(node));
  const nonWriters = reached.filter((node) => !writes.some((write) => write.node === node));
  const unseen = [
    ...(others.length > 0 ? [`on ${others.join(' or ')}`] : []),
    ...(nonWriters.length > 0 ? [`in a disk write of ${nonWriters.join(' or ')}`] : []),
  ];
  const sentences = [
    `Up to the anomaly, the value ${name} was seen on ${joinWithAnd(reached)}.`,
    unseen.length > 0 && `It was not seen ${unseen.join(', nor ')}.`,
    writes.length > 0 &&
      writes.every(isFailedOrLost) &&
      'Each disk write in which it was seen was unfinished, failed or lost bytes.',
    isShort && `So short a value was searched for only ${limit}, and may still match by chance.`,
  ];
  return sentences.filter(Boolean).join(' ');
}
