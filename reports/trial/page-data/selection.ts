/**
 * Chooses which operations, messages and node events of a long trial its report embeds, preferring those that are
 * relevant to its anomalies. An anomaly's core is the minimal set of operations that proves it.
 */

import type { Verdict } from '../../../checker/verdict.ts';
import { diagnose } from '../../../diagnosis/diagnose.ts';
import { MESSAGES_MAX, NEAR_NS } from '../../../diagnosis/focus.ts';
import { groupByKey, keepLowestRanked } from '../../../history/lists.ts';
import type { Operation } from '../../../history/operation.ts';
import type { FaultRecord, MessageRecord, NodeEvent } from '../../../history/trial-records.ts';
import { isPolledStatus } from '../../../history/trial-records.ts';
import type { TrialData } from '../trial-data.ts';
import { findPerKeyModel } from './judging.ts';
import type { PageSample } from './page-data.ts';

/** The page includes every operation if there are at most this many. */
export const OPERATIONS_MAX = 100_000;
/** Of a longer history it includes this many. A sample gains little from being larger, and the page opens later. */
export const SAMPLE_MAX = 60_000;
export const NODE_EVENTS_MAX = 20_000;
/** Whole keys are sampled only if they fill this share of the limit. Otherwise the timeline would be nearly empty. */
const FILLED_MIN = 1 / 4;
/** Larger than any distance in nanoseconds, so that events which repeat a node's state rank last. */
const UNCHANGED_STATE_PENALTY = 1e18;

export interface Selected<T> {
  readonly shown: readonly T[];
  readonly total: number;
}

export interface SelectedOperations extends Selected<Operation> {
  readonly keys: PageSample['sampledKeys'];
}

/** Selects at most `max` operations: whole keys if that is possible, because they can be judged without the others. */
export function selectOperations(data: TrialData, max: number = OPERATIONS_MAX): SelectedOperations {
  const { operations, verdict } = data;
  const total = operations.length;
  if (total <= max) return { shown: operations, total, keys: null };
  const cores = new Set(diagnose(data).anomalies.flatMap((anomaly) => anomaly.core));
  const failing = new Set(verdict.keys.filter((key) => key.valid !== true).map((key) => key.key));
  for (const anomaly of verdict.anomalies) failing.add(anomaly.key);
  const whole = findPerKeyModel(data) === null ? null : sampleWholeKeys(data, cores, failing, max);
  return { total, ...(whole ?? { shown: sampleSingleOperations(data, cores, failing, max), keys: null }) };
}

/**
 * Takes the failed and undecided keys, then those used near an anomaly, then an even sample of the rest. Null if the
 * first do not fit.
 */
function sampleWholeKeys(
  data: TrialData,
  cores: ReadonlySet<number>,
  failing: ReadonlySet<string | null>,
  max: number,
): Omit<SelectedOperations, 'total'> | null {
  const distanceOf = data.verdict.anomalies.length > 0 ? createDistanceMeasure(data) : () => Number.POSITIVE_INFINITY;
  const keys = [...groupByKey(data.operations)].map(([key, operations]) => ({
    key,
    size: operations.length,
    isNeeded: failing.has(key) || operations.some(({ index }) => cores.has(index)),
    distance: operations.reduce(
      (least, { invokedAt }) => Math.min(least, distanceOf(invokedAt)),
      Number.POSITIVE_INFINITY,
    ),
  }));
  // A model that splits keys further, such as a set by element, reports its parts under other names.
  const keyNames = new Set(keys.map(({ key }) => key));
  if (data.verdict.keys.some(({ key, valid }) => valid === 'unknown' && !keyNames.has(key))) return null;
  const taken = new Set<string | null>();
  let capacity = max;
  const take = ({ key, size }: (typeof keys)[number]): void => {
    taken.add(key);
    capacity -= size;
  };
  keys.filter(({ isNeeded }) => isNeeded).forEach(take);
  if (capacity < 0) return null;
  const nearby = keys.filter(({ isNeeded, distance }) => !isNeeded && distance <= NEAR_NS);
  for (const key of nearby.sort((a, b) => a.distance - b.distance)) if (key.size <= capacity) take(key);
  const rest = keys.filter(({ key }) => !taken.has(key));
  const share = capacity / rest.reduce((sum, { size }) => sum + size, 0);
  // Each key earns credit in proportion to its size, and is taken if the credit covers it. This spreads the sample
  // evenly.
  let credit = 0;
  for (const key of rest) {
    credit += key.size * share;
    if (key.size > credit) continue;
    credit -= key.size;
    take(key);
  }
  if (max - capacity < FILLED_MIN * max) return null;
  return {
    shown: data.operations.filter(({ key }) => taken.has(key)),
    keys: { shown: taken.size, total: keys.length },
  };
}

