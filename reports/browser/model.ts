/**
 * Indexes a report's embedded data for the timeline, once, when the page loads. Client operations are arranged in lanes
 * (rows) and node states in spans, both sorted for binary search. Times are nanoseconds since the trial began.
 */

import type { FaultPeriod } from '../../diagnosis/faults/periods.ts';
import { findConcurrentLeaders, type LeaderOverlap } from '../../diagnosis/nodes/concurrent-leaders.ts';
import { buildNodeSpans, type NodeSpan } from '../../diagnosis/nodes/timeline.ts';
import { countLeading } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import type { MessageRecord, NodeEvent } from '../../history/trial-records.ts';
import { chooseTimeScale, refineToDistinguish, type TimeScale } from '../times.ts';
import { unpackLocation } from '../trial/page-data/locations.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { letterOf } from '../wording.ts';

/** Maximum number of lanes. Any further clients share the last one. */
const LANES_MAX = 240;
/** Above this many lanes, even unrelated clients share a lane if they do not overlap. */
const UNSHARED_LANES_MAX = 64;

/**
 * One row of the timeline. It holds processes that ran one after another, usually on the same client thread. Times and
 * outcomes are copied into typed arrays, because every frame iterates over all visible operations.
 */
export interface ClientLane {
  /** Sorted by invocation time. */
  readonly operations: readonly Operation[];
  readonly starts: Float64Array;
  readonly ends: Float64Array;
  /** Running maximum of `ends`, for binary search. */
  readonly maxEnds: Float64Array;
  /** Each operation's outcome, as an index into OUTCOMES. */
  readonly outcomes: Uint8Array;
  /** The lane's processes in order. A client gets a new process number after each unknown outcome. */
  readonly processes: readonly LaneProcess[];
}

export interface LaneProcess {
  readonly process: number;
  readonly from: number;
}

export const OUTCOMES = ['ok', 'fail', 'info'] as const;

export interface TimelineModel {
  readonly page: PageData;
  /** The format of timestamps. */
  readonly scale: TimeScale;
  /** Length of the trial in nanoseconds, extended to cover every operation. */
  readonly end: number;
  readonly byIndex: ReadonlyMap<number, Operation>;
  /** The letters that the first anomaly's proof gives its operations. */
  readonly letters: ReadonlyMap<number, string>;
  readonly lanes: readonly ClientLane[];
  readonly laneOf: ReadonlyMap<number, number>;
  /**
   * Whether different clients share a lane. Otherwise each lane is one client, renumbered after each unknown outcome.
   */
  readonly sharesLanes: boolean;
  readonly nodes: readonly string[];
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
  readonly leaderOverlaps: readonly LeaderOverlap[];
  readonly events: ReadonlyMap<string, readonly NodeEvent[]>;
  readonly messages: readonly MessageRecord[];
  readonly messageTypes: readonly string[];
  readonly keys: readonly string[];
  /** The periods in which faults were active, sorted by start. Each is drawn as a band. */
  readonly bands: readonly FaultPeriod[];
  readonly faultKinds: readonly string[];
}

/** Returns the time at which a bar ends. An unanswered call extends to the end of the record. */
export function endOf(operation: Operation, end: number): number {
  return operation.completedAt ?? end;
}

/** Locates an operation in the file from which the history was imported, e.g. "line 5". */
export function sourceLocationOf({ page }: TimelineModel, { index }: Operation): string | null {
  const { places: locations } = page;
  return (
    locations &&
    unpackLocation(
      locations,
      countLeading(page.operations, (operation) => operation.index < index),
    )
  );
}

