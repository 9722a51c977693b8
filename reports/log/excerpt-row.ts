/** The texts of a row in a log excerpt, which opens to show its raw lines. The report and its script both use this. */

import type { LogLine } from '../../history/trial-records.ts';
import { formatCount, joinWithAnd, truncate } from '../../runtime/text.ts';
import { formatTimeColumn } from './entries.ts';
import { stripAnsiColours } from './filter.ts';
import { stripTimestamp } from './repeats.ts';
import { parseLine } from './structured.ts';

/** One or more lines with the same template, in order of time. The first stands for all. */
export type SimilarLines = readonly LogLine[];

export interface ExcerptRow {
  readonly time: string;
  readonly node: string;
  readonly message: string;
  /** The number of similar lines, or the first fields of a single one. */
  readonly note: string;
  readonly raw: string;
}

const LIMITS = { messageChars: 240, fieldChars: 70, rawChars: 2000, rawLines: 8 };

export const firstOf = (lines: SimilarLines): LogLine => lines[0] as LogLine;

export function toExcerptRow(lines: SimilarLines): ExcerptRow {
  const first = firstOf(lines);
  const { message, fields } = parseLine(first);
  const raw = lines
    .slice(0, LIMITS.rawLines)
    .map(({ at, node, text }) => `${formatTimeColumn(at).trim()}  ${node}  ${truncateLines(text, LIMITS.rawChars)}`);
  if (lines.length > raw.length) raw.push(`and ${formatCount(lines.length - raw.length)} more`);
  return {
    time: formatTimeColumn(first.at).trim(),
    node: first.node,
    message: truncateLines(stripTimestamp(stripAnsiColours(message)), LIMITS.messageChars),
    note: lines.length > 1 ? describeRepeats(lines) : truncate(fields, LIMITS.fieldChars),
    raw: raw.join('\n'),
  };
}

function describeRepeats(lines: SimilarLines): string {
  const [, ...otherNodes] = new Set(lines.map(({ node }) => node));
  const elsewhere = otherNodes.length === 0 ? '' : `, also on ${joinWithAnd(otherNodes)}`;
  return `(${formatCount(lines.length)} such lines${elsewhere})`;
}

/** Keeps line breaks, because one record may hold a whole stack trace. */
const truncateLines = (text: string, max: number): string => (text.length > max ? `${text.slice(0, max)}…` : text);
