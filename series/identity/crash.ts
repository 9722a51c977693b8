/** Identifies a crash or a sanitizer's report by its error and its place, without what varies between runs. */

import type { Anomaly } from '../../checker/verdict.ts';
import { parseLegacyReason } from '../../history/reasons/legacy-sentences.ts';
import type { Reason } from '../../history/reasons/reason.ts';
import { reasonSchema } from '../../history/schemas/reason.ts';

/** Why a node crashed. Earlier releases stored only the sentence. */
export const crashReasonOf = ({ facts }: Anomaly): Reason =>
  reasonSchema.safeParse(facts.codedReason).data ?? parseLegacyReason(String(facts.reason ?? ''));

/** Null if the reason has no error of its own, as in the records of earlier releases. */
export function identifyCrash({ code, data }: Reason): string | null {
  if (code === 'node-looped') return `endless loop at ${maskValues(String(data.place))}`;
  const error = code === 'node-ended' ? data.said : data.error;
  if (error === undefined) return null;
  // Node.js also names a function by the way it was called, which differs between the worlds.
  const called = String(data.frame ?? '').replace(/ \[as .*\]|\b(?:Object|Timeout|Immediate)\./g, '');
  // Compilers number closures in the order of the source, and bundlers put a hash into the names of files.
  const frame = called.replace(/(?<=\.func|\$)[\d.]+|-[A-Z\d]{8}(?=\.m?js)|\?\S*/g, '');
  return maskValues(String(error)) + (frame && ` at ${frame}`);
}

export function identifySanitizerReport({ facts: { kind, place, message } }: Anomaly): string {
  // An offset in a binary stays if no function is named, because nothing else tells such reports apart.
  const places = String(place)
    .replace(/(?::\d+)+|\+0x\w+(?= \()|(?<=\.func)[\d.]+/g, '')
    .split(' and ');
  return `${kind} at ${[...new Set(places)].sort().join(' and ')} ${maskValues(String(message ?? ''))}`.trimEnd();
}

const ABSOLUTE_FOLDERS = /(?<![\w.])\/(?:[\w.@+~-]+(?: [\w.@+~-]+)*\/)+/g;
const OTHER_FOLDERS = /(?:[\w.@+~…-]{0,255}[\\/])+/g;
const DATE_WORD = /\b(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|[AP]M)\b/g;
const NUMBER = /\b[\da-f]{8}[\da-f-]*\b|\b0x[\da-f]+|\b(?=[a-f]*\d)[\da-f]+\b|\d+(?:[nµum]?s\b)?/gi;

/** Drops folders, and masks dates, numbers and lists of numbers. */
function maskValues(text: string): string {
  return text
    .replace(ABSOLUTE_FOLDERS, '')
    .replace(OTHER_FOLDERS, '')
    .replace(DATE_WORD, '#')
    .replace(NUMBER, '#')
    .replace(/-?#(?:[\s,.:+-]*#)*/g, '#')
    .replace(/\s+/g, ' ')
    .trim();
}
