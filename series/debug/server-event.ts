/** Chooses, checks and describes the I/O event at which a debugged replay of servers stops. */

import { diagnose } from '../../diagnosis/diagnose.ts';
import { traceCall } from '../../diagnosis/io/calls.ts';
import { indexEvents } from '../../diagnosis/io/event-index.ts';
import type { TrialRecord } from '../../diagnosis/record.ts';
import { CLIENT_NODE, type IoEvent, type IoRecord, type TransferEvent } from '../../history/io-events.ts';
import { escapeBytes } from '../../reports/log/io-text.ts';
import { formatTime } from '../../reports/times.ts';
import { InputError } from '../../trial/input-error.ts';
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

/** Returns its number. Throws InputError if the record has no such event. */
export function findDefaultEvent(record: TrialRecord, io: IoRecord, stop: DefaultStop): number {
  const { events } = io;
  if (!('at' in stop)) {
    const index = indexEvents(io);
    for (const call of 'calls' in stop ? stop.calls : [stop.answerTo]) {
      const { request, answer } = traceCall(record, index, call, diagnose(record).primary);
      const event = 'answerTo' in stop && answer ? answer : request && index.receives.get(request);
      if (event !== undefined) return event.number;
    }
    throw new InputError(`--debug: the call to stop at was not seen to reach a node, so name an event; ${LIST_ADVICE}`);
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
