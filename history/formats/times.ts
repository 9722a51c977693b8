/**
 * Converts a history's times to integers that agree with the real order of events.
 *
 * File order takes precedence, because one process wrote the events as they happened. Jepsen timestamps an event before writing it, so its
 * times can go slightly backwards. The exception is a file in which every invocation is directly followed by its completion: it was written
 * as operations ended (or client by client), so if its times go backwards, they take precedence. Equal times mean concurrent.
 */

import type { FileClock } from '../notation.ts';
import type { Json } from '../operation.ts';
import { type GrowingOperation, inOrderOfInvocation } from './event.ts';
import { HistoryError } from './format.ts';
import { Integers } from './integers.ts';

/** The note for a file with ordered events but no times. Event positions, from 0, are used as nanoseconds. */
const TIMELESS_NOTE = 'the file has no times: the positions of events stand for them';

export const UNORDERED_NOTE = 'transactions have no clients and no times: their order is unknown';

export const backwardsNote = (line: number): string =>
  `times run backwards at line ${line}: events are ordered as in the file`;

const DIGITS_SAFE = 15;
const DAY = 86_400;

/** Nanoseconds in a unit. */
export const UNITS: ReadonlyMap<string, number> = new Map(
  Object.entries({ ns: 1, 'us µs μs': 1e3, 'ms millis milliseconds': 1e6, 's sec secs seconds': 1e9 }).flatMap(
    ([names, ns]) => names.split(' ').map((name) => [name, ns] as const),
  ),
);

