/**
 * The date at which the wall clocks of simulated servers and Maelstrom programs begin. It must be recent, or a new
 * certificate would not be valid yet. Programs read it, so it is part of the spec, and of each printed command.
 *
 * A series chooses its date once, and gives it to all its specs. It is no part of what identifies a check or a failure.
 */

import { InputError } from '../input-error.ts';

/** A fixed date that is easy to remember. */
const LEGACY = { name: 'legacy', date: '2025-01-01' };
const NOW = 'now';

const HOUR_MS = 3_600_000;
/** A system file may still make its certificates after the date was chosen. */
const MARGIN_MS = 300_000;
/** The tracer dates a project's files 2024-01-01, and takes a deadline after 2096 for infinite. */
const YEARS = { min: 2025, max: 2089 };

export const DATE_ADVICE = `write a time in UTC from ${YEARS.min} to ${YEARS.max}, such as 2027-01-31T14:00Z, or "${NOW}" or "${LEGACY.name}"`;

export function isValidDate(text: string): boolean {
  if (text === NOW || text === LEGACY.name) return true;
  const date = new Date(/^\d{4}-\d\d-\d\d(T\d\d:\d\d(:\d\d)?Z)?$/.test(text) ? text : Number.NaN);
  const year = date.getUTCFullYear();
  // `Date` takes February 30 for a day in March.
  return year >= YEARS.min && year <= YEARS.max && date.toISOString().startsWith(text.replace('Z', ''));
}

/**
 * The date for new trials: the given one, or that of ORDEAL_DATE, or "now". That is rounded up to a full hour, so that
 * a command that is typed twice usually gives the same trace. Throws InputError.
 */
export function chooseDate(given?: string): string {
  const date = given ?? (process.env.ORDEAL_DATE || NOW);
  if (!isValidDate(date))
    throw new InputError(`${given === undefined ? 'ORDEAL_DATE' : '--date'}: "${date}" is not a date; ${DATE_ADVICE}`);
  if (date !== NOW) return date === LEGACY.name ? LEGACY.date : date;
  const hour = new Date(Math.ceil((Date.now() + MARGIN_MS) / HOUR_MS) * HOUR_MS);
  return `${hour.toISOString().slice(0, 16)}Z`;
}
