/** Parses the values of a spec's flags. Each error says what was given and what was expected. */

import { InvalidArgumentError } from 'commander';
import { parseDuration } from './duration.ts';

/** Converts a duration such as "500ms", "30s" or "1.5h" to milliseconds. */
export function parseDurationFlag(text: string): number {
  const milliseconds = parseDuration(text);
  if (milliseconds === null)
    throw new InvalidArgumentError(`"${text}" is not a duration; write for example 500ms, 30s, 5m or 1h.`);
  return milliseconds;
}

/** One duration, or a range such as "5s-30s". */
export function parseDurationRangeFlag(text: string): [min: number, max: number] {
  const [, min = text, max = text] = /^(.+?)(?:-|\.\.)(.+)$/.exec(text) ?? [];
  return [parseDurationFlag(min), parseDurationFlag(max)];
}

/** A non-negative integer. */
export function parseIntegerFlag(text: string): number {
  if (!/^\d{1,15}$/.test(text)) throw new InvalidArgumentError(`"${text}" is not a whole number.`);
  return Number(text);
}

/** Joins the values of a repeated flag with commas. */
export function joinRepeatedFlag(text: string, before?: string): string {
  return before === undefined ? text : `${before},${text}`;
}

/**
 * Parses "a,b,c"; repeating the flag appends. Rejects an empty list, so an unset shell variable can't silently change
 * the trial.
 */
export function parseListFlag(text: string, before: readonly string[] = []): string[] {
  const items = text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
  if (items.length === 0) throw new InvalidArgumentError('the list is empty; give a value or omit the flag.');
  return [...before, ...items];
}

/** Parses "name=value"; repeating the flag adds settings. */
export function parseSettingFlag(text: string, before: Record<string, string> = {}): Record<string, string> {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError(`"${text}" is not name=value; write for example isolation=serializable.`);
  return { ...before, [name.trim()]: value };
}

export function parseNumberFlag(text: string): number {
  if (!/^\d*\.?\d+$/.test(text))
    throw new InvalidArgumentError(`"${text}" is not a number; write for example 10 or 0.5.`);
  return Number(text);
}
