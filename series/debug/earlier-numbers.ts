/**
 * Version 0.3 did not count file calls, such as opens and renames, among a trial's events. A trial that it stored keeps
 * its numbers, so a stop is planned in those, and then translated to the number that the tracer counts.
 */

import { type IoRecord, isFileCall } from '../../history/io-events.ts';
import { countLeading } from '../../history/lists.ts';
import { InputError } from '../../trial/input-error.ts';
import type { DebugStops } from '../../world/simulator/debug-stops.ts';

export function planWithoutFileCalls(io: IoRecord, plan: (renumbered: IoRecord) => DebugStops): DebugStops {
  const kept = io.events.filter((event) => !isFileCall(event));
  const total = io.total - (io.fileCallCount ?? 0);
  // The record of a very long run lacks its oldest events.
  const droppedCount = total - kept.length;
  const renumber = (number: number): number => droppedCount + countLeading(kept, (event) => event.number <= number);
  const events = kept.map((event) => ({
    ...event,
    number: renumber(event.number),
    ...('end' in event && event.end && { end: { ...event.end, after: renumber(event.end.after) } }),
  }));
  const { gdb } = plan({ events, total });
  const [point = 0] = gdb?.points ?? [];
  const event = kept[point - droppedCount - 1];
  if (gdb === undefined || event === undefined)
    throw new InputError('--debug: the record of this long trial leaves that event out; name a later one');
  return { gdb: { ...gdb, points: [event.number] } };
}