/**
 * Operations in cores, on failed or undecided keys, or near anomalies have priority. Any room left is filled with an
 * even sample of the rest. If too many have priority, those nearest in time to an anomaly win.
 */
function sampleSingleOperations(
  data: TrialData,
  cores: ReadonlySet<number>,
  keys: ReadonlySet<string | null>,
  max: number,
): Operation[] {
  const { operations } = data;
  const distanceOf = createDistanceMeasure(data);
  const wanted: Operation[] = [];
  const rest: Operation[] = [];
  for (const operation of operations) {
    const hasPriority =
      cores.has(operation.index) ||
      keys.has(operation.key) ||
      (data.verdict.anomalies.length > 0 && distanceOf(operation.invokedAt) <= NEAR_NS);
    (hasPriority ? wanted : rest).push(operation);
  }
  const shown =
    wanted.length > max
      ? keepLowestRanked(wanted, max, (operation) =>
          cores.has(operation.index) ? -1 : distanceOf(operation.invokedAt),
        )
      : wanted.concat(sampleEvenly(rest, max - wanted.length));
  return shown.sort((a, b) => a.index - b.index);
}

export function selectMessages(data: TrialData): Selected<MessageRecord> {
  const distanceOf = createDistanceMeasure(data);
  return {
    shown: keepLowestRanked(data.messages, MESSAGES_MAX, (message) => distanceOf(message.sentAt)),
    total: data.messageTotal ?? data.messages.length,
  };
}

/** If there are too many events, first drops those with no visible change, such as a repeated status. */
export function selectNodeEvents(data: TrialData): Selected<NodeEvent> {
  const distanceOf = createDistanceMeasure(data);
  const last = new Map<string, string>();
  const rank = new Map<NodeEvent, number>();
  for (const event of data.nodeEvents) {
    const state = `${event.kind} ${event.role} ${event.term}`;
    rank.set(
      event,
      (last.get(event.node) === state && !isPolledStatus(event) ? UNCHANGED_STATE_PENALTY : 0) + distanceOf(event.at),
    );
    last.set(event.node, state);
  }
  return {
    shown: keepLowestRanked(data.nodeEvents, NODE_EVENTS_MAX, (event) => rank.get(event) ?? 0),
    total: data.nodeEvents.length,
  };
}

/**
 * Returns the anomalies' times in nanoseconds. Falls back to the faults' start times, and then to the middle of the
 * trial.
 */
export function listTimesOfInterest(
  verdict: Verdict,
  faults: readonly FaultRecord[],
  durationNs: number,
): readonly number[] {
  const times = verdict.anomalies.slice(0, 200).map((anomaly) => anomaly.at);
  if (times.length === 0) times.push(...faults.slice(0, 200).map((fault) => fault.startedAt));
  return times.length === 0 ? [durationNs / 2] : times;
}

/** Returns a function that gives a time's distance from the nearest of `listTimesOfInterest`. */
export function createDistanceMeasure({ verdict, faults, trial }: TrialData): (at: number) => number {
  const times = listTimesOfInterest(verdict, faults, trial.durationNs);
  return (at) => {
    let least = Number.POSITIVE_INFINITY;
    for (const time of times) least = Math.min(least, Math.abs(at - time));
    return least;
  };
}

function sampleEvenly<T>(items: readonly T[], capacity: number): T[] {
  if (capacity <= 0) return [];
  const step = Math.max(1, Math.ceil(items.length / capacity));
  return items.filter((_, i) => i % step === 0);
}
