/** Time series for the charts and the map. They count every recorded operation, even those that the page leaves out. */

import { isObservedMismatch } from '../../../checker/models/mismatch.ts';
import { countLeading, push } from '../../../history/lists.ts';
import { ended, type Operation } from '../../../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { numberField } from '../../json-field.ts';
import { offsetOf } from '../nodes/timeline.ts';

const BINS = 240;
const DENSITY_BINS = 4000;
/** The scatter plot divides each decade of its logarithmic latency axis into this many cells. */
const CELLS_PER_DECADE = 8;
const RECOVERY_BIN_NS = 1e8;
/** Recovery is judged by the average over this many bins, which cover half a second. */
const RECOVERY_BINS = 5;

/** A point in milliseconds: [time, value]. */
export type Point = readonly [number, number];

export interface Recovery {
  /** Index of the fault. */
  readonly fault: number;
  /** Longest time without any ok answer while the fault lasted. */
  readonly silenceNs: number;
  /** How long after the fault ended ok answers returned to half their usual rate. Null if they never did. */
  readonly recoveredAfterNs: number | null;
}

/** How many operations of each outcome ended in each bin of time. */
interface Bins {
  readonly binNs: number;
  readonly ok: readonly number[];
  readonly fail: readonly number[];
  readonly info: readonly number[];
}

export interface Series extends Bins {
  /** Counts the operations that the system answered. This includes compare-and-sets that failed because the value differed. */
  readonly answered: readonly number[];
  /** Latency percentiles per bin, in milliseconds. Null if no ok operation ended in the bin. */
  readonly p50: readonly (number | null)[];
  readonly p95: readonly (number | null)[];
  readonly p99: readonly (number | null)[];
  readonly max: readonly (number | null)[];
  /** Points for the scatter plot. Operations that fall in the same grid cell share one point. */
  readonly latency: { readonly ok: readonly Point[]; readonly fail: readonly Point[]; readonly info: readonly Point[] };
  /** Offset of each node's clock in milliseconds, where it is known. */
  readonly clocks: { readonly [node: string]: readonly Point[] };
  /** How many entries each node's commit index lags behind the highest known index. */
  readonly commitLag: { readonly [node: string]: readonly Point[] };
  readonly recoveries: readonly Recovery[];
  /** Percentiles of all ok answers, in nanoseconds; null without any. */
  readonly overall: { readonly p50: number; readonly p95: number; readonly p99: number; readonly max: number } | null;
}

export function seriesOf(
  operations: readonly Operation[],
  faults: readonly FaultRecord[],
  events: readonly NodeEvent[],
  durationNs: number,
): Series {
  const end = endOf(operations, durationNs);
  const { binNs, ...counts } = binsOf(operations, end, BINS);
  const answered = new Array<number>(BINS).fill(0);
  const latencies: number[][] = Array.from({ length: BINS }, () => []);
  const all: number[] = [];
  const cells = { ok: new Map<number, Point>(), fail: new Map<number, Point>(), info: new Map<number, Point>() };
  for (const operation of operations) {
    const at = ended(operation);
    const bin = Math.min(BINS - 1, Math.max(0, Math.floor(at / binNs)));
    if (operation.outcome === 'ok' || isObservedMismatch(operation)) answered[bin] = (answered[bin] ?? 0) + 1;
    if (operation.completedAt === null) continue;
    // A logarithmic axis cannot show zero.
    const latency = Math.max(1, operation.completedAt - operation.invokedAt);
    if (operation.outcome === 'ok') {
      latencies[bin]?.push(latency);
      all.push(operation.completedAt - operation.invokedAt);
    }
    const cell = bin * 1000 + Math.floor(Math.log10(latency) * CELLS_PER_DECADE);
    const map = cells[operation.outcome];
    if (!map.has(cell)) map.set(cell, [round(at / 1e6, 1), round(latency / 1e6, 4)]);
  }
  for (const list of latencies) list.sort((a, b) => a - b);
  all.sort((a, b) => a - b);
  const line = (permille: number): (number | null)[] =>
    latencies.map((list) => (list.length === 0 ? null : round(percentile(list, permille) / 1e6, 4)));
  const { clocks, commitLag } = nodeSeries(events);
  return {
    binNs,
    ...counts,
    answered,
    p50: line(500),
    p95: line(950),
    p99: line(990),
    max: line(1000),
    latency: { ok: [...cells.ok.values()], fail: [...cells.fail.values()], info: [...cells.info.values()] },
    clocks,
    commitLag,
    recoveries: recoveriesOf(operations, faults, end),
    overall:
      all.length === 0
        ? null
        : {
            p50: percentile(all, 500),
            p95: percentile(all, 950),
            p99: percentile(all, 990),
            max: percentile(all, 1000),
          },
  };
}

/** Counts completed operations in short time bins, so that the page can show activity even where it omits operations. */
export interface Density extends Bins {
  /** The largest count in any bin. */
  readonly peak: number;
}

export function densityOf(operations: readonly Operation[], durationNs: number): Density {
  const bins = binsOf(operations, endOf(operations, durationNs), DENSITY_BINS);
  const sums = bins.ok.map((ok, i) => ok + (bins.fail[i] ?? 0) + (bins.info[i] ?? 0));
  return { ...bins, peak: Math.max(1, ...sums) };
}

const endOf = (operations: readonly Operation[], durationNs: number): number =>
  operations.reduce((end, operation) => Math.max(end, ended(operation)), durationNs);