export function buildTimelineModel(page: PageData): TimelineModel {
  let end = page.trial.durationNs;
  const keyCounts = new Map<string, number>();
  for (const operation of page.operations) {
    const last = operation.completedAt ?? operation.invokedAt;
    if (last > end) end = last;
    if (operation.key !== null) keyCounts.set(operation.key, (keyCounts.get(operation.key) ?? 0) + 1);
  }
  end = Math.max(end, 1);
  const events = Map.groupBy(
    [...page.nodeEvents].sort((a, b) => a.at - b.at),
    (event) => event.node,
  );
  const nodes = [...new Set([...page.trial.nodes, ...events.keys()])];
  const spans = buildNodeSpans(page.nodeEvents, end);
  const { lanes, laneOf, sharesLanes } = assignLanes(page.operations, end);
  const messages = [...page.messages].sort((a, b) => a.sentAt - b.sentAt);
  return {
    page,
    scale: page.scale,
    end,
    byIndex: new Map(page.operations.map((operation) => [operation.index, operation])),
    letters: new Map(page.letters.map((index, i) => [index, letterOf(i)])),
    lanes,
    laneOf,
    sharesLanes,
    nodes,
    spans,
    leaderOverlaps: findConcurrentLeaders(spans),
    events,
    messages,
    messageTypes: [...new Set(messages.map((message) => message.type))].sort(),
    keys: [...keyCounts.keys()].sort(new Intl.Collator('en', { numeric: true }).compare),
    bands: page.faults.toSorted((a, b) => a.startedAt - b.startedAt),
    faultKinds: [...new Set(page.faults.map((fault) => fault.kind))].sort(),
  };
}

/** A window's start and end are shown to a precision of 1/50 of its length. */
export const WINDOW_RESOLUTION = 50;

/**
 * Picks a time format that can distinguish `resolution` points in the window. For the cursor, pass one point per pixel.
 */
export function chooseWindowScale(
  { page }: TimelineModel,
  { from, to }: { readonly from: number; readonly to: number },
  resolution: number,
): TimeScale {
  return refineToDistinguish(chooseTimeScale(page.trial.durationNs, page.trial), 0, (to - from) / resolution);
}

/**
 * Assigns processes to lanes. Normally a lane is reused only after its process ended with an unknown outcome. If that
 * needs too many lanes, each process takes the first lane that is free from its first call to its last answer.
 */
function assignLanes(
  operations: readonly Operation[],
  end: number,
): Pick<TimelineModel, 'lanes' | 'laneOf' | 'sharesLanes'> {
  const unshared = packLanes(operations, end, false);
  const sharesLanes = unshared.lists.length > UNSHARED_LANES_MAX;
  const { lists, laneOf } = sharesLanes ? packLanes(operations, end, true) : unshared;
  return { lanes: lists.map((list) => buildLane(list, end)), laneOf, sharesLanes };
}

interface LanePacking {
  readonly lists: readonly (readonly Operation[])[];
  readonly laneOf: ReadonlyMap<number, number>;
}

function packLanes(operations: readonly Operation[], end: number, canShare: boolean): LanePacking {
  const lastByProcess = new Map<number, Operation>();
  for (const operation of operations) {
    const before = lastByProcess.get(operation.process);
    if (before === undefined || endOf(operation, end) >= endOf(before, end))
      lastByProcess.set(operation.process, operation);
  }
  const lists: Operation[][] = [];
  const freeFrom: number[] = [];
  const laneOf = new Map<number, number>();
  for (const operation of operations) {
    let lane = laneOf.get(operation.process);
    if (lane === undefined) {
      lane = freeFrom.findIndex((from) => from <= operation.invokedAt);
      if (lane < 0) lane = Math.min(lists.length, LANES_MAX - 1);
      laneOf.set(operation.process, lane);
      const final = lastByProcess.get(operation.process);
      freeFrom[lane] =
        final !== undefined && (canShare || final.outcome === 'info') ? endOf(final, end) : Number.POSITIVE_INFINITY;
      lists[lane] ??= [];
    }
    lists[lane]?.push(operation);
  }
  return { lists, laneOf };
}

function buildLane(operations: readonly Operation[], end: number): ClientLane {
  const starts = new Float64Array(operations.length);
  const ends = new Float64Array(operations.length);
  const maxEnds = new Float64Array(operations.length);
  const outcomes = new Uint8Array(operations.length);
  const processes: LaneProcess[] = [];
  let latest = 0;
  operations.forEach((operation, i) => {
    starts[i] = operation.invokedAt;
    ends[i] = endOf(operation, end);
    latest = Math.max(latest, ends[i] as number);
    maxEnds[i] = latest;
    outcomes[i] = OUTCOMES.indexOf(operation.outcome);
    if (processes.at(-1)?.process !== operation.process)
      processes.push({ process: operation.process, from: operation.invokedAt });
  });
  return { operations, starts, ends, maxEnds, outcomes, processes };
}
