/**
 * Compares a night with earlier ones: new failures, failures that stopped, and trends. Pure functions over stored
 * nights.
 */

import { WORST_FIRST } from '../../history/outcome.ts';
import type { ExpectedFailure, Fingerprint, NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import type { TrialOutcome } from '../../history/trial-records.ts';
import { duration } from '../times.ts';
import { count, percent } from '../wording.ts';
import { type CommitRange, commitRangeOf } from './commit-range.ts';
import { type FailureHistory, failureHistories, MEMORY_NIGHTS, symptomsSeen } from './failure-history.ts';
import { countedItems, outcomeOfNight } from './outcome.ts';
import { systemOfItem } from './systems.ts';

/** All of a night's items that failed with the same fingerprint. */
export interface NightFailure {
  readonly fingerprint: Fingerprint;
  /** In the order of the plan. */
  readonly items: readonly NightlyItem[];
  readonly memory: Memory;
  /** The titles of its other symptoms. */
  readonly aliases: readonly string[];
  readonly range: CommitRange | null;
  /** Its entry in the configuration, which may have expired. */
  readonly expected: ExpectedFailure | null;
}

export interface Memory {
  /** How many earlier nights were compared, and how many of them had this failure. */
  readonly nights: number;
  readonly seenOn: number;
  /** The first and last dates on which the failure was seen; null if it is new. */
  readonly first: string | null;
  readonly last: string | null;
}

/** A failure that occurred on an earlier night, but not on this one. */
export interface GoneFailure {
  readonly fingerprint: Fingerprint;
  readonly seenOn: number;
  readonly last: string;
  /** What came of this night's replay, if there was one. */
  readonly replay?: string | undefined;
}

/**
 * Groups a night's failures by fingerprint, violations first. Looks each one up in `earlier`, which must be oldest
 * first.
 */
export function failuresOf(night: NightlyRun, earlier: readonly NightlyRun[], nights = MEMORY_NIGHTS): NightFailure[] {
  const all = [...before(night, earlier, null), night];
  const present = failureHistories(all, nights).filter(({ last }) => last.night === night);
  const failures = present.map((history): NightFailure => {
    const { fingerprint, last } = history;
    const others = symptomsSeen(history).filter(
      ({ id, title }) => id !== fingerprint.id && title !== fingerprint.title,
    );
    const expected = night.expected?.find(({ failure }) => failure === fingerprint.id) ?? null;
    return {
      fingerprint,
      items: last.items,
      memory: memoryOf(history, before(night, earlier, history.system), nights),
      aliases: [...new Set(others.map(({ title }) => title))],
      range: commitRangeOf(history, all),
      expected: fingerprint.outcome === 'violation' ? expected : null,
    };
  });
  // What fails the night comes before what was expected.
  const rank = ({ fingerprint, items }: NightFailure): number =>
    WORST_FIRST.indexOf(items.every(({ isExpected }) => isExpected) ? 'pass' : fingerprint.outcome);
  const position = ({ items }: NightFailure): number => night.items.indexOf(items[0] as NightlyItem);
  return failures.sort((a, b) => rank(a) - rank(b) || position(a) - position(b));
}

function memoryOf({ fingerprint, sightings }: FailureHistory, earlier: readonly NightlyRun[], nights: number): Memory {
  // Replays keep a rare failure open for longer than the usual number of nights.
  const previous = sightings.at(-2)?.night;
  const isReplayed = earlier
    .slice(-nights)
    .some(({ replays }) => replays?.some((one) => one.failure === fingerprint.id));
  const reach = previous !== undefined && isReplayed ? earlier.length - earlier.indexOf(previous) : 0;
  const remembered = earlier.slice(-Math.max(nights, reach));
  const having = remembered.filter((other) => has(other, fingerprint.id));
  const [first = null, last = null] = [having[0]?.date, having.at(-1)?.date];
  return { nights: remembered.length, seenOn: having.length, first, last };
}

/** Earlier failures that are gone. Returns nothing for an incomplete night, which might still have found them. */
export function goneSince(night: NightlyRun, earlier: readonly NightlyRun[], nights = MEMORY_NIGHTS): GoneFailure[] {
  if (!isComplete(night)) return [];
  const seen = new Set(night.items.flatMap(({ symptoms = [] }) => symptoms.map(({ id }) => id)));
  return absentFrom(night, earlier, nights, ({ isGone, fingerprint }) => isGone && !seen.has(fingerprint.id));
}

/** Earlier violations that this night has not seen, and that no replay has shown to be gone. */
export function untestedSince(
  night: NightlyRun,
  earlier: readonly NightlyRun[],
  nights = MEMORY_NIGHTS,
): GoneFailure[] {
  if (night.endedAt === null) return [];
  return absentFrom(
    night,
    earlier,
    nights,
    ({ isGone, fingerprint }) => !isGone && fingerprint.outcome === 'violation',
  );
}

/** The earlier failures of this night's systems that did not recur. */
function absentFrom(
  night: NightlyRun,
  earlier: readonly NightlyRun[],
  nights: number,
  isWanted: (history: FailureHistory) => boolean,
): GoneFailure[] {
  const systems = new Set(night.items.map((item) => systemOfItem(night, item)));
  return failureHistories([...before(night, earlier, null), night], nights)
    .filter((history) => history.last.night !== night && systems.has(history.system) && isWanted(history))
    .map(({ fingerprint, sightings, last }) => ({
      fingerprint,
      seenOn: sightings.length,
      last: last.night.date,
      replay: night.replays?.find(({ failure }) => failure === fingerprint.id)?.sentence,
    }));
}

/** A fingerprint's title without the outcome, which is shown separately. */
export function failureTitle({ title, outcome }: Fingerprint): string {
  return title.startsWith(`${outcome}: `) ? title.slice(outcome.length + 2) : title;
}

/** Says whether a failure is new or known, e.g. "seen on 3 of the last 14 nights, first on 2026-11-08". */
export function describeMemory({ nights, seenOn, first }: Memory): string {
  if (nights === 0) return 'new: there is no earlier night to compare with';
  if (seenOn === 0) return `new: not seen on the last ${nights === 1 ? 'night' : `${nights} nights`}`;
  if (nights === 1) return `also seen on the previous night, ${first}`;
  return `seen on ${seenOn} of the last ${nights} nights, first on ${first}`;
}

export function isComplete(night: NightlyRun): boolean {
  return night.endedAt !== null && !night.interrupted && night.items.every(({ state }) => state === 'done');
}

function has(night: NightlyRun, fingerprint: string): boolean {
  return night.items.some((item) => item.fingerprint?.id === fingerprint);
}

/** The nights before this one in which the system ran; all of them for null. */
function before(night: NightlyRun, earlier: readonly NightlyRun[], system: string | null): readonly NightlyRun[] {
  return earlier
    .filter((other) => other.id !== night.id && other.startedAt <= night.startedAt)
    .filter((other) => system === null || other.items.some((item) => systemOfItem(other, item) === system));
}

/** A night in the strip of outcomes. */
export interface NightMark {
  readonly night: string;
  readonly date: string;
  readonly outcome: TrialOutcome;
  /** The number of different fingerprints. */
  readonly failures: number;
}

export function markOf(night: NightlyRun): NightMark {
  const failures = new Set(night.items.flatMap(({ fingerprint }) => fingerprint?.id ?? [])).size;
  return { night: night.id, date: night.date, outcome: outcomeOfNight(night), failures };
}

/** A night's value for each trend; null if it was not measured. */
export interface TrendPoint {
  readonly night: string;
  readonly date: string;
  readonly trials: number;
  /** Operations checked, including those of simulated seeds. */
  readonly operations: number;
  readonly seeds: number;
  /** Share of the night's checks that passed, 0 to 1: trials, hunts and their finds, regressions and canaries. */
  readonly passRate: number | null;
  /** Medians over the night's planned trials, real and simulated. Excludes the hunt. */
  readonly recoveryNs: number | null;
  readonly p99Ns: number | null;
  readonly checkMs: number | null;
  /** Maps each canary's name to the wall-clock milliseconds it took to catch, or to null if it was missed. */
  readonly canaries: { readonly [name: string]: number | null };
}

export function trendPoint(night: NightlyRun): TrendPoint {
  const trials = night.items.filter(({ kind, state }) => kind === 'trial' && state === 'done');
  const checks = countedItems(night.items).filter(({ state }) => night.endedAt !== null || state === 'done');
  const passed = checks.filter(({ outcome }) => outcome === 'pass').length;
  const isTested = checks.some(({ kind }) => kind === 'trial' || kind === 'hunt');
  const canaries: Record<string, number | null> = {};
  for (const item of night.items)
    if (item.kind === 'canary' && item.state === 'done') canaries[item.id] = slowest(canaries, item);
  const sum = (of: (item: NightlyItem) => number): number => night.items.reduce((total, item) => total + of(item), 0);
  const median = (of: (item: NightlyItem) => number | null): number | null =>
    medianOf(trials.map(of).filter((value) => value !== null));
  return {
    night: night.id,
    date: night.date,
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
function slowest(known: { readonly [name: string]: number | null }, { id, measures }: NightlyItem): number | null {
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

/** Computes all trends, including the time taken to catch each canary. Pass the nights oldest first. */
export function trendsOf(nights: readonly NightlyRun[]): Trend[] {
  const points = nights.map(trendPoint);
  const trend = (name: string, unit: Trend['unit'], of: (point: TrendPoint) => number | null): Trend => ({
    name,
    unit,
    points: points.map((point) => ({ night: point.night, date: point.date, value: of(point) })),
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

export function trendValue(unit: Trend['unit'], value: number | null): string {
  if (value === null) return '–';
  switch (unit) {
    case 'count':
      return count(value);
    case 'share':
      return percent(value, 1);
    case 'ns':
      return duration(value);
    case 'ms':
      return duration(value * 1e6);
  }
}

function medianOf(values: readonly number[]): number | null {
  const sorted = [...values].sort((a, b) => a - b);
  const middle = Math.floor(sorted.length / 2);
  if (sorted.length === 0) return null;
  return sorted.length % 2 === 1 ? (sorted[middle] ?? null) : ((sorted[middle - 1] ?? 0) + (sorted[middle] ?? 0)) / 2;
}
