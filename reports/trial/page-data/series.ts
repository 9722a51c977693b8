/**
 * Computes the time series for a report's charts and minimap: rates, latencies, commit lag, and recovery after each
 * fault. They count every recorded operation, even those that the page leaves out.
 */

import { endTimeOf, type Operation } from '../../../history/operation.ts';
import type { FaultRecord, NodeEvent } from '../../../history/trial-records.ts';
import { type Availability, computeAvailability } from './availability.ts';

const BINS = 240;
const DENSITY_BINS = 4000;
/** Latency is shown for this many kinds of operation. If there are more, the last stands for all the rarer ones. */
const KINDS_MAX = 4;
/** A kind's percentiles cover this many bins each. With only a few answers, all percentiles would be the same. */
const BINS_PER_KIND_BIN = 4;
/** The scatter plot divides each decade of its logarithmic latency axis into this many cells. */
const CELLS_PER_DECADE = 8;
const RECOVERY_BIN_NS = 1e8;
/** Recovery is judged by the average over this many bins, which cover half a second. */
const RECOVERY_BINS = 5;

export type Point = readonly [timeMs: number, value: number];

export interface FaultRecovery {
  /** Index of the fault. */
  readonly fault: number;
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

/** A latency percentile per bin, in milliseconds. Null if no ok operation ended in the bin. */
type Percentiles = readonly (number | null)[];

export interface KindLatency {
  /** The operations' function; null for all the rarer ones together. */
  readonly f: string | null;
  readonly binNs: number;
  readonly p50: Percentiles;
  readonly p95: Percentiles;
  readonly p99: Percentiles;
  readonly max: Percentiles;
}

export interface ChartSeries extends Bins {
  readonly availability: Availability;
  /** Of all kinds of operation together. */
  readonly p99: Percentiles;
  /** The most frequent kind comes first. */
  readonly kinds: readonly KindLatency[];
  /** Points for the scatter plot. Operations that fall in the same grid cell share one point. */
  readonly latency: { readonly ok: readonly Point[]; readonly fail: readonly Point[]; readonly info: readonly Point[] };
  /** How many entries each node's commit index lags behind the highest known index. */
  readonly commitLag: { readonly [node: string]: readonly Point[] };
  readonly recoveries: readonly FaultRecovery[];
  /** Percentiles of all ok answers, in nanoseconds; null without any. */
  readonly overall: { readonly p50: number; readonly p95: number; readonly p99: number; readonly max: number } | null;
}

export function computeChartSeries(
  operations: readonly Operation[],
  faults: readonly FaultRecord[],
  events: readonly NodeEvent[],
  durationNs: number,
): ChartSeries {
  const end = endOf(operations, durationNs);
  const { binNs, ...counts } = countPerBin(operations, end, BINS);
  const binOf = (operation: Operation): number =>
    Math.min(BINS - 1, Math.max(0, Math.floor(endTimeOf(operation) / binNs)));
  const cells = { ok: new Map<number, Point>(), fail: new Map<number, Point>(), info: new Map<number, Point>() };
  const completed = operations.filter(({ completedAt }) => completedAt !== null);
  for (const operation of completed) {
    const latency = toPlottableMs(latencyOf(operation));
    // Pack the cell's column (time) and row (latency) into one key. There are far fewer than 1000 rows.
    const cell = binOf(operation) * 1000 + Math.floor(Math.log10(latency * 1e6) * CELLS_PER_DECADE);
    const map = cells[operation.outcome];
    if (!map.has(cell)) map.set(cell, [round(endTimeOf(operation) / 1e6, 1), roundToFourDigits(latency)]);
  }
  const oks = completed.filter(({ outcome }) => outcome === 'ok');
  const percentilesOf = (group: readonly Operation[], binsPerPoint: number): Omit<KindLatency, 'f'> => {
    const byBin = Map.groupBy(group, (operation) => Math.floor(binOf(operation) / binsPerPoint));
    const bins = Array.from({ length: BINS / binsPerPoint }, (_, bin) => sortedLatencies(byBin.get(bin) ?? []));
    const line = (permille: number): Percentiles =>
      bins.map((list) => (list.length === 0 ? null : roundToFourDigits(toPlottableMs(percentile(list, permille)))));
    return { binNs: binNs * binsPerPoint, p50: line(500), p95: line(950), p99: line(990), max: line(1000) };
  };
  const latencies = sortedLatencies(oks);
  const latencyAt = (permille: number): number => percentile(latencies, permille);
  const overall =
    latencies.length === 0
      ? null
      : { p50: latencyAt(500), p95: latencyAt(950), p99: latencyAt(990), max: latencyAt(1000) };
  return {
    binNs,
    ...counts,
    availability: computeAvailability(operations, end, overall?.p95 ?? 0),
    p99: percentilesOf(oks, 1).p99,
    kinds: groupByFunction(oks).map(([f, group]) => ({ f, ...percentilesOf(group, BINS_PER_KIND_BIN) })),
    latency: { ok: [...cells.ok.values()], fail: [...cells.fail.values()], info: [...cells.info.values()] },
    commitLag: computeCommitLag(events),
    recoveries: measureRecoveries(operations, faults, end),
    overall,
  };
}

const latencyOf = (operation: Operation): number => endTimeOf(operation) - operation.invokedAt;

const sortedLatencies = (operations: readonly Operation[]): Float64Array =>
  new Float64Array(operations.map(latencyOf)).sort();

/** Converts a latency to milliseconds for a logarithmic axis, which cannot show zero. */
const toPlottableMs = (ns: number): number => Math.max(1, ns) / 1e6;

const roundToFourDigits = (value: number): number => Number(value.toPrecision(4));

function groupByFunction(operations: readonly Operation[]): (readonly [f: string | null, readonly Operation[]])[] {
  const kinds = [...Map.groupBy(operations, ({ f }) => f)].sort(([, a], [, b]) => b.length - a.length);
  if (kinds.length <= KINDS_MAX) return kinds;
  return [...kinds.slice(0, KINDS_MAX - 1), [null, kinds.slice(KINDS_MAX - 1).flatMap(([, group]) => group)]];
}

/**
 * Counts completed operations in short time bins, so that the page can show activity even where it omits operations.
 */
export interface Density extends Bins {
  /** The largest count in any bin. */
  readonly peak: number;
}

export function computeDensity(operations: readonly Operation[], durationNs: number): Density {
  const bins = countPerBin(operations, endOf(operations, durationNs), DENSITY_BINS);
  const sums = bins.ok.map((ok, i) => ok + (bins.fail[i] ?? 0) + (bins.info[i] ?? 0));
  return { ...bins, peak: Math.max(1, ...sums) };
}

const endOf = (operations: readonly Operation[], durationNs: number): number =>
  operations.reduce((end, operation) => Math.max(end, endTimeOf(operation)), durationNs);

function countPerBin(operations: readonly Operation[], endNs: number, count: number): Bins {
  const binNs = Math.max(1, Math.ceil((endNs + 1) / count));
  const zeros = (): number[] => new Array<number>(count).fill(0);
  const counts = { ok: zeros(), fail: zeros(), info: zeros() };
  for (const operation of operations)
    counts[operation.outcome][Math.max(0, Math.floor(endTimeOf(operation) / binNs))]!++;
  return { binNs, ...counts };
}

/** Nearest-rank percentile of a sorted, non-empty list. */
function percentile(sorted: Float64Array, permille: number): number {
  return sorted[Math.max(0, Math.ceil((permille / 1000) * sorted.length) - 1)] as number;
}

function round(value: number, digits: number): number {
  const factor = 10 ** digits;
  return Math.round(value * factor) / factor;
}

/** Keeps only the points needed to draw the line: its ends, and those on either side of a change. */
function dropRedundantPoints(points: readonly Point[]): readonly Point[] {
  return points.filter((point, i) => {
    const before = points[i - 1];
    const after = points[i + 1];
    return before === undefined || after === undefined || before[1] !== point[1] || after[1] !== point[1];
  });
}

function computeCommitLag(events: readonly NodeEvent[]): ChartSeries['commitLag'] {
  const lag = new Map<string, Point[]>();
  let highest = 0;
  for (const { kind, node, at, commitIndex } of [...events].sort((a, b) => a.at - b.at)) {
    if (commitIndex === null || kind !== 'status') continue;
    highest = Math.max(highest, commitIndex);
    lag.getOrInsert(node, []).push([round(at / 1e6, 1), highest - commitIndex]);
  }
  return Object.fromEntries([...lag.keys()].sort().map((node) => [node, dropRedundantPoints(lag.get(node) ?? [])]));
}

/**
 * Recovery time runs from the end of a fault to the first half second in which ok answers reach half the usual rate.
 * The usual rate is the median of the fault-free bins. Empty if there are no such bins or that rate is zero.
 */
function measureRecoveries(
  operations: readonly Operation[],
  faults: readonly FaultRecord[],
  endNs: number,
): FaultRecovery[] {
  const bins = new Array<number>(Math.ceil((endNs + 1) / RECOVERY_BIN_NS)).fill(0);
  let lastBin = 0;
  for (const operation of operations) {
    if (operation.outcome !== 'ok' || operation.completedAt === null) continue;
    const bin = Math.floor(operation.completedAt / RECOVERY_BIN_NS);
    bins[bin] = (bins[bin] ?? 0) + 1;
    lastBin = Math.max(lastBin, bin);
  }
  const faultFreeCounts = bins
    .filter((_, i) => i < lastBin && !faults.some((fault) => overlapsBin(fault, i)))
    .sort((a, b) => a - b);
  const usualCount = faultFreeCounts[Math.floor(faultFreeCounts.length / 2)] ?? 0;
  if (usualCount === 0) return [];
  return faults.map((fault) => {
    const end = fault.endedAt ?? endNs;
    return { fault: fault.index, recoveredAfterNs: measureRecoveryNs(bins, usualCount, end, lastBin) };
  });
}

function overlapsBin(fault: FaultRecord, bin: number): boolean {
  return (
    fault.startedAt < (bin + 1) * RECOVERY_BIN_NS && (fault.endedAt === null || fault.endedAt >= bin * RECOVERY_BIN_NS)
  );
}

function measureRecoveryNs(bins: readonly number[], usualCount: number, end: number, lastBin: number): number | null {
  const first = Math.floor(end / RECOVERY_BIN_NS);
  for (let bin = first; bin <= lastBin; bin++) {
    let sum = 0;
    const until = Math.min(bin + RECOVERY_BINS, lastBin + 1);
    for (let i = bin; i < until; i++) sum += bins[i] ?? 0;
    if (sum * 2 >= usualCount * (until - bin)) return bin === first ? 0 : bin * RECOVERY_BIN_NS - end;
  }
  return null;
}
