/**
 * The error and the place that a crash or a sanitizer printed, without what varies between runs. Stored ids and
 * regressions are made from it, so nothing here may change.
 */

import type { Reason } from '../reasons/reason.ts';

/** Null if the reason has no error of its own. */
export function formatCrashText({ code, data }: Reason): string | null {
  if (code === 'node-looped') return `endless loop at ${maskValues(String(data.place))}`;
  const error = code === 'node-ended' ? data.said : data.error;
  if (error === undefined) return null;
  const frame = normalizeFrame(String(data.frame ?? ''));
  return maskValues(String(error)) + (frame && ` at ${frame}`);
}

export function formatSanitizerText({ kind, place, message }: { readonly [fact: string]: unknown }): string {
  // An offset in a binary stays if no function is named, because nothing else tells such reports apart.
  const places = String(place)
    .replace(/(?::\d+)+|\+0x\w+(?= \()|(?<=\.func)[\d.]+/g, '')
    .split(' and ');
  return `${kind} at ${[...new Set(places)].sort().join(' and ')} ${maskValues(String(message ?? ''))}`.trimEnd();
}

export function normalizeFrame(frame: string): string {
  // Node.js also names a function by the way it was called, which differs between the worlds.
  const called = frame.replace(/ \[as .*\]|\b(?:Object|Timeout|Immediate)\./g, '');
  // Compilers number closures in the order of the source, and bundlers put a hash into the names of files.
  return called.replace(/(?<=\.func|\$)[\d.]+|-[A-Z\d]{8}(?=\.m?js)|\?\S*/g, '');
}

const ABSOLUTE_FOLDERS = /(?<![\w.])\/(?:[\w.@+~-]+(?: [\w.@+~-]+)*\/)+/g;
const OTHER_FOLDERS = /(?:[\w.@+~…-]{0,255}[\\/])+/g;
const DATE_WORD = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[AP]M)\b/g;
const NUMBER = /\b[\da-f]{8}[\da-f-]*\b|\b0x[\da-f]+|\b(?=[a-f]*\d)[\da-f]+\b|\d+(?:[nµum]?s\b)?/gi;

/** Drops folders, and masks dates, numbers and lists of numbers. */
export function maskValues(text: string): string {
  return text
    .replace(ABSOLUTE_FOLDERS, '')
    .replace(OTHER_FOLDERS, '')
    .replace(DATE_WORD, '#')
    .replace(NUMBER, '#')
    .replace(/-?#(?:[\s,.:+-]*#)*/g, '#')
    .replace(/\s+/g, ' ')
    .trim();
}
