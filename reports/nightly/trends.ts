/**
 * Compares a nightly run with earlier ones: new failures, failures that stopped, and trends. These are pure functions
 * over stored runs. A run consists of items (trials and other checks), and a failure is recognised by its fingerprint.
 */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { ExpectedFailure, Fingerprint, NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { DEFAULT_LOOKBACK_RUNS, isCarried } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { formatCount, formatPercent } from '../../runtime/text.ts';
import { formatDuration } from '../times.ts';
import { type CommitRange, findCommitRange } from './commit-range.ts';
import {
  buildFailureHistories,
  collectSymptoms,
  type FailureHistory,
  findBundledExample,
  isComplete,
} from './failure-history.ts';
import { describeFailure, failureTitle } from './failure-text.ts';
import { nightlyOutcomeOf, selectCountedItems } from './outcome.ts';

/** All of a run's items that failed with the same fingerprint, or else the one that carries that failure. */
export interface NightlyFailure {
  readonly fingerprint: Fingerprint;
  /** In the order of the plan. */
  readonly items: readonly NightlyItem[];
  /** How often earlier runs had this failure. */
  readonly recurrence: FailureRecurrence;
  /** The titles of its other symptoms. */
  readonly aliases: readonly string[];
  readonly range: CommitRange | null;
  /** Its entry in the configuration, which may have expired. */
  readonly expected: ExpectedFailure | null;
}

export interface FailureRecurrence {
  /** How many earlier runs were compared, and how many of them had this failure. */
  readonly nights: number;
  readonly seenOn: number;
  /** The first and last dates on which the failure was seen; null if it is new. */
  readonly first: string | null;
  readonly last: string | null;
}

/** A failure that occurred in `seenOn` earlier runs, most recently on the date `last`, but not in this one. */
export interface EarlierFailure {
  readonly fingerprint: Fingerprint;
  readonly title: string;
  readonly seenOn: number;
  readonly last: string;
  /** The id of the run that closed it, if it is gone. */
  readonly closedBy?: string | undefined;
  /** A sentence with the result of replaying the failing trial in this run, if it was replayed. */
  readonly replay?: string | undefined;
}

/**
 * Groups a run's failures by fingerprint, violations first; among them new ones, and then exact replays. Looks each
 * one up in `earlier`, which must be oldest first.
 */
export function groupFailures(
  run: NightlyRun,
  earlier: readonly NightlyRun[],
  lookback = DEFAULT_LOOKBACK_RUNS,
): NightlyFailure[] {
  const runs = [...selectEarlierRuns(run, earlier, null), run];
  const listItems = ({ fingerprint, last }: FailureHistory): readonly NightlyItem[] =>
    last.run === run ? last.items : run.items.filter((item) => item.fingerprint?.id === fingerprint.id);
  const present = buildFailureHistories(runs, lookback).filter((history) => listItems(history).length > 0);
  const failures = present.map((history): NightlyFailure => {
    const { fingerprint, first } = history;
    const otherSymptoms = collectSymptoms(history).filter(({ id }) => id !== fingerprint.id);
    const expected = run.expected?.find(({ failure }) => failure === fingerprint.id) ?? null;
    return {
      fingerprint,
      items: listItems(history),
      recurrence: measureRecurrence(history, run, selectEarlierRuns(run, earlier, history.system), lookback),
      aliases: otherSymptoms.map(({ id, title }) => `${title} [${id}]`),
      range: first.items.some(isCarried) ? null : findCommitRange(history, runs),
      expected: expected?.hasExpired || listItems(history).some(({ isExpected }) => isExpected) ? expected : null,
    };
  });
  // Expected failures come last.
  const rank = (failure: NightlyFailure): number =>
    WORST_FIRST.indexOf(isExcused(failure) ? 'pass' : failure.fingerprint.outcome);
  const position = ({ items }: NightlyFailure): number => run.items.indexOf(items[0] as NightlyItem);
  const isExact = ({ items }: NightlyFailure): boolean => findBundledExample(items)?.isExact === true;
  return failures.sort(
    (a, b) =>
      rank(a) - rank(b) ||
      Number(isNew(b)) - Number(isNew(a)) ||
      Number(isExact(b)) - Number(isExact(a)) ||
      position(a) - position(b),
  );
}

function measureRecurrence(
  { fingerprint, occurrences }: FailureHistory,
  run: NightlyRun,
  earlier: readonly NightlyRun[],
  lookback: number,
): FailureRecurrence {
  // A rare failure that is still being replayed is not new, so extend the lookback to its previous occurrence.
  const previous = occurrences.findLast((occurrence) => occurrence.run !== run)?.run;
  const isReplayed = [...earlier.slice(-lookback), run].some(({ replays }) =>
    replays?.some((replay) => replay.failure === fingerprint.id),
  );
  const runsSincePrevious = previous !== undefined && isReplayed ? earlier.length - earlier.indexOf(previous) : 0;
  const comparedRuns = earlier.slice(-Math.max(lookback, runsSincePrevious));
  const failedRuns = comparedRuns.filter((other) => hasFailure(other, fingerprint.id));
  const first = failedRuns[0]?.date ?? null;
  const last = failedRuns.at(-1)?.date ?? null;
  return { nights: comparedRuns.length, seenOn: failedRuns.length, first, last };
}

/** The failures that this run's replays have closed, unless it has seen them since. */
export function findClosedFailures(run: NightlyRun, earlier: readonly NightlyRun[]): EarlierFailure[] {
  return (run.replays ?? []).flatMap(({ failure, isGone, closed, sentence }) => {
    if (!isGone || hasSymptom(run, failure)) return [];
    const seenIn = selectEarlierRuns(run, earlier, null).filter((other) => hasFailure(other, failure));
    const items = seenIn.at(-1)?.items.filter(({ fingerprint }) => fingerprint?.id === failure) ?? [];
    const fingerprint = closed?.fingerprint ?? items[0]?.fingerprint;
    if (!fingerprint) return [];
    const title = items.length > 0 ? describeFailure({ fingerprint, items }).title : failureTitle(fingerprint);
    return {
      fingerprint,
      title,
      seenOn: seenIn.length,
      last: seenIn.at(-1)?.date ?? closed?.lastSeen ?? run.date,
      closedBy: run.id,
      replay: sentence,
    };
  });
}

const hasSymptom = ({ items }: NightlyRun, id: string): boolean =>
  items.some(({ fingerprint, symptoms = [] }) => [fingerprint, ...symptoms].some((symptom) => symptom?.id === id));

/** Earlier failures that are gone. An incomplete run might still have found them, so it lists only those it closed. */
export function findGoneFailures(
  run: NightlyRun,
  earlier: readonly NightlyRun[],
  lookback = DEFAULT_LOOKBACK_RUNS,
): EarlierFailure[] {
  const closed = findClosedFailures(run, earlier);
  if (!isComplete(run)) return closed;
  const systems = new Set(run.items.map((item) => item.system ?? null));
  const isListed = (id: string): boolean =>
    hasSymptom(run, id) || closed.some(({ fingerprint }) => fingerprint.id === id);
  const others = buildFailureHistories([...selectEarlierRuns(run, earlier, null), run], lookback)
    .filter(({ closedBy, system, fingerprint }) => closedBy && systems.has(system) && !isListed(fingerprint.id))
    .map(({ fingerprint, occurrences, last, closedBy }) => {
      const { title } = describeFailure({ fingerprint, items: last.items });
      return { fingerprint, title, seenOn: occurrences.length, last: last.run.date, closedBy };
    });
  return [...closed, ...others];
}

/** Earlier failures that this run has not seen, and that no replay has shown to be gone. */
export const findOpenFailures = (run: NightlyRun, failures: readonly NightlyFailure[]): EarlierFailure[] =>
  failures.flatMap((failure) => {
    const { fingerprint, items, recurrence } = failure;
    const { title, example } = describeFailure(failure);
    const replay = run.replays?.find((one) => one.failure === fingerprint.id)?.sentence;
    return items.every(isCarried)
      ? { fingerprint, title, seenOn: recurrence.seenOn, last: example.lastSeen ?? run.date, replay }
      : [];
  });

/** Whether the configuration expects the failure, so that it does not fail the run. */
export const isExcused = ({ items }: NightlyFailure): boolean => items.every(({ isExpected }) => isExpected);

export function failureStateOf(failure: NightlyFailure): 'new' | 'open' | 'expected' | 'expired' {
  if (isExcused(failure)) return 'expected';
  if (failure.expected?.hasExpired) return 'expired';
  return isNew(failure) ? 'new' : 'open';
}

export const isNew = ({ recurrence, items }: NightlyFailure): boolean =>
  recurrence.seenOn === 0 && !items.some(isCarried);

/** Says whether a failure is new or known, e.g. "seen in 3 of the last 14 nightly runs, first on 2026-11-08". */
export function describeRecurrence({ nights, seenOn, first }: FailureRecurrence): string {
  if (nights === 0) return 'new, with no earlier nightly run to compare with';
  if (seenOn === 0) return `new, not seen in the last ${nights === 1 ? 'nightly run' : `${nights} nightly runs`}`;
  if (nights === 1) return `also seen in the previous nightly run, on ${first}`;
  return `seen in ${seenOn} of the last ${nights} nightly runs, first on ${first}`;
}

function hasFailure(run: NightlyRun, fingerprint: string): boolean {
  return run.items.some((item) => item.fingerprint?.id === fingerprint && !isCarried(item));
}

/** The earlier runs that tested `system`, or all earlier runs if it is null. */
function selectEarlierRuns(
  run: NightlyRun,
  earlier: readonly NightlyRun[],
  system: string | null,
): readonly NightlyRun[] {
  return earlier
    .filter((other) => other.id !== run.id && other.startedAt <= run.startedAt)
    .filter((other) => system === null || other.items.some((item) => item.system === system));
}

/** A run's cell in the strip of outcomes. `night` is the run's id. */
export interface OutcomeStripCell {
  readonly night: string;
  readonly date: string;
  readonly outcome: TrialOutcome;
  /** The number of different fingerprints. */
  readonly failures: number;
}

export function toStripCell(run: NightlyRun): OutcomeStripCell {
  const failures = new Set(run.items.flatMap(({ fingerprint }) => fingerprint?.id ?? [])).size;
  return { night: run.id, date: run.date, outcome: nightlyOutcomeOf(run), failures };
}

/** A run's value for each trend; null if it was not measured. */
export interface TrendPoint {
  readonly night: string;
  readonly date: string;
  readonly trials: number;
  /** Operations checked, including those of simulated seeds. */
  readonly operations: number;
  readonly seeds: number;
  /** Share of the run's checks that passed, 0 to 1: trials, hunts and their findings, regressions and canaries. */
  readonly passRate: number | null;
  /** Medians over the run's planned trials, real and simulated. Excludes the hunt. */
  readonly recoveryNs: number | null;
  readonly p99Ns: number | null;
  readonly checkMs: number | null;
  /** Maps each canary's name to the wall-clock milliseconds it took to catch, or to null if it was missed. */
  readonly canaries: { readonly [name: string]: number | null };
}

export function computeTrendPoint(run: NightlyRun): TrendPoint {
  const trials = run.items.filter(({ kind, state }) => kind === 'trial' && state === 'done');
  const checks = selectCountedItems(run.items).filter(({ state }) => run.endedAt !== null || state === 'done');
  const passed = checks.filter(({ outcome }) => outcome === 'pass').length;
  const isTested = checks.some(({ kind }) => kind === 'trial' || kind === 'hunt');
  const canaries: Record<string, number | null> = {};
  for (const item of run.items)
    if (item.kind === 'canary' && item.state === 'done') canaries[item.id] = slowestDetectionMs(canaries, item);
  const sum = (measure: (item: NightlyItem) => number): number =>
    run.items.reduce((total, item) => total + measure(item), 0);
  const median = (measure: (item: NightlyItem) => number | null): number | null =>
    medianOf(trials.map(measure).filter((value) => value !== null));
  return {
    night: run.id,
    date: run.date,
    trials: trials.length,
    operations: sum(({ measures }) => measures.operations),
    seeds: sum(({ measures }) => measures.seeds),
    passRate: isTested ? passed / checks.length : null,
    recoveryNs: median(({ measures }) => measures.recoveryNs),
    p99Ns: median(({ measures }) => measures.p99Ns),
    checkMs: median(({ measures }) => measures.checkMs),
    canaries,
  };
}

/** Every shard runs its own canaries. Returns the slowest detection time, or null if any shard missed the canary. */
function slowestDetectionMs(
  known: { readonly [name: string]: number | null },
  { id, measures }: NightlyItem,
): number | null {
  const before = known[id];
  if (before === null || measures.detectedMs === null) return null;
  return Math.max(before ?? 0, measures.detectedMs);
}

/** A trend's name, unit and points, oldest first. */
export interface Trend {
  readonly name: string;
  readonly unit: 'count' | 'share' | 'ns' | 'ms';
  readonly points: readonly { readonly night: string; readonly date: string; readonly value: number | null }[];
}

/** Computes all trends, including the time taken to catch each canary. Pass the runs oldest first. */
export function computeTrends(runs: readonly NightlyRun[]): Trend[] {
  const points = runs.map(computeTrendPoint);
  const trend = (name: string, unit: Trend['unit'], measure: (point: TrendPoint) => number | null): Trend => ({
    name,
    unit,
    points: points.map((point) => ({ night: point.night, date: point.date, value: measure(point) })),
  });
  const canaries = [...new Set(points.flatMap((point) => Object.keys(point.canaries)))].sort();
  return [
    trend('trials', 'count', ({ trials }) => trials),
    trend('pass rate', 'share', ({ passRate }) => passRate),
    trend('operations judged', 'count', ({ operations }) => operations),
    trend('seeds', 'count', ({ seeds }) => seeds),
    trend('recovery time', 'ns', ({ recoveryNs }) => recoveryNs),
    trend('p99 latency', 'ns', ({ p99Ns }) => p99Ns),
    trend('checker time', 'ms', ({ checkMs }) => checkMs),
    ...canaries.map((name) => trend(`${name} caught after`, 'ms', (point) => point.canaries[name] ?? null)),
  ];
}

export function formatTrendValue(unit: Trend['unit'], value: number | null): string {
  if (value === null) return '–';
  switch (unit) {
    case 'count':
      return formatCount(value);
    case 'share':
      return formatPercent(value, 1);
    case 'ns':
      return formatDuration(value);
    case 'ms':
      return formatDuration(value * 1e6);
  }
}

function medianOf(values: readonly number[]): number | null {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  if (sorted.length === 0) return null;
  return sorted.length % 2 === 1 ? (sorted[middle] ?? null) : ((sorted[middle - 1] ?? 0) + (sorted[middle] ?? 0)) / 2;
}
