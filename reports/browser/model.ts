/**
 * Indexes the record for the timeline. Clients are arranged in lanes and node states in spans, both sorted for binary
 * search.
 */

import { countLeading, groupBy } from '../../history/lists.ts';
import type { Operation } from '../../history/operation.ts';
import type { MessageRecord, NodeEvent } from '../../history/trial-records.ts';
import { scaleOf, type TimeScale, tellingApart } from '../times.ts';
import { concurrentLeaders, type LeadersAtOnce } from '../trial/nodes/concurrent-leaders.ts';
import { type NodeSpan, nodeSpans } from '../trial/nodes/timeline.ts';
import type { PageData, PageFault } from '../trial/page-data/page-data.ts';
import { placeAt } from '../trial/page-data/places.ts';
import { letter } from '../wording.ts';

/** Maximum number of lanes. Any further clients share the last one. */
const LANES_MAX = 240;
/** Above this many lanes, even unrelated clients share a lane if they do not overlap. */
const LANES_APART_MAX = 64;

/**
 * One row of the timeline. It holds processes that ran one after another, usually on the same client thread. Times and
 * outcomes are copied into typed arrays, because every frame iterates over all visible operations.
 */
export interface Lane {
  /** Sorted by invocation time. */
  readonly operations: readonly Operation[];
  readonly starts: Float64Array;
  readonly ends: Float64Array;
  /** Running maximum of `ends`, for binary search. */
  readonly reached: Float64Array;
  /** Each operation's outcome, as an index into OUTCOMES. */
  readonly outcomes: Uint8Array;
  /** The lane's processes in order. A client gets a new process number after each unknown outcome. */
  readonly tenures: readonly Tenure[];
}

export interface Tenure {
  readonly process: number;
  readonly from: number;
}

export const OUTCOMES = ['ok', 'fail', 'info'] as const;

export interface Model {
  readonly page: PageData;
  /** The format of timestamps. */
  readonly scale: TimeScale;
  /** Length of the trial in nanoseconds, extended to cover every operation. */
  readonly end: number;
  readonly byIndex: ReadonlyMap<number, Operation>;
  /** The letters that the first anomaly's proof gives its operations. */
  readonly letters: ReadonlyMap<number, string>;
  readonly lanes: readonly Lane[];
  readonly laneOf: ReadonlyMap<number, number>;
  /**
   * Whether different clients share a lane. Otherwise each lane is one client, renumbered after each unknown outcome.
   */
  readonly sharesLanes: boolean;
  readonly nodes: readonly string[];
  readonly spans: ReadonlyMap<string, readonly NodeSpan[]>;
  readonly atOnce: readonly LeadersAtOnce[];
  readonly events: ReadonlyMap<string, readonly NodeEvent[]>;
  readonly messages: readonly MessageRecord[];
  readonly messageTypes: readonly string[];
  readonly keys: readonly string[];
  /** The faults' bands, in order of time. */
  readonly bands: readonly PageFault[];
  readonly faultKinds: readonly string[];
}

/** Returns the time at which a bar ends. An unanswered call extends to the end of the record. */
export function endOf(operation: Operation, end: number): number {
  return operation.completedAt ?? end;
}

/** Where an operation stands in its file: "line 5". */
export function placeOf({ page }: Model, { index }: Operation): string | null {
  return (
    page.places &&
    placeAt(
      page.places,
      countLeading(page.operations, (one) => one.index < index),
    )
  );
}

export function modelOf(page: PageData): Model {
  let end = page.trial.durationNs;
  const keyCounts = new Map<string, number>();
  for (const operation of page.operations) {
    const last = operation.completedAt ?? operation.invokedAt;
    if (last > end) end = last;
    if (operation.key !== null) keyCounts.set(operation.key, (keyCounts.get(operation.key) ?? 0) + 1);
  }
  end = Math.max(end, 1);
  const events = groupBy(page.nodeEvents, (event) => event.node);
  const nodes = [...new Set([...page.trial.nodes, ...events.keys()])];
  const spans = nodeSpans(page.nodeEvents, end);
  const { lanes, laneOf, sharesLanes } = lanesOf(page.operations, end);
  const messages = [...page.messages].sort((a, b) => a.sentAt - b.sentAt);
  return {
    page,
    scale: page.scale,
    end,
    byIndex: new Map(page.operations.map((operation) => [operation.index, operation])),
    letters: new Map(page.letters.map((index, i) => [index, letter(i)])),
    lanes,
    laneOf,
    sharesLanes,
    nodes,
    spans,
    atOnce: concurrentLeaders(spans),
    events,
    messages,
    messageTypes: [...new Set(messages.map((message) => message.type))].sort(),
    keys: [...keyCounts.keys()].sort(new Intl.Collator('en', { numeric: true }).compare),
    bands: page.faults.toSorted((a, b) => a.startedAt - b.startedAt),
    faultKinds: [...new Set(page.faults.map((fault) => fault.kind))].sort(),
  };
}

/** A window's start and end are shown to a precision of 1/50 of its length. */
export const WINDOW_MOMENTS = 50;

/**
 * Picks a time format that can distinguish `moments` points in the window. For the cursor, pass one point per pixel.
 */
export function scaleWithin(
  { page }: Model,
  { from, to }: { readonly from: number; readonly to: number },
  moments: number,
): TimeScale {
  return tellingApart(scaleOf(page.trial.durationNs, page.trial), 0, (to - from) / moments);
}

/**
 * Assigns processes to lanes. Normally a lane is reused only after its process ended with an unknown outcome. If that
 * needs too many lanes, each process takes the first lane that is free from its first call to its last answer.
 */
function lanesOf(operations: readonly Operation[], end: number): Pick<Model, 'lanes' | 'laneOf' | 'sharesLanes'> {
  const apart = packed(operations, end, false);
  const sharesLanes = apart.lists.length > LANES_APART_MAX;
  const { lists, laneOf } = sharesLanes ? packed(operations, end, true) : apart;
  return { lanes: lists.map((list) => laneFrom(list, end)), laneOf, sharesLanes };
}

interface Packed {
  readonly lists: readonly (readonly Operation[])[];
  readonly laneOf: ReadonlyMap<number, number>;
}

function packed(operations: readonly Operation[], end: number, shared: boolean): Packed {
  const last = new Map<number, Operation>();
  for (const operation of operations) {
    const before = last.get(operation.process);
    if (before === undefined || endOf(operation, end) >= endOf(before, end)) last.set(operation.process, operation);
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
      const final = last.get(operation.process);
      freeFrom[lane] =
        final !== undefined && (shared || final.outcome === 'info') ? endOf(final, end) : Number.POSITIVE_INFINITY;
      lists[lane] ??= [];
    }
    lists[lane]?.push(operation);
  }
  return { lists, laneOf };
}

function laneFrom(operations: readonly Operation[], end: number): Lane {
  const starts = new Float64Array(operations.length);
  const ends = new Float64Array(operations.length);
  const reached = new Float64Array(operations.length);
  const outcomes = new Uint8Array(operations.length);
  const tenures: Tenure[] = [];
  let latest = 0;
  operations.forEach((operation, i) => {
    starts[i] = operation.invokedAt;
    ends[i] = endOf(operation, end);
    latest = Math.max(latest, ends[i] as number);
    reached[i] = latest;
    outcomes[i] = OUTCOMES.indexOf(operation.outcome);
    if (tenures.at(-1)?.process !== operation.process)
      tenures.push({ process: operation.process, from: operation.invokedAt });
  });
  return { operations, starts, ends, reached, outcomes, tenures };
}
