/** Narrows a trial's log to some nodes, keys or kinds of entry. */

import { type EntryKind, LINES_AFTER_START, type LogEntry } from './entries.ts';

export interface LogFilter {
  readonly nodes?: readonly string[] | undefined;
  readonly keys?: readonly string[] | undefined;
  readonly kinds?: readonly EntryKind[] | undefined;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: a colour begins with one
const COLOUR = /\u001b\[[\d;]*m/g;

export const withoutColours = (text: string): string => text.replace(COLOUR, '');

/** Tests whether a text has one of these as a whole word. "k3" is not in "k31", nor "3" in "0.3" or "12:3". */
export function naming(words: readonly string[]): (text: string) => boolean {
  const patterns = words
    .filter((word) => word !== '')
    .map((word) =>
      /^\d+$/.test(word) ? `(?<!\\d[.:])${word}(?![.:]\\d)` : word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&'),
    );
  const pattern = new RegExp(`(?<![A-Za-z\\d])(?:${patterns.join('|')})(?![A-Za-z\\d])`);
  return (text) => patterns.length > 0 && pattern.test(withoutColours(text));
}

/** The keys as the nodes know them: Maelstrom's protocol carries k31 as 31. */
export const keysAsSent = (keys: readonly string[], system: string | null): readonly string[] =>
  system === 'maelstrom' ? keys.map((key) => key.replace(/^k(?=\d+$)/, '')) : keys;

/** A key's story includes the faults, the nodes' events and their first lines after each start. */
export function* filtered(
  entries: Iterable<LogEntry>,
  { nodes, keys, kinds }: LogFilter,
  system: string | null,
): Generator<LogEntry> {
  const namesKey = naming(keysAsSent(keys ?? [], system));
  // Once a node writes about k7, it is at its usual work, which is no part of the story of k3.
  const withoutNumbers = (text: string): string => withoutColours(text).replace(/\d+/g, '#');
  const namesKeyLikeIt = naming((keys ?? []).filter((key) => /\D/.test(key)).map(withoutNumbers));
  const startLinesLeft = new Map<string | null, number>();
  const concernsKey = ({ kind, node, text, keys: own, isStart }: LogEntry): boolean => {
    if (isStart) startLinesLeft.set(node, LINES_AFTER_START);
    if (own !== undefined) return own.some((key) => keys?.includes(key));
    if (kind !== 'log') return kind !== 'message' || namesKey(text);
    const left = startLinesLeft.get(node) ?? 0;
    startLinesLeft.set(node, left - 1);
    return namesKey(text) || (left > 0 && !namesKeyLikeIt(withoutNumbers(text)));
  };
  for (const entry of entries) {
    const { kind, node, from } = entry;
    const isOfSystem = kind === 'fault' || kind === 'anomaly';
    if (nodes !== undefined && !isOfSystem && !nodes.some((one) => one === node || one === from)) continue;
    if (keys !== undefined && !concernsKey(entry)) continue;
    if (kinds === undefined || kinds.includes(kind)) yield entry;
  }
}
