/** Narrows a trial's log to some nodes, keys or kinds of entry. */

import type { IoEvent } from '../../history/io-events.ts';
import { encodeAsBytes } from '../../runtime/byte-forms.ts';
import { type EntryKind, LINES_AFTER_START, type TrialLogEntry } from './entries.ts';
import { appendDecodedBase64 } from './io-text.ts';

export interface LogFilter {
  readonly nodes?: readonly string[] | undefined;
  readonly keys?: readonly string[] | undefined;
  readonly kinds?: readonly EntryKind[] | undefined;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour begins with one
const ANSI_COLOUR = /\u001b\[[\d;]*m/g;

export const stripAnsiColours = (text: string): string => text.replace(ANSI_COLOUR, '');

/**
 * Returns a test for whether a text contains any of `words` as a whole word. "k3" is not in "k31", nor "3" in "0.3" or
 * "12:3".
 */
export function createWordMatcher(words: readonly string[]): (text: string) => boolean {
  // A number must not be part of a decimal or a time. Any other word has its metacharacters escaped.
  const patterns = words
    .filter((word) => word !== '')
    .map((word) =>
      /^\d+$/.test(word) ? `(?<!\\d[.:])${word}(?![.:]\\d)` : word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
    );
  const pattern = new RegExp(`(?<![A-Za-z\\d])(?:${patterns.join('|')})(?![A-Za-z\\d])`);
  return (text) => patterns.length > 0 && pattern.test(stripAnsiColours(text));
}

/** The keys as the nodes know them: Maelstrom's protocol carries k31 as 31. */
export const toWireKeys = (keys: readonly string[], system: string | null): readonly string[] =>
  system === 'maelstrom' ? keys.map((key) => key.replace(/^k(?=\d+$)/, '')) : keys;

/**
 * Yields the entries that pass the filter. A filter by key also keeps, as context, the faults, the node events, the
 * kills, each node's first lines after a start, and the next sync of a file to which the key was written.
 */
export function* filterEntries(
  entries: Iterable<TrialLogEntry>,
  { nodes, keys, kinds }: LogFilter,
  system: string | null,
): Generator<TrialLogEntry> {
  const mentionsKey = createWordMatcher(toWireKeys(keys ?? [], system));
  const eventConcernsKey = createEventMatcher(keys ?? []);
  // A line that names another key (k7, when we want k3) is ordinary work, so it is not kept as a start-up line.
  const maskNumbers = (text: string): string => stripAnsiColours(text).replace(/\d+/g, '#');
  const mentionsSimilarKey = createWordMatcher((keys ?? []).filter((key) => /\D/.test(key)).map(maskNumbers));
  const startLinesLeft = new Map<string | null, number>();
  const concernsKey = ({ kind, node, text, keys: entryKeys, isStart, event }: TrialLogEntry): boolean => {
    if (isStart) startLinesLeft.set(node, LINES_AFTER_START);
    if (entryKeys !== undefined) return entryKeys.some((key) => keys?.includes(key));
    if (event !== undefined) return eventConcernsKey(event);
    if (kind !== 'log') return kind !== 'message' || mentionsKey(text);
    const linesLeft = startLinesLeft.get(node) ?? 0;
    startLinesLeft.set(node, linesLeft - 1);
    return mentionsKey(text) || (linesLeft > 0 && !mentionsSimilarKey(maskNumbers(text)));
  };
  for (const entry of entries) {
    const { kind, node, from } = entry;
    const isSystemWide = kind === 'fault' || kind === 'anomaly';
    if (nodes !== undefined && !isSystemWide && !nodes.some((wanted) => wanted === node || wanted === from)) continue;
    if (keys !== undefined && !concernsKey(entry)) continue;
    if (kinds === undefined || kinds.includes(kind)) yield entry;
  }
}

/** The returned test must see the events in order. */
function createEventMatcher(keys: readonly string[]): (event: IoEvent) => boolean {
  const mentionsKey = createWordMatcher(keys.map(encodeAsBytes));
  const filesAwaitingSync = new Set<string>();
  return (event) => {
    if (event.kind === 'kill') return true;
    if (event.kind === 'sync') return event.file === '*' || filesAwaitingSync.delete(`${event.node} ${event.file}`);
    if (!('bytes' in event)) return false;
    const carriesKey = mentionsKey(appendDecodedBase64(event.bytes));
    if (carriesKey && event.kind === 'write') filesAwaitingSync.add(`${event.node} ${event.file}`);
    return carriesKey;
  };
}
