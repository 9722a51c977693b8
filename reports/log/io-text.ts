/** Shows and searches the bytes of I/O events. Bytes are held as Latin-1 text, one character for each. */

import { type IoRecord, isTruncated } from '../../history/io-events.ts';
import { formatCount, pluralize } from '../../runtime/text.ts';

const SHORT_ESCAPES: { readonly [byte: string]: string } = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '\\': '\\\\' };
const LISTED_GAPS_MAX = 4;

/** Returns printable ASCII on one line. */
export function escapeBytes(bytes: string): string {
  return bytes.replace(
    /[^ -~]|\\/g,
    (byte) => SHORT_ESCAPES[byte] ?? `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

/** Returns the bytes, followed by the decoding of each word in them that may be base64. A search in this is exact. */
export function appendDecodedBase64(bytes: string): string {
  const words = (bytes.match(/[A-Za-z\d+/]{2,}={0,2}/g) ?? []).filter((word) => word.length % 4 === 0);
  return [bytes, ...words.map((word) => atob(word))].join('\n');
}

/** Says what the record has left out. Null if it is complete. */
export function describeOmissions({ events, total }: IoRecord): string | null {
  const gaps = [...events, { number: total + 1 }].flatMap(({ number }, index) => {
    const first = (events[index - 1]?.number ?? 0) + 1;
    if (first === number) return [];
    return first === number - 1 ? `#${first}` : `#${first} to #${number - 1}`;
  });
  const listed = gaps.slice(0, LISTED_GAPS_MAX).join(', ') + (gaps.length > LISTED_GAPS_MAX ? ' and more' : '');
  const truncatedCount = events.filter(isTruncated).length;
  const sentences = [
    gaps.length > 0 &&
      `The record keeps ${formatCount(events.length)} of ${pluralize(total, 'event')}, and leaves out ${listed}.`,
    truncatedCount > 0 && `Only the first bytes of ${pluralize(truncatedCount, 'large event')} were recorded.`,
  ];
  return sentences.filter(Boolean).join(' ') || null;
}