function binsOf(operations: readonly Operation[], endNs: number, count: number): Bins {
  const binNs = Math.max(1, Math.ceil((endNs + 1) / count));
  const zeros = (): number[] => new Array<number>(count).fill(0);
  const counts = { ok: zeros(), fail: zeros(), info: zeros() };
  for (const operation of operations) counts[operation.outcome][Math.max(0, Math.floor(ended(operation) / binNs))]!++;
  return { binNs, ...counts };
}

/** Nearest-rank percentile of a sorted, non-empty list. */
function percentile(sorted: readonly number[], permille: number): number {
  return sorted[Math.max(0, Math.ceil((permille / 1000) * sorted.length) - 1)] as number;
}

function round(value: number, digits: number): number {
  const factor = 10 ** digits;
  return Math.round(value * factor) / factor;
}

/** Keeps only the points needed to draw the line: its ends, and those on either side of a change. */
function thinned(points: readonly Point[]): readonly Point[] {
  return points.filter((point, i) => {
    const before = points[i - 1];
    const after = points[i + 1];
    return before === undefined || after === undefined || before[1] !== point[1] || after[1] !== point[1];
  });
}

function nodeSeries(events: readonly NodeEvent[]): Pick<Series, 'clocks' | 'commitLag'> {
  const clocks = new Map<string, Point[]>();
  const lag = new Map<string, Point[]>();
  const running = new Map<string, { readonly at: number; readonly offset: number; readonly ratePpm: number }>();
  let highest = 0;
  const add = (map: Map<string, Point[]>, event: NodeEvent, value: number): void =>
    push(map, event.node, [round(event.at / 1e6, 1), value]);
  for (const event of [...events].sort((a, b) => a.at - b.at)) {
    const offset = event.kind === 'clock' || event.kind === 'status' ? offsetOf(event) : null;
    if (offset !== null) {
      const before = running.get(event.node);
      // For a drifting clock, add the offset that it had reached just before this event.
      if (before !== undefined && before.ratePpm !== 0)
        add(clocks, event, round((before.offset + ((event.at - before.at) * before.ratePpm) / 1e6) / 1e6, 2));
      add(clocks, event, round(offset / 1e6, 2));
      running.set(event.node, { at: event.at, offset, ratePpm: numberField(event.detail, 'ratePpm') ?? 0 });
    }
    if (event.commitIndex === null || event.kind !== 'status') continue;
    highest = Math.max(highest, event.commitIndex);
    add(lag, event, highest - event.commitIndex);
  }
  const sorted = (map: Map<string, Point[]>): { [node: string]: readonly Point[] } =>
    Object.fromEntries([...map.keys()].sort().map((node) => [node, thinned(map.get(node) ?? [])]));
  return { clocks: sorted(clocks), commitLag: sorted(lag) };
}

/**
 * Recovery time runs from the end of a fault to the first half second in which ok answers reach half the usual rate. The usual rate is
 * the median of the fault-free bins. Empty if there are no such bins or that rate is zero.
 */
function recoveriesOf(operations: readonly Operation[], faults: readonly FaultRecord[], endNs: number): Recovery[] {
  const bins = new Array<number>(Math.ceil((endNs + 1) / RECOVERY_BIN_NS)).fill(0);
  const oks: number[] = [];
  for (const operation of operations) {
    if (operation.outcome !== 'ok' || operation.completedAt === null) continue;
    const bin = Math.floor(operation.completedAt / RECOVERY_BIN_NS);
    bins[bin] = (bins[bin] ?? 0) + 1;
    oks.push(operation.completedAt);
  }
  oks.sort((a, b) => a - b);
  const last = Math.floor((oks.at(-1) ?? 0) / RECOVERY_BIN_NS);
  const calm = bins.filter((_, i) => i < last && !faults.some((fault) => overlaps(fault, i))).sort((a, b) => a - b);
  const usual = calm[Math.floor(calm.length / 2)] ?? 0;
  if (usual === 0) return [];
  return faults.map((fault) => {
    const end = fault.endedAt ?? endNs;
    let silenceNs = 0;
    let before = fault.startedAt;
    for (const at of oks.slice(
      countLeading(oks, (time) => time < fault.startedAt),
      countLeading(oks, (time) => time < end),
    )) {
      silenceNs = Math.max(silenceNs, at - before);
      before = at;
    }
    silenceNs = Math.max(silenceNs, end - before);
    return { fault: fault.index, silenceNs, recoveredAfterNs: recoveredAfter(bins, usual, end, last) };
  });
}

function overlaps(fault: FaultRecord, bin: number): boolean {
  return (
    fault.startedAt < (bin + 1) * RECOVERY_BIN_NS && (fault.endedAt === null || fault.endedAt >= bin * RECOVERY_BIN_NS)
  );
}

function recoveredAfter(bins: readonly number[], usual: number, end: number, last: number): number | null {
  const first = Math.floor(end / RECOVERY_BIN_NS);
  for (let bin = first; bin <= last; bin++) {
    let sum = 0;
    const until = Math.min(bin + RECOVERY_BINS, last + 1);
    for (let i = bin; i < until; i++) sum += bins[i] ?? 0;
    if (sum * 2 >= usual * (until - bin)) return bin === first ? 0 : bin * RECOVERY_BIN_NS - end;
  }
  return null;
}
