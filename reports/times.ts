/**
 * Time formatting. All timestamps of a record share one unit, so that they are easy to compare. Each duration uses the
 * unit that suits it.
 */

import { type FileClock, formatFileTime, type Notation } from '../history/notation.ts';
import { stripTrailingZeros } from '../runtime/text.ts';

/** The format of one record's timestamps. */
export interface TimeScale {
  readonly unit: keyof typeof UNITS;
  /** Digits after the point. */
  readonly decimals: number;
  /** If present, times are written as the history's file writes them. */
  readonly clock?: FileClock;
}

/** What is known about the times of an imported history. */
export interface HistoryTiming {
  /** Whether the file has no times, so that event positions stand in for them. */
  readonly timeless?: boolean;
  readonly notation?: Notation;
}

/** Each unit's size in nanoseconds, and its minimum and maximum decimals. Records have nanosecond resolution. */
const UNITS = {
  s: { ns: 1e9, minDecimals: 3, maxDecimals: 9 },
  µs: { ns: 1e3, minDecimals: 0, maxDecimals: 3 },
  ns: { ns: 1, minDecimals: 0, maxDecimals: 0 },
  /** Records without times use each event's zero-based position instead. */
  event: { ns: 1, minDecimals: 0, maxDecimals: 0 },
} as const;

/** The longest records that are still shown in nanoseconds and in microseconds. */
const NANOSECOND_SCALE_MAX_NS = 1e4;
const MICROSECOND_SCALE_MAX_NS = 1e6;

/** The scale for trials that Ordeal ran itself. */
export const SECONDS: TimeScale = { unit: 's', decimals: UNITS.s.minDecimals };

/**
 * Picks a unit that suits the record's duration. The small units are for records whose times are logical clock ticks.
 */
export function chooseTimeScale(durationNs: number, { timeless, notation }: HistoryTiming = {}): TimeScale {
  if (timeless === true) return { unit: 'event', decimals: 0 };
  const unit = durationNs <= NANOSECOND_SCALE_MAX_NS ? 'ns' : durationNs <= MICROSECOND_SCALE_MAX_NS ? 'µs' : 's';
  return { unit, decimals: UNITS[unit].minDecimals, ...(notation?.clock && { clock: notation.clock }) };
}

/**
 * Whether durations are known in seconds. `unitNs` is null if an imported file has times but does not give their unit.
 */
export const hasTimeUnit = ({ timeless, notation }: HistoryTiming): boolean =>
  timeless !== true && notation?.clock?.unitNs !== null;

/** Formats the distance between two times without inventing a unit. */
export function formatGap(ns: number, { unit, clock }: TimeScale): string {
  if (unit !== 'event' && clock?.unitNs !== null) return formatDuration(ns);
  return `${Math.round(ns)} ${unit === 'event' ? 'event' : 'time unit'}${Math.round(ns) === 1 ? '' : 's'}`;
}

/** Raises the scale to at least `minDecimals` decimals, up to its unit's maximum. */
export function withDecimals({ unit, decimals, ...rest }: TimeScale, minDecimals: number): TimeScale {
  return { ...rest, unit, decimals: Math.min(UNITS[unit].maxDecimals, Math.max(decimals, minDecimals)) };
}

/** Adds decimals until the two times look different. */
export function refineToDistinguish(scale: TimeScale, from: number, to: number): TimeScale {
  if (from === to) return scale;
  return withDecimals(scale, Math.ceil(-Math.log10(Math.abs(to - from) / UNITS[scale.unit].ns)));
}

/** Picks just enough decimals for axis ticks that are `stepNs` apart. */
export function chooseAxisScale({ unit, ...rest }: TimeScale, stepNs: number): TimeScale {
  const decimals = Math.ceil(-Math.log10(stepNs / UNITS[unit].ns) - 1e-9);
  return { ...rest, unit, decimals: Math.max(0, Math.min(UNITS[unit].maxDecimals, decimals)) };
}

/** Adds decimals until the difference between the two displayed times is within 1% of the true one. */
export function refineToMeasure(scale: TimeScale, from: number, to: number): TimeScale {
  let finer = scale;
  while (
    finer.decimals < UNITS[scale.unit].maxDecimals &&
    Math.abs(computeDisplayedGap(from, to, finer) - (to - from)) > (to - from) / 100
  )
    finer = withDecimals(finer, finer.decimals + 1);
  return finer;
}

/**
 * Formats a time since the trial began, e.g. "8.412 s". If the record has no times, gives a position such as "event
 * 85".
 */
export function formatTime(ns: number, scale: TimeScale = SECONDS): string {
  if (scale.clock !== undefined) return formatFileTime(ns, scale.clock);
  return scale.unit === 'event' ? `event ${formatDigits(ns, scale)}` : `${formatDigits(ns, scale)} ${scale.unit}`;
}

/** Formats an interval, e.g. "5.411 to 5.412 s". */
export function formatTimeRange(from: number, to: number, scale: TimeScale = SECONDS): string {
  return scale.unit === 'event'
    ? `${formatTime(from, scale)} to ${formatDigits(to, scale)}`
    : `${formatDigits(from, scale)} to ${formatTime(to, scale)}`;
}

function formatDigits(ns: number, { unit, decimals, clock }: TimeScale): string {
  if (clock !== undefined) return formatFileTime(ns, clock);
  const [whole = '', rest] = (ns / UNITS[unit].ns).toFixed(decimals).split('.');
  const grouped = whole.length <= 4 ? whole : whole.replace(/\B(?=(\d{3})+$)/g, ',');
  return rest === undefined ? grouped : `${grouped}.${rest}`;
}

/** The difference between two times after rounding them as `formatTime` does. */
export function computeDisplayedGap(from: number, to: number, { unit, decimals, clock }: TimeScale): number {
  if (clock !== undefined) return to - from;
  const step = UNITS[unit].ns / 10 ** decimals;
  return (Math.round(to / step) - Math.round(from / step)) * step;
}

/** Formats a duration to three significant digits in a suitable unit, e.g. "310 ms", "1.52 s" or "2 min 5 s". */
export function formatDuration(ns: number): string {
  if (ns === 0) return '0 s';
  if (ns < 0) return `−${formatDuration(-ns)}`;
  if (ns < 999.5) return `${Math.round(ns)} ns`;
  if (ns < 999.5e3) return `${formatThreeDigits(ns / 1e3)} µs`;
  if (ns < 999.5e6) return `${formatThreeDigits(ns / 1e6)} ms`;
  if (ns < 120e9) return `${formatThreeDigits(ns / 1e9)} s`;
  const seconds = Math.round(ns / 1e9);
  if (seconds < 7200) return formatInTwoUnits(seconds, 60, 'min', 's');
  const minutes = Math.round(seconds / 60);
  if (minutes < 2880) return formatInTwoUnits(minutes, 60, 'h', 'min');
  return formatInTwoUnits(Math.round(minutes / 60), 24, 'd', 'h');
}

function formatInTwoUnits(amount: number, smallPerLarge: number, largeUnit: string, smallUnit: string): string {
  const rest = amount % smallPerLarge;
  return `${Math.floor(amount / smallPerLarge)} ${largeUnit}${rest === 0 ? '' : ` ${rest} ${smallUnit}`}`;
}

function formatThreeDigits(value: number): string {
  if (value >= 99.95) return value.toFixed(0);
  if (value >= 9.995) return stripTrailingZeros(value.toFixed(1));
  return stripTrailingZeros(value.toFixed(2));
}
