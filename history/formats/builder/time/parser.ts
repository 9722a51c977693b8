/**
 * Parses the times of an imported history, in any notation. `read` parses each time as it occurs. At the end of the
 * file, `convertToNanoseconds` infers the unit of plain numbers and rescales all operations.
 */

import type { OperationColumns } from '../../../columns.ts';
import type { FileClock } from '../../../notation.ts';
import type { Json } from '../../../operation.ts';
import { HistoryError } from '../../format.ts';
import { NS_PER_UNIT, parseDurationNs } from './units.ts';

const DIGITS_SAFE = 15;
/** Users of Porcupine give the largest integer as the end of a call that never returned. */
const NEVER_RETURNED: ReadonlySet<Json> = new Set(['9223372036854775807', '9223372036854775807N']);
const SECONDS_PER_DAY = 86_400;
/** No test is expected to start its operations further apart than this, on average. */
const MEAN_SPACING_NS_MAX = 10e9;

/** A time of day, with an optional date (2026-03-04, 4.3.2026 or 3/4/2026), fraction, AM or PM, and zone. */
const DATE_TIME =
  /^(?:#inst )?"?(?:(?:(?<y>\d{4})[-/.](?<m>\d\d?)[-/.](?<d>\d\d?)|(?<d2>\d\d?)\.(?<m2>\d\d?)\.(?<y2>\d{4})|(?<slashed>\d\d?\/\d\d?\/\d{4}))[T, ]+)?(?<h>\d\d?):(?<min>\d\d):(?<s>\d\d)(?:[.,](?<fraction>\d+))? ?(?<noon>[AP]M)? ?(?:Z|UTC|GMT|(?<zone>[+-]\d\d)(?::?(?<minutes>\d\d))?)?"?$/i;
const MONTH = /\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i;
/**
 * Matches grouped digits such as 1 000 000 and 1,000,000. Excludes 1,000, where the comma may be a decimal separator.
 */
const GROUPED_DIGITS = /^\d{1,3}(?:(?:[ \u00a0\u202f'’]\d{3})+|(?:,\d{3}){2,}|(?:\.\d{3}){2,})$/;

/** Nanoseconds since 1970 exceed the safe integer range, so they are made relative to the first time. */
export class TimeParser {
  /** The first time that needed an offset, split into its last nine digits (`low`) and the rest (`high`). */
  #base: { readonly high: number; readonly low: number; readonly text: string } | null = null;
  #hasFractions = false;
  /** Nanoseconds in the unit that the file names, and the zone of its first time of day. */
  #unitNs: number | undefined;
  #zoneMinutes: number | undefined;
  #zonesDiffer = false;
  #firstSlashedDate: string | undefined;
  readonly #secondsByMidnight = new Map<string, number | undefined>();
  /**
   * Tracks midnight rollover for times without a date. Holds the previous time in seconds, counted from the start of
   * the first day.
   */
  #previousSeconds: number | null = null;

  /**
   * Returns null for a missing time, which files also write as -1 or "", and undefined for an invalid one. `unit` is
   * nanoseconds per unit of a numeric value, if known.
   */
  read(value: Json | undefined, unit?: number): number | null | undefined {
    if (unit === undefined && Number.isSafeInteger(value) && value !== -1) return value as number;
    if (value === undefined || value === null || value === -1 || value === '' || NEVER_RETURNED.has(value)) return null;
    this.#unitNs ??= unit;
    if (typeof value === 'string') return this.#parseText(value.trim(), unit);
    if (typeof value !== 'number') return undefined;
    if (unit === undefined && !Number.isInteger(value)) this.#hasFractions = true;
    const time = unit === undefined ? value : Math.round(value * unit);
    if (!Number.isInteger(time) || Number.isSafeInteger(time)) return time;
    // The product has lost digits, so take them from the number as it was written.
    const [whole = '', fraction = ''] = Math.abs(value) < 1e21 ? String(value).split('.') : [String(BigInt(value))];
    return this.#subtractBase(String((BigInt(whole + fraction) * BigInt(unit ?? 1)) / 10n ** BigInt(fraction.length)));
  }

  #parseText(text: string, unit: number | undefined): number | undefined {
    if (text.length <= DIGITS_SAFE && /^\d+$/.test(text)) return this.read(Number(text), unit) ?? undefined;
    if (GROUPED_DIGITS.test(text)) return this.#parseText(text.replace(/\D/g, ''), unit);
    if (/^\d{1,30}N?$/.test(text)) return this.#subtractBase(`${BigInt(text.replace('N', '')) * BigInt(unit ?? 1)}`);
    // A decimal with a point or a comma, except for the ambiguous 1,000. N and M are EDN's number suffixes.
    if (/^\d+[.,]\d+(?:E-?\d+)?M?$/i.test(text) && !/^[1-9]\d{0,2},\d{3}$/.test(text)) {
      return this.read(Number(text.replace(',', '.').replace('M', '')), unit) ?? undefined;
    }
    const date = this.#parseDate(text);
    if (date === undefined) this.#unitNs ??= NS_PER_UNIT.get(/[^\d. ]+$/.exec(text)?.[0] ?? '') ?? 1e9;
    else this.#zoneMinutes ??= 0;
    return date ?? parseDurationNs(text);
  }

  #parseDate(text: string): number | undefined {
    const found = DATE_TIME.exec(text)?.groups;
    if (found === undefined) {
      const ms = MONTH.test(text)
        ? Date.parse(/(?:Z|GMT|UTC|[+-]\d{4})$/.test(text) ? text : `${text} UTC`)
        : Number.NaN;
      this.#zonesDiffer ||= /[+-]\d{4}$/.test(text);
      return Number.isNaN(ms) ? undefined : this.#subtractBase(`${ms}000000`);
    }
    const { y, m, d, y2, m2, d2, slashed, h, min, s, fraction = '', noon, zone = '+00', minutes = '00' } = found;
    // Whether the day or the month comes first does not matter within one day.
    this.#firstSlashedDate ??= slashed;
    if (slashed !== this.#firstSlashedDate) return undefined;
    const [first, second, third] = slashed?.split('/') ?? [];
    const [month = '1', day = '1'] = Number(first) > 12 ? [second, first] : [first ?? m ?? m2, second ?? d ?? d2];
    const date = `${third ?? y ?? y2 ?? 1970}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`;
    const midnight = this.#secondsByMidnight.getOrInsertComputed(`${date}T00:00${zone}:${minutes}`, parseIsoSeconds);
    if (midnight === undefined) return undefined;
    const hour = noon === undefined ? Number(h) : (Number(h) % 12) + (/p/i.test(noon) ? 12 : 0);
    const offset = Number(zone) * 60 + (zone.startsWith('-') ? -Number(minutes) : Number(minutes));
    this.#zoneMinutes ??= offset;
    this.#zonesDiffer ||= offset !== this.#zoneMinutes;
    // Loggers write times such as 24:00:01 and 10:00:60, which Temporal would refuse or change.
    let seconds = midnight + hour * 3600 + Number(min) * 60 + Number(s);
    if ((slashed ?? y ?? y2) === undefined) {
      seconds += Math.round(((this.#previousSeconds ?? seconds) - seconds) / SECONDS_PER_DAY) * SECONDS_PER_DAY;
      this.#previousSeconds = seconds;
    }
    return this.#subtractBase(`${seconds}${fraction.slice(0, 9).padEnd(9, '0')}`);
  }

  #subtractBase(digits: string): number | undefined {
    const high = Number(digits.slice(0, -9));
    const low = Number(digits.slice(-9));
    this.#base ??= { high, low, text: digits };
    const time = (high - this.#base.high) * 1e9 + (low - this.#base.low);
    return Number.isSafeInteger(time) ? time : undefined;
  }

  /**
   * Converts times to integer nanoseconds where their unit is known or evident, and says how the file writes them.
   * @param isNanoseconds whether the format counts plain numbers in nanoseconds, unless they are evidently Unix times
   */
  convertToNanoseconds(
    operations: OperationColumns,
    isNanoseconds: boolean,
  ): { readonly clock?: FileClock; readonly notes: string[] } {
    const base = BigInt(this.#base?.text ?? 0);
    const isUnitless = this.#unitNs === undefined && this.#zoneMinutes === undefined;
    if (operations.length === 0) return { notes: [] };
    const starts = operations.invokedAt.subarray(0, operations.length);
    const ends = operations.completedAt;
    // Only the times beyond 2^53 were made relative, so those just below it would now seem the later ones.
    if (base > 0n && base < 2n ** 54n && starts.some((start) => start > 2 ** 52))
      throw new HistoryError('some times are below 2^53 and others above; subtract the first time from all', null);
    let first = Infinity;
    let last = -Infinity;
    for (let at = 0; at < starts.length; at++) {
      first = Math.min(first, starts[at] as number);
      last = Math.max(last, first, (Number.isNaN(ends[at]) ? starts[at] : ends[at]) as number);
    }
    // Times with a named unit are in nanoseconds already. For plain numbers, guess: a Unix time by its size
    // (1700000000000 is in milliseconds), or else seconds if there are fractions. Other numbers are not scaled.
    const epochUnit = isUnitless ? inferEpochUnit(Number(base) + first, last - first) : undefined;
    if (isNanoseconds && isUnitless && base === 0n && !this.#hasFractions) {
      // Nanoseconds from the 30th minute of a run look like milliseconds since 1970, but would then be hours apart.
      const spacingNs = ((last - first) * (epochUnit ?? 0)) / operations.length;
      if (spacingNs === 0 || spacingNs > MEAN_SPACING_NS_MAX) return { notes: [] };
    }
    const guessedUnit = epochUnit ?? (this.#hasFractions ? 1e9 : undefined);
    const origin =
      base !== 0n || epochUnit !== undefined || (this.#hasFractions && first > 1e6) ? Math.floor(first) : 0;
    const scale = guessedUnit ?? 1;
    // A double holds a time since 1970 to a microsecond.
    const precisionNs = epochUnit !== undefined && scale > 1e3 ? 1e3 : 1;
    const convert = (time: number): number => Math.round(((time - origin) * scale) / precisionNs) * precisionNs;
    if (origin !== 0 || scale !== 1)
      for (let at = 0; at < starts.length; at++) {
        operations.update('invokedAt', at, convert(starts[at] as number));
        if (!Number.isNaN(ends[at])) operations.update('completedAt', at, convert(ends[at] as number));
      }
    const style = this.#zoneMinutes === undefined ? 'number' : 'time';
    const unitNs = style === 'time' ? 1e9 : (guessedUnit ?? this.#unitNs ?? (isNanoseconds ? 1 : null));
    const clock = {
      style,
      zero: String((base + BigInt(origin)) * BigInt(scale)),
      unitNs,
      zoneMinutes: this.#zoneMinutes ?? 0,
      ...(this.#zonesDiffer && { showsZone: true }),
    } as const;
    if (epochUnit !== undefined)
      return { clock, notes: [`times are taken as ${EPOCH_UNITS.get(epochUnit)} since 1970`] };
    return { clock, notes: this.#hasFractions ? ['times with fractions are taken as seconds'] : [] };
  }
}

/** Seconds since 1970; undefined for a day or an offset that does not exist. */
function parseIsoSeconds(text: string): number | undefined {
  try {
    return Temporal.Instant.from(text).epochMilliseconds / 1000;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

const EPOCH_UNITS = new Map([
  [1, 'nanoseconds'],
  [1e3, 'microseconds'],
  [1e6, 'milliseconds'],
  [1e9, 'seconds'],
]);

/** The unit in which the history begins between 2014 and 2039 and lasts less than a week, if there is one. */
const inferEpochUnit = (first: number, duration: number): number | undefined =>
  [...EPOCH_UNITS.keys()].find(
    (unit) => first * unit > 1.4e18 && first * unit < 2.2e18 && duration * unit < 7 * SECONDS_PER_DAY * 1e9,
  );
