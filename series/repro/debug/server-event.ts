/** Chooses, checks and describes the I/O event at which a debugged replay of servers stops. */

import { createValueFinder, type Scalar } from '../../../diagnosis/io/encodings.ts';
import { CLIENT_NODE, type IoEvent, type IoRecord, type TransferEvent } from '../../../history/io-events.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import { escapeBytes } from '../../../reports/log/io-text.ts';
import { formatTime } from '../../../reports/times.ts';
import { InputError } from '../../../trial/input-error.ts';
import type { DefaultStop } from './default-stop.ts';

const SHOWN_BYTES_MAX = 60;
const LIST_ADVICE = '`ordeal logs --events` lists them';

const isTransfer = (event: IoEvent): event is TransferEvent => event.kind === 'send' || event.kind === 'receive';

/** The event at the other end of the connection that carries the first byte of this one. */
function findOtherEnd(events: readonly IoEvent[], { kind, node, connection, offset }: TransferEvent) {
  return events
    .filter(isTransfer)
    .filter((other) => other.connection === connection && other.kind !== kind && other.node !== node)
    .find((other) => other.offset <= offset && offset < other.offset + other.length);
}

function listScalars(value: Json): Scalar[] {
  if (value === null || typeof value === 'boolean') return [];
  return typeof value === 'object' ? Object.values(value).flatMap(listScalars) : [value];
}

/** Calls overlap, so this takes the first of the sends during the call that have most of its key and values. */
function findArrival(events: readonly IoEvent[], { key, value, node, invokedAt, completedAt }: Operation) {
  const sends = events
    .filter(isTransfer)
    .filter((event) => event.kind === 'send' && event.node === CLIENT_NODE)
    .filter(({ at }) => at >= invokedAt && at <= (completedAt ?? Infinity));
  const finders = listScalars([key, value]).map((scalar) => createValueFinder(scalar));
  const scoreOf = ({ bytes, peer }: TransferEvent): number =>
    finders.filter((find) => find(bytes).length > 0).length + Number(peer === node);
  const [send] = sends.sort((a, b) => scoreOf(b) - scoreOf(a));
  return send && findOtherEnd(events, send);
}

/** Returns its number. Throws InputError if the record has no such event. */
export function findDefaultEvent({ events }: IoRecord, stop: DefaultStop): number {
  if ('calls' in stop) {
    for (const call of stop.calls) {
      const arrival = findArrival(events, call);
      if (arrival !== undefined) return arrival.number;
    }
    throw new InputError(`--debug: no call of the proof was seen to reach a node, so name an event; ${LIST_ADVICE}`);
  }
  const last = events.findLast(
    ({ kind, node, at }) => at <= stop.at && kind !== 'kill' && node !== CLIENT_NODE && node === (stop.node ?? node),
  );
  if (last === undefined) throw new InputError('--debug: no event of the node was recorded before the failure');
  return last.number;
}

/** Throws InputError unless a node has this event. */
export function requireNodeEvent({ events, total }: IoRecord, number: number): void {
  if (number > total) throw new InputError(`--debug ${number}: the trial has ${total} events; ${LIST_ADVICE}`);
  const event = events.find((candidate) => candidate.number === number);
  if (event?.node !== CLIENT_NODE) return;
  const other = isTransfer(event) ? findOtherEnd(events, event) : undefined;
  const advice = other === undefined ? '' : `; ${other.node} ${other.kind}s these bytes in event ${other.number}`;
  throw new InputError(`--debug ${number}: that event is a client's, and only nodes can be debugged${advice}`);
}

function describeAction(event: IoEvent): string {
  switch (event.kind) {
    case 'send':
      return `is about to send to ${event.peer}`;
    case 'receive':
      return `has received from ${event.peer}`;
    case 'write':
      return `is about to write to ${event.file}`;
    case 'kill':
      return 'is about to be killed';
    default:
      return `is about to ${event.kind} ${event.file}`;
  }
}

/** Whether the same node does the same in both events. Their times may differ. */
export function isSameAction(a: IoEvent, b: IoEvent): boolean {
  const identify = (event: IoEvent): string =>
    [event.node, describeAction(event), ...('bytes' in event ? [event.offset, event.bytes] : [])].join('\n');
  return identify(a) === identify(b);
}

export function describeServerEvent(event: IoEvent): string {
  const text = `event ${event.number}, ${formatTime(event.at)}: ${event.node} ${describeAction(event)}`;
  if (!('bytes' in event)) return text;
  return `${text}: ${escapeBytes(event.bytes.slice(0, SHOWN_BYTES_MAX))}${event.length > SHOWN_BYTES_MAX ? '…' : ''}`;
}
