/** Refuses a history whose writes hold a key and a value in one text, such as "x=red". Every read would seem wrong. */

import { isEventDialect } from '../../formats/dialect/dialect.ts';
import { createErrorAt, type RawHistory } from '../../formats/file-history.ts';
import { shortJson } from '../../formats/format.ts';
import type { Operation } from '../../operation.ts';
import { isRead } from '../../operation-names.ts';

/** Separates the key from the value. */
const SEPARATOR = /[\s=:,;|>]+/;

/** Throws HistoryError if there are no keys, no read finds a written text, and some read finds the end of one. */
export function requireNoKeysInText(history: RawHistory): void {
  const { reading, unread } = history;
  // We know how Jepsen, etcd and Ordeal write their keys.
  if (unread === undefined || reading === undefined) return;
  if (history.operations.representatives.some(({ key }) => key !== null)) return;
  const isText = ({ f, value }: Operation): boolean => (f === 'write' || f === 'put') && typeof value === 'string';
  const operations = history.operations.representatives.some(isText) ? history.operations.objects : [];
  const written = new Set<string>();
  for (const operation of operations) {
    const { f } = operation;
    if (f !== 'write' && f !== 'put') continue;
    const { value } = operation;
    if (typeof value !== 'string' || !SEPARATOR.test(value)) return;
    written.add(value);
  }
  if (written.size === 0) return;
  const reads = operations.filter(({ f, outcome, result }) => isRead(f) && outcome === 'ok' && result !== null);
  if (reads.some(({ result }) => written.has(result as string))) return;
  const lastWordOf = (text: unknown): string | undefined => String(text).split(SEPARATOR).at(-1);
  const byLastWord = new Map([...written].map((text) => [lastWordOf(text), text]));
  // In a file of events, the argument of a read is not kept.
  const read = reads.find(
    ({ value, result }) => (value !== null || isEventDialect(reading)) && byLastWord.has(lastWordOf(result)),
  );
  if (read === undefined) return;
  const text = shortJson(byLastWord.get(lastWordOf(read.result)));
  throw createErrorAt(
    read.index,
    history,
    `writes seem to hold the key and the value in one text, such as ${text}, and this read finds only ${shortJson(read.result)}; split them with --map`,
  );
}
