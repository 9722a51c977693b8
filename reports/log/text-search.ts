/** Searches a trial's log for a text, also in the bytes of its I/O events. */

import { createValueFinder, isDistinctive } from '../../diagnosis/io/encodings.ts';
import { encodeAsBytes } from '../../runtime/byte-forms.ts';
import type { TrialLogEntry } from './entries.ts';
import { appendDecodedBase64 } from './io-text.ts';

/** Also finds a long number in its binary forms, as the report does. A short one would match everywhere. */
export function* searchEntries(entries: Iterable<TrialLogEntry>, sought: string): Generator<TrialLogEntry> {
  const findNumber = /^\d+$/.test(sought) && isDistinctive(sought) ? createValueFinder(Number(sought)) : () => [];
  const isInBytes = (bytes: string): boolean =>
    appendDecodedBase64(bytes).includes(encodeAsBytes(sought)) || findNumber(bytes).length > 0;
  for (const entry of entries) {
    const { text, event } = entry;
    if (text.includes(sought) || (event !== undefined && 'bytes' in event && isInBytes(event.bytes))) yield entry;
  }
}
