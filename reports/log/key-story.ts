/**
 * Shortens a log that was filtered by key to that key's story. Besides the entries about the key, it keeps what may
 * have changed the key between the first and the last of them: faults, new leaders, and a node's first line after a
 * restart.
 */

import { formatDuration } from '../times.ts';
import type { TrialLogEntry } from './entries.ts';
import { createWordMatcher } from './filter.ts';

/** `wireKeys` are the keys as the nodes log them. */
export function selectKeyStory(entries: Iterable<TrialLogEntry>, wireKeys: readonly string[]): Iterable<TrialLogEntry> {
  return joinCallsWithAnswers(trimContext(entries, createWordMatcher(wireKeys)));
}

function* trimContext(entries: Iterable<TrialLogEntry>, namesKey: (text: string) => boolean): Generator<TrialLogEntry> {
  const justStarted = new Set<string | null>();
  let context: TrialLogEntry[] = [];
  let hasBegun = false;
  for (const entry of entries) {
    const { at, kind, node, text } = entry;
    if (entry.isStart) justStarted.add(node);
    const isFirstLine = kind === 'log' && justStarted.delete(node);
    const isContext = kind === 'fault' || kind === 'node' || (kind === 'log' && !namesKey(text));
    if (isContext) {
      // The start of a fault says how long it lasted, so its end is left out.
      if (entry.endsAt !== undefined || entry.isLeader || isFirstLine) context.push(entry);
      continue;
    }
    yield* hasBegun ? context : context.filter(({ endsAt = -Infinity }) => endsAt > at);
    yield entry;
    context = [];
    hasBegun = true;
  }
}

/** A call keeps its own line if anything comes before its answer, so that concurrency stays visible. */
function* joinCallsWithAnswers(entries: Iterable<TrialLogEntry>): Generator<TrialLogEntry> {
  let previous: TrialLogEntry | undefined;
  for (const entry of entries) {
    if (previous?.operationIndex !== undefined && previous.operationIndex === entry.operationIndex) {
      previous = { ...entry, text: `${entry.text}, after ${formatDuration(entry.at - previous.at)}` };
      continue;
    }
    if (previous !== undefined) yield previous;
    previous = entry;
  }
  if (previous !== undefined) yield previous;
}
