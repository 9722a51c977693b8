/** Parses flag values. Each error says what was given and what was expected. */

import { InvalidArgumentError } from 'commander';
import { parseColumns } from '../history/formats/fields.ts';
import type { Json } from '../history/operation.ts';
import { givenJson } from '../trial/imported/given-json.ts';
import { InputError } from '../trial/input-error.ts';
import { parseDuration } from '../trial/spec/duration.ts';

/** Converts a duration such as "500ms", "30s" or "1.5h" to milliseconds. */
export function durationFlag(text: string): number {
  const milliseconds = parseDuration(text);
  if (milliseconds === null)
    throw new InvalidArgumentError(`"${text}" is not a duration; write for example 500ms, 30s, 5m or 1h.`);
  return milliseconds;
}

/** One duration, or a range such as "5s-30s". */
export function durationRangeFlag(text: string): [min: number, max: number] {
  const [, min = text, max = text] = /^(.+?)(?:-|\.\.)(.+)$/.exec(text) ?? [];
  return [durationFlag(min), durationFlag(max)];
}

/** A non-negative integer. */
export function integerFlag(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError(`"${text}" is not a whole number.`);
  return Number(text);
}

/** A positive integer, for limits where 0 makes no sense. */
export function positiveFlag(text: string): number {
  const number = integerFlag(text);
  if (number === 0) throw new InvalidArgumentError('the limit cannot be 0; write 1 or more.');
  return number;
}

/** More threads would take gigabytes of memory and exceed any likely core count. */
const THREADS_MAX = 64;

export function threadsFlag(text: string): number {
  const threads = integerFlag(text);
  if (threads === 0 || threads > THREADS_MAX) throw new InputError(`--threads: give 1 to ${THREADS_MAX}`);
  return threads;
}

export function positiveDurationFlag(text: string): number {
  const milliseconds = durationFlag(text);
  if (milliseconds <= 0) throw new InvalidArgumentError('the limit cannot be 0; write for example 500ms.');
  return milliseconds;
}

/** Parses JSON, reading a bare word as a string. The result is wrapped because commander treats null as no value. */
export function jsonFlag(text: string): { readonly value: Json } {
  const value = givenJson(text);
  if (value === undefined)
    throw new InvalidArgumentError(`"${text}" is not JSON; write for example 0, "text" or null.`);
  return { value };
}

/** Validates a mapping such as "process=client,f=op"; repeating the flag appends. */
export function columnsFlag(text: string, before?: string): string {
  try {
    parseColumns(text);
  } catch (error) {
    throw new InvalidArgumentError(error instanceof Error ? error.message : String(error));
  }
  return appendingFlag(text, before);
}

/** Joins the values of a repeated flag with commas. */
export function appendingFlag(text: string, before?: string): string {
  return before === undefined ? text : `${before},${text}`;
}

/** Parses "a,b,c"; repeating the flag appends. Rejects an empty list, so an unset shell variable can't silently change the trial. */
export function listFlag(text: string, before: readonly string[] = []): string[] {
  const items = text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
  if (items.length === 0) throw new InvalidArgumentError('the list is empty; give a value or omit the flag.');
  return [...before, ...items];
}

/** Parses "name=value"; repeating the flag adds settings. */
export function settingFlag(text: string, before: Record<string, string> = {}): Record<string, string> {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError(`"${text}" is not name=value; write for example isolation=serializable.`);
  return { ...before, [name.trim()]: value };
}

export const DEFAULT_STORE = 'ordeal-data';

/** Returns the --store arguments to add to a suggested command. The default store needs none. */
export function storeWords(directory: string): readonly string[] {
  return directory === DEFAULT_STORE ? [] : ['--store', directory];
}
