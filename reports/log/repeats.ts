/**
 * Tells rare log lines from routine ones, and folds repeats, without knowing any store's words. A line's template is
 * its message without numbers and ids, so the lines of one print statement usually share it.
 */

import type { LogLine } from '../../history/trial-records.ts';
import { formatCount } from '../../runtime/text.ts';
import { formatTimeColumn, type TrialLogEntry } from './entries.ts';
import { describeLine, parseLine } from './structured.ts';

const TEMPLATE_CHARS_MAX = 200;
const WORD_WITH_DIGIT = /\b[a-z_]*\d\w*/gi;
const MONTHS = 'Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec';
/** A time of day at the beginning of a line, perhaps after a process id and a date. */
const TIMESTAMP_PREFIX = new RegExp(
  String.raw`^(?:\d+:\w )?\[?(?:[-\d/ T]|${MONTHS}){0,16}\d\d:\d\d:\d\d[-+:.,\d]*(?:Z| UTC)?\]? `,
);

export const templateOf = (line: LogLine): string =>
  parseLine(line).message.slice(0, TEMPLATE_CHARS_MAX).replace(WORD_WITH_DIGIT, '#');

export const stripTimestamp = (text: string): string => text.replace(TIMESTAMP_PREFIX, '');

const countCache = new WeakMap<readonly LogLine[], Map<string, number>>();

/** How many of `logs` have the template of `line`. */
export function countSimilarLines(logs: readonly LogLine[], line: LogLine): number {
  let counts = countCache.get(logs);
  if (counts === undefined) {
    counts = new Map();
    for (const other of logs) {
      const template = templateOf(other);
      counts.set(template, (counts.get(template) ?? 0) + 1);
    }
    countCache.set(logs, counts);
  }
  return counts.get(templateOf(line)) ?? 0;
}

/** Shows structured lines by level and message, and folds a node's consecutive lines that differ only in their time. */
export function* toReadableEntries(entries: Iterable<TrialLogEntry>): Generator<TrialLogEntry> {
  let run: Run | undefined;
  for (const raw of entries) {
    const entry = raw.line === undefined ? raw : { ...raw, text: describeLine(raw.line) };
    if (run !== undefined && isRepeat(run.first, entry)) {
      run.count++;
      run.lastAt = entry.at;
      continue;
    }
    if (run !== undefined) yield foldRun(run);
    run = { first: entry, count: 1, lastAt: entry.at };
  }
  if (run !== undefined) yield foldRun(run);
}

interface Run {
  readonly first: TrialLogEntry;
  count: number;
  lastAt: number;
}

const isRepeat = (a: TrialLogEntry, b: TrialLogEntry): boolean =>
  a.kind === 'log' && b.kind === 'log' && a.node === b.node && stripTimestamp(a.text) === stripTimestamp(b.text);

function foldRun({ first, count, lastAt }: Run): TrialLogEntry {
  if (count === 1) return first;
  return { ...first, text: `${first.text}  (${formatCount(count)} times, until ${formatTimeColumn(lastAt).trim()})` };
}
