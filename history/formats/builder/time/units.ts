/** Units of time and durations, as files write them. */

import type { Json } from '../../../operation.ts';

/** Nanoseconds in a unit. */
export const NS_PER_UNIT: ReadonlyMap<string, number> = new Map(
  Object.entries({
    'ns nsec nano nanos nanoseconds': 1,
    'us µs μs usec micro micros microseconds': 1e3,
    'ms msec milli millis milliseconds': 1e6,
    's sec secs seconds': 1e9,
  }).flatMap(([names, ns]) => names.split(' ').map((name) => [name, ns] as const)),
);

/** A duration as Go prints it: 1m2.5s, 250µs. */
const DURATION = /^(?:(\d+)h)?(?:(\d+)m(?!s))?(?:(\d+(?:\.\d+)?) ?(ns|us|[µμ]s|ms|s))?$/;

/** Parses a duration into nanoseconds; undefined if the text has no unit. */
export function parseDurationNs(text: string): number | undefined {
  const [, h, min, s] = /^(\d+):(\d\d):(\d\d(?:\.\d+)?)$/.exec(text) ?? [];
  if (h !== undefined) return Math.round(((Number(h) * 60 + Number(min)) * 60 + Number(s)) * 1e9);
  const [, hours = 0, minutes = 0, rest = 0, unit = 's'] = DURATION.exec(text) ?? [];
  if (text === '' || !DURATION.test(text)) return undefined;
  return (Number(hours) * 60 + Number(minutes)) * 6e10 + Math.round(Number(rest) * (NS_PER_UNIT.get(unit) as number));
}

/** Infers the unit of a Unix timestamp from its magnitude; undefined if the value is too small to be one. */
export function inferUnixTimeUnit(time: number): number | undefined {
  const [magnitude = Number.POSITIVE_INFINITY] = [1e17, 1e14, 1e11, 1e9].filter((size) => time >= size);
  return NS_PER_UNIT.get({ 1e17: 'ns', 1e14: 'us', 1e11: 'ms', 1e9: 's' }[magnitude] ?? '');
}

/** Describes the expected format, for the error about an unparsable time. */
export function describeExpectedTime(given: Json | undefined): string {
  if (typeof given === 'object' && given !== null)
    return 'a number, and one object per operation: in pandas, use orient="records"';
  if (Number(given) < 0) return 'a time from 0 on; if no answer came, leave the end empty, or make it null in a --map';
  const text = typeof given === 'string' ? given : '';
  if (/^\d(?:[.,]\d+)?E\+\d+$/i.test(text))
    return 'all its digits: a spreadsheet rounded it; format the column as a number, and save the file again';
  if (/^\d+[,.]\d+$/.test(text)) return 'a number without separators: this may be 1000 or 1';
  if (/^\d\d?\/\d\d?\/\d{4} .*:.*:/.test(text)) return 'dates like 2026-03-04: the order of day and month is ambiguous';
  if (/\b\d\d?:\d\d(?:\.\d+)?\s*(?:[AP]M)?$/i.test(text))
    return 'a time with its seconds: format the column as hh:mm:ss.000, and save the file again';
  return 'a number, or a time like 2026-03-04T10:00:01.5Z';
}