const CLOCK =
  /^(?:#inst )?"?(?:(?:(?<y>\d{4})[-/.](?<m>\d\d?)[-/.](?<d>\d\d?)|(?<d2>\d\d?)\.(?<m2>\d\d?)\.(?<y2>\d{4})|(?<slashed>\d\d?\/\d\d?\/\d{4}))[T, ]+)?(?<h>\d\d?):(?<min>\d\d):(?<s>\d\d)(?:[.,](?<fraction>\d+))? ?(?<noon>[AP]M)? ?(?:Z|UTC|GMT|(?<zone>[+-]\d\d)(?::?(?<minutes>\d\d))?)?"?$/i;
const MONTH = /\b(?:jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)/i;
/** A duration as Go prints it: 1m2.5s, 250µs. */
const DURATION = /^(?:(\d+)h)?(?:(\d+)m(?!s))?(?:(\d+(?:\.\d+)?) ?(ns|us|[µμ]s|ms|s))?$/;
/** Matches grouped digits such as 1 000 000 and 1,000,000. Excludes 1,000, where the comma may be a decimal separator. */
const GROUPED = /^\d{1,3}(?:(?:[ \u00a0\u202f'’]\d{3})+|(?:,\d{3}){2,}|(?:\.\d{3}){2,})$/;

/** Parses times in any notation. Nanoseconds since 1970 exceed the safe integer range, so they are made relative to the first time. */
export class Clock {
  /** The first time that needed an offset, split into its last nine digits (`low`) and the rest (`high`). */
  #base: { readonly high: number; readonly low: number; readonly text: string } | null = null;
  #fractions = false;
  /** Nanoseconds in the unit that the file names, and the zone of its first time of day. */
  #unit: number | undefined;
  #zoneMinutes: number | undefined;
  #zonesDiffer = false;
  #slashed: string | undefined;
  /** Tracks midnight rollover for times without a date. Holds the previous time in seconds, counted from the start of the first day. */
  #last: number | null = null;

  /** Returns null for a missing time and undefined for an invalid one. `unit` is nanoseconds per unit of a numeric value, if known. */
  read(value: Json | undefined, unit?: number): number | null | undefined {
    if (value === undefined || value === null || value === -1 || value === '') return null;
    this.#unit ??= unit;
    if (typeof value === 'string') return this.#text(value.trim(), unit);
    if (typeof value !== 'number') return undefined;
    if (unit === undefined && !Number.isInteger(value)) this.#fractions = true;
    const time = unit === undefined ? value : Math.round(value * unit);
    if (!Number.isInteger(time) || Number.isSafeInteger(time)) return time;
    // The product has lost digits, so take them from the number as it was written.
    const [whole = '', fraction = ''] = Math.abs(value) < 1e21 ? String(value).split('.') : [String(BigInt(value))];
    return this.#sinceBase(String((BigInt(whole + fraction) * BigInt(unit ?? 1)) / 10n ** BigInt(fraction.length)));
  }

  #text(text: string, unit: number | undefined): number | undefined {
    if (text.length <= DIGITS_SAFE && /^\d+$/.test(text)) return this.read(Number(text), unit) ?? undefined;
    if (GROUPED.test(text)) return this.#text(text.replace(/\D/g, ''), unit);
    if (/^\d{1,30}N?$/.test(text)) return this.#sinceBase(`${BigInt(text.replace('N', '')) * BigInt(unit ?? 1)}`);
    if (/^\d+[.,]\d+(?:E-?\d+)?M?$/i.test(text) && !/^[1-9]\d{0,2},\d{3}$/.test(text)) {
      return this.read(Number(text.replace(',', '.').replace('M', '')), unit) ?? undefined;
    }
    const date = this.#date(text);
    if (date === undefined) this.#unit ??= UNITS.get(/[^\d. ]+$/.exec(text)?.[0] ?? '') ?? 1e9;
    else this.#zoneMinutes ??= 0;
    return date ?? durationOf(text);
  }

  #date(text: string): number | undefined {
    const found = CLOCK.exec(text)?.groups;
    if (found === undefined) {
      const ms = MONTH.test(text)
        ? Date.parse(/(?:Z|GMT|UTC|[+-]\d{4})$/.test(text) ? text : `${text} UTC`)
        : Number.NaN;
      this.#zonesDiffer ||= /[+-]\d{4}$/.test(text);
      return Number.isNaN(ms) ? undefined : this.#sinceBase(`${ms}000000`);
    }
    const { y, m, d, y2, m2, d2, slashed, h, min, s, fraction = '', noon, zone = '0', minutes = '0' } = found;
    // Whether the day or the month comes first does not matter within one day.
    this.#slashed ??= slashed;
    if (slashed !== this.#slashed) return undefined;
    const [month, day, year] = (slashed ?? `${m ?? m2 ?? 1}/${d ?? d2 ?? 1}/${y ?? y2 ?? 1970}`).split('/').map(Number);
    const hour = noon === undefined ? Number(h) : (Number(h) % 12) + (/p/i.test(noon) ? 12 : 0);
    const offset = Number(zone) * 60 + (zone.startsWith('-') ? -Number(minutes) : Number(minutes));
    this.#zoneMinutes ??= offset;
    this.#zonesDiffer ||= offset !== this.#zoneMinutes;
    let seconds = Date.UTC(year as number, (month as number) - 1, day, hour, Number(min) - offset, Number(s)) / 1000;
    if ((slashed ?? y ?? y2) === undefined) {
      seconds += Math.round(((this.#last ?? seconds) - seconds) / DAY) * DAY;
      this.#last = seconds;
    }
    return this.#sinceBase(`${seconds}${fraction.slice(0, 9).padEnd(9, '0')}`);
  }

  #sinceBase(digits: string): number | undefined {
    const [high, low] = [Number(digits.slice(0, -9)), Number(digits.slice(-9))];
    this.#base ??= { high, low, text: digits };
    const time = (high - this.#base.high) * 1e9 + (low - this.#base.low);
    return Number.isSafeInteger(time) ? time : undefined;
  }

  /**
   * Converts times to integer nanoseconds where their unit is known or evident, and says how the file writes them.
   * @param isNanoseconds whether the format counts plain numbers in nanoseconds
   */
  settle(
    operations: readonly GrowingOperation[],
    isNanoseconds: boolean,
  ): { readonly clock?: FileClock; readonly notes: string[] } {
    const base = BigInt(this.#base?.text ?? 0);
    const isPlain = this.#unit === undefined && this.#zoneMinutes === undefined;
    if (operations.length === 0 || (isNanoseconds && isPlain && base === 0n && !this.#fractions)) return { notes: [] };
    const first = operations.reduce((least, { invokedAt }) => Math.min(least, invokedAt), Infinity);
    const last = operations.reduce(
      (most, { invokedAt, completedAt }) => Math.max(most, completedAt ?? invokedAt),
      first,
    );
    const epochUnit = isPlain ? unitOfEpoch(Number(base) + first, last - first) : undefined;
    const guessed = epochUnit ?? (this.#fractions ? 1e9 : undefined);
    const since = base !== 0n || epochUnit !== undefined || (this.#fractions && first > 1e6) ? Math.floor(first) : 0;
    const scale = guessed ?? 1;
    // A double holds a time since 1970 to a microsecond.
    const step = epochUnit !== undefined && scale > 1e3 ? 1e3 : 1;
    const converted = (time: number): number => Math.round(((time - since) * scale) / step) * step;
    if (since !== 0 || scale !== 1)
      for (const operation of operations) {
        operation.invokedAt = converted(operation.invokedAt);
        if (operation.completedAt !== null) operation.completedAt = converted(operation.completedAt);
      }
    const style = this.#zoneMinutes === undefined ? 'number' : 'time';
    const unitNs = style === 'time' ? 1e9 : (guessed ?? this.#unit ?? (isNanoseconds ? 1 : null));
    const clock = {
      style,
      zero: String((base + BigInt(since)) * BigInt(scale)),
      unitNs,
      zoneMinutes: this.#zoneMinutes ?? 0,
      ...(this.#zonesDiffer && { showsZone: true }),
    } as const;
    if (epochUnit !== undefined)
      return { clock, notes: [`times are taken as ${EPOCH_UNITS.get(epochUnit)} since 1970`] };
    return { clock, notes: this.#fractions ? ['times with fractions are taken as seconds'] : [] };
  }
}

const EPOCH_UNITS = new Map([
  [1, 'nanoseconds'],
  [1e3, 'microseconds'],
  [1e6, 'milliseconds'],
  [1e9, 'seconds'],
]);

/** The unit in which a record begins between 2014 and 2039 and lasts less than a week, if there is one. */
const unitOfEpoch = (first: number, length: number): number | undefined =>
  [...EPOCH_UNITS.keys()].find(
    (unit) => first * unit > 1.4e18 && first * unit < 2.2e18 && length * unit < 7 * DAY * 1e9,
  );

/** Parses a duration into nanoseconds; undefined if the text has no unit. */
export function durationOf(text: string): number | undefined {
  const [, h, min, s] = /^(\d+):(\d\d):(\d\d(?:\.\d+)?)$/.exec(text) ?? [];
  if (h !== undefined) return Math.round(((Number(h) * 60 + Number(min)) * 60 + Number(s)) * 1e9);
  const [, hours = 0, minutes = 0, rest = 0, unit = 's'] = DURATION.exec(text) ?? [];
  if (text === '' || !DURATION.test(text)) return undefined;
  return (Number(hours) * 60 + Number(minutes)) * 6e10 + Math.round(Number(rest) * (UNITS.get(unit) as number));
}

/** Infers the unit of a Unix timestamp from its magnitude; undefined if the value is too small to be one. */
export function unitSince1970(time: number): number | undefined {
  const [least = Number.POSITIVE_INFINITY] = [1e17, 1e14, 1e11, 1e9].filter((size) => time >= size);
  return UNITS.get({ 1e17: 'ns', 1e14: 'us', 1e11: 'ms', 1e9: 's' }[least] ?? '');
}

/** Describes the expected format, for the error about an unparsable time. */
export function expectedTime(given: Json | undefined): string {
  if (typeof given === 'object' && given !== null)
    return 'a number, and one object per operation: in pandas, use orient="records"';
  const text = typeof given === 'string' ? given : '';
  if (/^\d(?:[.,]\d+)?E\+\d+$/i.test(text))
    return 'all its digits: a spreadsheet rounded it; format the column as a number, and save the file again';
  if (/^\d+[,.]\d+$/.test(text)) return 'a number without separators: this may be 1000 or 1';
  if (/^\d\d?\/\d\d?\/\d{4} .*:.*:/.test(text)) return 'dates like 2026-03-04: the order of day and month is ambiguous';
  if (/\b\d\d?:\d\d(?:\.\d+)?\s*(?:[AP]M)?$/i.test(text))
    return 'a time with its seconds: format the column as hh:mm:ss.000, and save the file again';
  return 'a number, or a time like 2026-03-04T10:00:01.5Z';
}

/** The events in file order, each stored as the position of its operation. An operation's first event is its invocation. */
export class EventOrder {
  readonly #events = new Integers();
  #timed: boolean | null = null;
  #first: number | null = null;
  #last = Number.NEGATIVE_INFINITY;
  #differ = false;
  /** The first line where time goes backwards. */
  #back: number | null = null;
  /** Whether every invocation so far was directly followed by its completion. */
  #ended = true;

  /** Returns the event's time, or its position if the file has no times. Throws HistoryError if only some events have a time. */
  add(operation: number, time: number | null, invokes: boolean, line: number): number {
    this.#timed ??= time !== null;
    if (this.#timed !== (time !== null))
      throw new HistoryError(`:time is ${time === null ? 'missing' : 'given'}, unlike earlier in this file`, line);
    const position = this.#events.length;
    this.#events.push(operation);
    if (time === null) return position;
    this.#first ??= time;
    if (time !== this.#first) this.#differ = true;
    if (time < this.#last) this.#back ??= line;
    this.#last = time;
    if (this.#ended)
      this.#ended = invokes === (position % 2 === 0) && (invokes || this.#events.at(position - 1) === operation);
    return time;
  }

  get timeless(): boolean {
    return this.#timed === false || (!this.#differ && this.#events.length > 2);
  }

  /** Whether positions stand for the times of events. */
  get usesPositions(): boolean {
    return this.#events.length > 0 && this.timeless;
  }

  /** Reconciles times with file order (see the top of this file). Returns notes on the adjustments. */
  settle(operations: GrowingOperation[]): string[] {
    if (this.usesPositions) {
      if (this.#timed === true) this.#each(operations, (_, position) => position);
      return [TIMELESS_NOTE];
    }
    if (this.#back === null) return [];
    if (this.#ended && this.#events.length % 2 === 0) {
      inOrderOfInvocation(operations);
      return [
        'operations were logged on completion: they are ordered by their times, not by their position in the file',
      ];
    }
    let [last, completed, completedAs] = [Number.NEGATIVE_INFINITY, Number.NEGATIVE_INFINITY, Number.NaN];
    this.#each(operations, (time, _, invokes) => {
      last = Math.max(last, time);
      if (invokes && last <= completed && time !== completedAs) last = completed + 1;
      if (!invokes) [completed, completedAs] = [last, time];
      return last;
    });
    return [backwardsNote(this.#back)];
  }

  #each(
    operations: readonly GrowingOperation[],
    settled: (time: number, position: number, invokes: boolean) => number,
  ): void {
    const begun = new Uint8Array(operations.length);
    for (let position = 0; position < this.#events.length; position++) {
      const at = this.#events.at(position) as number;
      const operation = operations[at] as GrowingOperation;
      if (begun[at] === 1) operation.completedAt = settled(operation.completedAt ?? 0, position, false);
      else operation.invokedAt = settled(operation.invokedAt, position, true);
      begun[at] = 1;
    }
  }
}
