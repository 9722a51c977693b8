/** Works backwards from a wrong answer: what its node last received from other nodes, did and logged. */

import type { IoEvent, IoRecord } from '../../history/io-events.ts';
import { keepFirstByKey } from '../../history/lists.ts';
import type { LogLine } from '../../history/trial-records.ts';
import { locateAnswer } from './calls.ts';
import type { EventFocus } from './event-focus.ts';
import { involvesClient, isSend } from './event-index.ts';

export interface PlacedLine extends LogLine {
  /** The number of the last event before the line. */
  readonly after: number;
}

/** Bounds the work on a debug log. */
const SEARCHED_STEPS_MAX = 200;
/** A program takes a few microseconds to wake. */
const STEP_START_NS = 5000;

/** Clients' traffic is left out: it is mostly status polls and other calls, and the proof's calls are shown anyway. */
export function findEventsBeforeAnswer({ events, sends, receives, wrong, since }: EventFocus): IoEvent[] {
  const answer = locateAnswer(events, wrong);
  if (answer === undefined) return [];
  const askedIn = wrong?.request?.number ?? 0;
  const arrivalOf = (send: IoEvent): number => receives.get(send)?.number ?? Infinity;
  const [received] = sends
    .filter((send) => send.peer === answer.node && !involvesClient(send) && arrivalOf(send) < answer.number)
    .sort((a, b) => arrivalOf(b) - arrivalOf(a) || b.number - a.number);
  const own = events.filter(
    (event) =>
      event.node === answer.node && event.at >= since && event.number < answer.number && !involvesClient(event),
  );
  // What the node asked during the call, and that message may answer.
  const question = own
    .filter(isSend)
    .findLast((send) => send.number > askedIn && send.peer === received?.node && arrivalOf(send) < received.number);
  // Its sends to other nodes while it waited are usually copies of that question.
  const action = own.findLast((event) => event.number > (question && received ? arrivalOf(received) : 0));
  return [received, question, action].filter((event) => event !== undefined);
}

/** The node's last line however old, and more since the proof began. In order. */
export function findLinesBeforeAnswer(
  { wrong, since }: EventFocus,
  io: IoRecord,
  logs: readonly LogLine[],
  max: number,
): PlacedLine[] {
  const answer = locateAnswer(io.events, wrong);
  if (answer === undefined) return [];
  const lines = logs.filter(({ node, at }) => node === answer.node && at <= answer.at);
  const latestFirst = placeLatestLines(io, answer.node, lines)
    .filter(({ after, text }) => after < answer.number && text.trim() !== '')
    .reverse();
  // Lines that differ only in numbers count once, so that a line for each request or poll hides no others.
  return keepFirstByKey(latestFirst, ({ text }) => text.replace(/\d+/g, ''))
    .filter(({ at }, position) => position === 0 || at >= since)
    .slice(0, max)
    .map((line) => ({ ...line, at: refineTime(io, line) }))
    .reverse();
}

/** A line is no earlier than the node's event before it, nor than the end of a call that its step began with. */
function refineTime({ events }: IoRecord, { node, at, after }: PlacedLine): number {
  const times = events
    .filter((event) => event.node === node)
    .flatMap((event) => [
      event.number === after ? event.at : 0,
      'end' in event && event.end?.after === after && event.end.at <= at + STEP_START_NS ? event.end.at : 0,
    ]);
  return times.reduce((a, b) => Math.max(a, b), at);
}

/** All lines of a program's step have the time at which it began. An event's `output` tells their true places. */
function placeLatestLines({ events }: IoRecord, node: string, lines: readonly LogLine[]): PlacedLine[] {
  const own = events.filter((event) => event.node === node);
  const outputs = Map.groupBy(
    own.flatMap(({ output }) => output ?? []),
    ({ at }) => at,
  );
  return [...Map.groupBy(lines, ({ at }) => at)]
    .slice(-SEARCHED_STEPS_MAX)
    .flatMap(([at, simultaneous]) => {
      const next = own.find((event) => event.at > at)?.number ?? Infinity;
      const byTime = events.findLast((event) => event.at <= at && event.number < next)?.number ?? 0;
      return simultaneous.map((line, position) => {
        const output = outputs.get(at)?.findLast(({ first }) => first <= position);
        return { ...line, after: output?.after[position - output.first] ?? byTime };
      });
    })
    .sort((a, b) => a.after - b.after);
}
