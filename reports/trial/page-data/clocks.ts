/**
 * Each node's clock offset over time, as a line through points. A clock runs at its recorded rate until the next event,
 * where it may jump.
 */

import { countLeading, groupBy } from '../../../history/lists.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';
import { field, numberField } from '../../json-field.ts';
import { offsetOf } from '../nodes/timeline.ts';
import type { TrialSummary } from '../trial-data.ts';

/** In nanoseconds. A jump is two points with the same time. */
export type ClockPoint = readonly [at: number, offset: number];
export type Clocks = { readonly [node: string]: readonly ClockPoint[] };

/** Has only the nodes whose offset was recorded at some time. */
export function clocksOf(events: readonly NodeEvent[], { spec, durationNs }: TrialSummary): Clocks {
  // The simulator can skew clocks from the start, which no event records.
  const skew = field(field(spec, 'simulation'), 'clock');
  const startsTrue = !numberField(skew, 'offsetMaxNs') && !numberField(skew, 'rateMaxPpm');
  const readings = events.filter((event) => ['clock', 'status'].includes(event.kind) && offsetOf(event) !== null);
  const byNode = groupBy(
    readings.sort((a, b) => a.at - b.at),
    ({ node }) => node,
  );
  const nodes = [...byNode.keys()].sort();
  return Object.fromEntries(nodes.map((node) => [node, lineOf(byNode.get(node) ?? [], startsTrue, durationNs)]));
}

function lineOf(readings: readonly NodeEvent[], startsTrue: boolean, endNs: number): ClockPoint[] {
  const points: ClockPoint[] = startsTrue ? [[0, 0]] : [];
  let ratePpm = 0;
  const runUntil = (at: number): void => {
    const last = points.at(-1);
    if (last !== undefined && at > last[0]) points.push([at, last[1] + Math.floor(((at - last[0]) * ratePpm) / 1e6)]);
  };
  for (const event of readings) {
    const offset = offsetOf(event) ?? 0;
    const rate = numberField(event.detail, 'ratePpm') ?? 0;
    if (rate === 0 && ratePpm === 0 && offset === points.at(-1)?.[1]) continue;
    runUntil(event.at);
    if (offset !== points.at(-1)?.[1]) points.push([event.at, offset]);
    ratePpm = rate;
  }
  runUntil(endNs);
  return points;
}

/** Reads the line at a time. Null before its first point. */
export function offsetAt(line: readonly ClockPoint[], at: number): number | null {
  const next = countLeading(line, ([time]) => time <= at);
  const before = line[next - 1];
  const after = line[next];
  if (before === undefined || after === undefined) return before?.[1] ?? null;
  return before[1] + ((after[1] - before[1]) * (at - before[0])) / (after[0] - before[0]);
}
