/**
 * Computes each node's clock offset over time as a polyline, for a report's chart. A clock drifts at its recorded rate
 * until the next event, where it may jump.
 */

import { clockOffsetOf } from '../../../diagnosis/nodes/timeline.ts';
import { countLeading } from '../../../history/lists.ts';
import type { StoredSpec } from '../../../history/schemas/spec.ts';
import type { NodeEvent } from '../../../history/trial-records.ts';

/** In nanoseconds. A jump is two points with the same time. */
export type ClockPoint = readonly [at: number, offset: number];
export type Clocks = { readonly [node: string]: readonly ClockPoint[] };

/** Has only the nodes whose offset was recorded at some time. */
export function buildClockLines(
  events: readonly NodeEvent[],
  { spec, durationNs }: { readonly spec: StoredSpec | null; readonly durationNs: number },
): Clocks {
  // The simulator can skew clocks from the start, which no event records.
  const skew = spec?.simulation?.clock;
  const startsUnskewed = !skew?.offsetMaxNs && !skew?.rateMaxPpm;
  const readings = events.filter((event) => ['clock', 'status'].includes(event.kind) && clockOffsetOf(event) !== null);
  const byNode = Map.groupBy(
    readings.sort((a, b) => a.at - b.at),
    ({ node }) => node,
  );
  const nodes = [...byNode.keys()].sort();
  return Object.fromEntries(
    nodes.map((node) => [node, buildClockLine(byNode.get(node) ?? [], startsUnskewed, durationNs)]),
  );
}

function buildClockLine(readings: readonly NodeEvent[], startsUnskewed: boolean, endNs: number): ClockPoint[] {
  const points: ClockPoint[] = startsUnskewed ? [[0, 0]] : [];
  let ratePpm = 0;
  const extendTo = (at: number): void => {
    const last = points.at(-1);
    if (last === undefined) return;
    const [lastAt, lastOffset] = last;
    if (at > lastAt) points.push([at, lastOffset + Math.floor(((at - lastAt) * ratePpm) / 1e6)]);
  };
  for (const event of readings) {
    const offset = clockOffsetOf(event) ?? 0;
    const rate = event.detail?.ratePpm ?? 0;
    if (rate === 0 && ratePpm === 0 && offset === points.at(-1)?.[1]) continue;
    extendTo(event.at);
    if (offset !== points.at(-1)?.[1]) points.push([event.at, offset]);
    ratePpm = rate;
  }
  extendTo(endNs);
  return points;
}

/** Reads the line at a time. Null before its first point. */
export function interpolateOffset(line: readonly ClockPoint[], at: number): number | null {
  const next = countLeading(line, ([time]) => time <= at);
  const before = line[next - 1];
  const after = line[next];
  if (before === undefined || after === undefined) return before?.[1] ?? null;
  const [fromAt, fromOffset] = before;
  const [toAt, toOffset] = after;
  return fromOffset + ((toOffset - fromOffset) * (at - fromAt)) / (toAt - fromAt);
}
