/** Pairs each send of an I/O record with the receive that read it, so that the diagram can draw both as one arrow. */

import { CLIENT_NODE, type IoEvent, type IoRecord, isFileCall, type TransferEvent } from '../../history/io-events.ts';
import { countLeading } from '../../history/lists.ts';

export interface EventIndex {
  /** The events that can have a row, in order. Receives, file calls and what a node sends to itself are left out. */
  readonly events: readonly IoEvent[];
  readonly sends: readonly TransferEvent[];
  /** For a send, the receive that read its last byte, if the record has one. */
  readonly receives: ReadonlyMap<IoEvent, TransferEvent>;
}

export const isSend = (event: IoEvent): event is TransferEvent => event.kind === 'send';

export const involvesClient = (event: IoEvent): boolean => nodesOf(event).includes(CLIENT_NODE);

export const nodesOf = (event: IoEvent): string[] => ('peer' in event ? [event.node, event.peer] : [event.node]);

export const bytesOf = (event: IoEvent): string => ('bytes' in event ? event.bytes : '');

/** Equal for the events of one kind from one node to one peer or file. */
export const routeOf = (event: IoEvent): string =>
  [event.kind, ...nodesOf(event), 'file' in event ? event.file : ''].join(' ');

/** Whether a write or sync failed or never ended, or a power cut undid some of it. */
export function isFailedOrLost(event: IoEvent): boolean {
  if (event.kind === 'write' && event.lost !== undefined) return true;
  return 'end' in event && (event.end === null || event.end.error !== undefined);
}

export function indexEvents(record: IoRecord): EventIndex {
  const events = record.events.filter(
    (event) => event.kind !== 'receive' && !isFileCall(event) && !(isSend(event) && event.peer === event.node),
  );
  const sends = events.filter(isSend);
  const streams = Map.groupBy(
    record.events.filter((event): event is TransferEvent => event.kind === 'receive'),
    ({ connection, node }) => `${connection} ${node}`,
  );
  const receives = new Map<IoEvent, TransferEvent>();
  for (const send of sends) {
    const stream = streams.get(`${send.connection} ${send.peer}`) ?? [];
    const end = send.offset + send.length;
    // One call reads a datagram, even if it is empty or does not fit.
    const isDatagram = send.datagramTo !== undefined;
    const receive = stream[isDatagram ? 0 : countLeading(stream, ({ offset, length }) => offset + length < end)];
    if (receive !== undefined && (isDatagram || receive.offset < end)) receives.set(send, receive);
  }
  return { events, sends, receives };
}

/** The receiver's next send to the sender, on any connection, if it came by `until`. */
export function findReply({ sends, receives }: EventIndex, send: TransferEvent, until: number): IoEvent | undefined {
  const received = receives.get(send)?.number ?? Infinity;
  return sends.find(
    ({ number, at, node, peer }) => number > received && at <= until && node === send.peer && peer === send.node,
  );
}
